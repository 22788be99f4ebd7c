package hunt

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// mostTargets is how many workloads a block of seeds follows.
const mostTargets = 12

// targetWorkload is a workload at which plans aim. Its weight is higher if an expectation names it.
type targetWorkload struct {
	*workload
	weight int
}

// addOwners notes the other objects that had pods, such as Jobs and those that are gone at the end. They get no operations.
func (g *Ground) addOwners(all []*feedback.Owner) {
	known := map[string]bool{}
	for i := range g.workloads {
		known[g.workloads[i].key] = true
	}
	for _, o := range all {
		if c := &o.Pod.Spec.Containers[0]; !o.IsOld && !known[o.Ref.String()] {
			g.owners = append(g.owners, workload{
				key: o.Ref.String(), namespace: o.Pod.Namespace, name: o.Ref.Name, selector: metav1.LabelSelector{MatchLabels: o.Labels},
				container: c.Name, image: c.Image, mounts: c.VolumeMounts, hasLiveness: c.LivenessProbe != nil, created: o.Created,
				operated: true,
			})
		}
	}
}

// targets returns the workloads of a block of seeds. If there are too many, those that expectations name come first, then those
// that keep running, and each block draws among equals.
func (g *Ground) targets(block uint64) (all []targetWorkload) {
	isMentioned := g.mentions()
	for _, list := range [][]workload{g.workloads, g.owners} {
		for i := range list {
			t := targetWorkload{&list[i], 1}
			if isMentioned(t.name) {
				t.weight = 3
			}
			all = append(all, t)
		}
	}
	if len(all) <= mostTargets {
		return all
	}
	d := newDraws(block, "targets")
	sorting.Stable(all, func(a, b targetWorkload) int {
		return cmp.Or(b.weight-a.weight, min(b.replicas, 1)-min(a.replicas, 1), cmp.Compare(d.of(a.key).key, d.of(b.key).key))
	})
	return slices.Clone(all[:mostTargets])
}

// followed returns the value of Trial.Followed, which is never nil.
func (b *block) followed() []string {
	keys := []string{}
	for _, t := range b.targets {
		keys = append(keys, t.key)
	}
	return keys
}

// target returns the workload with a key, or nil.
func (b *block) target(key string) *workload {
	if i := slices.IndexFunc(b.targets, func(t targetWorkload) bool { return t.key == key }); i >= 0 {
		return b.targets[i].workload
	}
	return nil
}

// nextTarget returns the workload whose turn it is among those with pods at the time of an aim, or else among all. It can be nil.
func (pl *planner) nextTarget(a aim, d draws) *workload {
	var options []option[*workload]
	for i, t := range pl.targets {
		options = append(options, option[*workload]{t.workload, fmt.Sprint(i), t.weight})
	}
	present := slices.DeleteFunc(slices.Clone(options), func(o option[*workload]) bool {
		a.workload = o.value
		return !a.hasPods()
	})
	if len(present) > 0 {
		options = present
	}
	w, _ := takeTurn(pl.rotation, d, "workload", options)
	return w
}
