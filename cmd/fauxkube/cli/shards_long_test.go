//go:build long

package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// The bug shows with few seeds, and only after a fault.
func TestHuntInShardsWithOneKilled(t *testing.T) {
	args := strings.Fields("hunt growing.yaml --seeds 200 --plant replicaset/stops-waiting")
	outputs := strings.Fields("-v --out out/found --stories 2 --findings out/findings --junit out/junit --html out/html")
	whole := outputsOf(t, slices.Concat(args, outputs)...)
	if whole["status"] != "1" || !strings.Contains(whole["stdout"], "shrunk to") || !strings.Contains(whole["stdout"], "with 1 fault") {
		t.Fatalf("the hunt should find the bug, and shrink it to one fault:\n%s", whole["stdout"])
	}
	t.Log(whole["stdout"])
	if shardsWithFindings(t, whole["out/findings"], 4) < 2 {
		t.Error("no finding has to be grouped across shards")
	}

	folder, third := checkout(t), shardArgs(args, 3, 4, "part")
	part := filepath.Join(folder, "part")
	killAfter(t, folder, third, 20)
	if _, err := os.Stat(part); err == nil {
		t.Fatal("the killed shard has written a part")
	}
	parts := []string{runShard(t, args, 1, 4), runShard(t, args, 2, 4), runShard(t, args, 4, 4)}
	output, err := commandIn(checkout(t), append([]string{"merge"}, parts...)...).CombinedOutput()
	if exitStatus(err) != "2" || !bytes.Contains(output, []byte("shard 3/4 is missing")) {
		t.Fatalf("without the killed shard: %v\n%s", err, output)
	}
	if output, err := commandIn(folder, third...).CombinedOutput(); err != nil || !bytes.Contains(output, []byte("resumed")) {
		t.Fatalf("the second attempt: %v\n%s", err, output)
	}
	if !bytes.Equal(contentOf(t, part), contentOf(t, runShard(t, args, 3, 4))) {
		t.Error("the part of the killed shard differs from that of an undisturbed one")
	}
	requireSameOutputs(t, whole, outputsOf(t, slices.Concat([]string{"merge", part}, parts, outputs)...))
}

// shardsWithFindings counts the shards that have a seed of the first finding.
func shardsWithFindings(t *testing.T, findings string, of uint64) int {
	t.Helper()
	var summary reports.Summary
	if err := json.Unmarshal([]byte(findings), &summary); err != nil {
		t.Fatal(err)
	}
	shards := map[uint64]bool{}
	for _, seed := range summary.Tallies[0].Findings[0].Seeds {
		shards[seed%of] = true
	}
	return len(shards)
}

// killAfter kills a shard when its journal has some runs.
func killAfter(t *testing.T, folder string, args []string, runs int) {
	t.Helper()
	command := commandIn(folder, args...)
	command.Env = append(command.Env, "TMPDIR="+t.TempDir())
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	for {
		select {
		case err := <-ended:
			t.Fatalf("the shard has ended before it was killed: %v", err)
		case <-time.After(5 * time.Millisecond):
		}
		if journal, _ := os.ReadFile(filepath.Join(folder, "part.runs")); bytes.Count(journal, []byte("\n")) > runs {
			break
		}
	}
	if err := command.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err == nil {
		t.Fatal("the shard has succeeded before it was killed")
	}
}

func contentOf(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// A step of the scenario prints the Secret, and the pods of the manifests use it.
func TestPartsHaveNoSecrets(t *testing.T) {
	for _, command := range []string{"test secret.yaml", "hunt secret.yaml --seeds 2", "compare secret.yaml --seeds 1", "drill -f web.yaml --nodes 2 --external-control-plane"} {
		plain, err := gzip.NewReader(bytes.NewReader(contentOf(t, runShard(t, strings.Fields(command), 1, 1))))
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(plain)
		if err != nil || !bytes.Contains(text, []byte(`"results":{"1`)) {
			t.Fatalf("%s: the part has no results: %v\n%s", command, err, text)
		}
		for _, value := range []string{"canary-in-the-mine", "Y2FuYXJ5LWluLXRoZS1taW5l"} {
			if bytes.Contains(text, []byte(value)) {
				t.Errorf("%s: the part contains %s", command, value)
			}
		}
	}
}
