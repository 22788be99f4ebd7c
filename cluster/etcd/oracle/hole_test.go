package oracle

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

const pageBytes = 4096

// A page whose sync has failed keeps its old content on the disk. etcd takes that for the end of its log, and drops the entries after it
// without an error, although they were synced. No code of Fauxkube takes part here.
func TestEtcdCutsItsLogAtAHole(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	folder := filepath.Join(t.TempDir(), "wal")
	log, err := wal.Create(zap.NewNop(), folder, nil)
	must(err)
	save := func(index uint64, sizeBytes int) {
		entry := &raftpb.Entry{Term: new(uint64(1)), Index: &index, Data: bytes.Repeat([]byte("x"), sizeBytes)}
		must(log.Save(&raftpb.HardState{Term: entry.Term, Commit: &index}, []*raftpb.Entry{entry}))
	}
	save(1, 100)
	file, err := os.OpenFile(filepath.Join(folder, "0000000000000000-0000000000000000.wal"), os.O_RDWR, 0)
	must(err)
	oldPage := make([]byte, pageBytes)
	_, err = file.ReadAt(oldPage, 0)
	must(err)
	save(2, pageBytes)
	save(3, 100)
	must(log.Close())
	_, err = file.WriteAt(oldPage, 0)
	must(err)
	must(file.Close())

	log, err = wal.Open(zap.NewNop(), folder, &walpb.Snapshot{Index: new(uint64(0)), Term: new(uint64(0))})
	must(err)
	_, state, entries, err := log.ReadAll()
	must(err)
	must(log.Close())
	if len(entries) != 1 || state.GetCommit() != 1 {
		t.Errorf("%d entries, committed up to %d", len(entries), state.GetCommit())
	}
}
