package synthetic

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

const (
	nameLabel = "app.kubernetes.io/name"
	httpPort  = 8080
)

func (w *workload) selector() *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: with(nil, nameLabel, w.name)}
}

// template returns a workload's pod template, with the defaults of the API server.
func (g *generator) template(w *workload) corev1.PodTemplateSpec {
	version := fmt.Sprintf("%d.%d.%d", 1+g.random.IntN(3), g.random.IntN(30), g.random.IntN(9))
	spec := corev1.PodSpec{
		Containers:    []corev1.Container{container(w, version)},
		RestartPolicy: corev1.RestartPolicyAlways, DNSPolicy: corev1.DNSClusterFirst, SchedulerName: corev1.DefaultSchedulerName,
		ServiceAccountName: w.name, DeprecatedServiceAccount: w.name, TerminationGracePeriodSeconds: new(int64(30)),
		SecurityContext: &corev1.PodSecurityContext{}, PriorityClassName: w.priorityClass, HostNetwork: w.hostNetwork,
		Volumes: []corev1.Volume{
			{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			{Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
				LocalObjectReference: corev1.LocalObjectReference{Name: w.name}, DefaultMode: new(int32(0o644)),
			}}},
		},
	}
	if w.sidecar {
		spec.Containers = append(spec.Containers, plainContainer("log-shipper", "registry.example.com/platform/log-shipper:3.2.1", sidecarMilliCPU, sidecarMemoryMi))
	}
	if w.controller == cronJob {
		spec.RestartPolicy = corev1.RestartPolicyNever
	}
	constrain(w, &spec)
	return corev1.PodTemplateSpec{Spec: spec, ObjectMeta: metav1.ObjectMeta{
		Labels:      with(nil, nameLabel, w.name, "app.kubernetes.io/part-of", w.namespace, "app.kubernetes.io/version", version),
		Annotations: with(nil, "checksum/config", g.hex(64), "prometheus.io/scrape", "true", "prometheus.io/port", fmt.Sprint(httpPort)),
	}}
}

func plainContainer(name, image string, milliCPU, memoryMi int64) corev1.Container {
	requests := amounts(milliCPU, memoryMi)
	return corev1.Container{
		Name: name, Image: image, ImagePullPolicy: corev1.PullIfNotPresent,
		TerminationMessagePath: corev1.TerminationMessagePathDefault, TerminationMessagePolicy: corev1.TerminationMessageReadFile,
		Resources:    corev1.ResourceRequirements{Requests: requests, Limits: corev1.ResourceList{corev1.ResourceMemory: requests[corev1.ResourceMemory]}},
		VolumeMounts: []corev1.VolumeMount{{Name: "tmp", MountPath: "/tmp"}, {Name: "config", MountPath: "/etc/" + name, ReadOnly: true}},
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
}

func container(w *workload, version string) corev1.Container {
	c := plainContainer(w.name, "registry.example.com/"+w.namespace+"/"+w.name+":"+version, w.milliCPU, w.memoryMi)
	field := func(path string) *corev1.EnvVarSource {
		return &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: path}}
	}
	c.Args = []string{"--config=/etc/" + w.name + "/config.yaml"}
	c.Env = []corev1.EnvVar{
		{Name: "POD_NAME", ValueFrom: field("metadata.name")}, {Name: "POD_IP", ValueFrom: field("status.podIP")},
		{Name: "AWS_REGION", Value: region}, {Name: "LOG_LEVEL", Value: "info"}, {Name: "OTEL_SERVICE_NAME", Value: w.name},
		{Name: "OTEL_EXPORTER_OTLP_ENDPOINT", Value: "https://telemetry.example.com:4317"},
		{Name: "API_TOKEN", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: w.name}, Key: "token",
		}}},
	}
	if w.controller == statefulSet {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: "data", MountPath: "/var/lib/" + w.name})
	}
	if w.hostNetwork || w.controller == cronJob {
		return c
	}
	probe := func(path string, delaySeconds, periodSeconds int32) *corev1.Probe {
		return &corev1.Probe{
			ProbeHandler:        corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: path, Port: intstr.FromString("http"), Scheme: corev1.URISchemeHTTP}},
			InitialDelaySeconds: delaySeconds, PeriodSeconds: periodSeconds, TimeoutSeconds: 1, SuccessThreshold: 1, FailureThreshold: 3,
		}
	}
	c.Ports = []corev1.ContainerPort{{Name: "http", ContainerPort: httpPort, Protocol: corev1.ProtocolTCP}}
	c.ReadinessProbe, c.LivenessProbe = probe("/ready", 5, 10), probe("/healthz", 15, 20)
	if w.preStop {
		c.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 5}}}
	}
	return c
}

// constrain adds to a pod's spec what its workload's pool and placement stand for.
func constrain(w *workload, spec *corev1.PodSpec) {
	if w.pool != "" {
		spec.NodeSelector = with(nil, poolLabel, w.pool)
	}
	if w.pool == dataPool {
		spec.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpEqual, Value: dataPool, Effect: corev1.TaintEffectNoSchedule}}
	}
	if w.controller == daemonSet {
		spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	}
	spread := corev1.TopologySpreadConstraint{MaxSkew: 1, TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: w.selector()}
	switch w.placement {
	case oneZone:
		spec.NodeSelector = with(spec.NodeSelector, corev1.LabelTopologyZone, zoneName(0))
	case acrossZones:
		spread.WhenUnsatisfiable = corev1.DoNotSchedule
		fallthrough
	case preferZones:
		spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{spread}
	case acrossNodes:
		spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname, LabelSelector: w.selector()}},
		}}
	}
}

// addPod adds a pod of an owner, with the changes of admission and the kubelet's status. Its name is generated if name is empty.
// The pod is pending if n is nil.
func (g *generator) addPod(w *workload, owner Object, template *corev1.PodTemplateSpec, name string, n *node) *corev1.Pod {
	age := g.Time.Sub(owner.GetCreationTimestamp().Time)
	if n != nil && n.age < age {
		age = n.age - time.Minute
	}
	if name == "" {
		name = g.generateName(owner.GetName() + "-")
	}
	pod := &corev1.Pod{TypeMeta: typeOf("v1", "Pod"), ObjectMeta: g.meta(w.namespace, name, age, template.Labels), Spec: *template.Spec.DeepCopy()}
	pod.GenerateName, pod.Annotations, pod.OwnerReferences, pod.Generation = owner.GetName()+"-", template.Annotations, ownedBy(owner), 1
	g.admit(w, &pod.Spec)
	g.pods++
	g.add(pod)
	if n == nil {
		pod.Status = corev1.PodStatus{Phase: corev1.PodPending, QOSClass: corev1.PodQOSBurstable, Conditions: []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, LastTransitionTime: pod.CreationTimestamp,
			Message: fmt.Sprintf("0/%d nodes are available.", len(g.nodes)),
		}}}
		return pod
	}
	pod.Spec.NodeName = n.Name
	g.setStatus(w, pod, n)
	if w.controller != cronJob {
		milliCPU, memoryMi := w.requests()
		n.usedMilliCPU, n.usedMemoryMi, n.pods = n.usedMilliCPU+milliCPU, n.usedMemoryMi+memoryMi, n.pods+1
	}
	return pod
}

// admit makes the changes of the default admission plugins.
func (g *generator) admit(w *workload, spec *corev1.PodSpec) {
	spec.Priority, spec.PreemptionPolicy, spec.EnableServiceLinks = new(priority(w.priorityClass)), new(corev1.PreemptLowerPriority), new(true)
	if w.controller != daemonSet {
		for _, key := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
			spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
				Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(300)),
			})
		}
	}
	volume := "kube-api-access-" + g.suffix(5)
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{
		DefaultMode: new(int32(0o644)),
		Sources: []corev1.VolumeProjection{
			{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{ExpirationSeconds: new(int64(3607)), Path: "token"}},
			{ConfigMap: &corev1.ConfigMapProjection{
				LocalObjectReference: corev1.LocalObjectReference{Name: rootCA}, Items: []corev1.KeyToPath{{Key: "ca.crt", Path: "ca.crt"}},
			}},
			{DownwardAPI: &corev1.DownwardAPIProjection{Items: []corev1.DownwardAPIVolumeFile{{
				Path: "namespace", FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "metadata.namespace"},
			}}}},
		},
	}}})
	for i := range spec.Containers {
		c := &spec.Containers[i]
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume, ReadOnly: true, MountPath: "/var/run/secrets/kubernetes.io/serviceaccount"})
	}
}

func (g *generator) setStatus(w *workload, pod *corev1.Pod, n *node) {
	address := n.address
	if !w.hostNetwork {
		address = g.address(n.zone)
	}
	created := pod.CreationTimestamp
	started, readySince := metav1.NewTime(created.Add(4*time.Second)), metav1.NewTime(created.Add(15*time.Second))
	ready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: readySince}
	pod.Status = corev1.PodStatus{
		Phase: corev1.PodRunning, QOSClass: corev1.PodQOSBurstable, StartTime: &created,
		HostIP: n.address, HostIPs: []corev1.HostIP{{IP: n.address}}, PodIP: address, PodIPs: []corev1.PodIP{{IP: address}},
	}
	for _, c := range pod.Spec.Containers {
		s := g.containerStatus(c, n)
		switch {
		case w.controller == cronJob:
			pod.Status.Phase, ready.Status, ready.Reason = corev1.PodSucceeded, corev1.ConditionFalse, "PodCompleted"
			s.State.Terminated = &corev1.ContainerStateTerminated{Reason: "Completed", StartedAt: started, FinishedAt: readySince, ContainerID: s.ContainerID}
		case w.defect == crashes:
			ready.Status, ready.Reason, s.RestartCount = corev1.ConditionFalse, "ContainersNotReady", 412
			s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff", Message: "back-off 5m0s restarting failed container=" + c.Name}
			s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", StartedAt: g.ago(92 * time.Second), FinishedAt: g.ago(90 * time.Second)}
		case w.defect == imageMissing:
			pod.Status.Phase, ready.Status, ready.Reason, s.ImageID, s.ContainerID = corev1.PodPending, corev1.ConditionFalse, "ContainersNotReady", "", ""
			s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: fmt.Sprintf("Back-off pulling image %q", c.Image)}
		default:
			s.Ready, s.Started, s.State.Running = true, new(true), &corev1.ContainerStateRunning{StartedAt: started}
			percent := 30 + g.random.Int64N(30)
			g.Usage[pod.Namespace+"/"+pod.Name+"/"+c.Name] = amounts(c.Resources.Requests.Cpu().MilliValue()*percent/100, c.Resources.Requests.Memory().Value()>>20*(percent+20)/100)
		}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, s)
	}
	containersReady := ready
	containersReady.Type = corev1.ContainersReady
	pod.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, LastTransitionTime: started},
		{Type: corev1.PodInitialized, Status: corev1.ConditionTrue, LastTransitionTime: created},
		ready, containersReady,
		{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: created},
	}
}

// containerStatus returns the status of a container without its state, and lists its image on the node.
func (g *generator) containerStatus(c corev1.Container, n *node) corev1.ContainerStatus {
	repository, _, _ := strings.Cut(c.Image, ":")
	s := corev1.ContainerStatus{
		Name: c.Name, Image: c.Image, ImageID: fmt.Sprintf("%s@sha256:%x", repository, sha256.Sum256([]byte(c.Image))), ContainerID: "containerd://" + g.hex(64),
		Started: new(false), Resources: &c.Resources, AllocatedResources: c.Resources.Requests,
	}
	for _, mount := range c.VolumeMounts {
		s.VolumeMounts = append(s.VolumeMounts, corev1.VolumeMountStatus{Name: mount.Name, MountPath: mount.MountPath, ReadOnly: mount.ReadOnly})
	}
	const maxImages = 50 // the kubelet's default nodeStatusMaxImages
	if len(n.Status.Images) < maxImages && !slices.ContainsFunc(n.Status.Images, func(image corev1.ContainerImage) bool { return image.Names[1] == c.Image }) {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{s.ImageID, c.Image}, SizeBytes: int64(len(c.Image)) * 2_000_000})
	}
	return s
}

func isReady(pod *corev1.Pod) bool {
	return len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].Ready
}
