package controllercheck

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// played returns the course of a script. The controller creates +NAME or +NAME:LABEL, and deletes -NAME. Somebody else deletes !NAME.
// A | is a command. A ? in a name is replaced by suffix. A label that names an object makes that the owner.
func played(r *api.Resource, script, suffix string) Course {
	c, objects := Course{State: &State{Writes: NewWrites(nil)}}, map[string]api.Object{}
	for at, word := range strings.Fields(strings.ReplaceAll(script, "?", suffix)) {
		name, label, _ := strings.Cut(word[1:], ":")
		change := &cluster.Change{Resource: r, Key: "default/" + name, Old: objects[name]}
		switch delete(objects, name); word[0] {
		case '|':
			c.Commands = append(c.Commands, float64(at))
			continue
		case '+':
			o := r.New()
			o.SetNamespace("default")
			o.SetName(name)
			o.SetUID(types.UID(fmt.Sprint(at)))
			o.SetLabels(map[string]string{"role": label})
			if owner := objects[label]; owner != nil {
				o.SetOwnerReferences([]metav1.OwnerReference{{UID: owner.GetUID()}})
			}
			objects[name], change.New = o, o
		}
		c.State.Record(change, word[0] != '!', float64(at))
	}
	for _, name := range sortedKeys(objects) {
		o := objects[name]
		c.State.stored = append(c.State.stored, stored{refs.Of(o).String(), refs.Of(o), o})
	}
	return c
}

func TestOnlyDeletionsThatAFaultAddsAreLosses(t *testing.T) {
	const onlyWarns = "the original, after its copy"
	for _, c := range []struct {
		name, usual, disturbed, longer string
		losses                         int
	}{
		{"replaced", "+a", "+a -a +a", "", 1},
		{"once more", "+a | -a +a", "+a | -a +a -a +a", "", 1},
		{"the successor", "+a | !a | +a", "+a | !a | +a -a +a", "", 1},
		{"before the clean-up", "+a | -a", "+a -a +a | -a", "", 1},
		{"with an owner that somebody else deletes", "+a +b:a +c:b", "+a +b:a +c:b !a !b !c +a +b:a +c:b", "", 0},
		{"a generated name", "+a-?", "+a-? -a-? +a-?2", "", 1},
		{"one of two roles", "+a-?:x +a-?2:y", "+a-?:x +a-?2:y -a-? +a-?3:x", "", 1},
		{onlyWarns, "+a-? +b", "+a-? +b +a-?2 -a-?", "", 1},
		{"the first of a burst", "+a-?", "+a-? +a-?2 -a-?", "", 0},
		{"a late duplicate", "+a-? +b", "+a-? +b +a-?2 -a-?2", "", 0},
		{"as usual", "+a-? | -a-? +a-?2", "+a-? | -a-? +a-?2", "", 0},
		{"late", "+a | -a | +a", "+a | | -a +a", "", 0},
		{"a duplicate", "+a-?", "+a-? +a-?2 -a-?2", "", 0},
		{"ahead of the garbage collector", "+a | !a +a", "+a | -a +a", "", 0},
		{"by somebody else", "+a", "+a !a +a", "", 0},
		{"brought back by a stale cache", "+a | -a | +a", "+a | -a +a -a | +a", "", 0},
		{"temporary", "+a -a", "+a -a +a -a", "", 0},
		{"only with faults", "+a", "+a +b -b", "", 0},
		{"periodic", "+a", "+a -a +a -a +a", "+a -a +a", 0},
	} {
		for _, kind := range []*api.Resource{api.PersistentVolumeClaims, api.ConfigMaps} {
			usual := []Course{played(kind, c.usual, "p"), played(kind, c.usual, "q")}
			r := NewReference([]*State{usual[0].State, usual[1].State}, nil)
			disturbed, bare := played(kind, c.disturbed, "r"), played(kind, cmp.Or(c.longer, c.usual), "r").State
			found, err := NewHistory(r, usual).Losses(r, disturbed, func(float64) (*State, error) { return bare, nil })
			if err != nil || len(found) != c.losses {
				t.Errorf("%s: got %v, %v, want %d", c.name, found, err, c.losses)
			}
			for _, l := range found {
				if stated := (Stated{l.Stated}); l.Precious != (kind != api.ConfigMaps && c.name != onlyWarns) || len(stated.Losses(disturbed.State)) != 1 || len(stated.Losses(bare)) != 0 {
					t.Errorf("%s: %+v has the wrong level, or spec.endState does not repeat it", c.name, l)
				}
			}
			if r.Accepted = (Exemptions{kind.Kind}); len(NewHistory(r, usual)) > 0 {
				t.Errorf("%s: an accepted kind is compared", c.name)
			}
		}
	}
}

func TestDependentsAreLostWithTheirOwner(t *testing.T) {
	const chain = "+a +b:a +c:b"
	usual := played(api.Secrets, chain, "")
	r := NewReference([]*State{usual.State, usual.State}, nil)
	found, err := NewHistory(r, []Course{usual}).Losses(r, played(api.Secrets, chain+" -a !b !c "+chain, ""), func(float64) (*State, error) { return usual.State, nil })
	if err != nil || len(found) != 3 || !strings.Contains(found[2].Finding.Message, "through its owner") {
		t.Errorf("got %v, %v", found, err)
	}
}
