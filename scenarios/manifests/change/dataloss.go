package change

import (
	"fmt"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// This file finds changes that separate a workload from its data. No run shows that harm, because simulated volumes hold no data.

// CodeClaimDeleted is the code of the note that a change deletes a claim while its workload keeps running. That matters even if the
// volume is retained.
const CodeClaimDeleted reports.Code = "claim-deleted"

// CodeClaimsLeft is the code of the note that a workload no longer uses its old claims, although they still exist.
const CodeClaimsLeft reports.Code = "claims-left-behind"

// lossesBy returns a note for each way in which deploying next over in may lose data or pods.
func lossesBy(in *manifests.Version, next *manifests.Version) []reports.Note {
	return slices.Concat(deletedClaims(in, next), leftClaims(in, next), unmountedClaims(in, next), handoversOf(in, next))
}

// successorOf returns a workload in the next version, or else a new one of its kind with the same programOf. It may return nil.
func successorOf(in *manifests.Version, workload api.Object, next *manifests.Version) api.Object {
	before, all := manifests.RefSet(in.All()), manifests.ObjectsIn(next.Lasting())
	i := slices.IndexFunc(all, func(o api.Object) bool { return manifests.RefOf(o) == manifests.RefOf(workload) })
	if i < 0 {
		i = slices.IndexFunc(all, func(o api.Object) bool {
			return !before[manifests.RefOf(o)] && manifests.RefOf(o).Kind == manifests.RefOf(workload).Kind &&
				programOf(o) == programOf(workload)
		})
	}
	if i < 0 || programOf(workload) == "" {
		return nil
	}
	return all[i]
}

// programOf returns the image of an object's first container without its registry, folders and version, or "".
func programOf(o api.Object) string {
	spec := api.PodSpecOf(o)
	if spec == nil || len(spec.Containers) == 0 {
		return ""
	}
	image, _, _ := strings.Cut(spec.Containers[0].Image, "@")
	name, _, _ := strings.Cut(path.Base(image), ":")
	return name
}

// leftClaims returns a defect for each StatefulSet with claims that comes back under another name.
func leftClaims(in *manifests.Version, next *manifests.Version) (notes []reports.Note) {
	const text = "the change replaces %s with %s; that starts on new, empty volumes, because its claims are other ones"
	for _, o := range next.AllRemoved() {
		if set, isSet := o.(*appsv1.StatefulSet); !isSet || len(set.Spec.VolumeClaimTemplates) == 0 {
			continue
		}
		if successor := successorOf(in, o, next); successor != nil {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: CodeClaimsLeft, Subject: manifests.RefOf(o).String(),
				Objects: []reports.Ref{manifests.RefOf(successor)},
				Message: fmt.Sprintf(text, references.Title(manifests.RefOf(o)), references.Title(manifests.RefOf(successor))),
			})
		}
	}
	return notes
}

// unmountedClaims returns a defect for each claim that stays, although no workload mounts it any more.
func unmountedClaims(in *manifests.Version, next *manifests.Version) (notes []reports.Note) {
	const text = "%s no longer mounts %s; it goes on without the data that is there"
	var needed []reports.Ref
	for _, o := range manifests.ObjectsIn(next.Lasting()) {
		needed = append(needed, needsOf(o)...)
	}
	for _, o := range manifests.ObjectsIn(next.WithPlatform()) {
		claim := manifests.RefOf(o)
		if claim.Kind != api.PersistentVolumeClaims.Kind || slices.Contains(needed, claim) {
			continue
		}
		if user := remainingUser(in, claim, next); user != nil && !mountsClaim(user, claim.Name) {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: CodeClaimsLeft, Subject: claim.String(), Objects: []reports.Ref{manifests.RefOf(user), claim},
				Message: fmt.Sprintf(text, references.Title(manifests.RefOf(user)), references.Title(claim)),
			})
		}
	}
	return notes
}

func mountsClaim(workload api.Object, name string) bool {
	return slices.ContainsFunc(api.PodSpecOf(workload).Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
	})
}

// needsOf returns the objects that an object names.
func needsOf(o api.Object) (all []reports.Ref) {
	for _, n := range needs.OfOne(o) {
		all = append(all, manifests.RefOf(n.Object))
	}
	if template, _ := needs.ScaleTarget(o); api.IsRollout(api.ResourceOf(o)) && template.Name != "" {
		all = append(all, template)
	}
	return all
}

// deletedClaims returns a defect for each claim that is deleted although a workload that has mounted it goes on.
func deletedClaims(in *manifests.Version, next *manifests.Version) (notes []reports.Note) {
	const text = "the change deletes %s; %s goes on without the data that was there"
	for _, o := range slices.Concat(uninstalledBy(in, next), next.AllRemoved()) {
		if _, isClaim := o.(*corev1.PersistentVolumeClaim); !isClaim {
			continue
		}
		if claim, user := manifests.RefOf(o), remainingUser(in, manifests.RefOf(o), next); user != nil {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: CodeClaimDeleted, Subject: claim.String(), Objects: []reports.Ref{claim, manifests.RefOf(user)},
				Message: fmt.Sprintf(text, references.Title(claim), references.Title(manifests.RefOf(user))),
			})
		}
	}
	return notes
}

// remainingUser returns the successor of a workload that mounts a claim, or nil.
func remainingUser(in *manifests.Version, claim reports.Ref, next *manifests.Version) api.Object {
	for _, o := range manifests.ObjectsIn(in.Lasting()) {
		if !slices.Contains(needsOf(o), claim) {
			continue
		}
		if successor := successorOf(in, o, next); successor != nil {
			return successor
		}
	}
	return nil
}
