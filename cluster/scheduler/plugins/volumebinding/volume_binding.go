package volumebinding

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/component-helpers/storage/ephemeral"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Args are VolumeBindingArgs.
type Args struct {
	// BindTimeoutSeconds is how long PreBind waits for the volume controller; nil means 600.
	BindTimeoutSeconds *int64
	// Shape scores nodes by the utilization of their storage; empty means that less is better.
	Shape helper.Shape
}

const defaultBindTimeoutSeconds = 600 // pkg/scheduler/apis/config/v1/defaults.go

// VolumeBinding is a PreFilter, Filter, PreScore, Score, Reserve and PreBind plugin.
type VolumeBinding struct {
	helper.SignedByVolumes
	handle  *framework.Handle
	assumed *assumed
	timeout time.Duration
	shape   helper.Shape
	key     framework.StateKey
}

// New returns the plugin.
func New(h *framework.Handle, args Args) *VolumeBinding {
	seconds := int64(defaultBindTimeoutSeconds)
	if args.BindTimeoutSeconds != nil {
		seconds = *args.BindTimeoutSeconds
	}
	if len(args.Shape) == 0 {
		args.Shape = defaultShape
	}
	return &VolumeBinding{
		handle: h, assumed: newAssumed(h.Storage), timeout: time.Duration(seconds) * time.Second, shape: args.Shape, key: h.NewStateKey(),
	}
}

func (*VolumeBinding) Name() string { return names.VolumeBinding }

// state is the plugin's state during an attempt.
type state struct {
	bound   []*corev1.PersistentVolumeClaim
	waiting []*corev1.PersistentVolumeClaim // to be bound once the node is chosen
	// candidates contains the volumes available for the waiting claims, by storage class.
	candidates map[string][]*corev1.PersistentVolume
	byNode     map[string]*choice
	allBound   bool
}

// choice contains the volumes for the pod's waiting claims on a node.
type choice struct {
	bindings   []binding
	provisions []*corev1.PersistentVolumeClaim
	// pools has the reported capacity from which a claim is provisioned, by the claim's name.
	pools    map[string]*storagev1.CSIStorageCapacity
	reserved bool
}

// binding assigns a volume to a claim.
type binding struct {
	pvc *corev1.PersistentVolumeClaim
	pv  *corev1.PersistentVolume
}

var (
	skip        = framework.NewStatus(framework.Skip)
	errNotFound = framework.NewStatus(framework.Error, "not found") // upstream's error if PreFilter has not run
)

// All pods without claims share these states, before and after Reserve. They are never modified.
var noClaims, nothingToBind = &state{}, &state{allBound: true}

func refuse(reasons ...string) *framework.Status {
	return framework.Rejection(names.VolumeBinding, framework.UnschedulableAndUnresolvable, reasons...)
}

// PreFilter divides the pod's claims. Claims that use immediate binding must already be bound.
func (p *VolumeBinding) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	pod := c.Pod.Pod
	if !helper.HasClaims(pod) {
		c.Write(p.key, noClaims)
		return nil, skip
	}
	if why := p.illegal(pod); why != "" {
		return nil, refuse(why)
	}
	s := &state{byNode: map[string]*choice{}, candidates: map[string][]*corev1.PersistentVolume{}}
	early := false
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		pvc := p.assumed.claim(pod.Namespace, name)
		if isBound(pvc) {
			s.bound = append(s.bound, pvc)
			continue
		}
		delayed, err := p.waitsForPod(pvc)
		if err != nil {
			return nil, framework.AsStatus(err)
		}
		if delayed && pvc.Spec.VolumeName == "" {
			s.waiting = append(s.waiting, pvc)
		} else {
			early = true
		}
	}
	if early {
		return nil, refuse("pod has unbound immediate PersistentVolumeClaims")
	}
	for _, pvc := range s.waiting {
		class := claims.Class(pvc)
		s.candidates[class] = slices.DeleteFunc(p.assumed.ofClass(class), s.belongsToOthers)
	}
	c.Write(p.key, s)
	return nil, nil
}

// belongsToOthers reports whether a volume refers to a claim other than the waiting ones. Most do, and Filter need not see them.
func (s *state) belongsToOthers(pv *corev1.PersistentVolume) bool {
	return pv.Spec.ClaimRef != nil && !slices.ContainsFunc(s.waiting, func(pvc *corev1.PersistentVolumeClaim) bool { return claims.IsReserved(pv, pvc) })
}

// illegal returns the reason why a pod's claims prevent it from running on any node, or "".
func (p *VolumeBinding) illegal(pod *corev1.Pod) string {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if v.PersistentVolumeClaim == nil && v.Ephemeral == nil {
			continue
		}
		name, isEphemeral := api.ClaimOf(pod, v)
		pvc := p.handle.Storage.PersistentVolumeClaim(pod.Namespace, name)
		switch {
		case pvc == nil && isEphemeral:
			return fmt.Sprintf("waiting for ephemeral volume controller to create the persistentvolumeclaim %q", name)
		case pvc == nil:
			return helper.NotFound("persistentvolumeclaim", name)
		case pvc.Status.Phase == corev1.ClaimLost:
			return fmt.Sprintf("persistentvolumeclaim %q bound to non-existent persistentvolume %q", pvc.Name, pvc.Spec.VolumeName)
		case pvc.DeletionTimestamp != nil:
			return fmt.Sprintf("persistentvolumeclaim %q is being deleted", pvc.Name)
		case isEphemeral:
			if err := ephemeral.VolumeIsForPod(pod, pvc); err != nil {
				return err.Error()
			}
		}
	}
	return ""
}

// isBound reports whether the volume controller has completed the binding of a claim.
func isBound(pvc *corev1.PersistentVolumeClaim) bool {
	_, completed := pvc.Annotations[claims.BindCompleted]
	return pvc.Spec.VolumeName != "" && completed
}

// waitsForPod reports whether a claim's volume is chosen only when a pod needs it. A class that does not exist says nothing.
func (p *VolumeBinding) waitsForPod(pvc *corev1.PersistentVolumeClaim) (bool, error) {
	name := claims.Class(pvc)
	if name == "" {
		return false, nil
	}
	class := p.handle.Storage.StorageClass(name)
	switch {
	case class == nil:
		return false, nil
	case class.VolumeBindingMode == nil:
		return false, fmt.Errorf("VolumeBindingMode not set for StorageClass %q", name)
	}
	return *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer, nil
}
