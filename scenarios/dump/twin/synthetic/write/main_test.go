package main

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/dump/twin/synthetic"
)

func TestTheExampleClusterIsCurrent(t *testing.T) {
	const path = "../../../../examples/cluster.json.gz"
	cluster, err := synthetic.Generate(synthetic.Options{Seed: 1, Nodes: 12, Pods: 100})
	if err != nil {
		t.Fatal(err)
	}
	var want bytes.Buffer
	if err := writeImportFile(&want, cluster); err != nil {
		t.Fatal(err)
	}
	if os.Getenv("UPDATE_SCRIPTS") != "" {
		if err := os.WriteFile(path, want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(decompress(t, got), decompress(t, want.Bytes())) { // Compression differs between versions of Go.
		t.Error("scenarios/examples/cluster.json.gz is out of date: run make generate")
	}
}

func decompress(t *testing.T, data []byte) []byte {
	t.Helper()
	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	return plain
}
