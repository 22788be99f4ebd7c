package wal

import (
	"go.etcd.io/raft/v3/raftpb"
)

// Metadata is part of every segment's first record.
type Metadata struct {
	ClusterID, MemberID uint64
	// Voters contains the initial members of the cluster. It is empty if the member joined later.
	Voters []uint64
}

// SnapshotMark records that a snapshot with this index and term is durable.
type SnapshotMark struct {
	Index, Term uint64
	// Reset means that the snapshot came from the leader and replaces the log. Entries written before it are invalid.
	Reset bool
}

// record is a record of the log. It is immutable.
type record struct {
	metadata *Metadata
	entries  []*raftpb.Entry
	state    *raftpb.HardState // nil if it has not changed
	snapshot SnapshotMark
	// sequence is the number of the record in its segment, starting at 1.
	sequence uint64
}

// Modelled sizes. etcd adds length, type and checksum to each record and pads it to 8 bytes.
const (
	frameBytes     = 24
	entryBytes     = 16 // term, index, type and tags of an entry
	hardStateBytes = 16
	metadataBytes  = 32
	// entriesPerRecord limits the number of entries per record, and so the number lost by a torn write. etcd has one
	// entry per record.
	entriesPerRecord = 16
)

func (r *record) sizeBytes(entrySize func(*raftpb.Entry) int) int {
	n := frameBytes
	for i := range r.entries {
		n += entryBytes + entrySize(r.entries[i])
	}
	if r.state != nil {
		n += hardStateBytes
	}
	if r.metadata != nil {
		n += metadataBytes
	}
	return n
}
