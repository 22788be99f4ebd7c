package judges

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

const reasonNoMatch reports.Reason = "SelectsNothing"

// selectors finds objects that have no effect although somebody acts on them: a Service without endpoints, a disruption budget
// that protects nothing, a DaemonSet without nodes, a CronJob without Jobs, constraints of pods that constrain nothing. The files
// review_*.go have a check for each. They are judged as they are at the end of the run. What selects only pods that were deleted had its
// effect.
type selectors struct {
	store *cluster.Store
	// isHandled reports whether a real controller acts on the objects of a custom kind.
	isHandled func(*api.Resource) bool
	// now is the time in the cluster.
	now func() time.Time
	// accepted are the kinds of which the user knows that nobody acts on them.
	accepted []*api.Resource
	// skipped are the kinds whose objects were left out since they are not served. Their controllers might have created pods.
	skipped []string
	// gone are the labels of the pods of workloads that were deleted, by namespace and labels.
	gone map[string]labels.Set
	// isObsolete, if not nil, reports whether a deleted workload is kept out of gone.
	isObsolete func(api.Object) bool
	// running knows the ports of built programs.
	running *cluster.Cluster
	// inventories are kept by namespace.
	inventories map[string]*inventory
}

// candidate is a pod, or a workload whose template says what its pods are.
type candidate struct {
	object api.Object
	labels map[string]string
	spec   *corev1.PodSpec
}

func (c *candidate) name() string { return ObjectName(c.object) }

// isSpokenFor reports whether a workload has a controller of a built-in kind. Of a custom object, it is not known what its pods are.
func isSpokenFor(o api.Object) bool {
	owner := api.ControllerOf(api.Meta(o))
	if owner == nil {
		return false
	}
	r := api.ForKind(owner.APIVersion, owner.Kind)
	return r != nil && !r.Custom
}

// reason says why an object has no effect.
func (s *selectors) reason(o api.Object) Cause {
	switch o := o.(type) {
	case *corev1.Service:
		return s.serviceReason(o)
	case *policyv1.PodDisruptionBudget:
		return s.budgetReason(o)
	case *corev1.ResourceQuota:
		return quotaReason(o)
	case *appsv1.DaemonSet:
		if text := s.daemonSetReason(o); text != "" {
			return NewCause("NoNodes", text)
		}
	case *batchv1.CronJob:
		if text := s.cronJobReason(o); text != "" {
			return NewCause("NeverRan", text)
		}
	}
	return s.podReason(o)
}

// doubts says what about an object is allowed, and still probably not what its author meant.
func (s *selectors) doubts(o api.Object) []reports.Note {
	switch o := o.(type) {
	case *corev1.Service:
		return s.serviceDoubts(o)
	case *policyv1.PodDisruptionBudget:
		return s.budgetDoubts(o)
	case *batchv1.CronJob:
		return append(s.cronJobDoubts(o), s.podDoubts(o)...)
	case *batchv1.Job:
		return append(jobDoubts(o), s.podDoubts(o)...)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return autoscalerDoubts(o)
	case *corev1.PersistentVolumeClaim:
		return s.claimDoubts(o)
	case *appsv1.StatefulSet:
		return slices.Concat(s.statefulSetDoubts(o), outdated(o), s.podDoubts(o))
	case *appsv1.Deployment, *appsv1.DaemonSet, *api.Custom:
		return append(outdated(o), s.podDoubts(o)...)
	}
	return s.podDoubts(o)
}

func (s *selectors) serviceReason(service *corev1.Service) Cause {
	switch {
	case service.Spec.Type == corev1.ServiceTypeExternalName || api.KeyOf(service) == "default/kubernetes":
		return Cause{}
	case len(service.Spec.Selector) == 0 && !s.hasEndpoint(service):
		return NewCause("NoSelector", "it can have no endpoint: it has no selector, and no EndpointSlice names a ready one")
	case len(service.Spec.Selector) == 0:
		return Cause{}
	}
	if reason := s.balancerReason(service); reason != "" {
		return NewCause("NoNodes", reason)
	}
	selector := labels.SelectorFromSet(service.Spec.Selector)
	selected := s.selected(service.Namespace, selector)
	if len(selected) == 0 {
		selected = s.assumedPods(service.Namespace, selector)
	}
	switch {
	case slices.ContainsFunc(selected, func(c candidate) bool { return c.spec == nil }):
		return Cause{}
	case len(selected) == 0 && s.matchesGone(service.Namespace, selector):
		return Cause{}
	case len(selected) == 0:
		return NewCause(reasonNoMatch, "it can have no endpoint: "+s.unmatchedBy(service, selector.String(), service.Spec.Selector))
	}
	var first Cause
	for i := range service.Spec.Ports {
		reason := portReason(&service.Spec.Ports[i], selected)
		if reason == "" {
			return Cause{} // Some projects keep ports that only some configurations use: see serviceDoubts.
		}
		first = cmp.Or(first, NewCause("UnknownPort", reason))
	}
	return first
}

// balancerReason says why the load balancer of a Service leads nowhere, or "".
func (s *selectors) balancerReason(service *corev1.Service) string {
	if service.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return ""
	}
	nodes := s.store.List(api.Nodes, "", nil)
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(o api.Object) bool { return api.TakesBalancedTraffic(o.(*corev1.Node)) }) {
		return ""
	}
	return "its load balancer leads to no node: all are excluded by the label " + corev1.LabelNodeExcludeBalancers + ", or are about to be deleted"
}

// matchesGone reports whether a selector matches pods whose workload was deleted.
func (s *selectors) matchesGone(namespace string, selector labels.Selector) bool {
	for key, gone := range s.gone { //sim:unordered any will do
		if (namespace == "" || strings.HasPrefix(key, namespace+" ")) && selector.Matches(gone) {
			return true
		}
	}
	return false
}

// hasEndpoint reports whether an EndpointSlice that somebody wrote names a ready endpoint of a Service.
func (s *selectors) hasEndpoint(service *corev1.Service) bool {
	own := labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: service.Name})
	for _, o := range s.store.List(api.EndpointSlices, service.Namespace, own) {
		for _, e := range o.(*discoveryv1.EndpointSlice).Endpoints {
			if api.Deref(e.Conditions.Ready, true) {
				return true
			}
		}
	}
	return false
}

// serviceDoubts finds Services whose pods were deleted, ports with a name that no container has, and ports with a number that no
// container declares. Containers may listen on ports that they don't declare, so these are doubtful only if they declare others.
func (s *selectors) serviceDoubts(service *corev1.Service) (doubts []reports.Note) {
	if len(service.Spec.Selector) == 0 {
		return nil
	}
	selected := s.selected(service.Namespace, labels.SelectorFromSet(service.Spec.Selector))
	reported := s.serviceReason(service).Found()
	if len(selected) == 0 && !reported && service.Spec.Type != corev1.ServiceTypeExternalName {
		if pods := s.assumedPods(service.Namespace, labels.SelectorFromSet(service.Spec.Selector)); len(pods) > 0 {
			return []reports.Note{assumption("pods-assumed", "", "assumed to reach the pods of %s, which do not run here", pods[0].name())}
		}
		return []reports.Note{remark("workload-deleted", "", "it has no endpoint any more, since the workload that it selects was deleted")}
	}
	if len(selected) == 0 || reported {
		return nil
	}
	for i := range service.Spec.Ports {
		port := &service.Spec.Ports[i]
		if port.TargetPort.Type != intstr.Int {
			if reason := portReason(port, selected); reason != "" {
				doubts = append(doubts, s.aboutPort(remark("unknown-port", "", "%s", reason), port, selected))
			}
			continue
		}
		var ports []runtime.Port
		for _, c := range selected {
			for _, container := range refs.LastingContainers(c.spec) {
				open, _ := s.running.Containers().ProgramPorts(container.Image)
				ports = append(append(ports, runtime.PortsOf(&container)...), open...)
			}
		}
		listens, _ := runtime.Listens(ports, port.TargetPort.IntVal, port.Protocol)
		if where := s.listensElsewhere(port, selected, listens); where != "" {
			n := remark("undeclared-port", "", "its targetPort %d refuses all requests, since the program of %s listens only %s",
				port.TargetPort.IntVal, selected[0].name(), where)
			doubts = append(doubts, s.aboutPort(n, port, selected))
		} else if !listens && port.TargetPort.IntVal != 0 {
			doubts = append(doubts, s.aboutPort(undeclaredPort(port, selected, ports), port, selected))
		}
	}
	return append(doubts, s.strangerDoubts(service, selected)...)
}

// portList names ports for a message.
func portList(ports []runtime.Port) string {
	var all []string
	for _, p := range ports {
		all = append(all, fmt.Sprintf("%d (%s)", p.Number, p.Protocol))
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), ", ")
}

func portsOf(c *corev1.Container) (ports []int32) {
	for i := range c.Ports {
		ports = append(ports, c.Ports[i].ContainerPort)
	}
	return ports
}

// without lists the ports that containers declare, if there are any and the given one is not among them; otherwise "".
func without(declared []int32, port int32) string {
	if port == 0 || slices.Contains(declared, port) {
		return ""
	}
	slices.Sort(declared)
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(slices.Compact(declared)), "[]"), " ", ", ")
}

// SelectsPodsOf reports whether a selector matches a pod, or pods of a workload with the labels that its controller adds.
func SelectsPodsOf(selector labels.Selector, o api.Object) bool {
	template := api.PodTemplate(o)
	if template == nil {
		return api.ResourceOf(o) == api.Pods && selector.Matches(labels.Set(o.GetLabels()))
	}
	all := template.Labels
	switch o := o.(type) {
	case *appsv1.StatefulSet:
		pod, _ := selector.RequiresExactMatch(appsv1.StatefulSetPodNameLabel)
		ordinal, isOrdinal := strings.CutPrefix(pod, o.Name+"-")
		if n, err := strconv.Atoi(ordinal); isOrdinal && err == nil && isReplica(o, n) {
			all = api.With(api.With(all, appsv1.StatefulSetPodNameLabel, pod), appsv1.PodIndexLabel, ordinal)
		}
	case *batchv1.Job:
		all = api.With(api.With(all, batchv1.JobNameLabel, o.Name), "job-name", o.Name)
	}
	return selector.Matches(labels.Set(all))
}

// isReplica reports whether a StatefulSet has a pod with the ordinal.
func isReplica(s *appsv1.StatefulSet, ordinal int) bool {
	first := 0
	if s.Spec.Ordinals != nil {
		first = int(s.Spec.Ordinals.Start)
	}
	return ordinal >= first && ordinal < first+int(api.Deref(s.Spec.Replicas, 1))
}

// unmatchedBy is unmatched for an object that selects pods of its namespace. If there were objects of other kinds, it says that
// their controllers may create such pods. A program may also label its own pods.
func (s *selectors) unmatchedBy(o api.Object, selector string, wanted map[string]string) string {
	reason := unmatched(selector, wanted, s.candidates(o.GetNamespace()))
	var source string
	if custom := s.customKinds(); len(custom) > 0 {
		source = fmt.Sprintf("its pods may come from an operator for custom objects (%s), which does not really run", strings.Join(custom, ", "))
	} else if len(s.skipped) > 0 {
		source = fmt.Sprintf("its pods may come from a controller of skipped objects (%s)", strings.Join(s.skipped, ", "))
	} else if account := s.labeller(o.GetNamespace()); account != "" {
		source = fmt.Sprintf("a program may label its pods, as service account %s is allowed to", account)
	} else {
		return reason
	}
	return fmt.Sprintf("%s, which --accept-unready %s/%s accepts: %s", source, strings.ToLower(api.ResourceOf(o).Kind), api.KeyOf(o), reason)
}

// unmatched says that nothing has the labels that an object selects, and what comes closest: mostly it is a mistake in writing.
func unmatched(selector string, wanted map[string]string, all []candidate) string {
	closest, most := "", 0
	for _, c := range all {
		var has []string
		likeness := 0
		for _, key := range slices.Sorted(maps.Keys(wanted)) {
			if value, ok := c.labels[key]; ok {
				has = append(has, key+"="+value)
				likeness++
				if value == wanted[key] {
					likeness += len(wanted)
				}
			}
		}
		if likeness > most {
			closest, most = fmt.Sprintf("; %s has %s", c.name(), strings.Join(has, ",")), likeness
		}
	}
	return fmt.Sprintf("no pod and no pod template in its namespace has the labels %s%s", selector, closest)
}

// portReason says why a port leads to no container. A port given by number does, whatever containers declare.
func portReason(port *corev1.ServicePort, selected []candidate) string {
	if port.TargetPort.Type != intstr.String {
		return ""
	}
	var names []string
	for _, c := range selected {
		for _, container := range slices.Concat(c.spec.Containers, c.spec.InitContainers) {
			for _, p := range container.Ports {
				protocol := p.Protocol
				if protocol == "" {
					protocol = corev1.ProtocolTCP
				}
				if p.Name == port.TargetPort.StrVal && protocol == port.Protocol {
					return ""
				}
				if p.Name != "" {
					names = append(names, fmt.Sprintf("%s (%s)", p.Name, protocol))
				}
			}
		}
	}
	slices.Sort(names)
	has := "none has a name"
	if names = slices.Compact(names); len(names) > 0 {
		has = "they have " + strings.Join(names, ", ")
	}
	return fmt.Sprintf("port %d can have no endpoint: no container of %s has a port called %s (%s); %s",
		port.Port, selected[0].name(), port.TargetPort.StrVal, port.Protocol, has)
}

// customKinds are the custom kinds of which there are objects, and that no real controller handles.
func (s *selectors) customKinds() (kinds []string) {
	for _, r := range s.store.Resources() {
		if r.Custom && s.store.Count(r) > 0 && addons.Of(r) != addons.ArgoRollouts &&
			(!addons.Of(r).CanBeAssumed() || addons.Find(r.Group, r.Kind).StartsPods()) && !s.isHandled(r) {
			kinds = append(kinds, r.Kind)
		}
	}
	return kinds
}
