package kubectl

import (
	"maps"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// establishWait is how long apply waits for a definition.
const establishWait = time.Minute

// define writes the definitions of custom resources among the manifests, and waits until they are established, as the
// installation guides of operators say: apply --server-side -f, then wait --for condition=Established. Server-side apply leaves out
// the annotation, for which large definitions are too long.
func (e *execution) define() error {
	var defined []Manifest
	for _, m := range e.objects {
		if m.resource != api.CustomResourceDefinitions {
			continue
		}
		if err := e.writeDefinition(m); err != nil {
			e.failed = append(e.failed, refs.To(m.resource, m.object.GetName()))
			return err
		}
		e.printf("%s serverside-applied", title(m.resource, m.object.GetName()))
		defined = append(defined, m)
	}
	for _, m := range defined {
		t := target{resource: m.resource, name: m.object.GetName()}
		state := func(api.Object) string { return "it is not established" }
		if err := e.await(t, establishWait, state, func(o api.Object) (bool, error) {
			d, ok := o.(*apiextensionsv1.CustomResourceDefinition)
			return ok && api.IsDefinitionTrue(d, apiextensionsv1.Established), nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// writeDefinition creates a definition, or updates its spec.
func (e *execution) writeDefinition(m Manifest) error {
	_, err := client.Create(e.task, e.client, m.resource, m.object)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return m.failed("creating", err)
	}
	if err == nil || e.options.dryRun != "" {
		return nil
	}
	given, _ := m.raw["spec"].(map[string]any)
	spec := map[string]any{"conversion": nil} // A merge patch would keep a webhook that the manifest no longer has.
	maps.Copy(spec, given)
	if _, err := e.patch(m.resource, "", m.object.GetName(), types.MergePatchType, mustJSON(map[string]any{"spec": spec}), ""); err != nil {
		return m.failed("patching", err)
	}
	return nil
}
