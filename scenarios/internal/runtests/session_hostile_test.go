package runtests_test

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/randfill"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
)

// hostileObjects is how many random objects of each kind are sent, unless the variable HOSTILE_OBJECTS says otherwise.
const hostileObjects = 2

// Objects of every kind with random content, and with random parts missing, are answered: none breaks the cluster for others.
func TestHostileObjects(t *testing.T) {
	n := hostileObjects
	if more, err := strconv.Atoi(os.Getenv("HOSTILE_OBJECTS")); err == nil {
		n = more
	}
	s := openSession(t, smallScenario(), scenarios.Options{})
	draws := rand.New(rand.NewSource(1))
	fill := randfill.NewWithSeed(1).NilChance(.3).NumElements(0, 2).MaxDepth(12).Funcs(
		func(q *resource.Quantity, c randfill.Continue) { q.Set(c.Int63n(1000)) },
		func(v *intstr.IntOrString, c randfill.Continue) { *v = intstr.FromInt32(c.Int31n(100)) },
		func(*runtime.RawExtension, randfill.Continue) {},
		func(text *string, c randfill.Continue) {
			*text = []string{"", "a", "b-1", "A_B", "x/y", "default", "1", "Always", "TCP"}[c.Intn(9)]
		},
	)
	for i := range n {
		for _, r := range api.Resources() {
			o := r.New()
			fill.Fill(o)
			m := api.Meta(o)
			m.Name, m.Namespace, m.UID, m.ResourceVersion, m.DeletionTimestamp, m.GenerateName = fmt.Sprintf("x%d", i), "", "", "", nil, ""
			data, err := api.Encode(o)
			if err != nil {
				continue
			}
			var tree map[string]any
			if err := json.Unmarshal(data, &tree); err != nil {
				t.Fatal(err)
			}
			prune(tree, draws)
			if tree["metadata"] == nil {
				tree["metadata"] = map[string]any{"name": m.Name}
			}
			body, err := json.Marshal(tree)
			if err != nil {
				t.Fatal(err)
			}
			path := "/apis/" + r.Group + "/" + r.Version
			if r.Group == "" {
				path = "/api/" + r.Version
			}
			if r.Namespaced {
				path += "/namespaces/default"
			}
			attack(t, s, "POST "+path+"/"+r.Name, string(body))
			attack(t, s, "PUT "+path+"/"+r.Name+"/"+m.Name, string(body))
			if r.HasStatus {
				attack(t, s, "PUT "+path+"/"+r.Name+"/"+m.Name+"/status", string(body))
			}
		}
	}
}

// prune removes parts of a tree.
func prune(tree map[string]any, draws *rand.Rand) {
	for _, key := range api.SortedKeys(tree) {
		switch part := tree[key].(type) {
		case map[string]any:
			prune(part, draws)
		case []any:
			for _, item := range part {
				if m, ok := item.(map[string]any); ok {
					prune(m, draws)
				}
			}
		}
		if draws.Intn(12) == 0 {
			tree[key] = nil
		}
	}
}

func attack(t *testing.T, s *session.Session, line, body string) {
	t.Helper()
	defer func() {
		if value := recover(); value != nil {
			t.Fatalf("%s %s: %v", line, body, value)
		}
	}()
	method, path, _ := strings.Cut(line, " ")
	r, err := http.NewRequest(method, "http://kubernetes"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	call, reply := s.Read(r, []byte(body))
	if reply != nil {
		return
	}
	a := &answer{}
	s.Start(call, a)
	pass(t, s, 200*time.Millisecond)
	if a.ends != 1 || a.status == 500 && os.Getenv("HOSTILE_OBJECTS") != "" {
		t.Errorf("%s %s: status %d, %d ends", line, body, a.status, a.ends)
	}
}

// A flood of requests does not fill the memory. The moments before it can still be reached, and later ones are refused.
func TestFloodIsNotKept(t *testing.T) {
	s := openSession(t, smallScenario(), scenarios.Options{})
	r, err := http.NewRequest(http.MethodGet, "http://kubernetes"+mapsPath, nil)
	if err != nil {
		t.Fatal(err)
	}
	call, _ := s.Read(r, make([]byte, 3<<20))
	for range 200 {
		s.Start(call, &answer{})
		pass(t, s, 10*time.Millisecond)
	}
	early, late := s.CheckReplayable(time.Second), s.CheckReplayable(2*time.Second)
	if kept := len(s.Operations()); kept != 128 || early != nil || late == nil {
		t.Errorf("%d operations are kept; at 1s: %v; at 2s: %v", kept, early, late)
	}
}
