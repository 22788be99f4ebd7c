package endpointutil

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
)

// Change is a pod that differs from the last sync. Old is nil if it is new to the Service, and Cur if it has left.
type Change struct{ Old, Cur *corev1.Pod }

// Selection is the pods of a Service at a sync.
type Selection struct {
	// Pods are in order of name.
	Pods []*corev1.Pod
	// Changes lead from the pods of the previous sync to these.
	Changes []Change
}

// Replace begins the next sync with a whole list, which must be in order of name.
func (s *Selection) Replace(pods []*corev1.Pod) {
	s.Changes = nil
	controller.EachChange(s.Pods, pods, func(old, cur *corev1.Pod) { s.Changes = append(s.Changes, Change{Old: old, Cur: cur}) })
	s.Pods = pods
}

// Whole returns the selection for a caller that knows nothing of the previous sync: every pod is new.
func (s *Selection) Whole() *Selection {
	whole := &Selection{}
	whole.Replace(s.Pods)
	return whole
}

// set makes cur the pod of that name. It is nil if the Service has no such pod.
func (s *Selection) set(name string, cur *corev1.Pod) {
	at, found := slices.BinarySearchFunc(s.Pods, name, func(p *corev1.Pod, name string) int { return cmp.Compare(p.Name, name) })
	var old *corev1.Pod
	if found {
		old = s.Pods[at]
	}
	switch {
	case old == cur:
		return
	case old == nil:
		s.Pods = slices.Insert(s.Pods, at, cur)
	case cur == nil:
		s.Pods = slices.Delete(s.Pods, at, at+1)
	default:
		s.Pods[at] = cur
	}
	s.Changes = append(s.Changes, Change{Old: old, Cur: cur})
}

// PodCache is an informer of pods. Each of its changes must be an event, so nobody may call its method Put.
type PodCache interface {
	Get(namespace, name string) (api.Object, bool)
	List(namespace string, selector labels.Selector) []api.Object
}

// Selections follows the pods of each Service. During a roll-out, a Service is synced for almost every change of a pod, so listing its
// pods each time would take quadratic time. A sync looks only at the pods that have changed, if those are fewer than the Service's.
//
// Call Changed for each event of the cache, and Next in each sync.
type Selections struct {
	cache    PodCache
	services map[string]*followed
	// recent has the latest changed pods, and events counts all changes.
	recent []podName
	events int
}

type podName struct{ namespace, name string }

// followed is the selection of a Service as it was for a selector, after so many events.
type followed struct {
	Selection
	selector map[string]string
	events   int
}

// keptEvents is the least number of changes that are remembered. A Service that has missed more lists its pods.
const keptEvents = 1024

// NewSelections returns a tracker that knows no Service.
func NewSelections(cache PodCache) *Selections {
	return &Selections{cache: cache, services: map[string]*followed{}}
}

// Changed notes that a pod was added, updated or deleted in the cache.
func (s *Selections) Changed(pod *corev1.Pod) {
	if len(s.recent) == 2*keptEvents {
		s.recent = slices.Delete(s.recent, 0, keptEvents)
	}
	s.recent = append(s.recent, podName{namespace: pod.Namespace, name: pod.Name})
	s.events++
}

// Next returns the present pods of a Service. The next call for that Service changes the result.
func (s *Selections) Next(service *corev1.Service) *Selection {
	key := api.KeyOf(service)
	f := s.services[key]
	if f == nil {
		f = &followed{}
		s.services[key] = f
	}
	if missed := s.events - f.events; missed < min(len(f.Pods), len(s.recent)) && maps.Equal(f.selector, service.Spec.Selector) {
		s.catchUp(&f.Selection, service, s.recent[len(s.recent)-missed:])
	} else {
		f.Replace(api.Items[*corev1.Pod](s.cache.List(service.Namespace, api.SelectorOf(service.Spec.Selector))))
	}
	f.selector, f.events = service.Spec.Selector, s.events
	return &f.Selection
}

func (s *Selections) catchUp(selected *Selection, service *corev1.Service, changed []podName) {
	selected.Changes = nil
	for _, pod := range changed {
		if pod.namespace != service.Namespace {
			continue
		}
		var cur *corev1.Pod
		if o, exists := s.cache.Get(pod.namespace, pod.name); exists && api.MatchesSet(service.Spec.Selector, o.GetLabels()) {
			cur = o.(*corev1.Pod)
		}
		selected.set(pod.name, cur)
	}
	slices.SortFunc(selected.Changes, func(a, b Change) int { return cmp.Compare(cmp.Or(a.Old, a.Cur).Name, cmp.Or(b.Old, b.Cur).Name) })
}

// Forget drops a Service that is gone.
func (s *Selections) Forget(key string) { delete(s.services, key) }
