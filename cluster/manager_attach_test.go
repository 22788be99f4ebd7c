package cluster_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// database boots a cluster with two more nodes in one zone, where a pod with a disk runs. It returns the pod.
func database(t *testing.T) (*world, *corev1.Pod) {
	t.Helper()
	return databaseOf(boot(t, one))
}

func databaseOf(w *world) (*world, *corev1.Pod) {
	t := w.T
	t.Helper()
	if err := w.c.AddPool(cluster.NodePool{Name: "db", Count: 2}); err != nil {
		t.Fatal(err)
	}
	w.run(time.Minute)
	w.create(claim("data"))
	d := withClaim(deploymentOf("db", 1), "data")
	d.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "db"}
	w.create(d)
	w.available("db")
	return w, get[*corev1.Pod](w, api.Pods, "default/"+w.pods("default")[0])
}

// attachedTo lists the nodes that have a volume attached.
func (w *world) attachedTo() []string {
	var nodes []string
	for _, a := range list[*storagev1.VolumeAttachment](w, api.VolumeAttachments, "") {
		if a.Status.Attached {
			nodes = append(nodes, a.Spec.NodeName)
		}
	}
	return nodes
}

func TestAVolumeIsAttachedBeforeItsPodStartsAndDetachedAfterIt(t *testing.T) {
	w, pod := database(t)
	node := get[*corev1.Node](w, api.Nodes, pod.Spec.NodeName)
	if got := w.attachedTo(); !slices.Equal(got, []string{node.Name}) || len(node.Status.VolumesAttached) != 1 || len(node.Status.VolumesInUse) != 1 {
		t.Fatalf("attached to %v, node %+v\n%s", got, node.Status, w.events())
	}
	if !w.sees("attachdetach-controller", "SuccessfulAttachVolume", `AttachVolume.Attach succeeded for volume "pvc-`) {
		t.Errorf("no Event\n%s", w.events())
	}
	w.delete(api.Deployments, "default", "db", metav1.DeletePropagationBackground)
	w.within(2*time.Minute, "the volume is detached", func() bool {
		return len(list[*storagev1.VolumeAttachment](w, api.VolumeAttachments, "")) == 0
	})
	node = get[*corev1.Node](w, api.Nodes, pod.Spec.NodeName)
	if len(node.Status.VolumesAttached)+len(node.Status.VolumesInUse) != 0 {
		t.Errorf("the node still lists %+v", node.Status)
	}
}

// A dead node keeps its volume for 6 minutes after the pod is gone, unless it is declared out of service.
func TestADeadNodeGivesItsVolumeUpLate(t *testing.T) {
	for name, outOfService := range map[string]bool{"forced": false, "out of service": true} {
		t.Run(name, func(t *testing.T) {
			w, pod := database(t)
			w.c.Node(pod.Spec.NodeName).Crash()
			w.within(8*time.Minute, "the new pod can't have the volume", func() bool {
				return w.sees("attachdetach-controller", "FailedAttachVolume", "Multi-Attach error for volume")
			})
			if !strings.Contains(w.events(), "Volume is already used by pod(s) "+pod.Name) {
				t.Errorf("no Event names %s\n%s", pod.Name, w.events())
			}
			least, most := 6*time.Minute, 8*time.Minute
			if outOfService {
				least, most = 0, 2*time.Minute
				patch(w, api.Nodes, "", pod.Spec.NodeName, func(n *corev1.Node) {
					n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeOutOfService, Value: "nodeshutdown", Effect: corev1.TaintEffectNoExecute})
				})
			} else {
				now := int64(0)
				w.operate(func(t *sim.Task, kubectl *client.Client) error {
					return client.Delete(t, kubectl, api.Pods, "default", pod.Name, &metav1.DeleteOptions{GracePeriodSeconds: &now})
				})
			}
			took := w.within(most, "the new pod runs", func() bool {
				return get[*appsv1.Deployment](w, api.Deployments, "default/db").Status.AvailableReplicas == 1
			})
			if took < least || len(w.attachedTo()) != 1 {
				t.Errorf("after %v the volume is attached to %v\n%s", took, w.attachedTo(), w.events())
			}
		})
	}
}

// Deleting the Node of a dead machine does not free its volumes: the machine might still write to them (kubernetes/kubernetes#56846).
func TestADeletedNodeGivesItsVolumeUpLate(t *testing.T) {
	for name, restarted := range map[string]bool{"watched": false, "controller restarted": true} {
		t.Run(name, func(t *testing.T) {
			w, pod := database(t)
			w.c.Node(pod.Spec.NodeName).Crash()
			w.run(time.Second)
			w.delete(api.Nodes, "", pod.Spec.NodeName, metav1.DeletePropagationBackground)
			if w.run(time.Second); restarted {
				w.c.ControllerManagerProcesses()[0].Restart(time.Second)
			}
			w.within(2*time.Minute, "the pod is garbage", func() bool { return !slices.Contains(w.pods("default"), pod.Name) })
			available := func() int32 {
				return get[*appsv1.Deployment](w, api.Deployments, "default/db").Status.AvailableReplicas
			}
			took := w.within(time.Minute, "the status has followed", func() bool { return available() == 0 })
			took += w.within(20*time.Minute, "the new pod runs", func() bool { return available() == 1 })
			if least := maxWaitForUnmount(restarted); took < least || slices.Contains(w.attachedTo(), pod.Spec.NodeName) {
				t.Errorf("after %v the volume is attached to %v\n%s", took, w.attachedTo(), w.events())
			}
		})
	}
}

// maxWaitForUnmount is how long after its pod a node keeps a volume at least. A new controller counts from its own start.
func maxWaitForUnmount(restarted bool) time.Duration {
	if restarted {
		return 5 * time.Minute
	}
	return 6 * time.Minute
}

func TestAnEphemeralVolumeLivesAsLongAsItsPod(t *testing.T) {
	w := boot(t, one)
	d := deploymentOf("scratch", 1)
	d.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "tmp", VolumeSource: corev1.VolumeSource{
		Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{Spec: claim("").Spec}},
	}}}
	w.create(d)
	w.available("scratch")
	name := w.pods("default")[0] + "-tmp"
	if c := get[*corev1.PersistentVolumeClaim](w, api.PersistentVolumeClaims, "default/"+name); c == nil || c.Status.Phase != corev1.ClaimBound {
		t.Fatalf("claim %s: %+v", name, c)
	}
	w.delete(api.Deployments, "default", "scratch", metav1.DeletePropagationBackground)
	w.within(5*time.Minute, "claim and volume are gone", func() bool {
		return len(list[*corev1.PersistentVolumeClaim](w, api.PersistentVolumeClaims, ""))+len(list[*corev1.PersistentVolume](w, api.PersistentVolumes, "")) == 0
	})
}

func TestAVolumeGrowsWhileItsPodRuns(t *testing.T) {
	w, _ := database(t)
	patch(w, api.PersistentVolumeClaims, "default", "data", func(c *corev1.PersistentVolumeClaim) {
		c.Spec.Resources.Requests = api.Quantities("storage", "5Gi")
	})
	w.within(3*time.Minute, "the claim has grown", func() bool {
		c := get[*corev1.PersistentVolumeClaim](w, api.PersistentVolumeClaims, "default/data")
		onlyUnused := len(c.Status.Conditions) == 1 && c.Status.Conditions[0].Type == corev1.PersistentVolumeClaimUnused
		return c.Status.Capacity.Storage().String() == "5Gi" && onlyUnused && len(c.Status.AllocatedResourceStatuses) == 0
	})
	for _, e := range [][3]string{
		{"volume_expand", "ExternalExpanding", "waiting for an external controller to expand this PVC"},
		{"external-resizer disk.csi.fauxkube", "Resizing", "External resizer is resizing volume pvc-"},
		{"external-resizer disk.csi.fauxkube", "FileSystemResizeRequired", "Require file system resize of volume on node"},
		{"kubelet", "FileSystemResizeSuccessful", "MountVolume.NodeExpandVolume succeeded for volume"},
	} {
		if !w.sees(e[0], e[1], e[2]) {
			t.Errorf("no Event %v\n%s", e, w.events())
		}
	}
}

// The resizer's own writes come back by its watch in the middle of an expansion, and must not begin another one.
func TestAVolumeGrowsOnce(t *testing.T) {
	for seed := uint64(1); seed <= 6; seed++ {
		w, _ := databaseOf(bootWith(t, seed, cluster.ControlPlane{APIServers: 3, EtcdMembers: 3}))
		begun := 0
		w.c.Store().OnCommit(func(c cluster.Commit) {
			for _, change := range c.Changes {
				if c, ok := change.New.(*corev1.PersistentVolumeClaim); ok && c.Status.AllocatedResourceStatuses["storage"] == corev1.PersistentVolumeClaimControllerResizeInProgress {
					begun++
				}
			}
		})
		for _, size := range []string{"5Gi", "7Gi"} {
			begun = 0
			patch(w, api.PersistentVolumeClaims, "default", "data", func(c *corev1.PersistentVolumeClaim) {
				c.Spec.Resources.Requests = api.Quantities("storage", size)
			})
			w.within(3*time.Minute, "the claim has grown", func() bool {
				return get[*corev1.PersistentVolumeClaim](w, api.PersistentVolumeClaims, "default/data").Status.Capacity.Storage().String() == size
			})
			if w.run(time.Minute); begun != 1 {
				t.Errorf("seed %d: the volume was expanded %d times to %s", seed, begun, size)
			}
		}
	}
}
