package change

import (
	"encoding/json"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// deployedAgain is the annotation by which pod templates differ in the second deployment.
const deployedAgain = "fauxkube.dev/deployed-again"

// Again returns the change that deploys the manifests a second time. Charts are upgraded to their next version, and the workloads in
// rolling get another pod template. For rest, see Versions.Change.
//
// An idle autoscaler keeps its minimum of replicas, which often equals the number in the manifest. A deployment that resets the number
// would then go unnoticed, so Again raises such minimums by one. busy lists the workloads of these autoscalers.
func (v *Versions) Again(s *format.Scenario, rolling []reports.Ref, rest time.Duration) (c *Change, busy []reports.Ref, err error) {
	least, busy := raisedMinimums(v.present.in)
	from := v.presentSource()
	from.options.Variant.Edit = func(m kubectl.Manifest) (kubectl.Manifest, error) { return withMinimum(m, least) }
	first := sequence{versions: v, settings: s, last: deployment{s, v.present.in}}
	switch {
	case v.old != nil:
		first, _, err = v.overOld(s, rest, from)
	case len(least) > 0:
		first.last, err = from.buildAccepting()
	}
	if err != nil {
		return nil, nil, err
	}
	from.options.Variant.Edit = func(m kubectl.Manifest) (kubectl.Manifest, error) {
		if slices.Contains(rolling, manifests.RefOf(m.Object())) {
			return withNewTemplate(m)
		}
		return withMinimum(m, least)
	}
	second, err := first.then("first deployment", rest, from.nextVersion())
	if err != nil {
		return nil, nil, err
	}
	return second.change(), busy, nil
}

// IsDeletedByEachUpgrade reports whether the change deletes an object that both versions install, and an upgrade of the old version to
// itself deletes it too. This happens if a template renders an object only while lookup does not find it.
func (c *Change) IsDeletedByEachUpgrade(ref reports.Ref) bool {
	v := c.versions
	if v == nil || !slices.Contains(c.Removed, ref) || !manifests.RefSet(v.present.in.All())[ref] {
		return false
	}
	again, _, err := v.overOld(c.Scenario, time.Minute, v.assumed.addTo(*v.old).nextVersion()) // Nothing is run, so any time will do.
	return err == nil && slices.Contains(removedRefs(again.last.in), ref)
}

// nextVersion returns the source with renderers that raise the versions of charts.
func (from source) nextVersion() source {
	o := &from.options
	o.Variant.RaisesVersions = true
	if render := o.Helm; render != nil {
		o.Helm = func(r manifests.ChartRequest) (manifests.RenderedChart, error) {
			r.NextVersion = true
			return render(r)
		}
	}
	if present := o.GitOps; present != nil && present.Render != nil {
		o.GitOps = new(*present)
		o.GitOps.Render = func(c gitops.Chart) ([]byte, error) {
			c.NextVersion = true
			return present.Render(c)
		}
	}
	return from
}

// raisedMinimums returns the least number of replicas for each autoscaler that must keep more than its workload's manifest asks for.
func raisedMinimums(in *manifests.Version) (least map[reports.Ref]int64, workloads []reports.Ref) {
	least = map[reports.Ref]int64{}
	replicas := map[reports.Ref]int64{}
	kept := keepingReplicas(in)
	for _, m := range in.Lasting() {
		if r, ref := m.Resource(), manifests.RefOf(m.Object()); r.HasScale() && !slices.Contains(kept, ref) {
			replicas[ref] = int64(api.Deref(*r.Scale(m.Object()).Replicas, 0))
		}
	}
	for _, m := range in.All() {
		target, minimum := needs.ScaleTarget(m.Object())
		if n := replicas[target]; !api.IsRollout(m.Resource()) && n > 0 && int64(minimum) <= n && n < maximumOf(m) {
			least[manifests.RefOf(m.Object())], workloads = n+1, append(workloads, target)
		}
	}
	return least, workloads
}

// keepingReplicas returns the workloads for which Flux or Argo CD is told not to overwrite fields. That is usually done so that an
// autoscaler can own the number of replicas.
func keepingReplicas(in *manifests.Version) (all []reports.Ref) {
	for _, m := range in.Applied() {
		isKept := m.Unit.UpdateOf(m.Object(), m.Object()) == gitops.Keep
		if (isKept || m.Unit != nil && m.Unit.KeepsIgnoredFields()) && m.Resource().HasScale() {
			all = append(all, manifests.RefOf(m.Object()))
		}
	}
	return all
}

func withoutReplicas(in *manifests.Version) (all []reports.Ref) {
	for _, m := range in.Lasting() {
		if r := m.Resource(); r.HasScale() && !r.Custom && *r.Scale(m.Object()).Replicas == nil {
			all = append(all, manifests.RefOf(m.Object()))
		}
	}
	return all
}

// maximumOf returns the most replicas that an autoscaler sets.
func maximumOf(m kubectl.Manifest) int64 {
	limits := struct {
		Spec struct{ MaxReplicas, MaxReplicaCount int64 }
	}{}
	limits.Spec.MaxReplicaCount = 100                         // KEDA's default.
	_ = json.Unmarshal(manifests.JsonOf(m.Object()), &limits) // The run reports a field of another type.
	if keda.Is(m.Resource()) {
		return limits.Spec.MaxReplicaCount
	}
	return limits.Spec.MaxReplicas
}

func withMinimum(m kubectl.Manifest, least map[reports.Ref]int64) (kubectl.Manifest, error) {
	n, isRaised := least[manifests.RefOf(m.Object())]
	if !isRaised {
		return m, nil
	}
	field := "minReplicas"
	if keda.Is(m.Resource()) {
		field = "minReplicaCount"
	}
	return m.Edited(func(document map[string]any) {
		_ = unstructured.SetNestedField(document, n, "spec", field) // It has a spec with a target.
	})
}

func withNewTemplate(m kubectl.Manifest) (kubectl.Manifest, error) {
	return m.Edited(func(document map[string]any) {
		meta := manifests.Fields(document).At("spec", "template", "metadata")
		if meta == nil { // A Rollout may use the template of another workload.
			return
		}
		if meta.At("annotations") == nil {
			meta["annotations"] = map[string]any{}
		}
		meta.At("annotations")[deployedAgain] = "true"
	})
}
