package etcd

import "go.etcd.io/raft/v3/raftpb"

// quiet tracks the acknowledgements exchanged with another member, in order to omit redundant ones. A leader informs
// its followers of each commit with an append message without entries. Followers acknowledge it like any other append
// message, but this acknowledgement contains nothing new if the leader already knows that the follower has all entries.
//
// The leader therefore marks such messages, unless it is uncertain about the follower's progress. A follower omits the
// acknowledgement of a marked message if it has already sent an equivalent one over the same connection. Unmarked
// messages are always acknowledged. This includes the append messages that follow each heartbeat from a follower that
// lags behind.
type quiet struct {
	// acked is the term in which the other member has acknowledged entries since the last problem. told is the last
	// commit index sent to it.
	acked, told uint64
	// marked is the index of the last append message received, if it was marked.
	marked uint64
	// said is the last index that this member has acknowledged in the term.
	said, term uint64
}

// tells records a message to the other member. It reports whether the message can be marked.
func (q *quiet) tells(message *raftpb.Message) bool {
	switch message.GetType() {
	case raftpb.MsgApp:
		news := message.GetCommit() > q.told
		q.told = message.GetCommit()
		return news && len(message.Entries) == 0 && q.acked == message.GetTerm()
	case raftpb.MsgAppResp:
		if message.GetReject() || message.GetTerm() != q.term {
			q.said, q.term = 0, message.GetTerm()
		}
		if !message.GetReject() {
			q.said = max(q.said, message.GetIndex())
		}
	}
	return false
}

// hears records a message from the other member.
func (q *quiet) hears(message *raftpb.Message, marked bool) {
	switch message.GetType() {
	case raftpb.MsgApp:
		if q.marked = 0; marked {
			q.marked = message.GetIndex()
		}
	case raftpb.MsgAppResp:
		if q.acked = message.GetTerm(); message.GetReject() {
			q.acked = 0
		}
	}
}

// isKnown reports whether an acknowledgement can be omitted.
func (m *Member) isKnown(answer *raftpb.Message) bool {
	p := m.peers[answer.GetTo()]
	if p == nil || answer.GetReject() {
		return false
	}
	q := &p.quiet
	return answer.GetIndex() == q.marked && answer.GetIndex() <= q.said && answer.GetTerm() == q.term
}
