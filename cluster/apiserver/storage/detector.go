package storage

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Detector detects modifications of stored objects, which are shared and must not change. It verifies the hash of each
// object whenever it is read, and of all objects in Verify. It keeps every object in memory, so it is only for tests. A
// nil *Detector does nothing.
type Detector struct {
	stored []*Stored
	// Found is called for each modified object. If it is nil, the detector panics; the code that ran just before is the
	// likely culprit.
	Found func(error)
}

func (d *Detector) check(s *Stored) {
	if d == nil || hashOf(s.object) == s.hash {
		return
	}
	err := fmt.Errorf("the stored object %s was modified: stored objects are shared; modify a copy", s)
	if d.Found == nil {
		panic("storage: " + err.Error())
	}
	d.Found(err)
	s.hash = hashOf(s.object) // Report each modification only once.
}

// Verify checks every object that was ever stored.
func (d *Detector) Verify() {
	if d == nil {
		return
	}
	for _, s := range d.stored {
		d.check(s)
	}
}

// hashOf returns the object's hash without its resource version, which is set later.
func hashOf(obj api.Object) uint64 {
	return newStored(api.ShallowCopy(obj), nil, nil).hash
}
