package autoscaler

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	pauseWait = sim.TimerWait("a pause of the node autoscaler", "")
	downWait  = sim.GivenWait("a node autoscaler that does not run", "")
)

// Evicted counts the pods that were evicted from nodes, except those of DaemonSets.
const Evicted = "autoscaler_evicted_pods_total"

// State is an autoscaler's view of the cluster.
type State struct {
	*controller.Env
	Fleet  *fleet.Fleet
	Client *client.Client
	Pods   *client.Informer
	// Runs, if not nil, reports whether the autoscaler's program runs. While it does not, the autoscaler does nothing.
	Runs func() bool

	nodes, daemonSets, budgets *client.Informer
	// objects has what the constraints of pods refer to.
	objects informers

	recorder *client.Recorder
	recent   map[eventKey]time.Time
	evicted  *metrics.Counter
	// initialized is when each node first became usable.
	initialized map[string]time.Time
	leaving     map[string]bool
	parsed      map[types.UID]*Pod
	changes     int
	snapshot    *Snapshot
	// settled has the nodes for IsSettled, and settlers the node of each pod whose deletion ends that.
	settled  map[string]bool
	settlers map[types.UID]string
}

// NewState registers the informers of an autoscaler. component is the source of its Events.
func NewState(env *controller.Env, f *fleet.Fleet, component string) *State {
	s := &State{
		Env: env, Fleet: f, Client: env.NewClient(component), evicted: env.Metrics.Counter(Evicted),
		recent: map[eventKey]time.Time{}, initialized: map[string]time.Time{}, leaving: map[string]bool{}, parsed: map[types.UID]*Pod{},
	}
	s.recorder = env.Recorder(env.NewClient(component), component)
	forgetAll := func(api.Object) { clear(s.parsed) }
	s.Pods = s.watch(api.Pods, func(o api.Object) { delete(s.parsed, o.GetUID()) })
	s.objects = informers{}
	for _, r := range []*api.Resource{api.PersistentVolumeClaims, api.PersistentVolumes, api.StorageClasses, api.Namespaces} {
		s.objects[r] = s.watch(r, forgetAll)
	}
	s.daemonSets, s.budgets = s.watch(api.DaemonSets, func(api.Object) {}), s.watch(api.PodDisruptionBudgets, func(api.Object) {})
	controller.AddPodIndices(s.Pods)
	s.nodes = env.Informers.For(api.Nodes, client.Options{})
	s.nodes.OnEvent(client.Handler{
		Add: s.nodeChanged,
		Update: func(old, new api.Object) {
			if !sameForScheduling(old.(*corev1.Node), new.(*corev1.Node)) {
				s.nodeChanged(new)
			}
		},
		Delete: func(api.Object) { s.changes++ },
	})
	return s
}

func (s *State) watch(r *api.Resource, then func(api.Object)) *client.Informer {
	changed := func(o api.Object) {
		s.changes++
		then(o)
	}
	i := s.Informers.For(r, client.Options{})
	i.OnEvent(client.Handler{Add: changed, Update: func(_, o api.Object) { changed(o) }, Delete: changed})
	return i
}

func sameForScheduling(a, b *corev1.Node) bool {
	return api.IsNodeReady(a) == api.IsNodeReady(b) && a.Spec.Unschedulable == b.Spec.Unschedulable && slices.Equal(a.Spec.Taints, b.Spec.Taints) &&
		maps.Equal(a.Labels, b.Labels) && maps.Equal(a.Annotations, b.Annotations) &&
		maps.EqualFunc(a.Status.Allocatable, b.Status.Allocatable, resource.Quantity.Equal)
}

func (s *State) nodeChanged(o api.Object) {
	s.changes++
	n := o.(*corev1.Node)
	starting := api.IsUninitialized(n) || HasTaint(n, corev1.TaintNodeNotReady) || HasTaint(n, corev1.TaintNodeNetworkUnavailable) || !api.IsNodeReady(n)
	if i := s.Fleet.Instance(n.Name); i != nil {
		starting = starting || slices.ContainsFunc(i.Group.Pool.StartupTaints, func(startup corev1.Taint) bool {
			return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.MatchTaint(&startup) })
		})
	}
	if !starting && s.initialized[n.Name].IsZero() {
		s.initialized[n.Name] = s.Clock()
	}
}

// Loop calls pass over and over, once the informers have synced.
func (s *State) Loop(name string, pass func(*sim.Task)) {
	s.Process.Go(name, func(t *sim.Task) {
		for synced := s.Informers.WaitForSync(t); synced; {
			pass(t)
		}
	})
}

// IsDown reports whether the autoscaler's program does not run.
func (s *State) IsDown() bool { return s.Runs != nil && !s.Runs() }

// AwaitRunning returns when the autoscaler's program runs. A task calls it between waiting and acting.
func (s *State) AwaitRunning(t *sim.Task) {
	const retryPeriod = 2 * time.Second // as in client-go's leader election
	for s.IsDown() && t.Err() == nil {
		t.For(downWait).Sleep(retryPeriod)
	}
}

// Sleep waits for a time, and then until the autoscaler's program runs.
func (s *State) Sleep(t *sim.Task, d time.Duration) {
	t.For(pauseWait).Sleep(d)
	s.AwaitRunning(t)
}

// Version increases with every change that may affect a decision.
func (s *State) Version() int { return s.changes + s.Fleet.Version() }

// Initialized returns when a node first became usable, or the zero time.
func (s *State) Initialized(node string) time.Time { return s.initialized[node] }

// Node returns a Node by name, or nil.
func (s *State) Node(name string) *corev1.Node {
	o, _ := s.nodes.Get("", name)
	n, _ := o.(*corev1.Node)
	return n
}

// PodsOn returns the pods of a node that have not ended.
func (s *State) PodsOn(node string) (pods []*Pod) {
	for _, o := range s.Pods.ByIndex(controller.PodsByNode, node) {
		if pod := o.(*corev1.Pod); !api.IsPodTerminal(pod) {
			pods = append(pods, s.parse(pod))
		}
	}
	return pods
}

// BudgetsOf returns the PodDisruptionBudgets that select a pod.
func (s *State) BudgetsOf(p *Pod) (all []*policyv1.PodDisruptionBudget) {
	for _, o := range s.budgets.List(p.Namespace, nil) {
		if b := o.(*policyv1.PodDisruptionBudget); b.Spec.Selector != nil && api.Selector(b.Spec.Selector).Matches(labels.Set(p.Labels)) {
			all = append(all, b)
		}
	}
	return all
}

// SetLeaving marks a node as being removed, or takes that back. Nothing is planned for such a node.
func (s *State) SetLeaving(node string, leaving bool) {
	s.changes++
	if leaving {
		s.leaving[node] = true
	} else {
		delete(s.leaving, node)
	}
}

// IsLeaving reports whether a node is being removed.
func (s *State) IsLeaving(node string) bool { return s.leaving[node] }

// Spare returns how many more instances a pool can lose without falling below its minimum.
func (s *State) Spare(p *fleet.Pool) int {
	spare := p.Size() - p.Min
	for name := range s.leaving { //sim:unordered counts
		if i := s.Fleet.Instance(name); i != nil && i.Group.Pool == p {
			spare--
		}
	}
	return spare
}

// Outlook implements outlook.Component.
func (s *State) Outlook(visit func(outlook.Due)) {
	if d, ok := s.Transition(); ok {
		visit(d)
	}
}

// Transition returns the first node that is being added or removed, as something that is due.
func (s *State) Transition() (outlook.Due, bool) {
	for _, i := range s.Fleet.Instances() {
		switch {
		case s.leaving[i.Name] || i.Interrupted():
			return outlook.Due{Repeats: true, What: "node " + i.Name + " is removed"}, true
		case s.initialized[i.Name].IsZero():
			return outlook.Due{Repeats: true, What: "node " + i.Name + " becomes ready"}, true
		}
	}
	return outlook.Due{}, false
}
