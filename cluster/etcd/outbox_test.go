package etcd

import (
	"reflect"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// The test also fails if a release of raft no longer has the fields, which would only make runs slower.
func TestRaftSendsTheSameWithAnOutbox(t *testing.T) {
	newNode := func() *raft.RawNode {
		storage := newLogStorage()
		storage.install(raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: raftpb.ConfState{Voters: []uint64{1, 2, 3}}}})
		node, err := raft.NewRawNode(&raft.Config{ID: 1, Storage: storage, Applied: 1, Logger: silent{}, ElectionTick: 10, HeartbeatTick: 1, MaxInflightMsgs: 8})
		if err != nil {
			t.Fatal(err)
		}
		return node
	}
	plain, lent := newNode(), newNode()
	o := newOutbox(lent)
	for round := range 6 {
		for _, node := range []*raft.RawNode{plain, lent} {
			// A heartbeat is answered at once, and an append message after the log is written.
			for _, kind := range []raftpb.MessageType{raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgApp}[round%3:] {
				if err := node.Step(raftpb.Message{Type: kind, From: 2, To: 1, Term: uint64(2 + round), Index: 1, LogTerm: 1}); err != nil {
					t.Fatal(err)
				}
			}
		}
		want, got := plain.Ready(), o.ready(lent)
		if len(want.Messages) != 3-round%3 || !reflect.DeepEqual(got, want) {
			t.Fatalf("round %d: %v, want %v", round, got, want)
		}
		plain.Advance(want)
		lent.Advance(got)
	}
	if o.now == nil || cap(*o.now) == 0 || cap(*o.afterAppend) == 0 {
		t.Error("raft's slices have no spare capacity")
	}
}
