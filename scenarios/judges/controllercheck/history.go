package controllercheck

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// moment is a creation or a deletion, in seconds since the steps began.
type moment struct {
	at           float64
	byController bool
}

// life is an object from its creation until somebody asked for its deletion. If nobody has, ended.at is infinite.
type life struct {
	ref          reports.Ref
	labels       map[string]string
	owner        types.UID
	precious     bool
	began, ended moment
	// withOwner says that a controller has deleted it by deleting an owner.
	withOwner bool
}

func (w *Writes) lifeOf(ref reports.Ref, o api.Object, ended moment) life {
	l := life{ref: ref, labels: o.GetLabels(), began: w.created[o.GetUID()], ended: ended}
	if owners := o.GetOwnerReferences(); len(owners) > 0 {
		l.owner = owners[0].UID
	}
	return l
}

func (l *life) spans(at float64) bool { return l.began.at <= at && at < l.ended.at }

// burstSeconds is the time within which objects count as made together, so that either may be deleted as the duplicate.
const burstSeconds = 1

// duplicates reports whether a controller has made both objects for one purpose, and the other one has outlived this one.
func (l *life) duplicates(other *life) bool {
	return l.began.byController && other.began.byController && other.spans(l.ended.at) && l.ref != other.ref && l.owner == other.owner &&
		maps.EqualFunc(l.labels, other.labels, func(a, b string) bool { return a == b || a == l.ref.Name && b == other.ref.Name })
}

// isPrecious reports whether an object has data, an address or an identity that a new one with its name does not get back.
func isPrecious(r *api.Resource) bool {
	return r.Custom || r == api.PersistentVolumeClaims || r == api.Secrets || r == api.Services || r == api.StatefulSets
}

// Record notes a change if it is a creation or a deletion. at is in seconds since the steps began. Removing the last finalizer is no deletion.
func (w *Writes) Record(c *cluster.Change, byController bool, at float64) {
	switch {
	case c.Old == nil:
		w.created[c.New.GetUID()] = moment{at, byController}
	case c.Old.GetDeletionTimestamp() == nil && (c.New == nil || c.New.GetDeletionTimestamp() != nil):
		l := w.lifeOf(refs.To(c.Resource, c.Key), c.Old, moment{at, byController})
		l.precious = isPrecious(c.Resource)
		l.withOwner = !byController && slices.ContainsFunc(c.Old.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return w.removed[o.UID] })
		if byController || l.withOwner {
			w.removed[c.Old.GetUID()] = true
		}
		l.ended.byController = byController || l.withOwner && l.precious // Other dependents would only repeat what is said of the owner.
		w.deleted = append(w.deleted, l)
	}
}

// lives are those of objects with one name, apart from its generated parts.
type lives []life

func (s *State) lives() lives {
	all := slices.Clone(s.deleted)
	for _, o := range s.stored {
		if o.object.GetDeletionTimestamp() == nil {
			all = append(all, s.lifeOf(o.ref, o.object, moment{at: math.Inf(1)}))
		}
	}
	return all
}

// deletionsOf returns the deletions of the objects that a pattern of spec.endState stands for.
func (s *State) deletionsOf(pattern string) lives {
	m := matcher(pattern)
	return slices.DeleteFunc(s.lives(), func(l life) bool { return !m.MatchString(l.ref.String()) }).deletions()
}

// deletions returns the lives that have ended, in that order, without those of duplicates that are not the original.
func (all lives) deletions() lives {
	return slices.DeleteFunc(slices.Clone(all), func(l life) bool {
		return math.IsInf(l.ended.at, 1) || l.began.byController && slices.ContainsFunc(all, func(other life) bool {
			return l.duplicates(&other) && other.began.at <= l.began.at+burstSeconds
		})
	})
}

// isIrreplaceable is false for an original that leaves a copy behind, because a correct controller may keep any of its duplicates.
func (all lives) isIrreplaceable(l life) bool {
	return l.precious && !slices.ContainsFunc(all, func(other life) bool { return l.duplicates(&other) })
}

func (all lives) existAt(at float64) bool {
	return slices.ContainsFunc(all, func(l life) bool { return l.spans(at) })
}

// endOfRun is later than all changes.
const endOfRun = math.MaxFloat64

// Course is a run that has ended. Faults shift its times, so runs are compared by stages: each command of the scenario begins one.
type Course struct {
	State *State
	// Commands are the sorted times at which they began, in seconds since the steps did.
	Commands []float64
}

func (c Course) livesByName(r *Reference) map[string]lives {
	groups := map[string]lives{}
	for _, l := range c.State.lives() {
		name := r.general(c.State, l.ref.String())
		groups[name] = append(groups[name], l)
	}
	return groups
}

// History is what runs without faults have deleted, by the names of a Reference. It can be sent to another process.
// It lacks the objects that are deleted more often in some of these runs, as those are that a controller replaces periodically.
type History map[string]*Fate

// Fate is what happens to the objects with one name without faults.
type Fate struct {
	// Absent are the stages at whose end there is none. Deleting one then is no loss: it is temporary, or a stale cache has brought it back.
	Absent []int `json:"absent,omitempty"`
	// Deletions counts those by anybody, and Replacements those by controllers in the other stages.
	Deletions    int `json:"deletions,omitempty"`
	Replacements int `json:"replacements,omitempty"`
}

func (f *Fate) replacements(c Course, deletions lives) lives {
	return slices.DeleteFunc(slices.Clone(deletions), func(l life) bool {
		stage, _ := slices.BinarySearch(c.Commands, l.ended.at)
		return !l.ended.byController || slices.Contains(f.Absent, stage)
	})
}

// NewHistory returns what the runs of a reference have in common.
func NewHistory(r *Reference, courses []Course) History {
	h, runs := History{}, make([]map[string]lives, len(courses))
	for i, c := range courses {
		runs[i] = c.livesByName(r)
	}
	for _, name := range sortedKeys(runs[0]) {
		f := &Fate{Deletions: len(runs[0][name].deletions())}
		if r.Accepted.cover(kindOf(name), "") || slices.ContainsFunc(runs, func(run map[string]lives) bool { return len(run[name].deletions()) != f.Deletions }) {
			continue
		}
		for i, c := range courses {
			for stage, end := range append(slices.Clip(c.Commands), endOfRun) {
				if !runs[i][name].existAt(end) && !slices.Contains(f.Absent, stage) {
					f.Absent = append(f.Absent, stage)
				}
			}
		}
		for i, c := range courses {
			f.Replacements = max(f.Replacements, len(f.replacements(c, runs[i][name].deletions())))
		}
		h[name] = f
	}
	return h
}

// Loss is an object that a controller has deleted only under a fault.
type Loss struct {
	Difference
	// Precious says that this is a finding, and not a warning.
	Precious bool
}

// Losses compares a run with the history. It leaves out what is missing in the end, which the Reference finds. If there is a suspect,
// control must return a run with the same seed and no faults that lasts at least until a time.
func (h History) Losses(r *Reference, c Course, control func(until float64) (*State, error)) (found []Loss, err error) {
	groups := c.livesByName(r)
	var bare *State
	var bareGroups map[string]lives
	for _, name := range sortedKeys(groups) {
		f := h[name]
		if f == nil || !groups[name].existAt(endOfRun) && !slices.Contains(f.Absent, len(c.Commands)) {
			continue
		}
		deletions := groups[name].deletions()
		own := f.replacements(c, deletions)
		if len(deletions) <= f.Deletions || len(own) <= f.Replacements {
			continue
		}
		if bare == nil {
			if bare, err = control(c.State.deleted[len(c.State.deleted)-1].ended.at); err != nil {
				return nil, err
			}
			bareGroups = Course{State: bare}.livesByName(r)
		}
		if len(bareGroups[name].deletions()) == f.Deletions {
			want := format.ObjectState{Object: name, MaxDeletions: new(len(bare.deletionsOf(name)))}
			found = append(found, Loss{newLoss(want, own, len(deletions), f.Deletions), slices.ContainsFunc(own, groups[name].isIrreplaceable)})
		}
	}
	return found, nil
}

// Losses returns the entries with maxDeletions that controllers have helped to exceed. Waiting repairs none of them.
func (all Stated) Losses(s *State) (found []Difference) {
	for _, want := range all {
		if want.MaxDeletions == nil {
			continue
		}
		deletions := s.deletionsOf(want.Object)
		own := slices.DeleteFunc(slices.Clone(deletions), func(l life) bool { return !l.ended.byController })
		if len(deletions) > *want.MaxDeletions && len(own) > 0 {
			found = append(found, newLoss(want, own, len(deletions), *want.MaxDeletions))
		}
	}
	return found
}

// newLoss describes the deletions by controllers. got and usual count those by anybody.
func newLoss(want format.ObjectState, own lives, got, usual int) Difference {
	var times []string
	for i := range own {
		times = append(times, time.Duration(own[i].ended.at*float64(time.Second)).Round(time.Second).String())
	}
	text := "but never without faults"
	if usual > 0 {
		text = fmt.Sprintf("so it is deleted %s, but only %s without faults", units.Count(got, "time"), units.Count(usual, "time"))
	}
	last, how := own[len(own)-1], "the controller deletes it at "
	if last.withOwner {
		how = "the controller deletes it through its owner at "
	}
	return Difference{Stated: want, Finding: reports.Finding{
		Source: reports.SourceObject, Code: reports.CodeDeletedUnderFault, Subject: kindOf(want.Object), Object: last.ref.String(),
		Objects: []reports.Ref{last.ref}, At: &last.ended.at, Message: how + some(times) + ", " + text,
	}}
}
