package registry

import (
	corev1 "k8s.io/api/core/v1"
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
	return obj
}

// Problems returns the reasons for which any write of a defaulted object would be refused.
func (e *Entry) Problems(obj api.Object) field.ErrorList {
	if e.validate == nil {
		return nil
	}
	return e.validate(obj)
}

// QOSClass returns the class that a server gives a new pod.
func QOSClass(spec *corev1.PodSpec) corev1.PodQOSClass { return podQOS(spec) }
