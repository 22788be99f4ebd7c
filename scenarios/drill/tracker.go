package drill

import (
	"cmp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// tracker counts the pods that can serve during a trial. It looks only at the workloads that
// change, so that its cost does not depend on their number.
type tracker struct {
	cluster   *cluster.Cluster
	record    *health.Record
	inventory *inventory
	standings []standing
	// workloadOf finds the index of a workload by the UID of one of its pods.
	workloadOf map[types.UID]int
	began      time.Duration
	// taken are the nodes that the trial takes away.
	taken []string
	// added are the nodes that have appeared.
	added []*corev1.Node
}

// standing is how a workload stands in a trial.
type standing struct {
	// lost are the pods that served when the trial began and have stopped since. fresh are those that did not serve then.
	lost  []*corev1.Pod
	fresh map[types.UID]bool
	// preempted are the pods that the scheduler has preempted.
	preempted []types.UID
	lowest    int
	// collateral is about the last spared pod that stopped before the first outage. untraced is that pod while its cause is open.
	collateral collateral
	untraced   *corev1.Pod
	// short is open while fewer pods serve than are wanted, and down while none does.
	short, down spell
	// serving has each change of the number of pods that serve.
	serving []sample
}

// spell measures the periods in which something is the case.
type spell struct {
	open bool
	// since is the time of the last change, and longest the longest period that has ended.
	since, longest time.Duration
}

func (s *spell) set(open bool, now time.Duration) {
	if open != s.open {
		s.longest = s.longestUntil(now)
		s.open, s.since = open, now
	}
}

func (s *spell) longestUntil(now time.Duration) time.Duration {
	if s.open {
		return max(s.longest, now-s.since)
	}
	return s.longest
}

// track begins to count.
func track(c *cluster.Cluster, inv *inventory) *tracker {
	t := &tracker{cluster: c, record: health.Of(c), inventory: inv, standings: make([]standing, len(inv.workloads)), workloadOf: map[types.UID]int{}}
	for i := range t.standings {
		t.standings[i] = standing{fresh: map[types.UID]bool{}}
	}
	for _, pod := range api.Items[*corev1.Pod](c.Store().List(api.Pods, "", nil)) {
		t.find(pod) // Its owner may be deleted before it.
	}
	t.begin()
	t.record.OnChange(t.servingChanged)
	c.Store().OnCommit(t.commit)
	return t
}

func (t *tracker) now() time.Duration { return t.cluster.Simulation().Now().Duration() }

// begin forgets what has happened so far.
func (t *tracker) begin() {
	t.began = t.now()
	for i, w := range t.inventory.workloads {
		s := &t.standings[i]
		*s = standing{fresh: s.fresh, lowest: w.Replicas}
		clear(s.fresh)
		t.look(i)
	}
}

func (t *tracker) commit(c cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Pods:
			old, _ := change.Old.(*corev1.Pod)
			pod, _ := change.New.(*corev1.Pod)
			t.podChanged(old, pod)
		case api.Nodes:
			old, _ := change.Old.(*corev1.Node)
			node, _ := change.New.(*corev1.Node)
			if old == nil {
				t.added = append(t.added, node)
			}
		}
	}
}

// find returns the index of a pod's workload.
func (t *tracker) find(pod *corev1.Pod) (i int, found bool) {
	if i, found = t.workloadOf[pod.UID]; !found {
		if i, found = t.inventory.index[nameOf(health.OwnerOf(t.cluster.Store(), pod).Ref)]; found {
			t.workloadOf[pod.UID] = i
		}
	}
	return i, found
}

// podChanged records preemptions. old is nil for a new pod, and pod for a removed one.
func (t *tracker) podChanged(old, pod *corev1.Pod) {
	last := cmp.Or(pod, old)
	i, found := t.find(last)
	if !found || t.inventory.workloads[i].isPassive() {
		return
	}
	if s := &t.standings[i]; isPreempted(last) && !slices.Contains(s.preempted, last.UID) {
		s.preempted = append(s.preempted, last.UID)
	}
}

func (t *tracker) servingChanged(w *health.Workload, p *health.Replica) {
	i, found := t.inventory.index[nameOf(w.Ref)]
	if !found || t.inventory.workloads[i].isPassive() {
		return
	}
	switch s := &t.standings[i]; {
	case p == nil:
	case p.Serves:
		s.fresh[p.Pod.UID] = true
	case !s.fresh[p.Pod.UID]:
		s.lost = append(s.lost, p.Pod)
	}
	if p != nil && !p.Serves {
		t.noteSpared(&t.standings[i], p.Pod)
	}
	t.look(i)
}

// hasMoved reports whether a pod has come a step further in its life.
func hasMoved(old, pod *corev1.Pod) bool {
	return old.Spec.NodeName != pod.Spec.NodeName || api.IsPodReady(old) != api.IsPodReady(pod) || (old.DeletionTimestamp == nil) != (pod.DeletionTimestamp == nil)
}

// replicasOf returns the pods of a workload that have not ended, in any order.
func (t *tracker) replicasOf(i int) []*health.Replica {
	if known := t.record.Workload(t.inventory.workloads[i].ref); known != nil {
		return known.Replicas
	}
	return nil
}

// podsOf returns the pods of a workload, sorted by name.
func (t *tracker) podsOf(i int) (pods []*corev1.Pod) {
	for _, p := range t.replicasOf(i) {
		pods = append(pods, p.Pod)
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods
}

func (t *tracker) look(i int) {
	s, serving := &t.standings[i], t.inventory.workloads[i].serving(t.record)
	if s.short.set(t.missing(i) > 0, t.now()); s.short.open {
		s.lowest = min(s.lowest, serving)
	}
	s.down.set(s.short.open && serving == 0, t.now())
	if n := len(s.serving); n == 0 || s.serving[n-1].Count != float64(serving) {
		s.serving = append(s.serving, newSample(t.now()-t.began, float64(serving)))
	}
}

// missing counts the replicas that a workload lacks now.
func (t *tracker) missing(i int) int {
	w := t.inventory.workloads[i]
	if w.isPassive() {
		return 0
	}
	return max(w.wanted(t.cluster.Store())-w.serving(t.record), 0)
}

// isAwaited reports whether a trial waits for a workload's pods. Those that belong to their nodes count only if others depend on them.
func (t *tracker) isAwaited(i int) bool {
	w, s := t.inventory.workloads[i], &t.standings[i]
	return s.short.open && (!w.belongsToNodes() || s.down.open && len(w.provides) > 0)
}

// hasRecovered reports whether every workload that can get its pods back has them.
func (t *tracker) hasRecovered() bool {
	for i := range t.standings {
		if t.isAwaited(i) {
			return false
		}
	}
	return true
}

// moves pairs the lost pods of a workload with those that serve in their place.
func (t *tracker) moves(i int) (moves []Move) {
	s := &t.standings[i]
	fresh := slices.DeleteFunc(t.podsOf(i), func(pod *corev1.Pod) bool { return !t.record.Replica(pod).Serves || !s.fresh[pod.UID] })
	_, ordered := t.inventory.workloads[i].object.(*appsv1.StatefulSet)
	for _, pod := range s.lost {
		requests := requestsOf(pod)
		move := Move{Pod: pod.Name, From: pod.Spec.NodeName, MilliCPU: requests.MilliCPU, MemoryBytes: requests.MemoryBytes}
		if at := slices.IndexFunc(fresh, func(other *corev1.Pod) bool { return !ordered || other.Name == pod.Name }); at >= 0 {
			move.To = fresh[at].Spec.NodeName
			fresh = slices.Delete(fresh, at, at+1)
		}
		moves = append(moves, move)
	}
	return moves
}
