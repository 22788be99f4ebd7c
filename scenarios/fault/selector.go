package fault

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Selector selects pods or machines. All given criteria must match, with two exceptions in the kinds of Chaos Mesh: Pods replaces all
// other criteria, and a node matches if it is among Nodes or matches NodeSelectors.
type Selector struct {
	Namespaces          []string            `json:"namespaces,omitempty"`
	LabelSelectors      map[string]string   `json:"labelSelectors,omitempty"`
	ExpressionSelectors []Expression        `json:"expressionSelectors,omitempty"`
	AnnotationSelectors map[string]string   `json:"annotationSelectors,omitempty"`
	FieldSelectors      map[string]string   `json:"fieldSelectors,omitempty"`
	Nodes               []string            `json:"nodes,omitempty"`
	NodeSelectors       map[string]string   `json:"nodeSelectors,omitempty"`
	Pods                map[string][]string `json:"pods,omitempty"`
	PodPhaseSelectors   []string            `json:"podPhaseSelectors,omitempty"`

	// chaosMesh is set by check if the selector is part of a document of Chaos Mesh.
	chaosMesh bool
}

// Expression is a label requirement.
type Expression struct {
	Key      string   `json:"key"`
	Operator string   `json:"operator" jsonschema:"enum=In,enum=NotIn,enum=Exists,enum=DoesNotExist"`
	Values   []string `json:"values,omitempty"`
}

// namesPods reports whether the selector has criteria for pods, not just for nodes.
func (s *Selector) namesPods() bool {
	return len(s.Namespaces)+len(s.LabelSelectors)+len(s.ExpressionSelectors)+len(s.AnnotationSelectors)+
		len(s.FieldSelectors)+len(s.Pods)+len(s.PodPhaseSelectors) > 0
}

func (s *Selector) empty() bool { return !s.namesPods() && len(s.Nodes)+len(s.NodeSelectors) == 0 }

// String describes the selector for error messages.
func (s *Selector) String() string {
	var parts []string
	list := func(name string, values []string) {
		if len(values) > 0 {
			parts = append(parts, name+" "+strings.Join(values, ", "))
		}
	}
	pairs := func(name string, m map[string]string) {
		if len(m) > 0 {
			parts = append(parts, name+" "+labels.Set(m).String())
		}
	}
	list("namespaces", s.Namespaces)
	pairs("labels", s.LabelSelectors)
	for _, e := range s.ExpressionSelectors {
		parts = append(parts, fmt.Sprintf("%s %s %s", e.Key, e.Operator, strings.Join(e.Values, ", ")))
	}
	pairs("annotations", s.AnnotationSelectors)
	pairs("fields", s.FieldSelectors)
	list("nodes", s.Nodes)
	pairs("node labels", s.NodeSelectors)
	for _, namespace := range slices.Sorted(maps.Keys(s.Pods)) {
		list("pods of "+namespace, s.Pods[namespace])
	}
	list("phases", s.PodPhaseSelectors)
	if len(parts) == 0 {
		return "everything"
	}
	return strings.Join(parts, "; ")
}

// check validates the selector.
func (s *Selector) check(d *document, field string) error {
	if _, err := s.labelSelector(); err != nil {
		return d.fail(field, "%v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(s.FieldSelectors)) {
		if podFields[name] == nil {
			return d.fail(field, "fieldSelectors: %q is not a field that pods are selected by: want one of %s", name,
				strings.Join(slices.Sorted(maps.Keys(podFields)), ", "))
		}
	}
	if s.chaosMesh = d.isChaosMesh(); !s.chaosMesh {
		return nil
	}
	others := *s
	others.Pods = nil
	if len(s.Pods) > 0 {
		if !others.empty() && !s.repeatsNamespaces() {
			d.note(codeIgnored, field, "pods replaces the other criteria, as in Chaos Mesh: ignored %v", &others)
		}
		return nil
	}
	if _, err := s.annotationSelector(); err != nil {
		d.rejected(field+".annotationSelectors", "keys and values that would not be valid in labels")
	}
	if _, ok := s.phaseRequirements(); !ok {
		d.rejected(field+".podPhaseSelectors", "entries other than PHASE and !PHASE")
	}
	return nil
}

// repeatsNamespaces reports whether the only criterion beside Pods is a list of namespaces that has all of theirs.
func (s *Selector) repeatsNamespaces() bool {
	others := *s
	others.Pods, others.Namespaces = nil, nil
	return others.empty() && !slices.ContainsFunc(slices.Sorted(maps.Keys(s.Pods)), func(n string) bool { return !slices.Contains(s.Namespaces, n) })
}

// noteMachines notes that a selector stands for machines, if the document has a name, as all that were written for Chaos Mesh have.
func (s *Selector) noteMachines(d *document, field string) {
	if d.named && !s.namesPods() {
		d.note(codeDiffers, field, "without a criterion for pods, it selects whole machines; Chaos Mesh would select their pods in the experiment's namespace: add namespaces for that")
	}
}

// hasPatterns reports whether the selector names nodes by patterns, which Chaos Mesh does not have.
func (s *Selector) hasPatterns() bool { return slices.ContainsFunc(s.Nodes, isPattern) }

func isPattern(name string) bool { return strings.ContainsAny(name, `*?[\`) }

// checkNodes returns an error if a node that the selector names does not exist. Chaos Mesh then selects no pod on the others either.
func (s *Selector) checkNodes(w *World) error {
	if !s.chaosMesh || len(s.Pods) > 0 {
		return nil
	}
	for _, name := range s.Nodes {
		if _, exists := w.Cluster.Store().Get(api.Nodes, name); !exists && !isPattern(name) {
			return fmt.Errorf("the selector names the node %s, which does not exist", name)
		}
	}
	return nil
}

// annotationSelector joins the annotations to the text of a label selector and parses that, as Chaos Mesh does. If that fails, it returns
// a selector for the exact values with the error.
func (s *Selector) annotationSelector() (labels.Selector, error) {
	selector, err := labels.Parse(labels.Set(s.AnnotationSelectors).String())
	if err != nil {
		return labels.SelectorFromValidatedSet(s.AnnotationSelectors), err
	}
	return selector, nil
}

// phaseRequirements parses the phases as a label selector, as Chaos Mesh does: each is a phase to include or, after a !, to exclude.
func (s *Selector) phaseRequirements() (all []labels.Requirement, ok bool) {
	all, err := labels.ParseToRequirements(strings.Join(s.PodPhaseSelectors, ","))
	return all, err == nil && !slices.ContainsFunc(all, func(r labels.Requirement) bool {
		return r.Operator() != selection.Exists && r.Operator() != selection.DoesNotExist
	})
}

// phaseMatcher returns a function that reports whether a phase is included, or none is, and is not excluded.
func (s *Selector) phaseMatcher() func(corev1.PodPhase) bool {
	all, ok := s.phaseRequirements()
	return func(phase corev1.PodPhase) bool {
		if !ok {
			return slices.Contains(s.PodPhaseSelectors, string(phase))
		}
		includes, included := false, false
		for _, r := range all {
			same := r.Key() == string(phase)
			if r.Operator() == selection.Exists {
				includes, included = true, included || same
			} else if same {
				return false
			}
		}
		return included || !includes
	}
}

func (s *Selector) labelSelector() (labels.Selector, error) {
	selector := labels.SelectorFromSet(s.LabelSelectors)
	for _, e := range s.ExpressionSelectors {
		operators := map[string]selection.Operator{
			"In": selection.In, "NotIn": selection.NotIn, "Exists": selection.Exists, "DoesNotExist": selection.DoesNotExist,
		}
		r, err := labels.NewRequirement(e.Key, operators[e.Operator], e.Values)
		if err != nil {
			return nil, err
		}
		selector = selector.Add(*r)
	}
	return selector, nil
}

// podFields are the fields that field selectors of pods support.
var podFields = map[string]func(*corev1.Pod) string{
	"metadata.name":            func(p *corev1.Pod) string { return p.Name },
	"metadata.namespace":       func(p *corev1.Pod) string { return p.Namespace },
	"spec.nodeName":            func(p *corev1.Pod) string { return p.Spec.NodeName },
	"spec.restartPolicy":       func(p *corev1.Pod) string { return string(p.Spec.RestartPolicy) },
	"spec.schedulerName":       func(p *corev1.Pod) string { return p.Spec.SchedulerName },
	"spec.serviceAccountName":  func(p *corev1.Pod) string { return p.Spec.ServiceAccountName },
	"status.nominatedNodeName": func(p *corev1.Pod) string { return p.Status.NominatedNodeName },
	"status.phase":             func(p *corev1.Pod) string { return string(p.Status.Phase) },
	"status.podIP":             func(p *corev1.Pod) string { return p.Status.PodIP },
}

// pods returns the matching pods, sorted by key. namespace is the default namespace. Pods that have ended or are terminating match only
// in the kinds of Chaos Mesh.
func (s *Selector) pods(w *World, namespace string) []*corev1.Pod {
	if s.chaosMesh && len(s.Pods) > 0 {
		s = &Selector{Pods: s.Pods, chaosMesh: true}
	}
	selector, err := s.labelSelector()
	if err != nil {
		panic(fmt.Sprintf("fault: a selector that was checked does not parse: %v", err))
	}
	namespaces := s.Namespaces
	if len(namespaces) == 0 && len(s.Pods) == 0 {
		namespaces = []string{namespace}
	}
	annotations, _ := s.annotationSelector() // check has noted the error.
	inPhase := s.phaseMatcher()
	var found []*corev1.Pod
	for _, o := range w.Cluster.Store().List(api.Pods, "", selector) {
		switch pod := o.(*corev1.Pod); {
		case len(namespaces) > 0 && !slices.Contains(namespaces, pod.Namespace):
		case !s.chaosMesh && !api.IsPodActive(pod):
		case len(s.Pods) > 0 && !slices.Contains(s.Pods[pod.Namespace], pod.Name):
		case !s.matchesFields(pod), !annotations.Matches(labels.Set(pod.Annotations)), !inPhase(pod.Status.Phase):
		case s.matchesNode(w, pod.Spec.NodeName):
			found = append(found, pod)
		}
	}
	return found
}

func (s *Selector) matchesFields(pod *corev1.Pod) bool {
	for name, value := range s.FieldSelectors { //sim:unordered all must match
		if podFields[name](pod) != value {
			return false
		}
	}
	return true
}

// matchesNode reports whether a node matches the name patterns and node labels of the selector.
func (s *Selector) matchesNode(w *World, name string) bool {
	named := slices.ContainsFunc(s.Nodes, func(pattern string) bool { ok, err := path.Match(pattern, name); return ok && err == nil })
	switch {
	case len(s.NodeSelectors) == 0:
		return named || len(s.Nodes) == 0
	case s.chaosMesh && named:
		return true
	case !s.chaosMesh && !named && len(s.Nodes) > 0:
		return false
	}
	o, ok := w.Cluster.Store().Get(api.Nodes, name)
	return ok && hasAll(o.GetLabels(), s.NodeSelectors)
}

func hasAll(have, want map[string]string) bool {
	for k, v := range want { //sim:unordered all must match
		if value, ok := have[k]; !ok || value != v {
			return false
		}
	}
	return true
}
