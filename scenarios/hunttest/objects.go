package hunttest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Get returns a copy of an object, or nil if it does not exist. The key is NAMESPACE/NAME, or NAME for a resource without namespaces:
//
//	web := hunttest.Get[appsv1.Deployment](c, "deployments", "default/web")
//
// It reads the store directly, so it takes no simulated time and works during faults. For a custom resource, O is any type into which
// the JSON of its stored version can be decoded.
func Get[O any](c *Cluster, resource, key string) *O {
	c.t.Helper()
	r := c.resource(resource)
	if r.Namespaced != strings.Contains(key, "/") {
		c.t.Fatalf("hunttest: %q is not a key of %s: want NAMESPACE/NAME, or NAME for a resource without namespaces", key, r.Name)
	}
	if namespace, _, found := strings.Cut(key, "/"); found {
		c.namespaces.read[namespace] = true
	}
	o, exists := c.objects.of(r)[key]
	if !exists {
		return nil
	}
	return copyAs[O](c, r, o)
}

// List is Get for all objects in a namespace, or in the whole cluster if namespace is empty.
func List[O any](c *Cluster, resource, namespace string) []*O {
	c.t.Helper()
	r := c.resource(resource)
	if !r.Namespaced && namespace != "" {
		c.t.Fatalf("hunttest: %s have no namespace", r.Name)
	}
	if namespace != "" {
		c.namespaces.read[namespace] = true
	}
	var all []*O
	objects := c.objects.of(r)
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		if o := objects[key]; namespace == "" || o.GetNamespace() == namespace {
			all = append(all, copyAs[O](c, r, o))
		}
	}
	return all
}

func (c *Cluster) resource(name string) *api.Resource {
	c.t.Helper()
	c.requireStart()
	r := api.TableOf(c.source.run.Simulation()).ForName(name)
	switch {
	case r == nil || r.IsReview || r.IsDerived || r.Aggregated:
		c.t.Fatalf("hunttest: the cluster stores no resource %q", name)
	case r == api.Leases && !c.scenario.Spec.AllHeartbeats:
		c.t.Fatalf("hunttest: to read Leases, set Spec.AllHeartbeats: otherwise renewals are left out")
	}
	return r
}

func copyAs[O any](c *Cluster, r *api.Resource, o api.Object) *O {
	if _, fits := any(o).(*O); fits {
		return any(o.DeepCopyObject()).(*O)
	}
	c.t.Helper()
	decoded := new(O)
	if !r.Custom {
		c.t.Fatalf("hunttest: %s have the type %T, not %T", r.Name, o, decoded)
	}
	data, err := json.Marshal(o)
	if err == nil {
		err = json.Unmarshal(data, decoded)
	}
	if err != nil {
		c.t.Fatalf("hunttest: %s: %v", r.Name, err)
	}
	return decoded
}

// manifestOf joins the arguments of Apply.
func manifestOf(objects []any) (string, error) {
	var documents []string
	for _, object := range objects {
		switch o := object.(type) {
		case string:
			documents = append(documents, o)
		case []byte:
			documents = append(documents, string(o))
		case api.Object:
			data, err := encodeObject(o)
			if err != nil {
				return "", err
			}
			documents = append(documents, string(data))
		default:
			return "", fmt.Errorf("want YAML or a pointer to an object, not %T", o)
		}
	}
	return strings.Join(documents, "\n---\n"), nil
}

// encodeObject adds the kind of a built-in object, and leaves out what the cluster has set in an object from Get.
func encodeObject(o api.Object) ([]byte, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o.DeepCopyObject())
	if err != nil {
		return nil, err
	}
	if r := api.ResourceOf(o); r != nil {
		fields["apiVersion"], fields["kind"] = r.APIVersion(), r.Kind
	}
	delete(fields, "status")
	for _, name := range []string{"resourceVersion", "uid", "generation", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(fields, "metadata", name)
	}
	return yaml.Marshal(fields)
}
