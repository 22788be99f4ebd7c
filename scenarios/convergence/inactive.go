package convergence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// Inactive finds the objects of a run that have no effect: those on which nobody acts, whoever created them and also where
// they were deleted or corrected before the run's end, and those that select no pods or exceed a limit. What the run shows rests on
// something that did not happen.
type Inactive struct {
	selectors
	cluster *cluster.Cluster
	earlier api.PerResource[inactive] // deleted or corrected since
}

// inactive are a kind's objects on which nobody acts: the first ones by name, the rest in number.
type inactive struct {
	named []reports.Finding
	more  int
}

// namedOfAKind is how many inactive objects of a kind are named.
const namedOfAKind = 10

func (i *inactive) add(r *api.Resource, o api.Object, reason string) {
	switch {
	case reason == "":
	case len(i.named) == namedOfAKind:
		i.more++
	default:
		i.named = append(i.named, reports.Finding{Object: objectName(r, o), Message: reason})
	}
}

// addIdle adds an object if there is a reason why nobody acts on it, and says how to accept that.
func (i *inactive) addIdle(r *api.Resource, o api.Object, reason string) (added bool) {
	if reason != "" {
		i.add(r, o, reason+"; --accept-inactive "+r.Kind+" accepts that")
	}
	return reason != ""
}

// objectName is how findings name an object: deployment default/web.
func objectName(r *api.Resource, o api.Object) string {
	return strings.ToLower(r.Kind) + " " + api.KeyOf(o)
}

// NewInactive follows a cluster. Objects of the kinds accepted may be inactive; objects of the kinds skipped were left out.
func NewInactive(c *cluster.Cluster, now func() time.Time, accepted []*api.Resource, skipped []string) *Inactive {
	return &Inactive{cluster: c, selectors: selectors{c.Store(), now, accepted, skipped, map[string]labels.Set{}}}
}

// Commit remembers what is deleted or corrected.
func (i *Inactive) Commit(c *cluster.Commit) {
	for n := range c.Changes {
		change := &c.Changes[n]
		if change.New == nil && change.Old != nil {
			i.remember(change.Old)
		}
		if reason := i.cluster.InactiveBefore(change); reason != "" {
			i.earlier.At(change.Resource).addIdle(change.Resource, change.Old, reason)
		}
	}
}

// Find returns a finding for each object that has no effect, unless it is tolerated or nobody acts on it and its kind is
// accepted. Notes name the objects of accepted kinds, and what is allowed but probably not meant.
func (i *Inactive) Find(tolerated *Tolerated) (findings []reports.Finding, notes []string) {
	var accepted, kinds []string
	traffic := i.cluster.Topology().Traffic
	for _, r := range i.store.Resources() {
		idle, wrong := *i.earlier.At(r), inactive{}
		idle.named = slices.Clone(idle.named)
		for _, o := range i.store.List(r, "", nil) {
			if idle.addIdle(r, o, i.cluster.Inactive(o)) {
				continue
			}
			misrouted, doubts := i.routing(o, &traffic)
			if reason := cmp.Or(i.reason(o), misrouted); reason != "" && !tolerated.excuses(o) {
				wrong.add(r, o, reason)
			}
			for _, text := range append(doubts, i.doubts(o)...) {
				notes = append(notes, objectName(r, o)+": "+text)
			}
		}
		if !i.accepts(r) {
			if findings = append(findings, idle.list()...); len(idle.named) > 0 {
				kinds = append(kinds, r.Kind)
			}
		} else {
			for _, f := range idle.list() {
				accepted = append(accepted, f.Object)
			}
		}
		findings = append(findings, wrong.list()...)
	}
	if len(accepted) > 0 {
		notes = append([]string{"no component handles these objects, which was accepted: " + strings.Join(accepted, ", ")}, notes...)
	}
	if len(kinds) > 1 {
		notes = append([]string{reports.AcceptAll + "--accept-inactive " + strings.Join(kinds, ",")}, notes...)
	}
	return findings, notes
}

// IsIdle reports whether a finding says that nobody acts on an object.
func IsIdle(f reports.Finding) bool { return strings.Contains(f.Message, "; --accept-inactive ") }

// accepts reports whether the objects of a kind may be inactive. Custom kinds are accepted before the cluster knows them.
func (i *Inactive) accepts(r *api.Resource) bool {
	return slices.ContainsFunc(i.accepted, func(a *api.Resource) bool { return a == r || a.Custom && a.String() == r.String() })
}

// list counts the objects that are not named with the last that is.
func (i *inactive) list() []reports.Finding {
	if i.more > 0 {
		i.named[len(i.named)-1].Object += fmt.Sprintf(" and %d more", i.more)
	}
	return i.named
}
