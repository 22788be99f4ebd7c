package runtests_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// repeated records what clients do, and repeats it from the file.
func repeated(t *testing.T, clients func(*session.Session)) (*session.Session, *session.Recording) {
	t.Helper()
	var file bytes.Buffer
	s := openSession(t, smallScenario(), scenarios.Options{})
	s.Record(&file, session.NewHeader(smallScenario(), nil, scenarios.Options{}, false))
	clients(s)
	if err := s.End(); err != nil {
		t.Fatal(err)
	}
	recording, err := session.ReadRecording(&file)
	if err != nil {
		t.Fatal(err)
	}
	again := openSession(t, smallScenario(), scenarios.Options{})
	if err := again.Repeat(t.Context(), recording); err != nil {
		t.Fatal(err)
	}
	return again, recording
}

func TestAReplayNeedsTheControllersOfItsSession(t *testing.T) {
	r := session.Recording{Header: session.NewHeader(smallScenario(), nil, scenarios.Options{}, false)}
	if _, _, err := r.ScenarioOf(); err != nil {
		t.Fatal(err)
	}
	r.Controllers = []string{"example.com/operator"}
	if _, _, err := r.ScenarioOf(); err == nil || !strings.Contains(err.Error(), "example.com/operator") {
		t.Errorf("without the controller: %v", err)
	}
}

func TestOddRequestsRepeat(t *testing.T) {
	repeated(t, func(s *session.Session) {
		header := http.Header{"User-Agent": {"caf\xe9\xe9"}, "Impersonate-User": {"Ren\xe9"}, "Impersonate-Group": {"system:masters"}}
		for _, query := range []string{"", "fieldManager=\xff\xfe", "x=#&dryRun=All", "x=#%zz"} {
			call, reply := s.Read(&http.Request{Method: "POST", URL: &url.URL{Path: mapsPath, RawQuery: query}, Header: header},
				[]byte(`{"metadata":{"generateName":"a"}}`))
			if reply != nil {
				t.Fatalf("%q: %s", query, reply.Body)
			}
			if user := call.Request().User.As.Name; !strings.HasPrefix(user, "Ren") {
				t.Errorf("the user is %q", user)
			}
			s.Start(call, &answer{})
			pass(t, s, time.Second)
		}
	})
}

// A scenario has the objects of a definition that is deleted later, and no questions about access.
func TestStepsOfASession(t *testing.T) {
	again, recording := repeated(t, func(s *session.Session) {
		exchange(t, s, "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "", `{"spec":{"resourceAttributes":{"verb":"get"}}}`)
		exchange(t, s, "POST "+definitions, "", definitionWith(`"a":{"type":"string"}`))
		exchange(t, s, "POST "+things, "", thing(`"a":"b"`))
		exchange(t, s, "DELETE "+definitions+"/things.ex.io", "", "")
	})
	steps, notes := again.Steps(recording.Operations)
	if len(steps) != 3 || len(notes) > 0 || !slices.ContainsFunc(steps, func(s format.Step) bool { return strings.Contains(s.Manifest, "a: b") }) {
		t.Errorf("steps %+v, notes %q", steps, notes)
	}
}

func TestReplayEndsAtItsMoment(t *testing.T) {
	s := openSession(t, smallScenario(), scenarios.Options{})
	send(t, s, "POST "+mapsPath, "", `{"metadata":{"name":"a"}}`)
	send(t, s, "POST "+mapsPath, "", `{"metadata":{"name":"b"}}`)
	past := openSession(t, smallScenario(), scenarios.Options{})
	const moment = 500 * time.Millisecond
	if err := past.ReplayUntil(t.Context(), s.Operations(), moment); err != nil || past.Run().Now() != moment || len(configMaps(past)) != 1 {
		t.Errorf("at %v there is %v: %v", past.Run().Now(), configMaps(past), err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := past.ReplayUntil(ctx, nil, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("a replay that nobody waits for ends with %v", err)
	}
}

func TestMalformedRecordings(t *testing.T) {
	for _, lines := range []string{`null`, `{"at":-1}`, `{"at":2} {"at":1}`, `{"at":1,"request":1,"method":"P T"}`} {
		if _, err := session.ReadRecording(strings.NewReader(`{"recording":"fauxkube session v1"}` + lines)); err == nil {
			t.Errorf("%s is accepted", lines)
		}
	}
}
