package ownership

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Replicas translates between the entries of an object and those of its Scale, which owns the object's number of replicas.
type Replicas struct{ handler *managedfields.ScaleHandler }

// ReplicasOf returns the translation for an object that is scaled in a version. paths has the field that holds the replicas
// for each API version, or nil if that version cannot be scaled.
func ReplicasOf(obj api.Object, version schema.GroupVersion, paths map[string]fieldpath.Path) Replicas {
	return Replicas{managedfields.NewScaleHandler(obj.GetManagedFields(), version, paths)}
}

// ToScale returns the entries of the Scale.
func (r Replicas) ToScale() (Entries, error) { return r.handler.ToSubresource() }

// FromScale returns the entries of the object after those of its Scale have changed.
func (r Replicas) FromScale(scale Entries) (Entries, error) {
	entries, err := r.handler.ToParent(scale)
	if err != nil {
		return nil, err
	}
	// The library passes these entries through JSON, which leaves times in the host's zone and keys in another order.
	for _, e := range entries {
		if e.Time != nil {
			e.Time.Time = e.Time.UTC()
		}
		var set fieldpath.Set
		if err := set.FromJSON(e.FieldsV1.GetRawReader()); err != nil {
			return nil, err
		}
		data, err := set.ToJSON()
		if err != nil {
			return nil, err
		}
		e.FieldsV1.SetRawBytes(data)
	}
	return entries, nil
}
