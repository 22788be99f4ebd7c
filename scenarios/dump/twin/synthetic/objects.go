package synthetic

import (
	"crypto/sha256"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
)

const (
	rootCA       = "kube-root-ca.crt"
	storageClass = "gp3"
)

func priority(class string) int32 {
	return map[string]int32{clusterCritical: 2_000_000_000, nodeCritical: 2_000_001_000}[class]
}

// addBasics adds what a cluster has before it has nodes.
func (g *generator) addBasics() {
	for _, name := range []string{"default", "kube-node-lease", "kube-public", "kube-system"} {
		g.addNamespace(name)
	}
	for _, name := range []string{clusterCritical, nodeCritical} {
		g.add(&schedulingv1.PriorityClass{
			TypeMeta: typeOf("scheduling.k8s.io/v1", "PriorityClass"), ObjectMeta: g.meta("", name, clusterAge, nil),
			Value: priority(name), PreemptionPolicy: new(corev1.PreemptLowerPriority),
		})
	}
	apiServer := g.service("default", "kubernetes", "172.20.0.1", corev1.ServicePort{Name: "https", Port: 443, TargetPort: intstr.FromInt32(443), Protocol: corev1.ProtocolTCP})
	apiServer.Labels = with(nil, "component", "apiserver", "provider", "kubernetes")
	g.add(apiServer, &storagev1.StorageClass{
		TypeMeta: typeOf("storage.k8s.io/v1", "StorageClass"), ObjectMeta: g.meta("", storageClass, clusterAge, nil),
		Provisioner: driver, Parameters: with(nil, "type", "gp3"), ReclaimPolicy: new(corev1.PersistentVolumeReclaimDelete),
		VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer), AllowVolumeExpansion: new(true),
	}, &storagev1.CSIDriver{
		TypeMeta: typeOf("storage.k8s.io/v1", "CSIDriver"), ObjectMeta: g.meta("", driver, clusterAge, nil),
		Spec: storagev1.CSIDriverSpec{AttachRequired: new(true), PodInfoOnMount: new(false), VolumeLifecycleModes: []storagev1.VolumeLifecycleMode{storagev1.VolumeLifecyclePersistent}},
	})
}

func (g *generator) addNamespace(name string) {
	if g.namespaces[name] {
		return
	}
	g.namespaces[name] = true
	g.add(&corev1.Namespace{
		TypeMeta: typeOf("v1", "Namespace"), ObjectMeta: g.meta("", name, clusterAge, with(nil, corev1.LabelMetadataName, name)),
		Spec: corev1.NamespaceSpec{Finalizers: []corev1.FinalizerName{corev1.FinalizerKubernetes}}, Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive},
	},
		&corev1.ServiceAccount{TypeMeta: typeOf("v1", "ServiceAccount"), ObjectMeta: g.meta(name, "default", clusterAge, nil)},
		&corev1.ConfigMap{TypeMeta: typeOf("v1", "ConfigMap"), ObjectMeta: g.meta(name, rootCA, clusterAge, nil), Data: with(nil, "ca.crt", "not a certificate")})
}

// addConfiguration adds the objects that a workload's pods refer to.
func (g *generator) addConfiguration(w *workload) {
	meta := func() metav1.ObjectMeta { return g.meta(w.namespace, w.name, clusterAge, w.selector().MatchLabels) }
	g.add(&corev1.ServiceAccount{TypeMeta: typeOf("v1", "ServiceAccount"), ObjectMeta: meta()},
		&corev1.ConfigMap{TypeMeta: typeOf("v1", "ConfigMap"), ObjectMeta: meta(), Data: with(nil, "config.yaml", "name: "+w.name+"\ntimeout: 5s\n")},
		&corev1.Secret{TypeMeta: typeOf("v1", "Secret"), ObjectMeta: meta(), Type: corev1.SecretTypeOpaque, Data: map[string][]byte{"token": []byte("not a token")}})
}

func (g *generator) service(namespace, name, address string, port corev1.ServicePort) *corev1.Service {
	return &corev1.Service{TypeMeta: typeOf("v1", "Service"), ObjectMeta: g.meta(namespace, name, clusterAge, nil), Spec: corev1.ServiceSpec{
		Type: corev1.ServiceTypeClusterIP, ClusterIP: address, ClusterIPs: []string{address}, Ports: []corev1.ServicePort{port},
		IPFamilies: []corev1.IPFamily{corev1.IPv4Protocol}, IPFamilyPolicy: new(corev1.IPFamilyPolicySingleStack),
		SessionAffinity: corev1.ServiceAffinityNone, InternalTrafficPolicy: new(corev1.ServiceInternalTrafficPolicyCluster),
	}}
}

// addService adds a workload's Service and its EndpointSlice.
func (g *generator) addService(w *workload, pods []*corev1.Pod) {
	address := g.unique(func() string { return fmt.Sprintf("172.20.%d.%d", 1+g.random.IntN(255), 1+g.random.IntN(254)) })
	labels := w.selector().MatchLabels
	sliceLabels := with(labels, discoveryv1.LabelServiceName, w.name, discoveryv1.LabelManagedBy, "endpointslice-controller.k8s.io")
	if w.controller == statefulSet {
		address, sliceLabels[corev1.IsHeadlessService] = corev1.ClusterIPNone, ""
	}
	service := g.service(w.namespace, w.name, address, corev1.ServicePort{Name: "http", Port: 80, TargetPort: intstr.FromString("http"), Protocol: corev1.ProtocolTCP})
	service.Labels, service.Spec.Selector = labels, labels
	slice := &discoveryv1.EndpointSlice{
		TypeMeta: typeOf("discovery.k8s.io/v1", "EndpointSlice"), ObjectMeta: g.meta(w.namespace, g.generateName(w.name+"-"), clusterAge, sliceLabels),
		AddressType: discoveryv1.AddressTypeIPv4,
	}
	slice.GenerateName, slice.Generation, slice.OwnerReferences = w.name+"-", 1, ownedBy(service)
	for _, pod := range pods {
		i := slices.IndexFunc(g.nodes, func(n *node) bool { return n.Name == pod.Spec.NodeName })
		if i < 0 {
			continue
		}
		endpoint := discoveryv1.Endpoint{
			Addresses: []string{pod.Status.PodIP}, NodeName: &pod.Spec.NodeName, Zone: new(zoneName(g.nodes[i].zone)),
			Conditions: discoveryv1.EndpointConditions{Ready: new(isReady(pod)), Serving: new(isReady(pod)), Terminating: new(false)},
			TargetRef:  &corev1.ObjectReference{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID},
		}
		if pod.Spec.Hostname != "" {
			endpoint.Hostname = &pod.Spec.Hostname
		}
		slice.Endpoints = append(slice.Endpoints, endpoint)
		slice.Ports = []discoveryv1.EndpointPort{{Name: new("http"), Port: new(int32(httpPort)), Protocol: new(corev1.ProtocolTCP)}}
	}
	g.add(service, slice)
}

func (g *generator) addBudget(w *workload) {
	replicas := int32(w.replicas)
	b := &policyv1.PodDisruptionBudget{TypeMeta: typeOf("policy/v1", "PodDisruptionBudget"), ObjectMeta: g.meta(w.namespace, w.name, clusterAge, nil)}
	b.Generation, b.Spec.Selector = 1, w.selector()
	condition := metav1.Condition{Type: policyv1.DisruptionAllowedCondition, ObservedGeneration: 1, LastTransitionTime: g.ago(day)}
	var allowed int32
	if w.budget == allAvailable {
		b.Spec.MinAvailable, condition.Status, condition.Reason = new(intstr.FromInt32(replicas)), metav1.ConditionFalse, policyv1.InsufficientPodsReason
	} else {
		allowed, b.Spec.MaxUnavailable, condition.Status, condition.Reason = 1, new(intstr.FromInt32(1)), metav1.ConditionTrue, policyv1.SufficientPodsReason
	}
	b.Status = policyv1.PodDisruptionBudgetStatus{
		ObservedGeneration: 1, ExpectedPods: replicas, CurrentHealthy: replicas, DesiredHealthy: replicas - allowed, DisruptionsAllowed: allowed,
		Conditions: []metav1.Condition{condition},
	}
	g.add(b)
}

// addAutoscaler adds a HorizontalPodAutoscaler that is at its minimum, since usage is below the target.
func (g *generator) addAutoscaler(w *workload) {
	replicas := int32(w.replicas)
	g.add(&autoscalingv2.HorizontalPodAutoscaler{
		TypeMeta: typeOf("autoscaling/v2", "HorizontalPodAutoscaler"), ObjectMeta: g.meta(w.namespace, w.name, clusterAge, nil),
		Spec: autoscalingv2.HorizontalPodAutoscalerSpec{
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: w.name},
			MinReplicas:    &replicas, MaxReplicas: 3 * replicas,
			Metrics: []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{
				Name: corev1.ResourceCPU, Target: autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: new(int32(70))},
			}}},
		},
		Status: autoscalingv2.HorizontalPodAutoscalerStatus{CurrentReplicas: replicas, DesiredReplicas: replicas},
	})
}

func claimSpec() corev1.PersistentVolumeClaimSpec {
	return corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: new(storageClass), VolumeMode: new(corev1.PersistentVolumeFilesystem),
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("100Gi")}},
	}
}

// addVolume gives the pod of a StatefulSet its claim, which is bound to a volume in the zone of its node and attached there.
func (g *generator) addVolume(w *workload, pod *corev1.Pod, n *node) {
	claim := &corev1.PersistentVolumeClaim{
		TypeMeta: typeOf("v1", "PersistentVolumeClaim"), ObjectMeta: g.meta(w.namespace, "data-"+pod.Name, 50*day, w.selector().MatchLabels), Spec: claimSpec(),
	}
	name, handle, size := "pvc-"+string(claim.UID), "vol-0"+g.hex(16), claim.Spec.Resources.Requests
	claim.Spec.VolumeName, claim.Finalizers = name, []string{"kubernetes.io/pvc-protection"}
	claim.Annotations = with(nil, "pv.kubernetes.io/bind-completed", "yes", "pv.kubernetes.io/bound-by-controller", "yes",
		"volume.kubernetes.io/storage-provisioner", driver, "volume.kubernetes.io/selected-node", n.Name)
	claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, AccessModes: claim.Spec.AccessModes, Capacity: size}
	volume := &corev1.PersistentVolume{TypeMeta: typeOf("v1", "PersistentVolume"), ObjectMeta: g.meta("", name, 50*day, nil), Spec: corev1.PersistentVolumeSpec{
		AccessModes: claim.Spec.AccessModes, Capacity: size, StorageClassName: storageClass, VolumeMode: claim.Spec.VolumeMode,
		PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
		PersistentVolumeSource:        corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: driver, VolumeHandle: handle, FSType: "ext4"}},
		ClaimRef:                      &corev1.ObjectReference{APIVersion: "v1", Kind: claim.Kind, Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
		NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: []string{zoneName(n.zone)}}},
		}}}},
	}, Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound}}
	volume.Annotations = with(nil, "pv.kubernetes.io/provisioned-by", driver)
	volume.Finalizers = []string{"external-provisioner.volume.kubernetes.io/finalizer", "kubernetes.io/pv-protection", "external-attacher/ebs-csi-aws-com"}
	attachment := &storagev1.VolumeAttachment{
		TypeMeta:   typeOf("storage.k8s.io/v1", "VolumeAttachment"),
		ObjectMeta: g.meta("", fmt.Sprintf("csi-%x", sha256.Sum256([]byte(handle+driver+n.Name))), g.Time.Sub(pod.CreationTimestamp.Time), nil),
		Spec:       storagev1.VolumeAttachmentSpec{Attacher: driver, NodeName: n.Name, Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &name}},
		Status:     storagev1.VolumeAttachmentStatus{Attached: true},
	}
	attached := corev1.UniqueVolumeName("kubernetes.io/csi/" + driver + "^" + handle)
	n.Status.VolumesInUse, n.Status.VolumesAttached = append(n.Status.VolumesInUse, attached), append(n.Status.VolumesAttached, corev1.AttachedVolume{Name: attached})
	source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}}
	pod.Spec.Volumes = slices.Insert(pod.Spec.Volumes, 0, corev1.Volume{Name: "data", VolumeSource: source})
	g.add(claim, volume, attachment)
}

// addCustomResource adds an object of an operator, and the definition of its kind.
func (g *generator) addCustomResource(w *workload, meta metav1.ObjectMeta) Object {
	object := func(text string, meta metav1.ObjectMeta) *unstructured.Unstructured {
		u := &unstructured.Unstructured{}
		must(u.UnmarshalJSON([]byte(text)))
		u.Object["metadata"] = fieldsOf(&meta)
		g.add(u)
		return u
	}
	object(`{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "spec": {"group": "cache.example.com", "scope": "Namespaced",
		"names": {"kind": "Cache", "listKind": "CacheList", "plural": "caches", "singular": "cache"}, "conversion": {"strategy": "None"},
		"versions": [{"name": "v1", "served": true, "storage": true, "subresources": {"status": {}},
			"schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`, g.meta("", "caches.cache.example.com", clusterAge, nil))
	return object(fmt.Sprintf(`{"apiVersion": "cache.example.com/v1", "kind": "Cache", "spec": {"replicas": %d}, "status": {"phase": "Ready"}}`, w.replicas), meta)
}
