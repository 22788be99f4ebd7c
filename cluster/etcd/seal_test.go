package etcd

import (
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

func TestCopiedReferencesAreRestored(t *testing.T) {
	replaced, first, second, i := &Command{}, &Command{}, &Command{}, &image{index: 5}
	proposal := &raftpb.Message{Type: raftpb.MsgProp.Enum(), Entries: []*raftpb.Entry{replaced.entry(), first.entry(), second.entry()}}
	snapshot := &raftpb.Message{Type: raftpb.MsgSnap.Enum(), Snapshot: i.snapshot()}
	var o originals
	o.keep(proposal)
	o.keep(snapshot)
	copies := proto.CloneOf(proposal).Entries
	rd := raft.Ready{
		Snapshot: proto.CloneOf(snapshot.Snapshot), Entries: copies[1:],
		Messages: []*raftpb.Message{{Type: raftpb.MsgApp.Enum(), Entries: copies[:1]}},
	}
	o.restore(&rd)
	if commandOf(copies[0]) != replaced || commandOf(copies[1]) != first || commandOf(copies[2]) != second || imageOf(rd.Snapshot) != i {
		t.Error("a copy leads to another object")
	}
	if len(o) > 0 {
		t.Errorf("%d references are still kept", len(o))
	}
}

// Other members and the write-ahead log have the same entries.
func TestCompactionChangesNoEntry(t *testing.T) {
	c := &Command{}
	entries := entriesFrom(1, 1, 1)
	entries[0].Data = c.reference()
	s := newLogStorage()
	s.append(entries)
	s.compact(1)
	if commandOf(entries[0]) != c || s.entries[0].Data != nil {
		t.Error("the compacted entry was changed, or its data is still held")
	}
}
