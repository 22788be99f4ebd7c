package defaultpreemption

import (
	"sort"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// dryRun is a node on which pods can be removed and added. selectVictims copies it and the cycle before it changes them.
type dryRun struct {
	runner framework.Runner
	cycle  *framework.Cycle
	node   *framework.NodeInfo
	now    time.Time
	// removed is the number of pods of lower priority, and tests the number of times that the node was filtered.
	removed, tests int64
}

// selectVictims selects the pods to delete so that the pod fits. It removes all pods of lower priority, and then adds
// back as many as possible: first those protected by budgets, and in each group the most important ones first.
func (d *dryRun) selectVictims(b *budgets) (victims []*framework.PodInfo, violations int, status *framework.Status) {
	if !d.cycle.Snapshot.HasPodBelow(d.cycle.Pod.Priority()) {
		return nil, 0, errNoVictims
	}
	var lower []*framework.PodInfo
	for _, p := range d.node.Pods {
		if p.Priority() < d.cycle.Pod.Priority() {
			lower = append(lower, p)
		}
	}
	if len(lower) == 0 {
		return nil, 0, errNoVictims
	}
	d.cycle, d.node, d.removed = d.cycle.Clone(), d.node.Clone(), int64(len(lower))
	for _, p := range lower {
		if status := d.remove(p); !status.IsSuccess() {
			return nil, 0, status
		}
	}
	if status := d.fits(); !status.IsSuccess() {
		return nil, 0, status
	}
	d.sort(lower)
	guarded, free := b.split(lower)
	if victims, status = d.reprieve(guarded, nil); !status.IsSuccess() {
		return nil, 0, status
	}
	violations = len(victims)
	if victims, status = d.reprieve(free, victims); !status.IsSuccess() {
		return nil, 0, status
	}
	if len(guarded) > 0 && len(free) > 0 {
		d.sort(victims)
	}
	return victims, violations, nil
}

// reprieve adds pods back one by one if the new pod still fits, and appends the others to the victims.
func (d *dryRun) reprieve(pods, victims []*framework.PodInfo) ([]*framework.PodInfo, *framework.Status) {
	for _, p := range pods {
		d.node.AddPod(p)
		if status := d.runner.AddPod(d.cycle, p, d.node); !status.IsSuccess() {
			return nil, status
		}
		if d.fits().IsSuccess() {
			continue
		}
		if status := d.remove(p); !status.IsSuccess() {
			return nil, status
		}
		victims = append(victims, p)
	}
	return victims, nil
}

func (d *dryRun) fits() *framework.Status {
	d.tests++
	return d.runner.FilterWithNominated(d.cycle, d.node)
}

func (d *dryRun) remove(p *framework.PodInfo) *framework.Status {
	if _, err := d.node.RemovePod(p.Pod); err != nil {
		return framework.AsStatus(err)
	}
	return d.runner.RemovePod(d.cycle, p, d.node)
}

// sort sorts pods by importance. It uses the same unstable algorithm as upstream, so that the order of equal pods is
// the same.
func (d *dryRun) sort(pods []*framework.PodInfo) {
	sort.Slice(pods, func(i, j int) bool { return moreImportant(pods[i].Pod, pods[j].Pod, d.now) })
}

// moreImportant compares by priority, then by start time; pods that have run longer are more important.
func moreImportant(a, b *corev1.Pod, now time.Time) bool {
	if pa, pb := framework.Priority(a), framework.Priority(b); pa != pb {
		return pa > pb
	}
	return startTime(a, now).Before(startTime(b, now))
}

// startTime returns when a pod was started, or now if it has not been.
func startTime(pod *corev1.Pod, now time.Time) time.Time {
	if pod.Status.StartTime != nil {
		return pod.Status.StartTime.Time
	}
	return now
}
