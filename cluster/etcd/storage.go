package etcd

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// logStorage implements raft.Storage. It contains the log entries since the newest snapshot and some earlier ones for
// slow followers. It is equivalent to raft's MemoryStorage, but without a lock.
type logStorage struct {
	state    *raftpb.HardState
	snapshot *raftpb.Snapshot
	// entries starts with a compacted entry, of which only index and term are known. The others are shared with other members.
	entries []*raftpb.Entry
}

var _ raft.Storage = (*logStorage)(nil)

func newLogStorage() *logStorage {
	return &logStorage{entries: []*raftpb.Entry{{}}}
}

func (s *logStorage) offset() uint64 { return s.entries[0].GetIndex() }
func (s *logStorage) last() uint64   { return s.entries[0].GetIndex() + uint64(len(s.entries)) - 1 }

// InitialState implements raft.Storage.
func (s *logStorage) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	return s.state, raftpb.EnsureConfState(s.snapshot.GetMetadata().GetConfState()), nil
}

// Entries implements raft.Storage.
func (s *logStorage) Entries(low, high, maxSize uint64) ([]*raftpb.Entry, error) {
	switch {
	case low <= s.offset():
		return nil, raft.ErrCompacted
	case high > s.last()+1:
		panic(fmt.Sprintf("etcd: raft asks for entries up to %d, the log ends at %d", high, s.last()))
	case len(s.entries) == 1:
		return nil, raft.ErrUnavailable
	}
	found := s.entries[low-s.offset() : high-s.offset()]
	size := uint64(0)
	for i := range found {
		if size += uint64(proto.Size(found[i])); size > maxSize && i > 0 {
			found = found[:i]
			break
		}
	}
	return found[:len(found):len(found)], nil
}

// Term implements raft.Storage.
func (s *logStorage) Term(index uint64) (uint64, error) {
	switch {
	case index < s.offset():
		return 0, raft.ErrCompacted
	case index > s.last():
		return 0, raft.ErrUnavailable
	}
	return s.entries[index-s.offset()].GetTerm(), nil
}

// LastIndex implements raft.Storage.
func (s *logStorage) LastIndex() (uint64, error) { return s.last(), nil }

// FirstIndex implements raft.Storage.
func (s *logStorage) FirstIndex() (uint64, error) { return s.offset() + 1, nil }

// Snapshot implements raft.Storage.
func (s *logStorage) Snapshot() (*raftpb.Snapshot, error) { return s.snapshot, nil }

// install replaces the log by a snapshot.
func (s *logStorage) install(snapshot *raftpb.Snapshot) {
	s.snapshot = snapshot
	s.entries = []*raftpb.Entry{{Term: snapshot.Metadata.Term, Index: snapshot.Metadata.Index}}
}

// append appends entries, which replace existing ones with the same or higher indices. It does not modify slices
// returned earlier.
func (s *logStorage) append(entries []*raftpb.Entry) {
	if len(entries) == 0 {
		return
	}
	first := entries[0].GetIndex()
	if last := entries[len(entries)-1].GetIndex(); last <= s.offset() {
		return
	}
	if first <= s.offset() {
		entries = entries[s.offset()+1-first:]
		first = s.offset() + 1
	}
	switch {
	case first == s.last()+1:
		s.entries = append(s.entries, entries...)
	case first <= s.last():
		kept := s.entries[: first-s.offset() : first-s.offset()]
		s.entries = append(kept, entries...)
	default:
		panic(fmt.Sprintf("etcd: entry %d is appended to a log that ends at %d", first, s.last()))
	}
}

// setSnapshot sets the snapshot that is sent to followers.
func (s *logStorage) setSnapshot(snapshot *raftpb.Snapshot) { s.snapshot = snapshot }

// compact removes the entries up to an index.
func (s *logStorage) compact(index uint64) {
	s.entries = dropFront(s.entries, index-s.offset())
	s.entries[0] = &raftpb.Entry{Term: s.entries[0].Term, Index: s.entries[0].Index}
}

// dropFront returns a copy without the first n elements, with capacity for growing to the original length.
func dropFront[T any](all []T, n uint64) []T {
	return append(make([]T, 0, len(all)+len(all)/8), all[n:]...)
}
