package wal

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/disk"
)

// SegmentBytes is the size at which a new segment is created (etcd server/storage/wal: SegmentSizeBytes, 64 MB).
const SegmentBytes = 64 * 1000 * 1000

// Log is an open write-ahead log.
type Log struct {
	disk      *disk.Disk
	prefix    string
	metadata  Metadata
	entrySize func(*raftpb.Entry) int
	segments  []segment
	file      *disk.File
	sequence  uint64
	// durable is the number of synced bytes in the last segment, and written the total number.
	durable, written int64
	// named is true if the creation of the last segment is durable.
	named bool
	// syncing is called when the current sync, which covers the bytes up to upTo, is done. synced and listed are the
	// callbacks of its two steps.
	syncing        func(error)
	upTo           int64
	synced, listed func(error)

	state *raftpb.HardState
	mark  SnapshotMark
	last  uint64
}

// segment is a file and the index of the first entry that it may contain.
type segment struct {
	name  string
	first uint64
}

func segmentName(prefix string, number int, first uint64) string {
	return fmt.Sprintf("%s%08d-%016x.wal", prefix, number, first)
}

// Create creates a log. entrySize returns the modelled size of an entry's data. The log is durable after the first
// Sync.
func Create(d *disk.Disk, prefix string, m Metadata, entrySize func(*raftpb.Entry) int) (*Log, error) {
	l := &Log{disk: d, prefix: prefix, metadata: m, entrySize: entrySize}
	return l, l.cut(0)
}

// Metadata returns the metadata with which the log was created.
func (l *Log) Metadata() Metadata { return l.metadata }

// LastIndex returns the index of the last appended entry.
func (l *Log) LastIndex() uint64 { return l.last }

// cut creates the next segment.
func (l *Log) cut(number int) error {
	if l.written != l.durable {
		panic(fmt.Sprintf("wal: %s is cut with %d bytes that are not durable", l.file.Name(), l.written-l.durable))
	}
	name := segmentName(l.prefix, number, l.last+1)
	l.segments = append(l.segments, segment{name, l.last + 1})
	l.file, l.named = l.disk.Open(name), false
	l.sequence, l.durable, l.written = 0, 0, 0
	return l.append(l.header())
}

// header returns the first record of a segment. It repeats the current state, so that earlier segments can be deleted.
func (l *Log) header() record {
	return record{metadata: &l.metadata, state: l.state, snapshot: l.mark}
}

func (l *Log) append(r record) error {
	l.sequence++
	r.sequence = l.sequence
	size := r.sizeBytes(l.entrySize)
	if _, err := l.file.Append(&r, size); err != nil {
		return err
	}
	l.written += int64(size)
	return nil
}

// Append writes entries and the hard state, which is nil if it has not changed. Entries replace existing ones with the same or higher
// indices. The slice, the entries and the state must not be modified afterwards.
func (l *Log) Append(entries []*raftpb.Entry, state *raftpb.HardState) error {
	if state != nil {
		l.state = state
	}
	if len(entries) > 0 {
		l.last = entries[len(entries)-1].GetIndex()
	}
	for len(entries) > entriesPerRecord {
		if err := l.append(record{entries: entries[:entriesPerRecord:entriesPerRecord]}); err != nil {
			return err
		}
		entries = entries[entriesPerRecord:]
	}
	// The hard state comes last, because its commit index must not be recovered without the entries.
	return l.append(record{entries: entries, state: state})
}

// Mark records that a snapshot is durable.
func (l *Log) Mark(m SnapshotMark) error {
	if m.Reset || m.Index > l.last {
		l.last = m.Index
	}
	l.mark = SnapshotMark{Index: m.Index, Term: m.Term}
	return l.append(record{snapshot: m})
}

// Sync makes everything appended so far durable and then calls done. Only one sync may be in progress.
func (l *Log) Sync(done func(error)) {
	if l.syncing != nil {
		panic("wal: a second sync of " + l.file.Name() + " while one is under way")
	}
	l.syncing, l.upTo = done, l.written
	if l.synced == nil {
		l.synced, l.listed = l.fileSynced, l.finishSync
	}
	l.file.Sync(l.synced)
}

func (l *Log) fileSynced(err error) {
	if err != nil || l.named {
		l.finishSync(err)
		return
	}
	l.disk.SyncDirectory(l.listed)
}

func (l *Log) finishSync(err error) {
	if err == nil {
		l.durable, l.named = l.upTo, true
	}
	done := l.syncing
	l.syncing = nil
	done(err)
}

// Full reports whether the last segment has reached its maximum size.
func (l *Log) Full() bool { return l.written >= SegmentBytes }

// Durable reports whether everything appended is durable.
func (l *Log) Durable() bool { return l.written == l.durable }

// Cut creates a new segment. Everything must be durable. The new segment is durable after the next Sync.
func (l *Log) Cut() error {
	var number int
	fmt.Sscanf(l.segments[len(l.segments)-1].name[len(l.prefix):], "%d", &number)
	return l.cut(number + 1)
}

// Release deletes the segments that contain only entries up to an index.
func (l *Log) Release(index uint64) {
	for len(l.segments) > 1 && l.segments[1].first <= index+1 {
		// After a crash, the file may exist again. Recovery then skips its entries, because it starts at a snapshot.
		if err := l.disk.Remove(l.segments[0].name); err != nil {
			panic("wal: releasing " + l.segments[0].name + ": " + err.Error())
		}
		l.segments = l.segments[1:]
	}
}
