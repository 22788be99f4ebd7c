package etcd

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/content"
)

// lineage represents a member's log as a sequence of hashes. The hash at an index covers the terms and contents of all
// entries up to it, so two logs are equal up to an index if their hashes are equal. It follows raft's view of the log,
// which may not be durable yet.
type lineage struct {
	// hashes[i] is the hash at index base+i.
	base   uint64
	hashes []uint64
}

func (l *lineage) last() uint64 { return l.base + uint64(len(l.hashes)) - 1 }

// at returns the hash at an index. It returns false if the index is after the end of the log or has been removed.
func (l *lineage) at(index uint64) (uint64, bool) {
	if index < l.base || index > l.last() {
		return 0, false
	}
	return l.hashes[index-l.base], true
}

// restart replaces the log by a snapshot.
func (l *lineage) restart(index, hash uint64) {
	l.base, l.hashes = index, append(l.hashes[:0], hash)
}

// compact removes the hashes before an index.
func (l *lineage) compact(index uint64) {
	if index > l.base {
		l.base, l.hashes = index, dropFront(l.hashes, index-l.base)
	}
}

// extend appends entries, which replace existing entries with the same or higher indices. Each is compared with the
// logs of other members.
func (l *lineage) extend(m *Member, entries []*raftpb.Entry) {
	if len(entries) == 0 {
		return
	}
	first := entries[0].GetIndex()
	if first <= l.base || first > l.last()+1 {
		panic(fmt.Sprintf("etcd: entry %d is appended to a log with entries %d to %d", first, l.base, l.last()))
	}
	l.hashes = l.hashes[:first-l.base]
	h := l.hashes[len(l.hashes)-1]
	for _, e := range entries {
		h = content.Mix(content.Mix(h, e.GetTerm()), identity(e))
		l.hashes = append(l.hashes, h)
		m.canonical.logged(m, e.GetIndex(), e.GetTerm(), h)
	}
}

// identity returns a hash of an entry's content.
func identity(e *raftpb.Entry) uint64 {
	switch {
	case len(e.Data) == 0:
		return 0
	case e.GetType() == raftpb.EntryNormal:
		return commandOf(e).id
	default:
		return content.Text(1, string(e.Data))
	}
}

// entries contains the entries of all members' logs: for each index the first one, and separately those of other terms.
type entries struct {
	base   uint64
	firsts []entrySeen // firsts[i] is for index base+i
	others map[uint64][]entrySeen
}

// entrySeen is the term of an entry and the log's hash up to it. Term 0 means that there is none.
type entrySeen struct{ term, lineage uint64 }

// note records an entry. It returns false if an entry with the same index and term but a different hash exists.
func (x *entries) note(index, term, lineage uint64) bool {
	if x.firsts == nil {
		x.base = index
	}
	if index < x.base {
		return true // No member can return to this index.
	}
	for x.base+uint64(len(x.firsts)) <= index {
		x.firsts = append(x.firsts, entrySeen{})
	}
	seen := &x.firsts[index-x.base]
	if seen.term == 0 {
		*seen = entrySeen{term, lineage}
	}
	if seen.term == term {
		return seen.lineage == lineage
	}
	for _, other := range x.others[index] {
		if other.term == term {
			return other.lineage == lineage
		}
	}
	if x.others == nil {
		x.others = map[uint64][]entrySeen{}
	}
	x.others[index] = append(x.others[index], entrySeen{term, lineage})
	return true
}

// drop removes the entries before an index.
func (x *entries) drop(before uint64) {
	if before <= x.base || before-x.base <= uint64(len(x.firsts))/2 || before-x.base > uint64(len(x.firsts)) {
		return
	}
	x.firsts = dropFront(x.firsts, before-x.base)
	x.base = before
	for index := range x.others { //sim:unordered each entry is handled independently
		if index < before {
			delete(x.others, index)
		}
	}
}
