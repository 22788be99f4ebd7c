package runtests_test

import (
	"bytes"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

func smallScenario() *scenarios.Scenario {
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
	s.Metadata.Name = "small"
	s.Spec.Cluster.NodePools = []format.NodePool{{Name: "node", Count: 1}}
	return s
}

func openSession(t testing.TB, s *scenarios.Scenario, o scenarios.Options) *session.Session {
	t.Helper()
	run, err := scenarios.Start(s, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { run.Close() })
	if err := run.RunUntil(t.Context(), scenarios.At(0)); err != nil {
		t.Fatal(err)
	}
	opened, err := session.Open(run)
	if err != nil {
		t.Fatal(err)
	}
	return opened
}

// answer counts what comes of it, and keeps the status.
type answer struct{ status, ends int }

func (a *answer) Begin(status int, _ http.Header) { a.status = status }
func (a *answer) Write([]byte)                    {}
func (a *answer) End(error)                       { a.ends++ }

// send sends "METHOD PATH" and lets a second go by.
func send(t testing.TB, s *session.Session, line, kind, body string) (*answer, func()) {
	t.Helper()
	method, path, _ := strings.Cut(line, " ")
	r, err := http.NewRequest(method, "http://kubernetes"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", kind)
	call, reply := s.Read(r, []byte(body))
	if reply != nil {
		t.Fatalf("%s: %d %s", line, reply.Status, reply.Body)
	}
	a := &answer{}
	cancel := s.Start(call, a)
	pass(t, s, time.Second)
	return a, cancel
}

func pass(t testing.TB, s *session.Session, d time.Duration) {
	t.Helper()
	for at := s.Now().Add(d); s.Now() < at; {
		if err := s.Advance(at, nil); err != nil {
			t.Fatal(err)
		}
	}
}

// configMaps are the data of those in the default namespace that clients have made.
func configMaps(s interface{ Run() *scenarios.Execution }) map[string]map[string]string {
	found := map[string]map[string]string{}
	for _, o := range s.Run().Cluster().Store().List(api.ConfigMaps, "default", nil) {
		if m := o.(*corev1.ConfigMap); m.Name != "kube-root-ca.crt" {
			found[m.Name] = m.Data
		}
	}
	return found
}

const (
	mapsPath = "/api/v1/namespaces/default/configmaps"
	merge    = "application/merge-patch+json"
)

// What clients have done repeats from the file to the same digest, and as a scenario to the same objects.
func TestRecording(t *testing.T) {
	var file bytes.Buffer
	options := scenarios.Options{Seed: 3}
	s := openSession(t, smallScenario(), options)
	s.Record(&file, session.NewHeader(smallScenario(), nil, options, false))
	_, cancel := send(t, s, "GET "+mapsPath+"?watch=1", "", "")
	for _, c := range []struct {
		line, kind, body string
		status           int
	}{
		{"POST " + mapsPath, "", `{"metadata":{"name":"a"},"data":{"k":"it's <1>"}}`, 201},
		{"POST " + mapsPath, "", `{"metadata":{"name":"a"}}`, 409},
		{"POST " + mapsPath, "", `{"metadata":{"name":"b"}}`, 201},
		{"PATCH " + mapsPath + "/a", merge, `{"data":{"m":"it's \"2\""}}`, 200},
		{"PUT " + mapsPath + "/b", "", `{"metadata":{"name":"b"},"data":{"k":"3"}}`, 200},
		{"POST " + mapsPath, "", `{"metadata":{"name":"c"}}`, 201},
		{"DELETE " + mapsPath + "/c", "", "", 200},
		{"PATCH " + mapsPath + "/d?fieldManager=ann", applyType, appliedData("k: a, m: a, gone: a"), 201},
		{"PATCH " + mapsPath + "/d?fieldManager=bob", applyType, appliedData("k: b, refused: b"), 409},
		{"PATCH " + mapsPath + "/d?fieldManager=cy&force=true", applyType, appliedData("m: c"), 200},
		{"PATCH " + mapsPath + "/d?fieldManager=ann", applyType, appliedData("k: a"), 200},
		{"PATCH " + mapsPath + "/a", "", "\xff\xfe", 415},
	} {
		if a, _ := send(t, s, c.line, cmpOr(c.kind, "application/json"), c.body); a.status != c.status || a.ends != 1 {
			t.Errorf("%s: status %d, %d ends, want %d", c.line, a.status, a.ends, c.status)
		}
	}
	cancel()
	pass(t, s, time.Minute)
	if err := s.End(); err != nil {
		t.Fatal(err)
	}
	recording, err := session.ReadRecording(bytes.NewReader(file.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	scenario, options, err := recording.ScenarioOf()
	if err != nil {
		t.Fatal(err)
	}
	again := openSession(t, scenario, options)
	if err := again.Repeat(t.Context(), recording); err != nil {
		t.Fatal(err)
	}
	want := map[string]map[string]string{"a": {"k": "it's <1>", "m": `it's "2"`}, "b": {"k": "3"}, "d": {"k": "a", "m": "c"}}
	if got := configMaps(again); !reflect.DeepEqual(got, want) {
		t.Errorf("repeated: %v, want %v", got, want)
	}
	steps, notes := again.Steps(recording.Operations)
	if len(notes) != 1 || !strings.Contains(notes[0], "PATCH") {
		t.Errorf("notes: %q", notes)
	}
	whole := smallScenario()
	whole.Spec.Steps = steps
	decoded, err := scenarios.Decode("session.yaml", format.Encode(whole))
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(decoded[0], options)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	if err := run.RunUntil(t.Context(), scenarios.End()); err != nil {
		t.Fatal(err)
	}
	if got := configMaps(holder{run}); !reflect.DeepEqual(got, want) {
		t.Errorf("as a scenario: %v, want %v", got, want)
	}
}

const applyType = "application/apply-patch+yaml"

func appliedData(data string) string {
	return "{apiVersion: v1, kind: ConfigMap, metadata: {name: d}, data: {" + data + "}}"
}

type holder struct{ run *scenarios.Execution }

func (h holder) Run() *scenarios.Execution { return h.run }

func cmpOr(text, instead string) string {
	if text == "" {
		return instead
	}
	return text
}

// A run that is not the one that was recorded says so, and does not pretend to repeat it.
func TestOtherRunsAreNoRepetition(t *testing.T) {
	s := openSession(t, smallScenario(), scenarios.Options{Seed: 3})
	send(t, s, "POST "+mapsPath, "application/json", `{"metadata":{"name":"a"}}`)
	send(t, s, "POST "+mapsPath, "application/json", `{"metadata":{"name":"b"}}`)
	other := openSession(t, smallScenario(), scenarios.Options{Seed: 4})
	if err := other.Replay(t.Context(), s.Operations()); err == nil {
		t.Error("another seed repeats the session")
	}
	missing := slices.Delete(slices.Clone(s.Operations()), 0, 1)
	if err := openSession(t, smallScenario(), scenarios.Options{Seed: 3}).Replay(t.Context(), missing); err == nil {
		t.Error("the session repeats without its first request")
	}
}

// A recording that was cut off is good up to there; one that was not written by this program is an error, and never a panic.
func FuzzReadRecording(f *testing.F) {
	f.Add([]byte(`{"recording":"fauxkube session v1","scenario":"","seed":1,"toItsEnd":false}` + "\n" +
		`{"at":1,"step":2,"request":1,"method":"GET","url":"/api/v1/pods","body":"x"}` + "\n" + `{"digest":"00"}`))
	f.Add([]byte(`{"recording":"fauxkube session v1"}` + "\n" + `{"at":1,"st`))
	f.Add([]byte(`{"recording":"fauxkube session v1"} {"bytes":"/w=="} null 3`))
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := session.ReadRecording(bytes.NewReader(data))
		if err == nil && r == nil {
			t.Error("neither a recording nor an error")
		}
	})
}
