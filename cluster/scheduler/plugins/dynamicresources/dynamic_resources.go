package dynamicresources

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/dynamic-resource-allocation/cel"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/dynamic-resource-allocation/structured"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// features are the allocator's features that are on by default in v1.36, except for binding conditions.
var features = structured.Features{
	AdminAccess: true, PrioritizedList: true, PartitionableDevices: true, DeviceTaints: true, ConsumableCapacity: true,
}

// expressionCacheSize is how many compiled selectors are kept, as upstream.
const expressionCacheSize = 10

// DynamicResources is the plugin.
type DynamicResources struct {
	handle      *framework.Handle
	key         framework.StateKey
	claims      *claims
	expressions *cel.Cache // nil until the first claim
}

// New returns the plugin.
func New(h *framework.Handle) *DynamicResources {
	return &DynamicResources{handle: h, key: h.NewStateKey(), claims: newClaims(h.Devices)}
}

func (*DynamicResources) Name() string { return names.DynamicResources }

// state is the plugin's state during an attempt.
type state struct {
	claims []claimState
	// allocator finds devices for the claims that have none. It is nil if there are no such claims.
	allocator structured.Allocator
	// byNode contains the devices that Filter has found, in the order of the claims without devices.
	byNode map[string][]resourcev1.AllocationResult
}

// claimState is one of the pod's claims.
type claimState struct {
	claim *resourcev1.ResourceClaim
	// nodes selects the nodes on which the claim's devices can be used. It is nil if they can be used on all nodes.
	nodes *nodeaffinity.NodeSelector
	// allocation contains the devices that Reserve has chosen and PreBind has to write.
	allocation *resourcev1.AllocationResult
	// unavailable is true if the claim's devices could not be used on some node.
	unavailable bool
}

var (
	skip        = framework.NewStatus(framework.Skip)
	errNoHelp   = framework.Rejection(names.DynamicResources, framework.Unschedulable)
	errNotFound = framework.AsStatus(errors.New("not found")) // upstream's error if the CycleState has no entry
)

func refuse(reason string) *framework.Status {
	return framework.Rejection(names.DynamicResources, framework.UnschedulableAndUnresolvable, reason)
}

// PreEnqueue keeps a pod out of the queue until all of its claims exist.
func (p *DynamicResources) PreEnqueue(pod *corev1.Pod) *framework.Status {
	if len(pod.Spec.ResourceClaims) == 0 {
		return nil
	}
	if _, err := p.claimsOf(pod); err != nil {
		return refuse(err.Error())
	}
	return nil
}

// claimsOf returns the claims of a pod.
func (p *DynamicResources) claimsOf(pod *corev1.Pod) ([]claimState, error) {
	var found []claimState
	for i := range pod.Spec.ResourceClaims {
		name, generated, err := resourceclaim.Name(pod, &pod.Spec.ResourceClaims[i])
		if err != nil {
			return nil, err
		}
		if name == nil {
			continue // No claim was needed.
		}
		claim := p.claims.get(pod.Namespace, *name)
		switch {
		case claim == nil:
			return nil, fmt.Errorf("could not find v1.ResourceClaim %q", pod.Namespace+"/"+*name)
		case claim.DeletionTimestamp != nil:
			return nil, fmt.Errorf("resourceclaim %q is being deleted", claim.Name)
		case generated:
			if err := resourceclaim.IsForPod(pod, claim, false); err != nil {
				return nil, err
			}
		}
		found = append(found, claimState{claim: claim})
	}
	return found, nil
}

// PreFilter prepares the allocation.
func (p *DynamicResources) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	s := &state{}
	c.Write(p.key, s)
	pod := c.Pod.Pod
	if len(pod.Spec.ResourceClaims) == 0 {
		return nil, skip
	}
	claims, err := p.claimsOf(pod)
	if err != nil {
		return nil, refuse(err.Error())
	}
	if len(claims) == 0 {
		return nil, skip
	}
	missing := false
	for i := range claims {
		if claims[i].claim.Status.Allocation == nil {
			missing = true
		}
		if status := p.examine(&claims[i]); status != nil {
			return nil, status
		}
	}
	if missing {
		if s.allocator, err = p.newAllocator(); err != nil {
			return nil, framework.AsStatus(err)
		}
		s.byNode = map[string][]resourcev1.AllocationResult{}
	}
	s.claims = claims
	return nil, nil
}

// examine returns the reason why a claim prevents the pod from running on any node.
func (p *DynamicResources) examine(c *claimState) *framework.Status {
	claim := c.claim
	if a := claim.Status.Allocation; a != nil {
		if a.NodeSelector != nil {
			nodes, err := nodeaffinity.NewNodeSelector(a.NodeSelector)
			if err != nil {
				return framework.AsStatus(err)
			}
			c.nodes = nodes
		}
		return nil
	}
	if p.claims.pending[claim.UID] != nil {
		return refuse(fmt.Sprintf("resource claim %s/%s is in the process of being allocated", claim.Namespace, claim.Name))
	}
	for i := range claim.Spec.Devices.Requests {
		r := &claim.Spec.Devices.Requests[i]
		if r.Exactly != nil {
			if status := p.checkClass(r.Exactly.DeviceClassName, r.Name); status != nil {
				return status
			}
		}
		for k := range r.FirstAvailable {
			if status := p.checkClass(r.FirstAvailable[k].DeviceClassName, r.Name+"/"+r.FirstAvailable[k].Name); status != nil {
				return status
			}
		}
	}
	return nil
}

func (p *DynamicResources) checkClass(class, request string) *framework.Status {
	if p.handle.Devices.DeviceClass(class) == nil {
		return refuse(fmt.Sprintf("request %s: device class %s does not exist", request, class))
	}
	return nil
}

func (p *DynamicResources) newAllocator() (structured.Allocator, error) {
	if p.expressions == nil {
		p.expressions = cel.NewCache(expressionCacheSize, cel.Features{EnableConsumableCapacity: true})
	}
	return structured.NewAllocator(context.Background(), features, p.claims.allocated(), classes{p.handle.Devices}, p.handle.Devices.ResourceSlices(), p.expressions)
}

// classes implements the allocator's DeviceClassLister.
type classes struct{ devices framework.Devices }

func (c classes) List() ([]*resourcev1.DeviceClass, error) { return c.devices.DeviceClasses(), nil }

func (c classes) Get(name string) (*resourcev1.DeviceClass, error) {
	if class := c.devices.DeviceClass(name); class != nil {
		return class, nil
	}
	return nil, apierrors.NewNotFound(resourcev1.Resource("deviceclass"), name)
}

// Signable implements framework.SignPlugin. Pods with resource claims cannot be signed, because each has its own
// claims.
func (*DynamicResources) Signable(pod *corev1.Pod) bool { return len(pod.Spec.ResourceClaims) == 0 }

// Fragments implements framework.SignPlugin.
func (*DynamicResources) Fragments() []framework.SignFragment { return nil }
