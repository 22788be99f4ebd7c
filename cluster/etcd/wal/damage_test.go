package wal

import (
	"errors"
	"slices"
	"testing"
)

// A segment whose end is bad is refused where another one follows: that was cut when this one was durable.
func TestBadEndBeforeASuccessorIsRefused(t *testing.T) {
	b := newBench(t, 1)
	l, err := Create(b.disk, "m/", testMetadata, dataSize)
	must(t, err)
	must(t, l.Append(entries(1, 2, 3), hardState(1, 0, 2)))
	must(t, l.Append(entries(1, 4, 5), hardState(1, 0, 3))) // Nothing says that this one was durable but what follows.
	b.sync(l)
	must(t, l.Cut())
	b.sync(l)
	f := b.disk.Open(b.disk.List("m/")[0])
	last := f.Records()[len(f.Records())-1]
	must(t, f.Write(last.Offset, "zeros", int(last.Length)))
	if _, _, err := b.recover(); !errors.Is(err, ErrDamaged) {
		t.Fatalf("recovery says %v", err)
	}
}

// Entries that are missing in the log are refused, wherever it was that they got lost.
func TestMissingEntriesAreRefused(t *testing.T) {
	b := newBench(t, 1)
	l, err := Create(b.disk, "m/", testMetadata, dataSize)
	must(t, err)
	must(t, l.Append(entries(1, 2, 3), hardState(1, 0, 0)))
	must(t, l.Append(entries(1, 6, 7), hardState(1, 0, 0)))
	b.sync(l)
	if _, _, err := b.recover(); !errors.Is(err, ErrDamaged) {
		t.Errorf("a gap between entries: %v", err)
	}
	for _, x := range []struct {
		name     string
		state    State
		snapshot uint64
		damaged  bool
	}{
		{"behind the snapshot", State{Entries: entries(1, 4, 6)}, 3, false},
		{"from before the snapshot on", State{Entries: entries(1, 2, 6)}, 3, false},
		{"a gap behind the snapshot", State{Entries: entries(1, 5, 6)}, 3, true},
		{"no entries", State{HardState: hardState(0, 0, 3)}, 3, false},
		{"committed up to the end", State{Entries: entries(1, 4, 6), HardState: hardState(0, 0, 6)}, 3, false},
		{"committed beyond the end", State{Entries: entries(1, 4, 6), HardState: hardState(0, 0, 7)}, 3, true},
		{"committed, and nothing there", State{HardState: hardState(0, 0, 4)}, 3, true},
	} {
		if _, err := x.state.After(x.snapshot); errors.Is(err, ErrDamaged) != x.damaged {
			t.Errorf("%s: %v", x.name, err)
		}
	}
}

// The record of a failed sync is only in the page cache. After a power loss, the log ends before it, as etcd's does: see
// TestEtcdCutsItsLogAtAHole in cluster/etcd/oracle.
func TestTheLogEndsAtTheHoleOfAFailedSync(t *testing.T) {
	b := newBench(t, 1)
	l, err := Create(b.disk, "m/", testMetadata, dataSize)
	must(t, err)
	must(t, l.Append(entries(1, 2, 3), hardState(1, 0, 2)))
	b.sync(l)
	b.disk.FailSync(true)
	must(t, l.Append(entries(1, 4, 5), hardState(1, 0, 3)))
	l.Sync(func(error) {})
	b.run()
	b.disk.FailSync(false)

	l, _, err = b.recover() // The member has exited, and starts again.
	must(t, err)
	b.sync(l)
	must(t, l.Append(entries(1, 6, 7), hardState(1, 0, 7)))
	b.sync(l)
	b.disk.Crash()

	_, state, err := b.recover()
	must(t, err)
	got := indices(state.Entries)
	if !slices.Equal(got, []uint64{2, 3}) || state.HardState.GetCommit() != 2 || state.CutBytes == 0 {
		t.Errorf("entries %v, committed up to %d, %d bytes cut", got, state.HardState.GetCommit(), state.CutBytes)
	}
}
