package dynamic

import (
	"encoding/json"
	"fmt"
	"strings"

	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

// Registry is what a request needs from the registry.
type Registry interface {
	// Get returns an object from the server's cache, or nil.
	Get(r *api.Resource, namespace, name string) api.Object
	// Equivalent reports whether other is another version of the request's resource.
	Equivalent(other *api.Resource) bool
	// Convert returns an object of the request's resource in another version.
	Convert(obj api.Object, to *api.Resource) (api.Object, error)
	// Decode reads an object of the same type as like, and fills in its defaults. strict refuses unknown fields.
	Decode(data []byte, like api.Object, strict bool) (api.Object, error)
	// MergeType says how a configuration is merged into obj.
	MergeType(obj api.Object) typed.ParseableType
	// Warn adds a warning to the response.
	Warn(text string)
	// Annotate adds an annotation to the audit record, unless it has one with this key.
	Annotate(key, value string)
}

// Request is a write as policies and webhooks see it.
type Request struct {
	Registry

	Operation                    admissionregistrationv1.OperationType
	Resource                     *api.Resource
	Subresource, Namespace, Name string
	// Object is nil on delete, and Old on create. They are of the subresource's kind if it has one, such as Scale.
	// Neither may be modified.
	Object, Old api.Object
	// Options are CreateOptions, UpdateOptions or DeleteOptions.
	Options runtime.Object
	DryRun  bool
	User    *api.User
	// Reinvoked is true in the second round of mutation.
	Reinvoked bool

	chain       *Chain
	invocations *invocations // of the plugin that is being called
	reinvoke    bool
	views       []view
	// versions are the request's resource and its equivalents. They are looked up when they are first needed.
	versions []version
}

// version is the request as if it had been made to a resource. Its attributes have no objects.
type version struct {
	resource   *api.Resource
	attributes admission.Attributes
}

type view struct {
	as *api.Resource
	*admission.VersionedAttributes
}

// ByComponent reports whether a component of Kubernetes has made the request, and not a client that impersonates one.
func (r *Request) ByComponent() bool {
	return r.User != nil && strings.HasPrefix(r.User.Name, "system:") && (r.User.Component || !r.User.Restricted)
}

// IsConfiguration reports whether the request writes a webhook configuration, a policy or a binding. Webhooks are not
// called for these.
func (r *Request) IsConfiguration() bool {
	return r.Resource.Group == admissionregistrationv1.GroupName
}

// Authorizer answers the questions that expressions ask.
func (r *Request) Authorizer() authorizer.Authorizer { return r.chain.Authorizer }

// NamespaceObject returns the namespace that the object is in, or nil if it is in none.
func (r *Request) NamespaceObject() (*corev1.Namespace, error) {
	if !r.Resource.Namespaced {
		return nil, nil
	}
	return r.namespace()
}

func (r *Request) namespace() (*corev1.Namespace, error) {
	ns, ok := r.Get(api.Namespaces, "", r.Namespace).(*corev1.Namespace)
	if !ok {
		return nil, apierrors.NewNotFound(api.Namespaces.GroupResource(), r.Namespace)
	}
	return ns, nil
}

// Forbidden returns the error of a plugin that refuses the request.
func (r *Request) Forbidden(reason error) *apierrors.StatusError {
	name := r.Name
	if name == "" {
		name = "Unknown"
		if r.Object != nil && r.Object.GetName() != "" {
			name = r.Object.GetName()
		} else if r.Object != nil && r.Object.GetGenerateName() != "" {
			name = r.Object.GetGenerateName()
		}
	}
	return apierrors.NewForbidden(r.Resource.GroupResource(), name, reason)
}

func (r *Request) attributes(as *api.Resource, kind schema.GroupVersionKind) admission.Attributes {
	return admission.NewAttributesRecord(nil, nil, kind, r.Namespace, r.Name, as.GroupVersion().WithResource(as.Name), r.Subresource,
		admission.Operation(r.Operation), r.Options, r.DryRun, authorization.Info(r.User))
}

// allVersions returns the request's resource, followed by the other versions in which it could have been made.
func (r *Request) allVersions() []version {
	if r.versions == nil {
		r.versions = []version{{r.Resource, r.attributes(r.Resource, schema.GroupVersionKind{})}}
		add := func(other *api.Resource) {
			if other != r.Resource && other.Name == r.Resource.Name && r.Equivalent(other) {
				r.versions = append(r.versions, version{other, r.attributes(other, schema.GroupVersionKind{})})
			}
		}
		for _, other := range r.chain.Resources.Resources() {
			add(other)
		}
		add(api.HorizontalPodAutoscalersV1) // It is in no table.
	}
	return r.versions
}

// convert returns obj, which is in the version from, in the version to. Objects of subresources have only one version.
func (r *Request) convert(obj api.Object, from, to *api.Resource) (api.Object, error) {
	if obj == nil || from == to || api.ResourceOf(obj) != from {
		return obj, nil
	}
	return r.Convert(obj, to)
}

// ObjectAs returns the object in the version that Matcher.Match has returned.
func (r *Request) ObjectAs(as *api.Resource) (api.Object, error) {
	return r.convert(r.Object, r.Resource, as)
}

// View returns the request for upstream's CEL library, in the version that Matcher.Match has returned. Its objects are
// unstructured, and must not be modified.
func (r *Request) View(as *api.Resource) (*admission.VersionedAttributes, error) {
	for _, v := range r.views {
		if v.as == as {
			return v.VersionedAttributes, nil
		}
	}
	v := &admission.VersionedAttributes{}
	for _, part := range []struct {
		from api.Object
		set  func(runtime.Object)
	}{{r.Object, v.VersionedObject.Set}, {r.Old, v.VersionedOldObject.Set}} {
		if part.from == nil {
			continue
		}
		obj, err := r.convert(part.from, r.Resource, as)
		if err != nil {
			return nil, err
		}
		shown, err := Unstructured(obj)
		if err != nil {
			return nil, err
		}
		part.set(shown)
		v.Attributes, v.VersionedKind = r.attributes(r.Resource, kindOf(part.from)), kindOf(obj)
	}
	r.views = append(r.views, view{as, v})
	return v, nil
}

// Unstructured returns an object as expressions read it.
func Unstructured(obj api.Object) (*unstructured.Unstructured, error) {
	tree, err := api.ToMap(obj)
	if err != nil {
		return nil, err
	}
	u := &unstructured.Unstructured{Object: tree}
	u.SetGroupVersionKind(kindOf(obj))
	return u, nil
}

func kindOf(obj api.Object) schema.GroupVersionKind {
	if r := api.ResourceOf(obj); r != nil {
		return r.GroupVersionKind()
	}
	kinds, _, err := api.Scheme.ObjectKinds(obj)
	if err != nil {
		panic(fmt.Sprintf("dynamic: the body of a request has no kind: %v", err))
	}
	return kinds[0]
}

// Describe returns the request without its objects: the variable request of expressions.
func Describe(v *admission.VersionedAttributes, as *api.Resource) *admissionv1.AdmissionRequest {
	return plugincel.CreateAdmissionRequest(v.Attributes, metav1.GroupVersionResource{Group: as.Group, Version: as.Version, Resource: as.Name},
		metav1.GroupVersionKind(v.VersionedKind))
}

// Review returns the request as it is sent to a webhook, but without a UID.
func (r *Request) Review(as *api.Resource) (*admissionv1.AdmissionRequest, error) {
	var v admission.VersionedAttributes
	var encoded [2][]byte
	for i, from := range []api.Object{r.Object, r.Old} {
		if from == nil {
			continue
		}
		obj, err := r.convert(from, r.Resource, as)
		if err != nil {
			return nil, err
		}
		if encoded[i], err = encode(obj); err != nil {
			return nil, err
		}
		v.Attributes, v.VersionedKind = r.attributes(r.Resource, kindOf(from)), kindOf(obj)
	}
	review := Describe(&v, as)
	review.Object, review.OldObject = runtime.RawExtension{Raw: encoded[0]}, runtime.RawExtension{Raw: encoded[1]}
	if r.Options != nil {
		data, err := json.Marshal(r.Options)
		if err != nil {
			return nil, err
		}
		review.Options = runtime.RawExtension{Raw: data}
	}
	return review, nil
}

// encode returns an object's JSON, with its kind and with sorted keys.
func encode(obj api.Object) ([]byte, error) {
	if c, ok := obj.(*api.Custom); ok {
		return c.MarshalJSON()
	}
	u, err := Unstructured(obj)
	if err != nil {
		return nil, err
	}
	return json.Marshal(u.Object)
}

// Replace replaces the object by data, which is JSON in the version as. Unknown fields are dropped, and defaults filled in.
func (r *Request) Replace(as *api.Resource, data []byte) (changed bool, err error) {
	return r.replace(as, data, false)
}

// ReplaceStrictly is like Replace, but refuses unknown fields of built-in kinds.
func (r *Request) ReplaceStrictly(as *api.Resource, data []byte) (changed bool, err error) {
	return r.replace(as, data, true)
}

func (r *Request) replace(as *api.Resource, data []byte, strict bool) (changed bool, err error) {
	before, err := r.ObjectAs(as)
	if err != nil {
		return false, err
	}
	after, err := r.Decode(data, before, strict)
	if err != nil || same(before, after) {
		return false, err
	}
	if after, err = r.convert(after, as, r.Resource); err != nil {
		return false, err
	}
	r.setObject(after)
	return true, nil
}

func (r *Request) setObject(obj api.Object) { r.Object, r.views = obj, nil }

// same compares the contents of two objects of one type, either of which may be nil.
func same(a, b api.Object) bool {
	x, isCustom := a.(*api.Custom)
	if y, ok := b.(*api.Custom); isCustom && ok {
		return equality.Semantic.DeepEqual(&x.ObjectMeta, &y.ObjectMeta) && equality.Semantic.DeepEqual(x.Fields, y.Fields)
	}
	return equality.Semantic.DeepEqual(a, b)
}
