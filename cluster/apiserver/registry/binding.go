package registry

import (
	"fmt"
	"maps"
	"reflect"
	"unsafe"

	"github.com/fauxkube/fauxkube/cluster/api"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// topologyLabels are the node labels that are copied to its pods (admission plugin PodTopologyLabels).
var topologyLabels = [...]string{corev1.LabelTopologyZone, corev1.LabelTopologyRegion}

// Bind assigns the stored pod old to a node. The response contains no object.
func Bind(ctx *Context, old api.Object, binding *corev1.Binding) (Outcome, error) {
	if ctx.Dynamic != nil { // Upstream's PodTopologyLabels adds the labels to the Binding, where policies and webhooks see them.
		binding = api.Shallow(binding)
		binding.Labels = withTopology(ctx, binding.Labels, binding.Target.Name)
	}
	binding, err := mutateBody(ctx, For(api.Pods), "binding", old, binding, nil)
	if err != nil {
		return Outcome{}, err
	}
	if errs := validateBinding(ctx, binding); len(errs) > 0 {
		return Outcome{}, errs.ToAggregate() // As upstream: status 500, not 422.
	}
	if err := validateBody(ctx, For(api.Pods), "binding", old, binding); err != nil {
		return Outcome{}, err
	}
	pod := old.(*corev1.Pod)
	if err := mayBind(pod, binding); err != nil && !ctx.Bugs.BindsAgain {
		return Outcome{}, err
	}
	pod = api.Shallow(pod)
	pod.Spec.NodeName = binding.Target.Name
	pod.Status.NominatedNodeName = "" // No longer needed once the pod is bound.
	if len(binding.Annotations) > 0 {
		pod.Annotations = merged(pod.Annotations, binding.Annotations)
	}
	if len(binding.Labels) > 0 {
		pod.Labels = merged(pod.Labels, binding.Labels)
	}
	pod.Labels = withTopology(ctx, pod.Labels, binding.Target.Name)
	pod.Status.Conditions, _ = api.WithPodCondition(pod.Status.Conditions,
		corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}, ctx.time())
	return Outcome{Action: Write, Object: pod, Bare: true}, nil
}

func mayBind(pod *corev1.Pod, binding *corev1.Binding) error {
	fail := func(format string, args ...any) error {
		return apierrors.NewConflict(corev1.Resource("pods/binding"), pod.Name, fmt.Errorf(format, args...))
	}
	switch {
	case binding.UID != "" && binding.UID != pod.UID:
		return apierrors.NewConflict(corev1.Resource("pods/binding"), pod.Name,
			fmt.Errorf("Precondition failed: UID in precondition: %v, UID in object meta: %v", binding.UID, pod.UID))
	case binding.ResourceVersion != "" && binding.ResourceVersion != pod.ResourceVersion:
		return fail("Precondition failed: ResourceVersion in precondition: %v, ResourceVersion in object meta: %v", binding.ResourceVersion, pod.ResourceVersion)
	case pod.DeletionTimestamp != nil:
		return fail("pod %s is being deleted, cannot be assigned to a host", pod.Name)
	case pod.Spec.NodeName != "":
		return fail("pod %v is already assigned to node %q", pod.Name, pod.Spec.NodeName)
	case len(pod.Spec.SchedulingGates) > 0:
		return fail("pod %v has non-empty .spec.schedulingGates", pod.Name)
	}
	return nil
}

// podTopology adds the topology labels to a pod that is created with a node name. Other pods get them when they are
// bound.
func podTopology(ctx *Context, req *attributes) error {
	if pod := req.obj.(*corev1.Pod); req.old == nil && pod.Spec.NodeName != "" {
		pod.Labels = withTopology(ctx, pod.Labels, pod.Spec.NodeName)
	}
	return nil
}

// withTopology adds the topology labels of the named node, if it exists.
func withTopology(ctx *Context, labels map[string]string, name string) map[string]string {
	node, _ := ctx.Lookup.Get(api.Nodes, "", name).(*corev1.Node)
	if node == nil {
		return labels
	}
	key := labelsOnNode{labels: reflect.ValueOf(labels).UnsafePointer()}
	for i, label := range topologyLabels {
		key.values[i], key.has[i] = node.Labels[label]
	}
	if shared, ok := ctx.Labels.get(key); ok {
		return shared
	}
	for i, label := range topologyLabels {
		if key.has[i] {
			labels = api.With(labels, label, key.values[i])
		}
	}
	ctx.Labels.set(key, labels)
	return labels
}

// BoundLabels remembers the labels that pods got on their nodes. The pods of one template share a map of labels, and with this those in one zone
// still do when they are bound. The zero value is ready for use.
type BoundLabels struct {
	known map[labelsOnNode]map[string]string
}

// labelsOnNode is a map of labels, which is never modified, and a node's topologyLabels.
type labelsOnNode struct {
	labels unsafe.Pointer
	values [len(topologyLabels)]string
	has    [len(topologyLabels)]bool
}

// mostBoundLabels is the number of maps at which BoundLabels starts over.
const mostBoundLabels = 4096

func (b *BoundLabels) get(key labelsOnNode) (labels map[string]string, ok bool) {
	if b != nil {
		labels, ok = b.known[key]
	}
	return labels, ok
}

func (b *BoundLabels) set(key labelsOnNode, labels map[string]string) {
	if b == nil {
		return
	}
	if b.known == nil || len(b.known) == mostBoundLabels {
		b.known = map[labelsOnNode]map[string]string{}
	}
	b.known[key] = labels
}

func merged(a, b map[string]string) map[string]string {
	m := make(map[string]string, len(a)+len(b))
	maps.Copy(m, a)
	maps.Copy(m, b)
	return m
}

func validateBinding(ctx *Context, b *corev1.Binding) field.ErrorList {
	var errs field.ErrorList
	if b.Target.Kind != "" && b.Target.Kind != "Node" {
		errs = append(errs, field.NotSupported(field.NewPath("target", "kind"), b.Target.Kind, []string{"Node", "<empty>"}))
	}
	if b.Target.Name == "" {
		errs = append(errs, field.Required(field.NewPath("target", "name"), ""))
	} else if len(errs) == 0 && ctx.minor() >= 37 && !isSubdomain(b.Target.Name) {
		errs = checkSubdomain(b.Target.Name, field.NewPath("target", "name"))
	}
	return errs
}
