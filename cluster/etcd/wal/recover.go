package wal

import (
	"errors"
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/disk"
)

// ErrDamaged is wrapped by all errors for damaged logs.
var ErrDamaged = errors.New("the write-ahead log is damaged")

// State is the recovered content of a log. The hard state and the entries are shared with the disk and must not be modified.
type State struct {
	Metadata  Metadata
	HardState *raftpb.HardState // the last one written, or nil
	// Entries contains the remaining entries without gaps.
	Entries []*raftpb.Entry
	// Snapshots contains the recorded snapshots, oldest first, starting with the last reset.
	Snapshots []SnapshotMark
	// CutBytes is the length of the torn tail that was removed.
	CutBytes int64
}

// After returns the entries after a snapshot. It returns an error if any are missing.
func (s *State) After(index uint64) ([]*raftpb.Entry, error) {
	entries := s.Entries
	for len(entries) > 0 && entries[0].GetIndex() <= index {
		entries = entries[1:]
	}
	last := index
	if len(entries) > 0 {
		if first := entries[0].GetIndex(); first != index+1 {
			return nil, fmt.Errorf("%w: it begins at entry %d, the snapshot ends at %d", ErrDamaged, first, index)
		}
		last = entries[len(entries)-1].GetIndex()
	}
	if s.HardState.GetCommit() > last {
		return nil, fmt.Errorf("%w: entry %d is committed but the log ends at %d", ErrDamaged, s.HardState.GetCommit(), last)
	}
	return entries, nil
}

// Exists reports whether the disk contains a log with this prefix.
func Exists(d *disk.Disk, prefix string) bool { return len(d.List(prefix)) > 0 }

// Recover reads a log and opens it for appending, which takes simulated time. The caller must call Sync before it
// relies on the recovered data. After the death of a process, some of the data may only be in the page cache and could
// still be lost in a power failure.
func Recover(d *disk.Disk, prefix string, entrySize func(*raftpb.Entry) int, done func(*Log, *State, error)) {
	r := &recovery{
		log:   &Log{disk: d, prefix: prefix, entrySize: entrySize},
		names: d.List(prefix), done: done, state: &State{},
	}
	r.next()
}

// recovery reads the segments one after another.
type recovery struct {
	log   *Log
	names []string
	read  int
	state *State
	done  func(*Log, *State, error)
	// bytes and records are the length and number of the valid records in the last segment read.
	bytes   int64
	records uint64
	gap     error
}

func (r *recovery) next() {
	if r.read == len(r.names) {
		r.finish()
		return
	}
	file := r.log.disk.Open(r.names[r.read])
	file.Load(func(records []disk.Record, err error) {
		if err == nil {
			err = r.segment(file, records)
		}
		if err != nil {
			r.done(nil, nil, err)
			return
		}
		r.read++
		r.next()
	})
}

// segment processes the records of a file up to the first invalid one.
func (r *recovery) segment(file *disk.File, records []disk.Record) error {
	r.bytes, r.records = 0, 0
	for i := range records {
		d := &records[i]
		if d.State == disk.Rotten {
			return fmt.Errorf("%w: %s has a checksum mismatch at offset %d", ErrDamaged, file.Name(), d.Offset)
		}
		record, ok := d.Payload.(*record)
		if d.State != disk.Intact || !ok {
			continue // Ignore all records after a gap.
		}
		if d.Offset == r.bytes {
			r.take(record, d.Length)
		}
	}
	if r.bytes == file.Size() {
		return nil
	}
	if r.read+1 < len(r.names) { // The next segment was only created after this one had become durable.
		return fmt.Errorf("%w: %s ends at offset %d but has a successor", ErrDamaged, file.Name(), r.bytes)
	}
	r.state.CutBytes += file.Size() - r.bytes
	return file.Truncate(r.bytes)
}

func (r *recovery) take(record *record, length int64) {
	r.bytes += length
	r.records = record.sequence
	if record.metadata != nil {
		r.state.Metadata = *record.metadata
	}
	if record.state != nil {
		r.state.HardState = record.state
	}
	if m := record.snapshot; m.Index > 0 {
		if m.Reset {
			r.state.Entries, r.state.Snapshots = nil, nil
		}
		if n := len(r.state.Snapshots); n == 0 || r.state.Snapshots[n-1].Index < m.Index { // Segment headers repeat the last snapshot.
			r.state.Snapshots = append(r.state.Snapshots, m)
		}
	}
	r.add(record.entries)
}

// add appends entries, which replace existing ones with the same or higher indices.
func (r *recovery) add(entries []*raftpb.Entry) {
	if len(entries) == 0 {
		return
	}
	have := r.state.Entries
	for len(have) > 0 && have[len(have)-1].GetIndex() >= entries[0].GetIndex() {
		have = have[:len(have)-1]
	}
	if n := len(have); n > 0 && have[n-1].GetIndex()+1 != entries[0].GetIndex() {
		r.gap = fmt.Errorf("%w: entry %d follows entry %d", ErrDamaged, entries[0].GetIndex(), have[n-1].GetIndex())
	}
	r.state.Entries = append(have, entries...)
}

func (r *recovery) finish() {
	switch {
	case r.gap != nil:
		r.done(nil, nil, r.gap)
		return
	case r.state.Metadata.MemberID == 0:
		r.done(nil, nil, ErrEmpty)
		return
	}
	l := r.log
	l.metadata, l.state = r.state.Metadata, r.state.HardState
	if n := len(r.state.Snapshots); n > 0 {
		l.mark = r.state.Snapshots[n-1]
		l.mark.Reset = false
		l.last = l.mark.Index
	}
	if n := len(r.state.Entries); n > 0 {
		l.last = r.state.Entries[n-1].GetIndex()
	}
	for _, name := range r.names {
		s := segment{name: name}
		var number int
		fmt.Sscanf(name[len(l.prefix):], "%d-%x.wal", &number, &s.first)
		l.segments = append(l.segments, s)
	}
	l.file = l.disk.Open(r.names[len(r.names)-1])
	l.sequence, l.written = r.records, r.bytes
	var err error
	if r.records == 0 { // The crash occurred before the segment's first record was durable.
		err = l.append(l.header())
	}
	r.done(l, r.state, err)
}

// ErrEmpty means that the log was created, but nothing in it was ever durable. The member must be treated as new.
var ErrEmpty = errors.New("the write-ahead log is empty")
