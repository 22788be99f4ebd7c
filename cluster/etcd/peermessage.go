package etcd

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/content"
)

// peerMessage is a raft message on the network. It belongs to the receiver, whose raft changes it in order to forward it. Its entries, its
// snapshot and the numbers that its fields point to are shared with logs and other messages, and must not be changed.
//
// Package content cannot compute its hash, because raft's types contain protobuf's caches.
type peerMessage raftpb.Message

// Hash covers all fields except the data of entries and snapshots. Those are identified by index and term, and their content becomes part
// of the digest when they are committed.
func (p *peerMessage) Hash() uint64 {
	m := (*raftpb.Message)(p)
	h := content.Mix(uint64(m.GetType()), m.GetTerm())
	h = content.Mix(h, m.GetFrom())
	h = content.Mix(h, m.GetTo())
	h = content.Mix(h, m.GetIndex())
	h = content.Mix(h, m.GetLogTerm())
	h = content.Mix(h, m.GetCommit())
	for _, e := range m.Entries {
		h = content.Mix(content.Mix(h, e.GetIndex()), e.GetTerm()<<8|uint64(e.GetType()))
	}
	if m.GetVote() != 0 || m.Snapshot != nil || m.GetReject() || m.GetRejectHint() != 0 || m.Context != nil || m.Responses != nil {
		return hashRareFields(h, m)
	}
	return h
}

// hashRareFields adds the fields that occur only in reads, votes, rejections and snapshots to a hash.
func hashRareFields(h uint64, m *raftpb.Message) uint64 {
	h = content.Mix(content.Mix(h, m.GetVote()), m.GetRejectHint())
	h = content.Text(content.Mix(h, content.Hash(m.GetReject())), string(m.Context))
	if m.Snapshot != nil {
		s := m.Snapshot.GetMetadata()
		c := s.GetConfState()
		h = content.Mix(content.Mix(h, s.GetIndex()), s.GetTerm())
		h = content.Mix(h, content.Hash([][]uint64{c.GetVoters(), c.GetLearners(), c.GetVotersOutgoing(), c.GetLearnersNext()}))
		h = content.Mix(h, content.Hash(c.GetAutoLeave()))
	}
	for _, response := range m.Responses {
		h = content.Mix(h, (*peerMessage)(response).Hash())
	}
	return h
}

// shallowCopy returns a message whose fields can be replaced. proto.Clone would also copy the data of entries, which are references.
func shallowCopy(m *raftpb.Message) *raftpb.Message {
	return &raftpb.Message{
		Type: m.Type, To: m.To, From: m.From, Term: m.Term, LogTerm: m.LogTerm, Index: m.Index, Entries: m.Entries, Commit: m.Commit,
		Vote: m.Vote, Snapshot: m.Snapshot, Reject: m.Reject, RejectHint: m.RejectHint, Context: m.Context, Responses: m.Responses,
	}
}
