// Package nodevolumelimits enforces the maximum number of volumes per node and CSI driver. In-tree volumes that have
// been migrated to a CSI driver do not count.
package nodevolumelimits

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/component-helpers/storage/ephemeral"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// NodeVolumeLimits is a PreFilter and Filter plugin.
type NodeVolumeLimits struct {
	helper.SignedByVolumes
	storage framework.Storage
	key     framework.StateKey
}

// state is set if the volumes of the pod were found, and has their number.
type state struct{ volumes int }

// New returns the plugin.
func New(h *framework.Handle) *NodeVolumeLimits {
	return &NodeVolumeLimits{storage: h.Storage, key: h.NewStateKey()}
}

func (*NodeVolumeLimits) Name() string { return names.NodeVolumeLimits }

var (
	skip    = framework.NewStatus(framework.Skip)
	errFull = framework.Rejection(names.NodeVolumeLimits, framework.Unschedulable, "node(s) exceed max volume count")
)

// PreFilter skips Filter for pods without claims and without in-tree volumes that may have been migrated to CSI.
func (p *NodeVolumeLimits) PreFilter(c *framework.Cycle) (*framework.PreFilterResult, *framework.Status) {
	if !helper.HasClaims(c.Pod.Pod) && !slices.ContainsFunc(c.Pod.Pod.Spec.Volumes, isMigratable) {
		return nil, skip
	}
	wanted := map[volume]bool{}
	if _, err := p.collect(c.Pod.Pod, true, wanted); err == nil {
		c.Write(p.key, &state{volumes: len(wanted)})
	}
	return nil, nil
}

// hasAmpleRoom reports whether further volumes fit even if all volumes of a node are different, and have the same driver. It reads no
// claims, so it returns false if one of them could be an error.
func (p *NodeVolumeLimits) hasAmpleRoom(node *framework.NodeInfo, volumes int) bool {
	for _, other := range node.Pods {
		for i := range other.Pod.Spec.Volumes {
			switch v := &other.Pod.Spec.Volumes[i]; {
			case v.Ephemeral != nil, v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == "":
				return false
			case v.PersistentVolumeClaim != nil:
				volumes++
			}
		}
	}
	csi := p.storage.CSINode(node.Name())
	if csi == nil {
		return true
	}
	volumes += len(p.storage.VolumeAttachments(node.Name()))
	return !slices.ContainsFunc(csi.Spec.Drivers, func(d storagev1.CSINodeDriver) bool {
		return d.Allocatable != nil && d.Allocatable.Count != nil && int(*d.Allocatable.Count) < volumes
	})
}

// isMigratable reports whether an in-tree volume has a corresponding CSI driver (k8s.io/csi-translation-lib/plugins).
func isMigratable(v corev1.Volume) bool {
	return v.AWSElasticBlockStore != nil || v.GCEPersistentDisk != nil || v.AzureDisk != nil || v.AzureFile != nil || v.Cinder != nil ||
		v.VsphereVolume != nil || v.PortworxVolume != nil
}

// volume identifies a CSI volume.
type volume struct{ driver, handle string }

// Filter rejects nodes on which the pod's new volumes would exceed a driver's limit.
func (p *NodeVolumeLimits) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	if s := framework.StateOf[state](c, p.key); s != nil && p.hasAmpleRoom(node, s.volumes) {
		return nil
	}
	wanted := map[volume]bool{}
	if missing, err := p.collect(c.Pod.Pod, true, wanted); missing {
		return framework.Rejection(names.NodeVolumeLimits, framework.UnschedulableAndUnresolvable, err.Error())
	} else if err != nil {
		return framework.AsStatus(err)
	}
	limits := limitsOf(p.storage.CSINode(node.Name()))
	if len(wanted) == 0 || len(limits) == 0 {
		return nil
	}
	attached := map[volume]bool{}
	for _, other := range node.Pods {
		if _, err := p.collect(other.Pod, false, attached); err != nil {
			return framework.AsStatus(err)
		}
	}
	p.collectAttachments(node.Name(), attached, wanted)
	counts := map[string]int64{}
	//sim:unordered a sum by driver
	for v := range attached {
		counts[v.driver]++
	}
	added := map[string]int64{}
	//sim:unordered a sum by driver
	for v := range wanted {
		added[v.driver]++
	}
	//sim:unordered the same answer whichever driver is full
	for driver, n := range added {
		if limit, limited := limits[driver]; limited && counts[driver]+n > limit {
			return errFull
		}
	}
	return nil
}

// limitsOf returns the limits of a node's drivers.
func limitsOf(node *storagev1.CSINode) map[string]int64 {
	if node == nil {
		return nil
	}
	limits := map[string]int64{}
	for _, d := range node.Spec.Drivers {
		if d.Allocatable != nil && d.Allocatable.Count != nil {
			limits[d.Name] = int64(*d.Allocatable.Count)
		}
	}
	return limits
}

// collect adds the volumes of a pod. missing is true if the error is a missing claim, which prevents a new pod from
// running.
func (p *NodeVolumeLimits) collect(pod *corev1.Pod, isNew bool, into map[volume]bool) (missing bool, err error) {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if v.PersistentVolumeClaim == nil && v.Ephemeral == nil {
			continue
		}
		name, isEphemeral := api.ClaimOf(pod, v)
		if name == "" {
			return false, errors.New("PersistentVolumeClaim had no name")
		}
		pvc := p.storage.PersistentVolumeClaim(pod.Namespace, name)
		if pvc == nil {
			if isNew {
				return true, fmt.Errorf("looking up PVC %s/%s: %s", pod.Namespace, name, helper.NotFound("persistentvolumeclaim", name))
			}
			continue
		}
		if isEphemeral {
			if err := ephemeral.VolumeIsForPod(pod, pvc); err != nil {
				return false, err
			}
		}
		if found := p.volumeOf(pvc); found.driver != "" && found.handle != "" {
			into[found] = true
		}
	}
	return false, nil
}

// volumeOf returns the volume that a claim is bound to. For an unbound claim it returns a unique placeholder.
func (p *NodeVolumeLimits) volumeOf(pvc *corev1.PersistentVolumeClaim) volume {
	if name := pvc.Spec.VolumeName; name != "" {
		if pv := p.storage.PersistentVolume(name); pv != nil {
			if pv.Spec.CSI == nil {
				return volume{}
			}
			return volume{pv.Spec.CSI.Driver, pv.Spec.CSI.VolumeHandle}
		}
	}
	class := p.storage.StorageClass(claims.Class(pvc))
	if class == nil {
		return volume{}
	}
	return volume{class.Provisioner, "to be provisioned/" + pvc.Namespace + "/" + pvc.Name}
}

// collectAttachments adds the volumes attached to a node, whether or not a pod uses them. Wanted volumes that are
// already used by pods on the node do not count again. As upstream, those that are only attached do.
func (p *NodeVolumeLimits) collectAttachments(node string, attached, wanted map[volume]bool) {
	//sim:unordered deletes
	for v := range attached {
		delete(wanted, v)
	}
	for _, a := range p.storage.VolumeAttachments(node) {
		if a.Spec.Attacher == "" || a.Spec.Source.PersistentVolumeName == nil {
			continue
		}
		if pv := p.storage.PersistentVolume(*a.Spec.Source.PersistentVolumeName); pv != nil && pv.Spec.CSI != nil {
			attached[volume{a.Spec.Attacher, pv.Spec.CSI.VolumeHandle}] = true
		}
	}
}
