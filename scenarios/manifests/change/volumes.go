package change

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// addBindings infers the default class and the owners of volumes from the old claims that name a volume, so that these claims bind as
// they do in the user's cluster. It reports whether it has added anything.
func (a *assumptions) addBindings(old *manifests.Version) bool {
	if a.DefaultClass != nil || a.Owners != nil {
		return false
	}
	objects := manifests.ObjectsIn(old.All())
	unnamed := slices.Concat(provisionedClaims(old)...)
	for _, o := range objects {
		claim, volume := namedVolume(o, objects)
		if volume == nil {
			continue
		}
		class := volume.Spec.StorageClassName
		if claim.Spec.StorageClassName == nil && claims.Class(claim) == "" && !slices.ContainsFunc(objects, isDefaultClass) {
			a.DefaultClass = &class
		}
		competes := func(other *corev1.PersistentVolumeClaim) bool { return claims.Class(other) == class }
		if volume.Spec.ClaimRef == nil && slices.ContainsFunc(unnamed, competes) {
			reserveVolumes(&a.Allowances.Bindings, volume.Name, manifests.RefOf(claim))
		}
	}
	return a.DefaultClass != nil || a.Owners != nil
}

func reserveVolumes(b *manifests.Bindings, volume string, claim reports.Ref) {
	if b.Owners == nil {
		b.Owners = map[string]reports.Ref{}
	}
	b.Owners[volume] = claim
}

// namedVolume returns o as a claim, with the volume among objects that it names. Both are nil if there is no such pair.
func namedVolume(o api.Object, objects []api.Object) (*corev1.PersistentVolumeClaim, *corev1.PersistentVolume) {
	claim, isClaim := o.(*corev1.PersistentVolumeClaim)
	if !isClaim {
		return nil, nil
	}
	for _, other := range objects {
		if volume, isVolume := other.(*corev1.PersistentVolume); isVolume && volume.Name == claim.Spec.VolumeName {
			return claim, volume
		}
	}
	return nil, nil
}

func isDefaultClass(o api.Object) bool {
	class, isClass := o.(*storagev1.StorageClass)
	return isClass && class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true"
}

// addSharedVolumes adds volumes for the unbound ReadWriteMany and ReadOnlyMany claims of the present version that use an unknown
// default class. The simulated default class refuses these modes, but the user's may support them.
func (l *learner) addSharedVolumes() bool {
	if slices.ContainsFunc(manifests.ObjectsIn(l.present.WithPlatform()), isDefaultClass) {
		return false
	}
	isShared := func(mode corev1.PersistentVolumeAccessMode) bool {
		return mode == corev1.ReadWriteMany || mode == corev1.ReadOnlyMany
	}
	var volumes []*needs.Need
	for _, c := range slices.Concat(provisionedClaims(l.present)...) {
		if c.Spec.StorageClassName == nil && claims.Class(c) == "" && slices.ContainsFunc(c.Spec.AccessModes, isShared) && l.isNamed(c) {
			volumes = append(volumes, needs.VolumeOf(c))
			reason := "check that the default class of your cluster has volumes for several nodes"
			l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: manifests.RefOf(c), Reason: reason})
		}
	}
	return l.addNeeds(volumes)
}

// A change may add the manifest of a claim or volume that was created by hand. It cannot replace a stub: the old pods use that, and
// its spec is immutable.

const reasonAdopted = "it is assumed to exist already with this spec, most of which is immutable"

// withAdopted gives each missing claim or volume the spec that it has in the present version, and adds what that needs.
func (l *learner) withAdopted(all []reports.Missing) []reports.Missing {
	objects := l.present.All()
	for i := 0; i < len(all); i++ {
		ref := all[i].Object
		n := slices.IndexFunc(objects, func(m kubectl.Manifest) bool { return manifests.RefOf(m.Object()) == ref })
		if n < 0 || ref.Kind != api.PersistentVolumeClaims.Kind && ref.Kind != api.PersistentVolumes.Kind {
			continue
		}
		all[i].Stubs = stubWithSpecOf(objects[n])
		l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: ref, Reason: reasonAdopted})
		all = append(all, missingOf(slices.DeleteFunc(needs.OfOne(objects[n].Object()), isOfDefaultClass))...)
	}
	return all
}

func isOfDefaultClass(n *needs.Need) bool {
	return api.ResourceOf(n.Object) == api.StorageClasses && slices.Contains([]string{"", volume.DefaultClass}, n.Object.GetName())
}

func stubWithSpecOf(m kubectl.Manifest) reports.Stubs {
	stub := unstructured.Unstructured{Object: manifests.Fields{"spec": m.Document()["spec"]}}
	stub.SetGroupVersionKind(m.Resource().GroupVersionKind())
	stub.SetNamespace(m.Object().GetNamespace())
	stub.SetName(m.Object().GetName())
	stub.SetLabels(m.Object().GetLabels())
	stub.SetAnnotations(map[string]string{references.StubAnnotation: "true"})
	return reports.Stubs(manifests.JsonOf(stub.Object))
}

// addFilled handles a change that sets storageClassName or volumeName in an existing claim. Kubernetes has already filled in these
// fields, so the live claim is assumed to have the new value, and is not judged. That does not apply if the manifests show that the
// cluster has another value.
func (a *assumptions) addFilled(old, present *manifests.Version) {
	before, after := manifests.ObjectsIn(old.All()), manifests.ObjectsIn(present.All())
	isWritten := manifests.RefSet(slices.Concat(old.All(), present.All()))
	knowsDefault := a.DefaultClass != nil || slices.ContainsFunc(before, isDefaultClass)
	for _, o := range after {
		claim, isClaim := o.(*corev1.PersistentVolumeClaim)
		i := slices.IndexFunc(before, func(other api.Object) bool { return isClaim && manifests.RefOf(other) == manifests.RefOf(o) })
		if i < 0 {
			continue
		}
		was, _ := before[i].(*corev1.PersistentVolumeClaim)
		class, volume := claims.Class(claim), manifests.Refs(api.PersistentVolumes, "", claim.Spec.VolumeName)[0]
		if was.Spec.StorageClassName == nil && class != "" && !knowsDefault &&
			!isWritten[manifests.Refs(api.StorageClasses, "", class)[0]] {
			a.fill(manifests.Adaptation{Ref: manifests.RefOf(o), Key: manifests.ClassKey, Written: manifests.JsonOf(class)})
		}
		isProvisioned := strings.HasPrefix(volume.Name, "pvc-") // Provisioners give their volumes such names.
		if was.Spec.VolumeName == "" && volume.Name != "" && (!isWritten[volume] || isProvisioned) {
			a.fill(manifests.Adaptation{Ref: manifests.RefOf(o), Key: manifests.VolumeKey, Written: manifests.JsonOf(volume.Name)})
		}
	}
}

func (a *assumptions) fill(field manifests.Adaptation) {
	a.Filled = append(a.Filled, field)
	a.doubts = manifests.AppendNew(a.doubts, manifests.Doubt{Ref: field.Ref, Reason: manifests.ReasonFilled})
}
