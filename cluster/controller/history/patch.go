package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// Patch is the data of a revision: a strategic merge patch that replaces the pod template.
func Patch(template *corev1.PodTemplateSpec) []byte {
	encoded, err := json.Marshal(template)
	if err != nil {
		panic(fmt.Sprintf("history: encoding a pod template: %v", err))
	}
	fields := map[string]any{}
	if err := json.Unmarshal(encoded, &fields); err != nil {
		panic(fmt.Sprintf("history: decoding a pod template: %v", err))
	}
	fields["$patch"] = "replace"
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"template": fields}})
	if err != nil {
		panic(fmt.Sprintf("history: encoding a patch: %v", err))
	}
	return patch
}

// Template returns the pod template that a revision holds.
func Template(r *appsv1.ControllerRevision) (*corev1.PodTemplateSpec, error) {
	var patch struct {
		Spec struct {
			Template *corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	if err := stablejson.Unmarshal(r.Data.Raw, &patch); err != nil {
		return nil, fmt.Errorf("revision %s/%s: %w", r.Namespace, r.Name, err)
	}
	if patch.Spec.Template == nil {
		return nil, fmt.Errorf("revision %s/%s has no pod template", r.Namespace, r.Name)
	}
	return patch.Spec.Template, nil
}

// Patches remembers the patch of each owner's present template, since every sync compares it with the revisions.
type Patches struct {
	owners map[types.UID]patchOf
}

type patchOf struct {
	generation int64
	patch      []byte
}

// Of returns the patch for the template of an owner.
func (p *Patches) Of(owner api.Object) []byte {
	m := api.Meta(owner)
	known, ok := p.owners[m.UID]
	if !ok || known.generation != m.Generation {
		known = patchOf{m.Generation, Patch(api.PodTemplate(owner))}
		if p.owners == nil {
			p.owners = make(map[types.UID]patchOf)
		}
		p.owners[m.UID] = known
	}
	return known.patch
}

// Forget drops an owner that is gone.
func (p *Patches) Forget(uid types.UID) { delete(p.owners, uid) }

// Holds reports whether the data of a revision is the patch.
func Holds(r *appsv1.ControllerRevision, patch []byte) bool { return bytes.Equal(r.Data.Raw, patch) }

// Compare orders revisions from old to new, by creation and name where they have the same number.
func Compare(a, b *appsv1.ControllerRevision) int {
	return cmp.Or(
		cmp.Compare(a.Revision, b.Revision),
		a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
		cmp.Compare(a.Name, b.Name))
}
