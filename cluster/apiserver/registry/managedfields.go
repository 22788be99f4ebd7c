package registry

import (
	"bytes"
	"strings"
	"sync"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
)

// managers says where the managedFields of a write come from.
type managers bool

const (
	updateManagers managers = false // The writer takes over the fields that it changes.
	keepManagers   managers = true  // The object already has its final managedFields.
)

func (c *Context) writer() ownership.Writer {
	if c.FieldManager == "" {
		return ownership.Writer{Name: api.DefaultFieldManager(c.UserAgent), Now: c.Now}
	}
	return ownership.Writer{Name: c.FieldManager, Now: c.Now}
}

// managedFields returns the entries with which obj replaces old, which is nil on create. See the package comment for
// which objects have any.
func (e *Entry) managedFields(ctx *Context, subresource string, obj, old api.Object, how managers) ownership.Entries {
	if how == keepManagers {
		return obj.GetManagedFields()
	}
	tracked := old != nil && len(old.GetManagedFields()) > 0
	begins := ctx.FieldManager != "" && (old == nil || len(obj.GetManagedFields()) > 0)
	if !tracked && !begins {
		return nil
	}
	if w := ctx.writer(); isOwnRenewal(obj, old, w.Name) {
		return ownership.WrittenAt(old.GetManagedFields(), w.Now)
	}
	obj, old = withoutVersions(obj, old)
	return e.fieldManager(ctx, subresource, old).Update(old, obj, ctx.writer())
}

// isOwnRenewal reports whether the only manager of a Lease changes nothing but its renewTime, as a leader does every few seconds.
func isOwnRenewal(obj, old api.Object, manager string) bool {
	was, ok := old.(*coordinationv1.Lease)
	if !ok || len(was.ManagedFields) != 1 || !renewed(obj.(*coordinationv1.Lease), was) {
		return false
	}
	entry, l := &was.ManagedFields[0], api.Shallow(obj.(*coordinationv1.Lease))
	if l.Spec.RenewTime = was.Spec.RenewTime; len(l.ManagedFields) == 0 {
		l.ManagedFields = was.ManagedFields
	}
	return entry.Manager == manager && entry.Operation == metav1.ManagedFieldsOperationUpdate && entry.Subresource == "" && entry.Time != nil &&
		bytes.Contains(entry.FieldsV1.GetRawBytes(), []byte(`"f:renewTime":{}`)) && api.Equal(l, was)
}

func (e *Entry) fieldManager(ctx *Context, subresource string, live api.Object) ownership.Manager {
	if subresource == "scale" {
		return e.newFieldManager(subresource, nil)
	}
	other := e.otherVersion(ctx, live)
	if kept := e.fieldManagers[subresource]; kept != nil && other == nil {
		return kept()
	}
	return e.newFieldManager(subresource, other)
}

// keptFieldManagers returns the managers for the most frequent writes, by subresource.
func (e *Entry) keptFieldManagers() map[string]func() ownership.Manager {
	kept := func(subresource string) func() ownership.Manager {
		return sync.OnceValue(func() ownership.Manager { return e.newFieldManager(subresource, nil).Remembering() })
	}
	return map[string]func() ownership.Manager{"": kept(""), "status": kept("status")}
}

func (e *Entry) newFieldManager(subresource string, other *ownership.Version) ownership.Manager {
	k := ownership.Kind{Subresource: subresource}
	if subresource == "scale" {
		k.GroupVersionKind, k.Empty, k.APIVersions = scaleKind, &autoscalingv1.Scale{}, []string{scaleKind.GroupVersion().String()}
		k.Type = ownership.BuiltIn(k.Empty)
		return ownership.New(k)
	}
	k.GroupVersionKind, k.Empty, k.APIVersions = e.Resource.GroupVersionKind(), e.Resource.New(), e.apiVersions()
	k.Writable = e.writable(subresource)
	if e.custom != nil {
		k.Type, k.Other, k.CustomStatus = e.custom.mergeType(), other, subresource == "status"
	} else {
		k.Type = ownership.BuiltIn(k.Empty)
	}
	return ownership.New(k)
}

// otherVersion returns the version that the managers of an object use beside the request's, if a webhook converts between them. With more than
// one it returns nil too: the library would ask for conversions in the order of a map.
func (e *Entry) otherVersion(ctx *Context, live api.Object) *ownership.Version {
	if e.Converter == nil || live == nil {
		return nil
	}
	var other *apiextensionsv1.CustomResourceDefinitionVersion
	d, prefix := e.custom.definition, e.Resource.Group+"/"
	for _, entry := range live.GetManagedFields() {
		v := api.DefinitionVersion(d, strings.TrimPrefix(entry.APIVersion, prefix))
		if v == nil || v.Name == e.Resource.Version || v == other {
			continue
		} else if other != nil {
			return nil
		}
		other = v
	}
	if other == nil {
		return nil
	}
	otherSchema := schemaOf(e.Resource, d, other)
	convert := func(data []byte, toOther bool) (api.Object, error) {
		c, from, to := e.Resource.New().(*api.Custom), otherSchema, e.custom
		if toOther {
			from, to = to, from
		}
		if err := c.UnmarshalJSON(data); err != nil {
			return nil, err
		}
		c.Schema = from
		return ctx.Conversions.Convert(c, to.version.Name)
	}
	return &ownership.Version{APIVersion: prefix + other.Name, Type: otherSchema.mergeType(), Convert: convert}
}

// apiVersions returns all versions in which the objects can have been written.
func (e *Entry) apiVersions() (versions []string) {
	switch {
	case e.Storage == api.Events:
		return []string{api.Events.APIVersion(), api.EventsV1.APIVersion()}
	case e.Storage == api.HorizontalPodAutoscalers:
		return []string{api.HorizontalPodAutoscalers.APIVersion(), api.HorizontalPodAutoscalersV1.APIVersion()}
	case e.custom == nil:
		return []string{e.Resource.APIVersion()}
	}
	for _, v := range e.custom.definition.Spec.Versions {
		versions = append(versions, e.Resource.Group+"/"+v.Name)
	}
	return versions
}

// writable selects the fields that a writer to a subresource can come to own (GetResetFields of upstream's strategies).
func (e *Entry) writable(subresource string) fieldpath.Filter {
	switch subresource {
	case "status":
		return e.writableByStatus()
	case "approval":
		return except(".spec", ".status.certificate")
	case "ephemeralcontainers":
		return fieldpath.NewIncludeMatcherFilter(fieldpath.MakePrefixMatcherOrDie("spec", "ephemeralContainers"))
	case "resize":
		matchers := []*fieldpath.SetMatcher{fieldpath.MakePrefixMatcherOrDie("spec", "resources")}
		for _, list := range []string{"containers", "initContainers"} {
			for _, field := range []string{"resources", "resizePolicy"} {
				matchers = append(matchers, fieldpath.MakePrefixMatcherOrDie("spec", list, fieldpath.MatchAnyPathElement(), field))
			}
		}
		return fieldpath.NewIncludeMatcherFilter(matchers...)
	}
	if e.Status {
		return except(".status")
	}
	return nil
}

func (e *Entry) writableByStatus() fieldpath.Filter {
	switch r := e.Resource; {
	case r.Custom, r == api.ResourceClaims, r == api.VolumeAttachments, r == api.PodGroups:
		return except(".spec", ".metadata")
	case r == api.Deployments:
		return except(".spec", ".metadata.labels")
	case r == api.Pods:
		return except(".spec", ".metadata.deletionTimestamp", ".metadata.ownerReferences")
	case r == api.CertificateSigningRequests:
		return except(".spec", ".status.conditions")
	}
	return except(".spec")
}

func except(paths ...string) fieldpath.Filter {
	set := fieldpath.NewSet()
	for _, path := range paths {
		set.Insert(fieldPath(path))
	}
	return fieldpath.NewExcludeSetFilter(set)
}

func fieldPath(jsonPath string) (path fieldpath.Path) {
	for _, name := range api.FieldPath(jsonPath) {
		path = append(path, fieldpath.PathElement{FieldName: &name})
	}
	return path
}

// replicasOf relates the managedFields of a stored object to those of its Scale.
func (e *Entry) replicasOf(obj api.Object) ownership.Replicas {
	paths := map[string]fieldpath.Path{e.Resource.APIVersion(): fieldPath(".spec.replicas")}
	if e.custom != nil {
		for _, v := range e.custom.definition.Spec.Versions {
			var path fieldpath.Path
			if v.Subresources != nil && v.Subresources.Scale != nil {
				path = fieldPath(v.Subresources.Scale.SpecReplicasPath)
			}
			paths[e.Resource.Group+"/"+v.Name] = path
		}
	}
	return ownership.ReplicasOf(obj, e.Resource.GroupVersion(), paths)
}
