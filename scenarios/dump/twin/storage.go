package twin

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
)

const (
	claimProtection  = "kubernetes.io/pvc-protection"
	volumeProtection = "kubernetes.io/pv-protection"
	// unavailableVolume is the name of no volume. A claim that names it stays pending.
	unavailableVolume = "unavailable-at-import"
)

// storage completes claims and volumes.
type storage struct {
	*builder
	// users are the pods on nodes that use each claim, and boundTo the volume that names it, by its key.
	users   map[string][]*corev1.Pod
	boundTo map[string]*corev1.PersistentVolume
}

// completeStorage gives the pods on nodes bound claims, those claims volumes, and the volumes classes and drivers.
func (b *builder) completeStorage() {
	s := &storage{builder: b, users: map[string][]*corev1.Pod{}, boundTo: map[string]*corev1.PersistentVolume{}}
	for _, pv := range all[*corev1.PersistentVolume](b, api.PersistentVolumes) {
		s.takeVolume(pv)
	}
	for _, pod := range b.Pods {
		for i := range pod.Spec.Volumes {
			if name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i]); name != "" && pod.Spec.NodeName != "" && !api.IsPodTerminal(pod) {
				s.users[api.Key(pod.Namespace, name)] = append(s.users[api.Key(pod.Namespace, name)], pod)
			}
		}
	}
	s.assumeClaims()
	for _, claim := range all[*corev1.PersistentVolumeClaim](b, api.PersistentVolumeClaims) {
		s.bind(claim)
	}
	b.completeClasses()
}

func (s *storage) takeVolume(pv *corev1.PersistentVolume) {
	migrate(pv)
	protect(pv, volumeProtection)
	switch ref := pv.Spec.ClaimRef; {
	case pv.Status.Phase == corev1.VolumeReleased || pv.Status.Phase == corev1.VolumeFailed:
		pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain // Nothing has deleted it so far.
	case ref != nil && ref.Name != "":
		s.boundTo[api.Key(cmp.Or(ref.Namespace, metav1.NamespaceDefault), ref.Name)] = pv
	}
}

func protect(o api.Object, finalizer string) {
	if m := api.Meta(o); m.DeletionTimestamp == nil && !api.HasFinalizer(m, finalizer) {
		m.Finalizers = api.Append(m.Finalizers, finalizer)
	}
}

func assumedClaimSpec() corev1.PersistentVolumeClaimSpec {
	return corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}
}

// assumeClaims adds the claims of pods on nodes, of bound volumes, and of workloads whose pods are still to be created.
func (s *storage) assumeClaims() {
	keys := api.SortedKeys(s.users)
	for _, key := range api.SortedKeys(s.boundTo) {
		if s.boundTo[key].Status.Phase == corev1.VolumeBound {
			keys = append(keys, key)
		}
	}
	for _, o := range s.workloads() {
		for _, v := range api.PodSpecOf(o).Volumes {
			if v.PersistentVolumeClaim != nil && len(s.podsOf(s.topOf(o))) == 0 && !isIdle(o) && !s.complete(api.PersistentVolumeClaims, o.GetNamespace()) {
				keys = append(keys, api.Key(o.GetNamespace(), v.PersistentVolumeClaim.ClaimName))
			}
		}
	}
	for _, key := range keys {
		if s.objects[api.PersistentVolumeClaims][key] != nil {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{Spec: assumedClaimSpec()}
		claim.Namespace, claim.Name = api.SplitKey(key)
		if users := s.users[key]; len(users) > 0 {
			s.describeClaim(claim, users)
		}
		if pv := s.boundTo[key]; pv != nil {
			claim.UID, claim.Spec.StorageClassName, claim.Spec.VolumeMode = pv.Spec.ClaimRef.UID, &pv.Spec.StorageClassName, pv.Spec.VolumeMode
			claim.Spec.AccessModes, claim.Spec.Resources.Requests, claim.Spec.VolumeName = pv.Spec.AccessModes, pv.Spec.Capacity, pv.Name
		}
		assume(s.builder, claim)
	}
}

// describeClaim fills in what the pods that use a claim say about it.
func (s *storage) describeClaim(claim *corev1.PersistentVolumeClaim, users []*corev1.Pod) {
	pod := users[0]
	if slices.ContainsFunc(users, func(p *corev1.Pod) bool { return p.Spec.NodeName != pod.Spec.NodeName && api.IsPodReady(p) }) {
		claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
	}
	if set, ok := s.controllerOf(pod).(*appsv1.StatefulSet); ok {
		for i := range set.Spec.VolumeClaimTemplates {
			if t := &set.Spec.VolumeClaimTemplates[i]; claim.Name == t.Name+"-"+pod.Name {
				claim.Spec, claim.Labels = t.Spec, set.Spec.Selector.MatchLabels
			}
		}
	}
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		name, ephemeral := api.ClaimOf(pod, v)
		if name != claim.Name {
			continue
		}
		if ephemeral && v.Ephemeral.VolumeClaimTemplate != nil {
			claim.Spec, claim.OwnerReferences = v.Ephemeral.VolumeClaimTemplate.Spec, []metav1.OwnerReference{api.ControllerRef(pod)}
		}
		if slices.ContainsFunc(containersOf(&pod.Spec), func(c *corev1.Container) bool {
			return slices.ContainsFunc(c.VolumeDevices, func(d corev1.VolumeDevice) bool { return d.Name == v.Name })
		}) {
			claim.Spec.VolumeMode = new(corev1.PersistentVolumeBlock)
		}
	}
}

// bind makes a claim that was bound and its volume name each other, as the volume controller leaves them.
func (s *storage) bind(claim *corev1.PersistentVolumeClaim) {
	protect(claim, claimProtection)
	key := api.KeyOf(claim)
	if len(s.users[key]) == 0 && claim.Status.Phase != corev1.ClaimBound && (s.boundTo[key] == nil || s.boundTo[key].Status.Phase != corev1.VolumeBound) {
		return
	}
	if claim.Status.Phase == corev1.ClaimLost {
		return
	}
	pv := cmp.Or(get[*corev1.PersistentVolume](s.builder, api.PersistentVolumes, "", claim.Spec.VolumeName), s.boundTo[key])
	if pv == nil {
		pv = assume(s.builder, s.volumeFor(claim))
		s.note(assumedVolumes, claim)
	}
	pv.Spec.ClaimRef = &corev1.ObjectReference{APIVersion: "v1", Kind: api.PersistentVolumeClaims.Kind, Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID}
	pv.Status.Phase, claim.Status.Phase, claim.Spec.VolumeName = corev1.VolumeBound, corev1.ClaimBound, pv.Name
	if claim.Annotations[claims.BindCompleted] == "" {
		claim.Annotations = api.With(claim.Annotations, claims.BindCompleted, "yes")
	}
	if len(claim.Status.Capacity) == 0 {
		claim.Status.Capacity, claim.Status.AccessModes = pv.Spec.Capacity, pv.Spec.AccessModes
	}
}

// volumeFor returns a volume that can be used where the claim is: on the same node if its class makes local volumes, and else in the
// same zone.
func (s *storage) volumeFor(claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolume {
	name, class := cmp.Or(claim.Spec.VolumeName, "pvc-"+string(claim.UID)), claims.Class(claim)
	provisioner := cmp.Or(claim.Annotations[claims.Provisioner], claim.Annotations[claims.BetaProvisioner])
	if c := get[*storagev1.StorageClass](s.builder, api.StorageClasses, "", class); c != nil {
		provisioner = c.Provisioner
	}
	pv := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name, Finalizers: []string{volumeProtection}, CreationTimestamp: claim.CreationTimestamp},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: claim.Spec.Resources.Requests, AccessModes: claim.Spec.AccessModes, StorageClassName: class, VolumeMode: claim.Spec.VolumeMode,
		},
	}
	node := get[*corev1.Node](s.builder, api.Nodes, "", claim.Annotations[claims.SelectedNode])
	if users := s.users[api.KeyOf(claim)]; len(users) > 0 {
		node = s.nodeOf(users[0])
	}
	key := corev1.LabelTopologyZone
	if node != nil && node.Labels[key] == "" {
		key = corev1.LabelFailureDomainBetaZone
	}
	if volume.TraitsOf(volume.DriverFor(provisioner)).Reach == volume.Everywhere {
		node = nil
	}
	if node != nil && (isLocal(provisioner) || provisioner == "" && isLocal(class)) {
		key, pv.Spec.Local = corev1.LabelHostname, &corev1.LocalVolumeSource{Path: "/mnt/" + name}
	} else {
		pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: cmp.Or(volume.DriverFor(provisioner), volume.DefaultDriver), VolumeHandle: name}
		if api.Deref(claim.Spec.VolumeAttributesClassName, "") != "" {
			pv.Spec.VolumeAttributesClassName = claim.Spec.VolumeAttributesClassName
		}
	}
	if node != nil && node.Labels[key] != "" && !isShared(claim.Spec.AccessModes) {
		pv.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{node.Labels[key]}}},
		}}}}
	}
	return pv
}

// isLocal reports whether the name of a provisioner or a class suggests volumes on the disk of one node.
func isLocal(name string) bool {
	return name == claims.NoProvisioner || slices.ContainsFunc([]string{"local", "hostpath", "lvm", "zfs"}, func(word string) bool { return strings.Contains(name, word) })
}

func isShared(modes []corev1.PersistentVolumeAccessMode) bool {
	return slices.Contains(modes, corev1.ReadWriteMany) || slices.Contains(modes, corev1.ReadOnlyMany)
}
