package registry

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/utils/lru"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
)

// Validating and compiling the schemas of a large operator takes several times as long as a short run. So all simulations of a process
// share the results, which depend on nothing but the definition.

// maxCachedDefinitions is more than the definitions of several large operators.
const maxCachedDefinitions = 64

var (
	// versionsByName has the *sharedVersions that a definition of this name had last.
	versionsByName = lru.New(maxCachedDefinitions)
	// appliedDefinitions has the definition that a firstApply has resulted in.
	appliedDefinitions = lru.New(maxCachedDefinitions)
)

// sharedVersions are the versions of a definition, and what follows from them alone. They are never modified.
type sharedVersions struct {
	list []apiextensionsv1.CustomResourceDefinitionVersion
	// servable is true once a new definition with these versions has been found valid.
	servable atomic.Bool
	warnings func() []string
	// compiled has the schema of each version, by name. Only that of a valid definition can be compiled.
	compiled map[string]func() *compiledSchema
}

// versionsOf returns versions that are equal to those of a definition.
func versionsOf(d *apiextensionsv1.CustomResourceDefinition) *sharedVersions {
	name := d.Name
	if known, ok := versionsByName.Get(name); ok && reflect.DeepEqual(known.(*sharedVersions).list, d.Spec.Versions) {
		return known.(*sharedVersions)
	}
	s := &sharedVersions{list: slices.Clip(d.Spec.DeepCopy().Versions), compiled: map[string]func() *compiledSchema{}}
	s.warnings = sync.OnceValue(func() []string { return schemaWarnings(s.list) })
	for i := range s.list {
		s.compiled[s.list[i].Name] = sync.OnceValue(func() *compiledSchema { return compileSchema(name, &s.list[i]) })
	}
	versionsByName.Add(name, s)
	return s
}

// CopyDefinition copies a definition deeply, except for its versions, which must not be modified.
func CopyDefinition(d *apiextensionsv1.CustomResourceDefinition) *apiextensionsv1.CustomResourceDefinition {
	c := api.Shallow(d)
	c.Spec.Versions = nil
	c = c.DeepCopy()
	c.Spec.Versions = d.Spec.Versions
	return c
}

// withSharedVersions copies the definition in a request.
func withSharedVersions(d *apiextensionsv1.CustomResourceDefinition) *apiextensionsv1.CustomResourceDefinition {
	c := CopyDefinition(d)
	c.Spec.Versions = versionsOf(d).list
	return c
}

// withoutVersions returns obj and old, which may be nil, with stand-ins for the versions of definitions, unless the write changes them.
// A manager owns that list as a whole, so its content makes no difference to managedFields.
func withoutVersions(obj, old api.Object) (api.Object, api.Object) {
	d, ok := obj.(*apiextensionsv1.CustomResourceDefinition)
	if !ok || len(d.Spec.Versions) == 0 {
		return obj, old
	}
	bare := func(o api.Object) api.Object {
		c := api.Shallow(o.(*apiextensionsv1.CustomResourceDefinition))
		c.Spec.Versions = make([]apiextensionsv1.CustomResourceDefinitionVersion, 1)
		return c
	}
	switch {
	case old == nil:
		return bare(obj), nil
	case api.Shared(d.Spec.Versions, old.(*apiextensionsv1.CustomResourceDefinition).Spec.Versions):
		return bare(obj), bare(old)
	}
	return obj, old
}

// firstApply is what decides the result of a server-side apply to a definition that does not exist, except for the time.
type firstApply struct {
	body, manager, fieldValidation string
	bounded                        bool
}

// applyToNothing is apply for an object that does not exist.
func (e *Entry) applyToNothing(ctx *Context, body *api.PatchBody) (api.Object, error) {
	if e.Resource != api.CustomResourceDefinitions {
		return e.apply(ctx, "", nil, body)
	}
	key := firstApply{string(body.Data), ctx.writer().Name, ctx.FieldValidation, ctx.Bounded}
	if known, ok := appliedDefinitions.Get(key); ok {
		d := api.Shallow(known.(*apiextensionsv1.CustomResourceDefinition))
		d.ManagedFields = ownership.WrittenAt(d.ManagedFields, ctx.Now)
		return d, nil
	}
	warnings := len(ctx.Warnings)
	obj, err := e.apply(ctx, "", nil, body)
	if err == nil && len(ctx.Warnings) == warnings {
		obj = e.copy(obj)
		appliedDefinitions.Add(key, api.ShallowCopy(obj))
	}
	return obj, err
}
