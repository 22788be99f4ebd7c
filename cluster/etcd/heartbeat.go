package etcd

import "go.etcd.io/raft/v3/raftpb"

var heartbeatResponse = raftpb.MsgHeartbeatResp

// heartbeatAnswer returns raft's response to a heartbeat that would change nothing in raft, and nil for any other message. Sending it
// saves a round of raft, whose allocations are a large part of the cost of an idle cluster.
//
// Such a heartbeat comes from the known leader and has no new commit index. raft would reset its count of ticks, but a follower does not
// tick. While a round is due or in progress, the member's fields may be outdated and the response must wait.
func (m *Member) heartbeatAnswer(message *raftpb.Message) *raftpb.Message {
	if message.GetType() != raftpb.MsgHeartbeat || m.saving || m.node.HasReady() {
		return nil
	}
	if message.GetTerm() != m.term || message.GetFrom() != m.leader || message.GetCommit() > m.committed {
		return nil
	}
	return &raftpb.Message{Type: &heartbeatResponse, To: message.From, From: message.To, Term: message.Term, Context: message.Context}
}
