package dynamicresources

import (
	"context"
	"errors"
	"fmt"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/resourceclaim"
	"k8s.io/dynamic-resource-allocation/structured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// Filter checks that allocated devices can be used on the node, and finds devices for the other claims.
func (p *DynamicResources) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	s := framework.StateOf[state](c, p.key)
	if s == nil {
		return errNotFound
	}
	usable := true
	for i := range s.claims {
		if claim := &s.claims[i]; claim.nodes != nil && !claim.nodes.Match(node.Node) {
			claim.unavailable, usable = true, false
		}
	}
	if s.allocator != nil {
		found, err := s.allocator.Allocate(context.Background(), node.Node, s.unallocated())
		switch {
		case errors.Is(err, structured.ErrFailedAllocationOnNode):
			return refuse(err.Error())
		case err != nil:
			return framework.AsStatus(err)
		case found == nil:
			return refuse("cannot allocate all claims")
		}
		if usable {
			s.byNode[node.Name()] = found
		}
	}
	if !usable {
		return refuse("resourceclaim not available on the node")
	}
	return nil
}

// unallocated returns the claims without devices.
func (s *state) unallocated() []*resourcev1.ResourceClaim {
	var claims []*resourcev1.ResourceClaim
	for i := range s.claims {
		if s.claims[i].claim.Status.Allocation == nil {
			claims = append(claims, s.claims[i].claim)
		}
	}
	return claims
}

// PreScore skips Score for pods without claims.
func (p *DynamicResources) PreScore(c *framework.Cycle, _ []int32) *framework.Status {
	if s := framework.StateOf[state](c, p.key); s != nil && len(s.byNode) == 0 {
		return skip
	}
	return nil
}

// Score prefers nodes that offer the first alternatives of requests with several. As upstream, it compares the n-th claim
// with the n-th allocation, although claims with devices have none.
func (p *DynamicResources) Score(c *framework.Cycle, node *framework.NodeInfo) (int64, *framework.Status) {
	s := framework.StateOf[state](c, p.key)
	if s == nil {
		return 0, errNotFound
	}
	found, ok := s.byNode[node.Name()]
	if !ok {
		return 0, nil
	}
	var score int64
	for i := range s.claims {
		if i >= len(found) {
			return 0, framework.AsStatus(fmt.Errorf("number of allocations %d is smaller than number of claims", len(found)))
		}
		score += rate(&s.claims[i].claim.Spec, &found[i])
	}
	return score, nil
}

// rate returns 8 points for each first alternative that was allocated, 7 for each second one, and so on.
func rate(spec *resourcev1.ResourceClaimSpec, allocation *resourcev1.AllocationResult) int64 {
	chosen := map[string]bool{}
	for _, r := range allocation.Devices.Results {
		chosen[r.Request] = true
	}
	var score int64
	for i := range spec.Devices.Requests {
		r := &spec.Devices.Requests[i]
		for k := range r.FirstAvailable {
			if chosen[resourceclaim.CreateSubRequestRef(r.Name, r.FirstAvailable[k].Name)] {
				score += int64(resourcev1.FirstAvailableDeviceRequestMaxSize - k)
			}
		}
	}
	return score
}

// NormalizeScore scales the scores to 100.
func (p *DynamicResources) NormalizeScore(_ *framework.Cycle, _ []int32, scores []int64) *framework.Status {
	helper.Normalize(scores, false)
	return nil
}

// PostFilter takes the devices from a claim that no other pod uses, if they can't be used on some node. Of several such
// claims, upstream chooses any; here it is drawn.
//
// If an earlier PreFilter plugin ended the attempt, it returns the same error as upstream, which does not find its state
// then. This error appears in the pod's message.
func (p *DynamicResources) PostFilter(c *framework.Cycle, _ *framework.NodeStatuses) (*framework.PostFilterResult, *framework.Status) {
	s := framework.StateOf[state](c, p.key)
	if s == nil {
		return nil, errNotFound
	}
	if len(s.claims) == 0 {
		return nil, p.noHelp("no new claims to deallocate")
	}
	var useless []*resourcev1.ResourceClaim
	for i := range s.claims {
		users := s.claims[i].claim.Status.ReservedFor
		if s.claims[i].unavailable && (len(users) == 0 || len(users) == 1 && users[0].UID == c.Pod.Pod.UID) {
			useless = append(useless, s.claims[i].claim)
		}
	}
	if len(useless) == 0 {
		return nil, p.noHelp("still not schedulable")
	}
	claim := api.Shallow(useless[p.handle.Draw(len(useless))])
	claim.Status = resourcev1.ResourceClaimStatus{}
	release := c.Hold()
	c.AfterCharge(func() {
		p.handle.Devices.UpdateResourceClaim(claim, "status", func(*resourcev1.ResourceClaim, error) { release() })
	})
	return nil, framework.Rejection(p.Name(), framework.Unschedulable, "deallocation of ResourceClaim completed")
}

// noHelp is the result of a PostFilter that has done nothing. From v1.37, it adds no reason to the pod's message.
func (p *DynamicResources) noHelp(reason string) *framework.Status {
	if p.handle.Minor >= 37 {
		return errNoHelp
	}
	return framework.Rejection(p.Name(), framework.Unschedulable, reason)
}
