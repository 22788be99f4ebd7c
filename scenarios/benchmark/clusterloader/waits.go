package clusterloader

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// The default intervals and timeouts in this file are those of ClusterLoader2's pkg/measurement/common/wait_for_*.go.

type sleep struct{}

func (*sleep) execute(t *sim.Task, _ *driver, c *call) error {
	t.Sleep(c.Duration)
	return nil
}

// await watches the objects that a call selects until problem returns nil for them. It first looks after one interval.
func (d *driver) await(t *sim.Task, c *call, r *api.Resource, interval, timeout time.Duration, problem func([]api.Object) error) error {
	var w watch
	defer w.stop()
	if err := w.start(t, d, r, c.selection, nil); err != nil {
		return err
	}
	timeout = api.Deref(c.Timeout, timeout)
	if d.poll(t, api.Deref(c.RefreshInterval, interval), timeout, func() bool { return problem(w.List("", nil)) == nil }) {
		return nil
	}
	return fmt.Errorf("timed out after %v: %w", timeout, cmp.Or(problem(w.List("", nil)), errors.New("the objects were ready only after the last look")))
}

func count[T api.Object](all []api.Object, is func(T) bool) (n int) {
	for _, o := range all {
		if is(o.(T)) {
			n++
		}
	}
	return n
}

// runningPods is WaitForRunningPods.
type runningPods struct{}

func (*runningPods) execute(t *sim.Task, d *driver, c *call) error {
	err := d.await(t, c, api.Pods, podsInterval, time.Minute, func(pods []api.Object) error {
		if counts := countPods(pods); counts[podReady] != c.DesiredPodCount || len(pods) != counts[podReady]+counts[podInactive] {
			return fmt.Errorf("want %d running pods, have %v", c.DesiredPodCount, counts)
		}
		return nil
	})
	if err != nil && c.IsFatal {
		return fmt.Errorf("%w: %w", benchmark.ErrFatal, err)
	}
	return err
}

// readyNodes is WaitForNodes.
type readyNodes struct{}

func (*readyNodes) execute(t *sim.Task, d *driver, c *call) error {
	return d.await(t, c, api.Nodes, 30*time.Second, 30*time.Minute, func(nodes []api.Object) error {
		if n := count(nodes, isSchedulable); n < c.MinDesiredNodeCount || n > c.MaxDesiredNodeCount {
			return fmt.Errorf("want from %d to %d ready nodes, have %d", c.MinDesiredNodeCount, c.MaxDesiredNodeCount, n)
		}
		return nil
	})
}

// isSchedulable reports whether a node is ready and has none of the taints that Kubernetes itself sets.
func isSchedulable(node *corev1.Node) bool {
	has := func(kind corev1.NodeConditionType) bool {
		return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == kind && c.Status == corev1.ConditionTrue })
	}
	builtIn := func(t corev1.Taint) bool {
		return repels(&t) && (strings.HasPrefix(t.Key, "node.kubernetes.io/") || strings.HasPrefix(t.Key, "node.cloudprovider.kubernetes.io/"))
	}
	return !node.Spec.Unschedulable && has(corev1.NodeReady) && !has(corev1.NodeNetworkUnavailable) && !slices.ContainsFunc(node.Spec.Taints, builtIn)
}

// boundClaims is WaitForBoundPVCs.
type boundClaims struct{}

func (*boundClaims) execute(t *sim.Task, d *driver, c *call) error {
	return d.await(t, c, api.PersistentVolumeClaims, 5*time.Second, time.Minute, func(claims []api.Object) error {
		in := func(phase corev1.PersistentVolumeClaimPhase) int {
			return count(claims, func(c *corev1.PersistentVolumeClaim) bool {
				return c.Status.Phase == phase
			})
		}
		if bound := in(corev1.ClaimBound); bound != c.DesiredPVCCount || len(claims) != bound+in(corev1.ClaimPending) {
			return fmt.Errorf("want %d bound claims, have %d among %d", c.DesiredPVCCount, bound, len(claims))
		}
		return nil
	})
}

// availableVolumes is WaitForAvailablePVs.
type availableVolumes struct{}

func (*availableVolumes) execute(t *sim.Task, d *driver, c *call) error {
	return d.await(t, c, api.PersistentVolumes, 5*time.Second, time.Minute, func(volumes []api.Object) error {
		volumes = slices.DeleteFunc(slices.Clone(volumes), func(o api.Object) bool {
			return c.Provisioner != "" && o.GetAnnotations()["pv.kubernetes.io/provisioned-by"] != c.Provisioner
		})
		in := func(phase corev1.PersistentVolumePhase) int {
			return count(volumes, func(v *corev1.PersistentVolume) bool { return v.Status.Phase == phase })
		}
		if usable := in(corev1.VolumeBound) + in(corev1.VolumeAvailable); usable != c.DesiredPVCount || len(volumes) != usable+in(corev1.VolumePending) {
			return fmt.Errorf("want %d bound or available volumes, have %d among %d", c.DesiredPVCount, usable, len(volumes))
		}
		return nil
	})
}

// finishedJobs is WaitForFinishedJobs. A Job that has failed has finished too.
type finishedJobs struct {
	watch
	selection client.Options
	finished  map[string]bool
}

func (m *finishedJobs) execute(t *sim.Task, d *driver, c *call) error {
	if c.Action == "start" {
		if m.running() {
			return nil
		}
		m.selection, m.finished = c.selection, map[string]bool{}
		return m.start(t, d, api.Jobs, c.selection, func(old, now api.Object) {
			job := cmp.Or(now, old).(*batchv1.Job)
			if slices.ContainsFunc(job.Status.Conditions, func(c batchv1.JobCondition) bool {
				return c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed)
			}) {
				m.finished[api.KeyOf(job)] = true
			}
		})
	}
	open, err := d.list(t, api.Jobs, m.selection)
	if err != nil {
		return err
	}
	selected := len(open)
	open, timeout := slices.Clone(open), api.Deref(c.Timeout, 10*time.Minute)
	allDone := func() bool {
		open = slices.DeleteFunc(open, func(o api.Object) bool { return m.finished[api.KeyOf(o)] })
		return len(open) == 0
	}
	switch {
	case !d.poll(t, time.Second, timeout, allDone) && !allDone():
		return fmt.Errorf("%d Jobs have not finished within %v, such as %s", len(open), timeout, api.KeyOf(open[0]))
	case selected+len(m.finished) == 0:
		return notMeasured("it has selected no Jobs")
	}
	return nil
}

// genericObjects is WaitForGenericK8sObjects.
type genericObjects struct{}

type namespaceRange struct {
	AllNamespaces bool
	Prefix        *string
	Min, Max      int
}

// has reports whether a namespace is in the range. Without a range, objects must be in no namespace.
func (r *namespaceRange) has(namespace, ownPrefix string) bool {
	if r == nil {
		return namespace == ""
	}
	number, prefixed := strings.CutPrefix(namespace, api.Deref(r.Prefix, ownPrefix)+"-")
	i, err := strconv.Atoi(number)
	return r.AllNamespaces || prefixed && err == nil && r.Min <= i && i <= r.Max
}

func genericResource(kinds *api.Table, c *call) (*api.Resource, error) {
	for _, r := range slices.Backward(kinds.Resources()) {
		if r.Group == c.ObjectGroup && r.Version == c.ObjectVersion && r.Name == c.ObjectResource {
			return r, nil
		}
	}
	return nil, fmt.Errorf("the resource %s of %s is not served", c.ObjectResource, strings.TrimPrefix(c.ObjectGroup+"/"+c.ObjectVersion, "/"))
}

func checkGeneric(l *loader, c *call) error {
	_, err := genericResource(l.kinds, c)
	return err
}

func (*genericObjects) execute(t *sim.Task, d *driver, c *call) error {
	r, err := genericResource(d.kinds, c)
	if err != nil {
		return err
	}
	var w watch
	defer w.stop()
	// outcomes has true for the objects that succeeded, and false for those that failed.
	outcomes, objects := map[string]bool{}, 0
	err = w.start(t, d, r, c.selection, func(old, now api.Object) {
		if !c.NamespaceRange.has(cmp.Or(now, old).GetNamespace(), d.Namespace.Prefix) {
			return
		}
		if old != nil {
			objects--
			delete(outcomes, api.KeyOf(old))
		}
		if now != nil {
			objects++
			if succeeded, decided := outcomeOf(now, c); decided {
				outcomes[api.KeyOf(now)] = succeeded
			}
		}
	})
	if err != nil {
		return err
	}
	enough := func() bool {
		return len(outcomes) >= c.MinDesiredObjectCount || len(c.SuccessfulConditions)+len(c.FailedConditions) == 0 && objects >= c.MinDesiredObjectCount
	}
	if timeout := api.Deref(c.Timeout, 30*time.Minute); !enough() && !d.poll(t, api.Deref(c.RefreshInterval, 30*time.Second), timeout, enough) {
		return fmt.Errorf("timed out after %v: want %d %s, have %d, of which %d have one of the conditions", timeout, c.MinDesiredObjectCount, r.Name, objects, len(outcomes))
	}
	failed := 0
	for _, succeeded := range outcomes { //sim:unordered a count
		if !succeeded {
			failed++
		}
	}
	if failed > c.MaxFailedObjectCount {
		return fmt.Errorf("%d %s have failed: want at most %d", failed, r.Name, c.MaxFailedObjectCount)
	}
	return nil
}

// outcomeOf looks for the first condition of an object that the call names, in the form Type=Status.
func outcomeOf(o api.Object, c *call) (succeeded, decided bool) {
	var simplified struct {
		Status struct {
			Conditions []struct{ Type, Status string }
		}
	}
	if json.Unmarshal(compactJSON(o), &simplified) != nil {
		return false, false // It has conditions of another shape.
	}
	for _, condition := range simplified.Status.Conditions {
		key := condition.Type + "=" + condition.Status
		if succeeded = slices.Contains(c.SuccessfulConditions, key); succeeded || slices.Contains(c.FailedConditions, key) {
			return succeeded, true
		}
	}
	return false, false
}
