package clusterloader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// podsInterval is how often ClusterLoader2 looks at the pods that it waits for.
const podsInterval = 5 * time.Second

// controlledPods is WaitForControlledPodsRunning. Each change of a workload's spec starts a check, which waits until the workload has the
// pods that it wants. gather waits for all checks.
type controlledPods struct {
	watch
	d        *driver
	settings *call
	resource *api.Resource
	pods     *client.Informer
	nodes    *client.Informer
	// replicaSets has those of each Deployment. Deleted ones stay, because their pods still count.
	replicaSets map[types.UID][]types.UID
	checks      map[string]*check
	open        *group
}

// check is the wait for the pods of one workload.
type check struct {
	workload api.Object
	deleted  bool
	deadline time.Duration
	timer    sim.Timer
	// problem is set if the check has timed out. failedPods are then those that were not ready.
	problem    string
	failedPods []failedPod
}

type failedPod struct {
	Namespace    string `json:"namespace"`
	ControlledBy string `json:"controlledBy"`
	Name         string `json:"name"`
	Host         string `json:"host"`
	Status       string `json:"status"`
}

func checkControlled(l *loader, c *call) error {
	if r := l.kinds.ForKind(c.APIVersion, c.Kind); c.Action == "start" && (r == nil || !r.HasPodTemplate() || r == api.CronJobs) {
		return fmt.Errorf("no simulated controller creates the pods of a %s of %s", c.Kind, c.APIVersion)
	}
	return nil
}

func (m *controlledPods) execute(t *sim.Task, d *driver, c *call) error {
	switch {
	case c.Action == "start" && m.running():
		m.settings.OperationTimeout, m.settings.CheckIfPodsAreUpdated = c.OperationTimeout, c.CheckIfPodsAreUpdated
		m.settings.CountErrorMargin = c.CountErrorMargin
		return nil
	case c.Action == "start":
		return m.begin(t, d, *c)
	case c.Action == "stop":
		m.stop()
		for _, key := range slices.Sorted(maps.Keys(m.checks)) {
			m.cancel(key)
		}
		return nil
	case !m.running():
		return errNotRunning
	}
	return m.gather(t, api.Deref(c.SyncTimeout, time.Minute))
}

// Indexes of pods. A check counts them there, and looks at them only when their number is right.
const byController, readyByController, inactiveByController = "controller", "controller of ready", "controller of inactive"

func (m *controlledPods) begin(t *sim.Task, d *driver, c call) error {
	m.d, m.settings, m.resource = d, &c, d.kinds.ForKind(c.APIVersion, c.Kind)
	m.checks, m.open, m.replicaSets = map[string]*check{}, d.newGroup(), map[types.UID][]types.UID{}
	m.pods = d.shared.For(api.Pods, client.Options{})
	index := func(name string, has func(podState) bool) {
		m.pods.AddIndex(name, func(o api.Object) []string {
			pod := o.(*corev1.Pod)
			if owner := api.ControllerOf(&pod.ObjectMeta); owner != nil && has(stateOf(pod)) {
				return []string{string(owner.UID)}
			}
			return nil
		})
	}
	index(byController, func(podState) bool { return true })
	index(readyByController, func(s podState) bool { return s == podReady })
	index(inactiveByController, func(s podState) bool { return s == podInactive })
	switch m.resource {
	case api.Deployments:
		file := func(o api.Object) {
			if owner := api.ControllerOf(api.Meta(o)); owner != nil && !slices.Contains(m.replicaSets[owner.UID], o.GetUID()) {
				m.replicaSets[owner.UID] = append(m.replicaSets[owner.UID], o.GetUID())
			}
		}
		d.shared.For(api.ReplicaSets, client.Options{}).OnEvent(client.Handler{Add: file, Update: func(_, o api.Object) { file(o) }})
	case api.DaemonSets:
		m.nodes = d.shared.For(api.Nodes, client.Options{})
	}
	if err := startInformers(t, d.shared); err != nil {
		return err
	}
	return m.start(t, d, m.resource, c.selection, m.changed)
}

func (m *controlledPods) changed(old, now api.Object) {
	if old != nil && now != nil && old.GetUID() == now.GetUID() && old.GetGeneration() == now.GetGeneration() {
		return
	}
	c := &check{workload: cmp.Or(now, old), deleted: now == nil}
	if timeout := api.Deref(m.settings.OperationTimeout, 10*time.Minute); timeout > 0 {
		c.deadline = m.d.now() + timeout
	}
	key := api.KeyOf(c.workload)
	m.open.add()
	m.cancel(key)
	m.checks[key] = c
	m.lookLater(c)
}

func (m *controlledPods) cancel(key string) {
	if c := m.checks[key]; c != nil && m.d.process.Cancel(c.timer) {
		m.open.done()
	}
	delete(m.checks, key)
}

func (m *controlledPods) lookLater(c *check) {
	if left := c.deadline - m.d.now(); c.deadline > 0 && left < podsInterval {
		c.timer = m.d.process.After(left, func() { m.timeOut(c) })
		return
	}
	c.timer = m.d.process.After(podsInterval, func() {
		if m.satisfied(c) {
			m.open.done()
		} else {
			m.lookLater(c)
		}
	})
}

func (m *controlledPods) owners(c *check) []types.UID {
	if m.resource == api.Deployments {
		return m.replicaSets[c.workload.GetUID()]
	}
	return []types.UID{c.workload.GetUID()}
}

func (m *controlledPods) podsOf(c *check) (all []api.Object) {
	for _, owner := range m.owners(c) {
		all = append(all, m.pods.ByIndex(byController, string(owner))...)
	}
	return all
}

func (m *controlledPods) satisfied(c *check) bool {
	want, margin := m.desired(c), m.settings.CountErrorMargin
	count := func(index string) (n int) {
		for _, owner := range m.owners(c) {
			n += m.pods.CountByIndex(index, string(owner))
		}
		return n
	}
	updated, inactive := count(readyByController), count(inactiveByController)
	if updated < want-margin || count(byController)-inactive > want {
		return false
	}
	if api.Deref(m.settings.CheckIfPodsAreUpdated, true) {
		for _, owner := range m.owners(c) {
			updated -= m.countOutdated(owner, api.PodSpecOf(c.workload))
		}
	}
	return updated == want || margin > 0 && updated >= want-margin && inactive <= margin
}

// countOutdated counts the ready pods of an owner that differ from a template. The pods of a Deployment's ReplicaSet all come from one
// template, so that one of them stands for all whose spec has never changed.
func (m *controlledPods) countOutdated(owner types.UID, template *corev1.PodSpec) (n int) {
	var known, originalsMatch bool
	for _, o := range m.pods.ByIndex(readyByController, string(owner)) {
		pod := o.(*corev1.Pod)
		original := m.resource == api.Deployments && pod.Generation == 1
		matches := originalsMatch
		if !original || !known {
			matches = equality.Semantic.DeepDerivative(template, &pod.Spec)
		}
		if original {
			known, originalsMatch = true, matches
		}
		if !matches {
			n++
		}
	}
	return n
}

// desired returns how many pods a workload should have.
func (m *controlledPods) desired(c *check) int {
	if c.deleted {
		return 0
	}
	switch w := c.workload.(type) {
	case *batchv1.Job:
		return int(api.Deref(w.Spec.Parallelism, 0))
	case *appsv1.DaemonSet:
		return countNodes(m.nodes.List("", nil), &w.Spec.Template.Spec)
	}
	return int(api.Deref(*m.resource.Scale(c.workload).Replicas, 0))
}

// countNodes counts the nodes on which ClusterLoader2 expects a daemon. It does not add the toleration of unreachable nodes, as the
// controller does.
func countNodes(nodes []api.Object, spec *corev1.PodSpec) (n int) {
	tolerations := append(slices.Clone(spec.Tolerations), corev1.Toleration{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute})
	keys := []string{corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeUnschedulable}
	if spec.HostNetwork {
		keys = append(keys, corev1.TaintNodeNetworkUnavailable)
	}
	for _, key := range keys {
		tolerations = append(tolerations, corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule})
	}
	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec})
	for _, o := range nodes {
		node := o.(*corev1.Node)
		_, repelled := corev1helpers.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, tolerations, repels, false)
		if matches, err := affinity.Match(node); err == nil && matches && !repelled {
			n++
		}
	}
	return n
}

func repels(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }

func (m *controlledPods) timeOut(c *check) {
	pods := m.podsOf(c)
	c.problem = fmt.Sprintf("%s wants %d pods and has %v", api.KeyOf(c.workload), m.desired(c), countPods(pods))
	for _, o := range pods {
		if pod := o.(*corev1.Pod); stateOf(pod) != podReady {
			c.failedPods = append(c.failedPods, failedPod{pod.Namespace, api.KeyOf(c.workload), pod.Name, pod.Spec.NodeName, string(stateOf(pod))})
		}
	}
	m.open.done()
}

func (m *controlledPods) gather(t *sim.Task, syncTimeout time.Duration) error {
	listed, err := m.d.list(t, m.resource, m.settings.selection)
	if err != nil {
		return err
	}
	behind := func(o api.Object) bool {
		known, ok := m.Get(o.GetNamespace(), o.GetName())
		return !ok || known.GetGeneration() < o.GetGeneration()
	}
	if !m.d.poll(t, podsInterval, syncTimeout, func() bool { return m.Len() == len(listed) && !slices.ContainsFunc(listed, behind) }) {
		return fmt.Errorf("the watch of %s has not caught up with their list within %v", m.resource.Name, syncTimeout)
	}
	m.open.wait(t)
	var problems []string
	var failedPods []failedPod
	running, stuck := 0, false
	for _, key := range slices.Sorted(maps.Keys(m.checks)) {
		if c := m.checks[key]; c.problem != "" {
			problems, failedPods, stuck = append(problems, c.problem), append(failedPods, c.failedPods...), stuck || c.deleted
		} else if !c.deleted {
			running++
		}
	}
	if len(failedPods) > 0 {
		m.d.summary(fmt.Sprintf("WaitForControlledPodsRunning_%d_failedpods", m.d.run.Now().Unix()), failedPods)
	}
	if o := m.settings.selection; stuck && o.Namespace != "" { // Upstream's request fails without a namespace, which it only logs.
		_, _ = m.d.nextClient().Do(t, &api.Request{
			Verb: api.VerbDeleteCollection, Resource: api.Pods, Namespace: o.Namespace, LabelSelector: o.LabelSelector, FieldSelector: o.FieldSelector,
			Delete: metav1.NewDeleteOptions(0),
		})
	}
	switch {
	case len(problems) > 0:
		return fmt.Errorf("%d of the %s timed out: %s", len(problems), m.resource.Name, strings.Join(problems[:min(len(problems), shownErrors)], "; "))
	case running != len(listed):
		return fmt.Errorf("%d of %d %s are running with all pods", running, len(listed), m.resource.Name)
	case len(m.checks) == 0:
		return notMeasured("it has selected no " + m.resource.Name)
	}
	return nil
}

// podState has ClusterLoader2's words (pkg/measurement/util/pods.go).
type podState string

const (
	podReady    podState = "RunningAndReady"
	podInactive podState = "Inactive"
)

func stateOf(pod *corev1.Pod) podState {
	switch phase := pod.Status.Phase; {
	case pod.DeletionTimestamp != nil:
		return "Terminating"
	case phase == corev1.PodRunning && slices.ContainsFunc(pod.Status.Conditions, isReady):
		return podReady
	case phase == corev1.PodRunning:
		return "RunningButNotReady"
	case phase == corev1.PodPending && pod.Spec.NodeName == "":
		return "PendingNotScheduled"
	case phase == corev1.PodPending:
		return "PendingScheduled"
	case phase == corev1.PodSucceeded || phase == corev1.PodFailed:
		return podInactive
	}
	return "Unknown"
}

func isReady(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
}

type podCounts map[podState]int

func countPods(pods []api.Object) podCounts {
	counts := podCounts{}
	for _, o := range pods {
		counts[stateOf(o.(*corev1.Pod))]++
	}
	return counts
}

func (c podCounts) String() string {
	var parts []string
	for _, state := range slices.Sorted(maps.Keys(c)) {
		parts = append(parts, fmt.Sprintf("%d %s", c[state], state))
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}
