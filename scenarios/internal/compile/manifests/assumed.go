package manifests

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/versions"
	"github.com/fauxkube/fauxkube/scenarios/internal/twin"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// hasRun reports whether the status of an object shows that it has worked in a cluster. What it refers to must have existed there.
func hasRun(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.Pod:
		return o.Status.Phase == corev1.PodRunning || o.Status.Phase == corev1.PodSucceeded
	case *corev1.PersistentVolumeClaim:
		return o.Status.Phase == corev1.ClaimBound
	case *batchv1.Job:
		return o.Status.Succeeded+api.Deref(o.Status.Ready, 0) > 0
	case *batchv1.CronJob:
		return o.Status.LastSuccessfulTime != nil
	}
	replicas, _ := api.ReplicasOf(o)
	return replicas.Available > 0
}

// assumer collects the objects that those from a running cluster refer to, and that are missing.
type assumer struct {
	given   map[reports.Ref]bool
	cluster *Cluster
	assumed map[reports.Ref]api.Object
	// before has the assumed objects by the index of their first user, which is at.
	before map[int][]api.Object
	at     int
}

func refOf(o api.Object) reports.Ref {
	return refs(api.ResourceOf(o), o.GetNamespace(), o.GetName())[0]
}

// need returns the assumed object that has the name of o, which is o itself the first time. It returns o and assumes nothing if there is a
// real one.
func need[T api.Object](a *assumer, o T) T {
	ref := refOf(o)
	if known, ok := a.assumed[ref].(T); ok {
		return known
	}
	if ref.Name != "" && !a.given[ref] && a.cluster.object(ref) == nil {
		a.assumed[ref], a.before[a.at] = o, append(a.before[a.at], o)
	}
	return o
}

// assumeReferences adds to the objects what those in ran lack, each before its first user.
func (r *reader) assumeReferences(ran map[reports.Ref]bool, cluster *Cluster) error {
	a := &assumer{given: map[reports.Ref]bool{}, cluster: cluster, assumed: map[reports.Ref]api.Object{}, before: map[int][]api.Object{}}
	for _, m := range r.all() {
		a.given[refOf(m.Object())] = true
	}
	for _, s := range NamedSecrets(r.all()) {
		a.given[refs(api.Secrets, s.Source.GetNamespace(), s.Name)[0]] = true
	}
	for i, m := range r.plain {
		if a.at = i; ran[refOf(m.Object())] {
			a.assumeFor(m.Object())
		}
	}
	var all []kubectl.Manifest
	note := reports.Note{Kind: reports.Assumed, Code: codeAssumedReferences}
	var names []string
	for i, m := range r.plain {
		for _, o := range a.before[i] {
			o.GetObjectKind().SetGroupVersionKind(api.ResourceOf(o).GroupVersionKind())
			text, err := json.Marshal(o)
			if err != nil {
				return err
			}
			parsed, err := kubectl.ParseManifests("assumed objects", text, metav1.NamespaceDefault, false, kubectl.Files{Minor: int(versions.Parse(r.scenario.Spec.Kubernetes))})
			if err != nil {
				return err
			}
			all, note.Objects = append(all, parsed...), append(note.Objects, refOf(o))
			names = append(names, strings.ToLower(api.ResourceOf(o).Kind)+" "+api.KeyOf(o))
		}
		all = append(all, m)
	}
	if len(names) > 0 {
		note.Message = fmt.Sprintf("assumed that these exist, because objects that ran in a cluster need them: %s", format.Abridge(names))
		r.scenario.AddNote(note)
		r.plain, r.rewritten = all, true
	}
	return nil
}

func (a *assumer) assumeFor(user api.Object) {
	switch o := user.(type) {
	case *corev1.PersistentVolumeClaim:
		a.assumeClass(&o.Spec)
	case *appsv1.StatefulSet:
		for i := range o.Spec.VolumeClaimTemplates {
			a.assumeClass(&o.Spec.VolumeClaimTemplates[i].Spec)
		}
	}
	spec := api.PodSpecOf(user)
	if spec == nil {
		return
	}
	in := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: user.GetNamespace(), Name: name}
	}
	if name := cmp.Or(spec.ServiceAccountName, spec.DeprecatedServiceAccount); name != "default" {
		need(a, &corev1.ServiceAccount{ObjectMeta: in(name)})
	}
	if name := spec.PriorityClassName; !strings.HasPrefix(name, "system-") {
		need(a, &schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: name}, Value: api.Deref(spec.Priority, 0), PreemptionPolicy: spec.PreemptionPolicy})
	}
	class := need(a, &nodev1.RuntimeClass{ObjectMeta: metav1.ObjectMeta{Name: api.Deref(spec.RuntimeClassName, "")}, Handler: "assumed"})
	if len(spec.Overhead) > 0 {
		class.Overhead = &nodev1.Overhead{PodFixed: spec.Overhead}
	}
	twin.NeededData(spec, func(r *api.Resource, name string, keys []string) {
		var data *map[string]string
		switch {
		case r == api.Secrets:
			data = &need(a, &corev1.Secret{ObjectMeta: in(name)}).StringData
		case name != "kube-root-ca.crt":
			data = &need(a, &corev1.ConfigMap{ObjectMeta: in(name)}).Data
		default:
			return
		}
		for _, key := range keys {
			*data = api.With(*data, key, "")
		}
	})
	a.assumeClaims(user, spec)
}

// assumeClaims adds the claims of a pod's volumes. One that several pods have mounted must have been for several nodes.
func (a *assumer) assumeClaims(user api.Object, spec *corev1.PodSpec) {
	set, _ := user.(*appsv1.StatefulSet)
	for i := range spec.Volumes {
		v := &spec.Volumes[i]
		isTemplate := func(c corev1.PersistentVolumeClaim) bool { return c.Name == v.Name }
		if v.PersistentVolumeClaim == nil || set != nil && slices.ContainsFunc(set.Spec.VolumeClaimTemplates, isTemplate) {
			continue
		}
		fresh := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: user.GetNamespace(), Name: v.PersistentVolumeClaim.ClaimName}}
		claim := need(a, fresh)
		claim.Spec.Resources.Requests, claim.Spec.AccessModes = api.Quantities("storage", "1Gi"), []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		if replicas, _ := api.ReplicasOf(user); a.assumed[refOf(claim)] != nil && (claim != fresh || replicas.Desired > 1 || api.ResourceOf(user) == api.DaemonSets) {
			a.share(claim)
		}
	}
}

// share gives a claim a volume for several nodes, which the simulated drivers do not provision.
func (a *assumer) share(claim *corev1.PersistentVolumeClaim) {
	spec := &claim.Spec
	spec.AccessModes[0], spec.StorageClassName, spec.VolumeName = corev1.ReadWriteMany, new(""), claim.Namespace+"."+claim.Name
	need(a, &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: spec.VolumeName}, Spec: corev1.PersistentVolumeSpec{
		AccessModes: spec.AccessModes, Capacity: spec.Resources.Requests,
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/assumed/" + spec.VolumeName}},
	}})
}

func (a *assumer) assumeClass(claim *corev1.PersistentVolumeClaimSpec) {
	if name := api.Deref(claim.StorageClassName, ""); name != volume.DefaultClass && a.cluster == nil {
		need(a, &storagev1.StorageClass{
			ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: volume.DefaultDriver, VolumeBindingMode: api.Ptr(storagev1.VolumeBindingWaitForFirstConsumer),
		})
	}
}
