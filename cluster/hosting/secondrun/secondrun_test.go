package secondrun

import (
	"bytes"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// script is a guest that has its replies ready.
type script struct {
	replies []turns.Reply
	closed  bool
}

func (s *script) Step(*turns.Turn) (*turns.Reply, error) {
	r := &s.replies[0]
	s.replies = s.replies[1:]
	return r, nil
}

func (s *script) Close() { s.closed = true }

// sends returns a reply with requests that are written as "PUT /path body".
func sends(requests ...string) (r turns.Reply) {
	for i, request := range requests {
		parts := append(strings.SplitN(request, " ", 3), "")
		r.Outputs = append(r.Outputs, turns.Output{ID: uint64(i + 1), Method: parts[0], URL: parts[1], Body: []byte(parts[2])})
	}
	return r
}

// check gives both guests a turn each second.
func check(t *testing.T, first, second []turns.Reply) *Check {
	t.Helper()
	c := &Check{}
	g := c.Pair("operator", time.Minute, &script{replies: first}, &script{replies: second})
	for i := range first {
		if r, err := g.Step(&turns.Turn{At: time.Duration(i) * time.Second}); err != nil || r != &first[i] {
			t.Fatalf("turn %d: %v, %v", i, r, err)
		}
	}
	return c
}

func inProtobuf(t *testing.T, value string) string {
	var b bytes.Buffer
	o := &corev1.ConfigMap{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, Data: map[string]string{"peers": value}}
	if err := protobuf.NewSerializer(api.Scheme, api.Scheme).Encode(o, &b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTheFieldAndTheLikelyCauseAreNamed(t *testing.T) {
	for _, c := range []struct {
		first, second, field string
		inTime               bool
	}{
		{`PUT /a {"spec":{"env":[{"name":"A"},{"name":"B"}]}}`, `PUT /a {"spec":{"env":[{"name":"B"},{"name":"A"}]}}`, "spec.env", false},
		{"PUT /a " + inProtobuf(t, "a,b,c"), "PUT /a " + inProtobuf(t, "c,a,b"), "data.peers", false},
		{`PUT /a {"a":1,"b":2}`, `PUT /a {"b":2,"a":1}`, "the order of its fields", false},
		{`DELETE /pods/web-1`, `DELETE /pods/web-2`, "", false},
		{`POST /a {"data":1,"metadata":{"name":"red"}}`, `POST /a {"data":2,"metadata":{"name":"blue"}}`, "metadata.name", false},
		{`POST /a {"metadata":{"name":"job-x7k2q"}}`, `POST /a {"metadata":{"name":"job-b9zzt"}}`, "metadata.name", false},
		{`PUT /a {"ports":[{"port":31007}]}`, `PUT /a {"ports":[{"port":30422}]}`, "ports[0].port", false},
		{`PUT /a {"at":"2026-01-01T10:00:00.25Z"}`, `PUT /a {"at":"2026-01-01T10:00:01.5Z"}`, "at", true},
		{`PUT /a {"at":1767261600123}`, `PUT /a {"at":1767261600456}`, "at", true},
		{`PUT /a {"status":{"pending":3}}`, `PUT /a {"status":{"pending":4}}`, "status.pending", false},
		{`PUT /a {}`, `GET /b/c`, "", false},
	} {
		found := check(t, []turns.Reply{sends("GET /x"), sends("GET /y", c.first), {}}, []turns.Reply{sends("GET /x"), sends(c.second, "GET /y")})
		d := found.Difference
		if d == nil || d.Field != c.field || d.InTime != c.inTime || !strings.HasPrefix(c.first, d.Request) ||
			d.At != time.Minute+time.Second || found.Requests != 1 {
			t.Errorf("%q and %q: %+v, want InTime %t in %q", c.first, c.second, d, c.inTime, c.field)
		}
	}
}

func TestValuesOfSecretsAreNotShown(t *testing.T) {
	const request = `POST /api/v1/namespaces/a/secrets {"data":{"key":"`
	d := check(t, []turns.Reply{sends(request + `b25l"}}`)}, []turns.Reply{sends(request + `dHdv"}}`)}).Difference
	if d.Field != "data.key" || d.First != hidden || d.Second != hidden {
		t.Errorf("%+v", d)
	}
}

func TestTimersDifferOnlyWhenTheyAreDue(t *testing.T) {
	if d := check(t, []turns.Reply{{Next: time.Hour}, {}}, []turns.Reply{{Next: time.Minute}, {}}).Difference; d != nil {
		t.Errorf("timers that never fired: %+v", d)
	}
	early, late := turns.Reply{Next: time.Second}, turns.Reply{Next: time.Minute}
	if d := check(t, []turns.Reply{early, {}}, []turns.Reply{late, {}}).Difference; d == nil || d.Request != "" || d.InTime {
		t.Errorf("a timer: %+v", d)
	}
	d := check(t, []turns.Reply{early, sends("GET /a")}, []turns.Reply{late, {}}).Difference
	if d == nil || d.Request != "GET /a" || d.InTime {
		t.Errorf("a request after a timer: %+v", d)
	}
}

func TestACrashInOneRunIsADifference(t *testing.T) {
	crash := func(message string) []turns.Reply {
		return []turns.Reply{{Exit: &turns.Exit{Failure: turns.Crashed, Message: message}}}
	}
	if d := check(t, crash("at 0x1"), crash("at 0x2")).Difference; d != nil {
		t.Errorf("two crashes: %+v", d)
	}
	if d := check(t, []turns.Reply{{}}, crash("")).Difference; d == nil || d.Second != string(turns.Crashed) {
		t.Errorf("one crash: %+v", d)
	}
}

func TestAPanicOfTheSecondRunIsPassedOn(t *testing.T) {
	first := []turns.Reply{{}}
	check(t, first, []turns.Reply{{Breakdowns: []turns.Breakdown{{Failure: turns.Panicked, Message: "panicked: heads"}}}})
	if got := first[0].Breakdowns; len(got) != 1 || got[0].Message != "in a second run, panicked: heads" || first[0].Exit != nil {
		t.Errorf("reply: %+v", first[0])
	}
}

func TestDifferentWorkIsShownAsCounts(t *testing.T) {
	pays := func(instructions uint64) []turns.Reply {
		p := turns.Payment{ID: 1, Work: turns.Work{Instructions: instructions, Allocations: 2, Bytes: 48}}
		return []turns.Reply{{Outputs: []turns.Output{p.Output()}}}
	}
	want := Difference{
		Controller: "operator", At: time.Minute, Request: "its metered work",
		First: "900 instructions with 2 allocations of 48 bytes", Second: "949 instructions with 2 allocations of 48 bytes",
	}
	if got := check(t, pays(900), pays(949)).Difference; got == nil || *got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
