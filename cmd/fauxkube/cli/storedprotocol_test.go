package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// exchange runs a comparison in which policy.sh gives the answers that the release accepted. It returns the messages that the release
// sent, and those that this build sends.
func exchange(t *testing.T, s programFolder, name, line string) (released, now [][]byte) {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	transcript := s.path(name + ".transcript")
	released = sentMessages(read(t, transcript))
	s.write(t, name+".transcript", nil)
	s.run(t, 0, append(strings.Fields(line), "--scheduler-program", "sh policy.sh "+name)...)
	return released, sentMessages(read(t, transcript))
}

func sentMessages(transcript []byte) (messages [][]byte) {
	for line := range bytes.Lines(transcript) {
		if message, sent := bytes.CutPrefix(line, []byte("> ")); sent {
			messages = append(messages, message)
		}
	}
	return messages
}

// A program for version 1 of the protocol gets each value that the release sent, and its answers start the same jobs on the same nodes.
func checkStoredProtocol(t *testing.T, s programFolder) {
	released, now := exchange(t, s, "jobs", compareStoredTable+" --load recorded --jobs-csv new-policy.csv")
	if len(now) != len(released) {
		t.Errorf("%d messages were sent, want %d", len(now), len(released))
	}
	for i := range min(len(now), len(released)) {
		if path := lostValue(t, released[i], now[i]); path != "" {
			t.Errorf("%s has changed:\nreleased %snow      %s", path, released[i], now[i])
		}
	}
	wantStoredRows(t, s, "policy.csv", "new-policy.csv", bytes.Count(read(t, s.path("policy.csv")), []byte("\n")))
}

// In a whole cluster, the times and the number of rounds may change. So only the values that a table of jobs cannot cause are compared.
func checkStoredProtocolInACluster(t *testing.T, s programFolder) {
	released, now := exchange(t, s, "removal", "compare removal.yaml --scheduler default --seed 7")
	for _, want := range []string{
		`{"version": 1, "seed": 7}`,
		`{"jobs": [{"state": "waiting", "name": "default/waiter", "queue": "default", "labels": {"team": "a"}, "estimate": 0}]}`,
		`{"nodes": [{"name": "worker-0", "freeDevices": [], "unschedulable": true}]}`,
		`{"removedNodes": ["worker-1"]}`,
	} {
		has := func(message []byte) bool { return lostValue(t, []byte(want), message) == "" }
		if !slices.ContainsFunc(released, has) {
			t.Errorf("the release did not send %s", want)
		}
		if !slices.ContainsFunc(now, has) {
			t.Errorf("no message has %s:\n%s", want, bytes.Join(now, nil))
		}
	}
}

// lostValue returns the path of the first value of a JSON document that a later one lacks or has changed, or "". Objects may gain keys.
func lostValue(t *testing.T, earlier, later []byte) string {
	t.Helper()
	var trees [2]any
	for i, text := range [][]byte{earlier, later} {
		if err := json.Unmarshal(text, &trees[i]); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
	}
	return lostBelow("$", trees[0], trees[1])
}

func lostBelow(path string, earlier, later any) string {
	switch earlier := earlier.(type) {
	case map[string]any:
		object, _ := later.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(earlier)) {
			if lost := lostBelow(path+"."+key, earlier[key], object[key]); lost != "" {
				return lost
			}
		}
	case []any:
		list, isList := later.([]any)
		if !isList || len(list) != len(earlier) {
			return path
		}
		for i := range earlier {
			if lost := lostBelow(fmt.Sprintf("%s[%d]", path, i), earlier[i], list[i]); lost != "" {
				return lost
			}
		}
	default:
		if earlier != later {
			return path
		}
	}
	return ""
}

func TestStoredMessagesMayOnlyGainKeys(t *testing.T) {
	const released = `{"jobs": [{"id": 1, "memory": 4}], "removedNodes": []}`
	for _, c := range []struct{ about, now, lost string }{
		{about: "added keys", now: `{"jobs": [{"id": 1, "memory": 4, "disk": 1}], "removedNodes": [], "load": 2}`},
		{about: "a renamed key", now: `{"jobs": [{"id": 1, "ram": 4}], "removedNodes": []}`, lost: "$.jobs[0].memory"},
		{about: "another unit", now: `{"jobs": [{"id": 1, "memory": 4096}], "removedNodes": []}`, lost: "$.jobs[0].memory"},
		{about: "another type", now: `{"jobs": [{"id": "1", "memory": 4}], "removedNodes": []}`, lost: "$.jobs[0].id"},
		{about: "null for an empty list", now: `{"jobs": [{"id": 1, "memory": 4}], "removedNodes": null}`, lost: "$.removedNodes"},
		{about: "a further item", now: `{"jobs": [{"id": 1, "memory": 4}, {"id": 2}], "removedNodes": []}`, lost: "$.jobs"},
	} {
		if got := lostValue(t, []byte(released), []byte(c.now)); got != c.lost {
			t.Errorf("%s: got %q, want %q", c.about, got, c.lost)
		}
	}
}
