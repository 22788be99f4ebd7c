package cluster

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/cluster/volume/attacher"
	"github.com/fauxkube/fauxkube/cluster/volume/provisioner"
	"github.com/fauxkube/fauxkube/cluster/volume/resizer"
	"github.com/fauxkube/fauxkube/sim/host"
)

// addDisks notes which CSI drivers the cluster has, before the first kubelet starts.
func (c *Cluster) addDisks() {
	if c.topology.ControlPlane.StoreOnly {
		return
	}
	if !c.topology.WithoutStorage {
		c.disks = append(c.disks, volume.NewDisks(volume.DefaultDriver))
	}
	for _, name := range c.topology.CSIDrivers {
		disks := volume.NewDisks(name)
		disks.AssumesAttributes = c.topology.Existing != nil
		if attaches, applied := c.topology.AppliedCSIDrivers[name]; applied {
			disks.WithoutAttach = !attaches
		}
		c.disks = append(c.disks, disks)
	}
}

// withDriverLabels adds the topology labels of the CSI drivers to those of a worker, and returns them.
func (t Topology) withDriverLabels(labels map[string]string, zone, region string) map[string]string {
	for _, driver := range t.CSIDrivers {
		volume.AddNodeLabels(labels, driver, zone, region)
	}
	// EKS Auto Mode has its driver only on its own nodes, and its StorageClasses select them. A dump shows which nodes these are.
	const computeType = "eks.amazonaws.com/compute-type"
	if t.Existing == nil && labels[computeType] == "" && slices.Contains(t.CSIDrivers, "ebs.csi.eks.amazonaws.com") {
		labels[computeType] = "auto"
	}
	return labels
}

// startStorage installs the CSI drivers: the sidecars of each run on a machine beside the control plane, as in managed clusters, and
// the operator creates the drivers' objects.
func (c *Cluster) startStorage() {
	var manifests []api.Object
	for i, disks := range c.disks {
		machine := c.besideControlPlane(fmt.Sprintf("csi-%d", i), c.topology.ControlPlane.Cores)
		c.startSidecar(machine, disks, provisioner.UserAgent, provisioner.New)
		c.startSidecar(machine, disks, attacher.UserAgent, attacher.New)
		c.startSidecar(machine, disks, resizer.UserAgent, resizer.New)
		if _, applied := c.topology.AppliedCSIDrivers[disks.Driver]; !applied {
			manifests = append(manifests, disks.Manifests()...)
		}
	}
	if len(manifests) > 0 {
		c.workstation.createObjects(manifests)
	}
}

// File returns the content of a file and whether there is such a file. It is on the volume of a claim, given as
// namespace/name, or in a container's mounts, given as pod/namespace/name or pod/namespace/name/container.
func (c *Cluster) File(where, path string) (string, bool) {
	if pod, ok := strings.CutPrefix(where, "pod/"); ok && strings.Contains(pod, "/") {
		return c.podFile(pod, path)
	}
	return c.claimFile(where, path)
}

func (c *Cluster) podFile(name, file string) (string, bool) {
	parts := strings.SplitN(name, "/", 3)
	o, ok := c.store.Get(api.Pods, parts[0]+"/"+parts[1])
	if !ok {
		return "", false
	}
	pod := o.(*corev1.Pod)
	i := 0
	if len(parts) == 3 {
		i = slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == parts[2] })
	}
	node := c.Node(pod.Spec.NodeName)
	if i < 0 || node == nil || node.kubelet == nil {
		return "", false
	}
	content, mount, exists := node.kubelet.File(pod.UID, &pod.Spec.Containers[i], file)
	if exists || mount == nil {
		return content, exists
	}
	for v := range pod.Spec.Volumes {
		if claim, _ := api.ClaimOf(pod, &pod.Spec.Volumes[v]); claim != "" && pod.Spec.Volumes[v].Name == mount.Name {
			return c.claimFile(pod.Namespace+"/"+claim, kubelet.InVolume(mount, file))
		}
	}
	return "", false
}

func (c *Cluster) claimFile(claim, path string) (string, bool) {
	o, ok := c.store.Get(api.PersistentVolumeClaims, claim)
	if !ok {
		return "", false
	}
	pv, ok := c.store.Get(api.PersistentVolumes, o.(*corev1.PersistentVolumeClaim).Spec.VolumeName)
	if !ok || pv.(*corev1.PersistentVolume).Spec.CSI == nil {
		return "", false
	}
	source := pv.(*corev1.PersistentVolume).Spec.CSI
	for _, disks := range c.disks {
		if disks.Driver == source.Driver {
			return disks.Read(source.VolumeHandle, path)
		}
	}
	return "", false
}

// startSidecar runs a sidecar of the CSI driver's controller. Its process is named after the image.
func (c *Cluster) startSidecar(machine *host.Machine, disks *volume.Disks, userAgent string, create func(*volume.Disks) controller.Controller) {
	name, _, _ := strings.Cut(userAgent, "/")
	limits := addOnSettings(c.topology.AddOns, name)
	machine.Spawn(name, func(p *host.Process) {
		registry := c.metrics.With("instance", machine.Name())
		limiter := limits.newLimiter(p)
		newClient := func(limiter *client.TokenBucket) *client.Client {
			return client.New(p, client.Config{
				Network: c.network, Server: apiAddress, UserAgent: userAgent, User: controller.User(name), Limiter: limiter, Metrics: registry,
			})
		}
		env := &controller.Env{
			Process: p, Informers: client.NewInformers(newClient(nil)), Metrics: registry, Gates: c.topology.Gates, Pools: limits.Pools,
			NewClient: func(string) *client.Client { return newClient(limiter) },
		}
		create(disks).Start(env)
		env.Informers.Start()
	})
}
