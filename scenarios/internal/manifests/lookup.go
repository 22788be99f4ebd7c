package manifests

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// written is what the steps of a scenario have done to objects so far, as far as their manifests show. A deleted object is nil.
type written struct {
	order  []reports.Ref
	latest map[reports.Ref]api.Object
}

func (w *written) set(ref reports.Ref, o api.Object) {
	if w.latest == nil {
		w.latest = map[reports.Ref]api.Object{}
	}
	if _, known := w.latest[ref]; !known {
		w.order = append(w.order, ref)
	}
	w.latest[ref] = o
}

func (w *written) apply(objects []kubectl.Manifest) {
	for _, m := range objects {
		w.set(refOf(m.Object()), asStored(m.Object()))
	}
}

// deploy records a helm step.
func (w *written) deploy(in *inputs) {
	hooks := slices.Concat(in.chart.before, in.chart.after)
	w.apply(slices.Concat(objectsOf(hooks), in.chart.objects))
	for _, h := range hooks {
		if h.isDeleted(hookSucceeded) {
			w.set(refOf(h.Object()), nil)
		}
	}
	for _, o := range in.removed {
		w.set(refOf(o), nil)
	}
}

// over returns the objects that the function lookup of a template finds in a cluster after these steps.
func (w *written) over(c *Cluster) (all []api.Object) {
	if c != nil {
		all = slices.DeleteFunc(c.Baseline.Objects(), func(o api.Object) bool { _, changed := w.latest[refOf(o)]; return changed })
	}
	for _, ref := range w.order {
		if o := w.latest[ref]; o != nil {
			all = append(all, o)
		}
	}
	return all
}

// asStored moves the stringData of a Secret into its data.
func asStored(o api.Object) api.Object {
	secret, ok := o.(*corev1.Secret)
	if !ok || len(secret.StringData) == 0 {
		return o
	}
	stored := secret.DeepCopy()
	if stored.StringData = nil; stored.Data == nil {
		stored.Data = map[string][]byte{}
	}
	for _, key := range api.SortedKeys(secret.StringData) {
		stored.Data[key] = []byte(secret.StringData[key])
	}
	return stored
}
