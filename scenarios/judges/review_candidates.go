package judges

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// inventory has the candidates of a namespace at one revision of the store.
type inventory struct {
	revision int64
	all      []candidate
	byLabel  map[label][]candidate
	// budgets has the names of the disruption budgets that cover a candidate. It is nil until it is needed.
	budgets map[api.Object][]string
}

type label struct{ key, value string }

// addedLabels are those that SelectsPodsOf adds to the labels of a template.
var addedLabels = []string{appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel, batchv1.JobNameLabel, "job-name"}

// candidates are the workloads and the pods of a namespace. ReplicaSets of a Deployment are left out: it speaks for them.
// The result must not be modified.
func (s *selectors) candidates(namespace string) []candidate { return s.inventoryOf(namespace).all }

func (s *selectors) inventoryOf(namespace string) *inventory {
	if known := s.inventories[namespace]; known != nil && known.revision == s.store.Revision() {
		return known
	}
	found := &inventory{revision: s.store.Revision(), byLabel: map[label][]candidate{}}
	for _, r := range api.Resources() {
		if !r.HasPodTemplate() {
			continue
		}
		for _, o := range s.store.List(r, namespace, nil) {
			if t := api.PodTemplate(o); !isSpokenFor(o) && !s.isHistory(o) {
				found.add(candidate{o, t.Labels, &t.Spec})
			}
		}
	}
	for _, o := range s.store.List(api.Pods, namespace, nil) {
		found.add(candidate{o, o.GetLabels(), &o.(*corev1.Pod).Spec})
	}
	s.inventories[namespace] = found
	return found
}

func (v *inventory) add(c candidate) {
	v.all = append(v.all, c)
	for key, value := range c.labels { //sim:unordered each has its own list
		l := label{key, value}
		v.byLabel[l] = append(v.byLabel[l], c)
	}
}

// selected are the candidates of a namespace whose labels match.
func (s *selectors) selected(namespace string, selector labels.Selector) (found []candidate) {
	v := s.inventoryOf(namespace)
	among := v.all
	requirements, _ := selector.Requirements()
	for i := range requirements {
		key := requirements[i].Key()
		value, exact := selector.RequiresExactMatch(key)
		if having := v.byLabel[label{key, value}]; exact && !slices.Contains(addedLabels, key) && len(having) < len(among) {
			among = having
		}
	}
	for _, c := range among {
		if SelectsPodsOf(selector, c.object) {
			found = append(found, c)
		}
	}
	return found
}

// budgetsOf returns the names of the disruption budgets that cover a candidate of a namespace.
func (s *selectors) budgetsOf(namespace string, c candidate) []string {
	v := s.inventoryOf(namespace)
	if v.budgets == nil {
		v.budgets = map[api.Object][]string{}
		for _, b := range api.Items[*policyv1.PodDisruptionBudget](s.store.List(api.PodDisruptionBudgets, namespace, nil)) {
			selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
			if err != nil {
				continue
			}
			for _, covered := range s.selected(namespace, selector) {
				v.budgets[covered.object] = append(v.budgets[covered.object], b.Name)
			}
		}
	}
	return v.budgets[c.object]
}
