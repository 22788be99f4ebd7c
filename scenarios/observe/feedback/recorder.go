package feedback

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Recorder follows a run. It is an expectations.MarginObserver.
type Recorder struct {
	clock     func() time.Duration
	owners    []*Owner
	margins   []*margin
	windows   []window
	crowding  crowding
	lostNodes map[string]time.Duration
}

// margin is that of one condition of an expectation. Its series has the negative values.
type margin struct {
	expectation string
	condition   int
	series      series
}

func (m *margin) name() string { return fmt.Sprintf("%s/%d", m.expectation, m.condition) }

// window is the time in which an expectation applies.
type window struct {
	Span
	expectation string
}

// NewRecorder returns a recorder. clock returns the time since the steps began.
func NewRecorder(clock func() time.Duration) *Recorder { return &Recorder{clock: clock} }

func (r *Recorder) now() time.Duration { return max(r.clock(), 0).Truncate(precision) }

// FollowPods records the pods of those workloads outside of kube-system for which wanted is true.
func (r *Recorder) FollowPods(store *cluster.Store, wanted func(workload string) bool) {
	pods, owners := map[types.UID]*podState{}, map[string]*Owner{}
	adopt := func(pod *corev1.Pod) *podState {
		owner := health.OwnerOf(store, pod)
		name := owner.Ref.String()
		if pod.Namespace == metav1.NamespaceSystem || !wanted(name) {
			return nil
		}
		if owners[name] == nil {
			owners[name] = &Owner{Ref: owner.Ref, IsOld: r.clock() <= 0, all: &r.crowding}
			r.owners = append(r.owners, owners[name])
		}
		return owners[name].adopt(pod, r.now())
	}
	see := func(pod *corev1.Pod, gone bool) {
		state, known := pods[pod.UID]
		if !known {
			state = adopt(pod)
			pods[pod.UID] = state
		}
		if state != nil {
			state.update(pod, gone, r.now())
		}
	}
	for _, o := range store.List(api.Pods, "", nil) {
		see(o.(*corev1.Pod), false)
	}
	store.OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if change.Resource == api.Pods {
				see(cmp.Or(change.New, change.Old).(*corev1.Pod), change.New == nil)
			}
		}
	})
}

// mostLostNodes is more than a zone of most clusters has.
const mostLostNodes = 1000

// FollowNodes records the nodes that are lost.
func (r *Recorder) FollowNodes(store *cluster.Store) {
	r.lostNodes = map[string]time.Duration{}
	store.OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			isLost := readiness(change.Old) == corev1.ConditionTrue && readiness(change.New) == corev1.ConditionUnknown
			if _, known := r.lostNodes[change.Key]; isLost && !known && len(r.lostNodes) < mostLostNodes {
				r.lostNodes[change.Key] = r.now()
			}
		}
	})
}

// readiness returns the status of a Node's condition Ready, and "" for other objects.
func readiness(o api.Object) corev1.ConditionStatus {
	node, isNode := o.(*corev1.Node)
	for i := 0; isNode && i < len(node.Status.Conditions); i++ {
		if c := &node.Status.Conditions[i]; c.Type == corev1.NodeReady {
			return c.Status
		}
	}
	return ""
}

// Owners returns the workloads in the order of their first pods.
func (r *Recorder) Owners() []*Owner { return r.owners }

// Opened notes that an expectation applies.
func (r *Recorder) Opened(expectation string) {
	r.windows = append(r.windows, window{Span{r.now(), Open}, expectation})
}

// Closed notes that an expectation applies no more.
func (r *Recorder) Closed(expectation string) {
	if w := r.windowOf(expectation); w != nil {
		w.To = r.now()
	}
}

func (r *Recorder) windowOf(expectation string) *window {
	if i := slices.IndexFunc(r.windows, func(w window) bool { return w.expectation == expectation }); i >= 0 {
		return &r.windows[i]
	}
	return nil
}

// mostMargins is how many conditions are recorded. A generated scenario can have thousands.
const mostMargins = 24

// Margin notes the margin of a condition.
func (r *Recorder) Margin(expectation string, condition int, value float64) {
	i := slices.IndexFunc(r.margins, func(m *margin) bool { return m.expectation == expectation && m.condition == condition })
	if i < 0 && len(r.margins) < mostMargins {
		i, r.margins = len(r.margins), append(r.margins, &margin{expectation: expectation, condition: condition})
	}
	if i >= 0 {
		r.margins[i].series.set(r.now(), -value)
	}
}
