package etcd

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim"
)

// logMessage writes a message of raft into the run's log. Only elections are more than background.
func (m *Member) logMessage(p *peer, message *raftpb.Message) {
	log := m.process.Log()
	if !log.WantsTexts() {
		return
	}
	text := fmt.Sprintf("sends %v to %s, term %d", message.GetType(), p.Name, message.GetTerm())
	background := true
	switch message.GetType() {
	case raftpb.MsgApp:
		if n := len(message.Entries); n > 0 {
			text += fmt.Sprintf(", entries %d to %d", message.Entries[0].GetIndex(), message.Entries[n-1].GetIndex())
		}
		text += fmt.Sprintf(", committed %d", message.GetCommit())
	case raftpb.MsgAppResp:
		text += fmt.Sprintf(", has %d", message.GetIndex())
	case raftpb.MsgPreVote, raftpb.MsgVote, raftpb.MsgTimeoutNow:
		background = false
	case raftpb.MsgPreVoteResp, raftpb.MsgVoteResp:
		background = false
		if message.GetReject() {
			text += ", refused"
		} else {
			text += ", granted"
		}
	}
	log.Add(sim.LogEntry{Component: m.process.Component(), Text: text, IsMessage: true, Background: background})
}

// logRole writes the member's new role into the run's log.
func (m *Member) logRole() {
	if log := m.process.Log(); log != nil {
		log.Add(sim.LogEntry{Component: m.process.Component(), Text: fmt.Sprintf("is now %s in term %d", roleNames[m.role], m.term)})
	}
}

var roleNames = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StatePreCandidate: "pre-candidate", raft.StateLeader: "leader",
}
