package cluster

import (
	"cmp"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

const controlPlaneLabel = "node-role.kubernetes.io/control-plane"

// controlPlaneTaints keep ordinary pods away, as kubeadm does.
var controlPlaneTaints = []corev1.Taint{{Key: controlPlaneLabel, Effect: corev1.TaintEffectNoSchedule}}

func controlPlaneCapacity(p ControlPlane) corev1.ResourceList {
	return withMaxPods(corev1.ResourceList{
		corev1.ResourceCPU: *resource.NewQuantity(int64(p.Cores), resource.DecimalSI), corev1.ResourceMemory: resource.MustParse("16Gi"),
	}, p.Kubelet)
}

// staticPod is a control-plane process as kubeadm runs it: image, CPU request and health endpoint of kubeadm's manifests
// (cmd/kubeadm/app/phases/controlplane and etcd).
type staticPod struct {
	name, cpu, memory string
	port              int32
	path              string
}

const imagePrefix = "registry.k8s.io/"

var staticPodTable = []staticPod{
	{"etcd", "100m", "100Mi", 2381, "/livez"},
	{"kube-apiserver", "250m", "", 6443, "/livez"},
	{"kube-controller-manager", "200m", "", 10257, "/healthz"},
	{"kube-scheduler", "100m", "", 10259, "/livez"},
}

// staticPods returns a pod for each process of the host. Only the first hosts have a member of the store and an API server.
func (h *controlPlaneHost) staticPods() []*corev1.Pod {
	var pods []*corev1.Pod
	for _, s := range staticPodTable {
		if s.name == "etcd" && h.member == nil || s.name == "kube-apiserver" && h.apiServer == nil {
			continue
		}
		pods = append(pods, s.pod(h.cluster.topology.Minor))
	}
	return pods
}

// image returns the image for a minor version of Kubernetes. That of etcd is kubeadm's DefaultEtcdVersion, of v1.36 for older versions too.
func (s staticPod) image(minor int) string {
	if s.name != "etcd" {
		return imagePrefix + s.name + ":" + api.VersionOf(minor)
	}
	tags := map[int]string{37: "3.7.0-0", 38: "3.7.3-0"}
	return imagePrefix + "etcd:" + cmp.Or(tags[cmp.Or(minor, api.DefaultMinor)], "3.6.8-0")
}

func (s staticPod) pod(minor int) *corev1.Pod {
	requests := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(s.cpu)}
	if s.memory != "" {
		requests[corev1.ResourceMemory] = resource.MustParse(s.memory)
	}
	priority := int32(2_000_001_000)
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name: s.name, Namespace: metav1.NamespaceSystem, Labels: map[string]string{"component": s.name, "tier": "control-plane"},
		},
		Spec: corev1.PodSpec{
			HostNetwork: true, PriorityClassName: "system-node-critical", Priority: &priority,
			Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}},
			Containers: []corev1.Container{{
				Name: s.name, Image: s.image(minor), ImagePullPolicy: corev1.PullIfNotPresent, Command: []string{s.name},
				Resources:     corev1.ResourceRequirements{Requests: requests},
				LivenessProbe: s.liveness(),
			}},
		},
	}
}

func (s staticPod) liveness() *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler:        corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Host: "127.0.0.1", Path: s.path, Port: intstr.FromInt32(s.port), Scheme: corev1.URISchemeHTTPS}},
		InitialDelaySeconds: 10, TimeoutSeconds: 15, PeriodSeconds: 10, FailureThreshold: 8, SuccessThreshold: 1,
	}
}

// withOwnImages adds what is known of the cluster's own images: sizes of the published ones, about.
func (c *Cluster) withOwnImages(images map[string]runtime.Image) map[string]runtime.Image {
	all := map[string]runtime.Image{coredns.Image: c.dnsImage()}
	if c.topology.Traffic.NodeLocalDNS {
		all[coredns.NodeLocalImage] = c.dnsCacheImage()
	}
	if c.topology.Traffic.Ingress != nil {
		all[ingress.Image] = c.ingressImage()
	}
	for _, s := range staticPodTable {
		all[s.image(c.topology.Minor)] = runtime.Image{
			Bytes: 60 << 20, Startup: 500 * time.Millisecond,
			CPU: runtime.Constant(50), Memory: runtime.Constant(100 << 20), // An assumption: about what each uses in an idle cluster.
		}
	}
	maps.Copy(all, runtime.PauseImages())
	maps.Copy(all, images)
	for name, l := range c.topology.Listers { //sim:unordered changes another map
		image := all[name]
		image.Program = c.listerProgram(l)
		all[name] = image
	}
	return all
}
