package storage

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/addresses"
)

// Stored is an object as stored in etcd. It must not be modified.
type Stored struct {
	object   api.Object
	revision int64 // the resource version that is set in object; 0 means none yet
	measures
	rare *rare // nil for almost all objects
}

// rare contains what few stored objects need.
type rare struct {
	// again is the object at a second revision, for the case that etcd members diverge and apply a write at different
	// revisions.
	again         api.Object
	againRevision int64
	detector      *Detector
	addresses     addresses.Measure // of Endpoints
}

// NewStored takes ownership of obj. Nobody else may use it afterwards, because its resource version is set later.
func NewStored(obj api.Object, d *Detector) *Stored { return newStored(obj, nil, d) }

// newStored is NewStored for an object that may share its spec with an earlier one, which may be nil.
func newStored(obj api.Object, earlier *Stored, d *Detector) *Stored {
	api.Meta(obj).ResourceVersion = ""
	s := &Stored{object: obj}
	if e, is := obj.(*corev1.Endpoints); is {
		s.measureEndpoints(e, earlier)
	} else {
		s.measures = measure(obj, earlier)
	}
	if d != nil {
		s.rare = cmp.Or(s.rare, &rare{})
		s.rare.detector = d
		d.stored = append(d.stored, s)
	}
	return s
}

// SizeBytes returns the object's size in etcd.
func (s *Stored) SizeBytes() int { return int(s.size) }

// Hash returns the hash of the object without its resource version.
func (s *Stored) Hash() uint64 { return s.hash }

// At returns the object with the given revision as its resource version. It always returns the same pointer for the
// same revision.
func (s *Stored) At(revision int64) api.Object {
	if s.rare != nil {
		s.rare.detector.check(s)
	}
	switch {
	case s.revision == revision:
		return s.object
	case s.revision == 0:
		s.revision = revision
		api.Meta(s.object).ResourceVersion = api.FormatRV(uint64(revision))
		return s.object
	case s.rare == nil:
		s.rare = &rare{}
	}
	if r := s.rare; r.againRevision != revision {
		r.againRevision, r.again = revision, At(s.object, revision)
	}
	return s.rare.again
}

// At returns a copy of obj with the given revision as its resource version, as in the event of a deletion.
func At(obj api.Object, revision int64) api.Object {
	c := api.ShallowCopy(obj)
	api.Meta(c).ResourceVersion = api.FormatRV(uint64(revision))
	return c
}

// String returns a description for traces.
func (s *Stored) String() string {
	return fmt.Sprintf("%s %s", api.ResourceOf(s.object), api.KeyOf(s.object))
}
