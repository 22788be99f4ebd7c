package serve

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// record returns the recording of a session in which a client creates two ConfigMaps, a minute apart.
func record(t *testing.T) []byte {
	t.Helper()
	var file bytes.Buffer
	server, err := Start(t.Context(), emptyScenario(t), Options{FromStart: true, Record: &file})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"first", "second"} {
		if status, body := ask(t, server, "POST /api/v1/namespaces/default/configmaps", `{"metadata":{"name":"`+name+`"}}`); status != http.StatusCreated {
			t.Errorf("%d %s", status, body)
		}
		if _, err := server.Advance(t.Context(), time.Minute); err != nil {
			t.Error(err)
		}
	}
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// A run that differs from its recording is a bug only if this build wrote the recording.
func TestReplayOfADifferentRun(t *testing.T) {
	file := record(t)
	for name, change := range map[string]func(*session.Recording){
		"other steps":       func(r *session.Recording) { r.Operations[0].Step++ },
		"another digest":    func(r *session.Recording) { r.Digest = "0123456789abcdef" },
		"a longer scenario": func(r *session.Recording) { r.ToItsEnd = true },
	} {
		for _, build := range []string{batch.Build(), "another", ""} {
			r, err := session.ReadRecording(bytes.NewReader(file))
			if err != nil || !r.IsOfThisBuild() {
				t.Fatalf("the recording is of build %q: %v", r.Build, err)
			}
			change(r)
			r.Build = build
			replayed, err := Replay(t.Context(), r, "")
			if bug := new(batch.Bug); build == batch.Build() {
				if !errors.As(err, &bug) || bug.Code != CodeDiverged {
					t.Errorf("%s: want a bug, got %v", name, err)
				}
				continue
			}
			if err != nil {
				t.Fatalf("%s, build %q: %v", name, build, err)
			}
			exported, _ := replayed.Scenario()
			steps := exported.Spec.Steps
			if len(steps) != 2 || (steps[1].At-steps[0].At).Duration().Round(time.Second) != time.Minute ||
				planning.Check(exported) != nil {
				t.Errorf("%s, build %q: want two steps a minute apart:\n%s", name, build, format.Encode(exported))
			}
		}
	}
}

func TestRefusedRequestOfAnotherBuildIsNamedWithoutItsBody(t *testing.T) {
	r, err := session.ReadRecording(bytes.NewReader(record(t)))
	if err != nil {
		t.Fatal(err)
	}
	r.Build = "another"
	r.Operations[0].URL, r.Operations[0].Body = "/api/v1/namespaces/default/secrets", `{"apiVersion":"v1","kind":"hunter2hunter2"}`
	replayed, err := Replay(t.Context(), r, "")
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(replayed.Refused, "\n"); replayed.Requests != 1 || !strings.Contains(got, "/secrets") || strings.Contains(got, "hunter2") {
		t.Errorf("%d requests were made, and these refused: %s", replayed.Requests, got)
	}
}
