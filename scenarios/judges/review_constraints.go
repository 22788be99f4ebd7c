package judges

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// podsOf are the labels and the spec of the pods that an object stands for; nil where another object speaks for them.
func podsOf(o api.Object) (map[string]string, *corev1.PodSpec) {
	if api.ControllerOf(api.Meta(o)) != nil {
		return nil, nil
	}
	if pod, ok := o.(*corev1.Pod); ok {
		return pod.Labels, &pod.Spec
	}
	if t := api.PodTemplate(o); t != nil {
		return t.Labels, &t.Spec
	}
	return nil, nil
}

// remember keeps the labels of a workload that is deleted.
func (s *selectors) remember(deleted api.Object) {
	if own, spec := podsOf(deleted); spec != nil && (s.isObsolete == nil || !s.isObsolete(deleted)) {
		s.gone[deleted.GetNamespace()+" "+labels.Set(own).String()] = labels.Set(own)
	}
}

// podReason says what in a pod's spec has no effect although the API accepts it.
func (s *selectors) podReason(o api.Object) Cause {
	own, spec := podsOf(o)
	if spec == nil {
		return Cause{}
	}
	for _, list := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range list {
			if text := cmp.Or(idleHandler(&list[i]), unsplitCommand(&list[i])); text != "" {
				return NewCause("InvalidHandler", text)
			}
		}
	}
	if text := takenPort(spec); text != "" {
		return NewCause("PortInUse", text)
	}
	if text := s.missingSubPath(o.GetNamespace(), spec); text != "" {
		return NewCause("MissingSubPath", text)
	}
	for _, c := range constraintsOf(spec) {
		if text, matters := s.topologyReason(&c); matters {
			return NewCause("UnknownTopologyKey", text)
		}
		if c.selects == "" {
			continue
		}
		namespace := o.GetNamespace()
		if c.anywhere {
			namespace = ""
		}
		if text := s.constrainsNothing(namespace, own, c.selector); text != "" {
			return NewCause(reasonNoMatch, c.selects+": "+text)
		}
	}
	return Cause{}
}

// podDoubts finds soft constraints over a label that no node has, pull secrets that don't exist, and probes and hooks of ports that
// their container does not declare.
func (s *selectors) podDoubts(o api.Object) (doubts []reports.Note) {
	_, spec := podsOf(o)
	if spec == nil {
		return nil
	}
	for _, c := range constraintsOf(spec) {
		if text, matters := s.topologyReason(&c); text != "" && !matters {
			doubts = append(doubts, remark("unknown-topology-key", c.name+" "+c.topologyKey, "%s", text))
		}
	}
	for _, secret := range spec.ImagePullSecrets {
		if _, ok := s.store.Get(api.Secrets, api.Key(o.GetNamespace(), secret.Name)); !ok && secret.Name != "" {
			doubts = append(doubts, assumption("public-images", secret.Name, "its images are assumed to be public, since its pull secret %s does not exist", secret.Name))
		}
	}
	for i := range spec.Containers {
		c := &spec.Containers[i]
		if _, built := s.running.Containers().ProgramPorts(c.Image); built { // It answers its probes itself.
			continue
		}
		doubts = append(doubts, assumedPorts(spec, c)...)
	}
	return doubts
}

// constraint is a rule that places pods by a label of nodes.
type constraint struct {
	name, topologyKey string
	// hard constraints keep pods from being scheduled.
	hard bool
	// selects is what to say if the selector matches nothing; "" where that is normal, or shows by itself.
	selects  string
	selector *metav1.LabelSelector
	anywhere bool // The pods may be in any namespace.
}

// constraintsOf lists the affinities and topology spread constraints of a pod.
func constraintsOf(spec *corev1.PodSpec) (all []constraint) {
	terms := func(name, selects string, required []corev1.PodAffinityTerm, preferred []corev1.WeightedPodAffinityTerm) {
		for i := range required {
			t := &required[i]
			all = append(all, constraint{"required " + name, t.TopologyKey, true, selects, t.LabelSelector, len(t.Namespaces) > 0 || t.NamespaceSelector != nil})
		}
		for i := range preferred {
			all = append(all, constraint{name: "preferred " + name, topologyKey: preferred[i].PodAffinityTerm.TopologyKey})
		}
	}
	if a := spec.Affinity; a != nil && a.PodAffinity != nil {
		terms("podAffinity", "", a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution, a.PodAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if a := spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		terms("podAntiAffinity", "its required podAntiAffinity keeps its pods away from none",
			a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution, a.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	for i := range spec.TopologySpreadConstraints {
		t := &spec.TopologySpreadConstraints[i]
		all = append(all, constraint{"topologySpreadConstraints", t.TopologyKey, t.WhenUnsatisfiable == corev1.DoNotSchedule, "its topologySpreadConstraints spread no pods", t.LabelSelector, false})
	}
	return all
}

// probably is how a reason goes on that has found what was meant.
const probably = "; did you mean "

// topologyReason says that no node has the label over which a constraint reaches, or "". For a soft constraint, that matters only
// if the key is misspelled: the same manifest may be meant for clusters with and without zones.
func (s *selectors) topologyReason(c *constraint) (reason string, matters bool) {
	var known []string
	for _, node := range s.store.List(api.Nodes, "", nil) {
		if _, ok := node.GetLabels()[c.topologyKey]; ok {
			return "", false
		}
		known = append(known, slices.Sorted(maps.Keys(node.GetLabels()))...)
	}
	reason = fmt.Sprintf("its %s have no effect: no node has the label %s", c.name, c.topologyKey)
	if strings.HasSuffix(c.name, "Affinity") {
		reason = fmt.Sprintf("its %s has no effect: no node has the label %s", c.name, c.topologyKey)
	}
	slices.Sort(known)
	if near := format.Nearest(c.topologyKey, slices.Compact(known)); near != "" {
		return reason + probably + near + "?", true
	}
	return reason, c.hard
}

// constrainsNothing says why a selector matches neither the pod itself nor any other, or "".
func (s *selectors) constrainsNothing(namespace string, own map[string]string, selector *metav1.LabelSelector) string {
	if selector == nil {
		return "there is no labelSelector"
	}
	matcher, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil || matcher.Matches(labels.Set(own)) {
		return ""
	}
	all := s.candidates(namespace)
	if s.matchesGone(namespace, matcher) {
		return ""
	}
	if slices.ContainsFunc(all, func(c candidate) bool { return matcher.Matches(labels.Set(c.labels)) }) {
		return ""
	}
	return unmatched(metav1.FormatLabelSelector(selector), selector.MatchLabels, all)
}

// idleHandler finds what the kubelet can never run: a liveness probe or a hook on a port that the container does not have.
// Other probes show by themselves, since their pod does not become ready.
func idleHandler(c *corev1.Container) string {
	if p := c.LivenessProbe; p != nil {
		if port := unknownPort(c, p.HTTPGet, p.TCPSocket); port != "" {
			return fmt.Sprintf("the livenessProbe of container %s never acts: it has no port called %s", c.Name, port)
		}
	}
	if c.Lifecycle == nil {
		return ""
	}
	for _, hook := range []struct {
		name string
		*corev1.LifecycleHandler
	}{{"postStart", c.Lifecycle.PostStart}, {"preStop", c.Lifecycle.PreStop}} {
		if hook.LifecycleHandler == nil {
			continue
		}
		if hook.TCPSocket != nil {
			return fmt.Sprintf("the %s hook of container %s always fails: kubelets run no tcpSocket", hook.name, c.Name)
		}
		if port := unknownPort(c, hook.HTTPGet, nil); port != "" {
			return fmt.Sprintf("the %s hook of container %s always fails: it has no port called %s", hook.name, c.Name, port)
		}
	}
	return ""
}

// handlerPort is the port that a probe or a hook asks, 0 if it asks none.
func handlerPort(get *corev1.HTTPGetAction, socket *corev1.TCPSocketAction) intstr.IntOrString {
	switch {
	case get != nil:
		return get.Port
	case socket != nil:
		return socket.Port
	}
	return intstr.IntOrString{}
}

// unknownPort is the name of a port that the container does not have, or "".
func unknownPort(c *corev1.Container, get *corev1.HTTPGetAction, socket *corev1.TCPSocketAction) string {
	port := handlerPort(get, socket)
	if port.Type == intstr.Int || slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == port.StrVal }) {
		return ""
	}
	if _, err := strconv.Atoi(port.StrVal); err == nil {
		return ""
	}
	return port.StrVal
}
