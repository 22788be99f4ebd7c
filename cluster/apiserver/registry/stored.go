package registry

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Defaulted returns a copy of a built-in object with its defaults, as a server returns an object that an older version has stored. The
// copy may share parts with obj.
func (e *Entry) Defaulted(obj api.Object) api.Object {
	obj = e.copy(obj)
	if e.defaults != nil {
		e.defaults(obj)
	}
	defaultSentResources(obj)
	return obj
}

// Problems returns the reasons for which any write of a defaulted object would be refused in every version.
// An object without a creation time counts as new.
func (e *Entry) Problems(obj api.Object) (errs field.ErrorList) {
	if s, _ := podSpecIn(obj); s != nil { // The default version drops some fields before it validates.
		obj = e.copy(obj)
		s, _ = podSpecIn(obj)
		podSpecFields.drop(&Context{}, s, nil)
	}
	if e.validate != nil {
		errs = e.validate(obj)
	}
	if isNew := api.Meta(obj).CreationTimestamp.IsZero(); isNew && e.validateNew != nil {
		errs = append(errs, e.validateNew(obj)...)
	} else if !isNew && e.update != nil {
		errs = append(errs, e.update(obj, obj)...)
	}
	return applyGates(mostLenient, errs, obj, nil)
}

// AsStored converts an object of this resource to the type in which it is stored. It is the opposite of Present.
func (e *Entry) AsStored(obj api.Object) api.Object { return e.store(obj) }

// WithoutAdmission returns a copy of the entry that runs no built-in admission plugin, like a strategy of upstream.
func (e *Entry) WithoutAdmission() *Entry {
	bare := *e
	bare.admit, bare.refuse = nil, nil
	return &bare
}
