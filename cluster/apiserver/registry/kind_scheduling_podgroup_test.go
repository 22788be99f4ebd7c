package registry

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
)

// The values are those of Kubernetes v1.36, the last version with this type.
func TestPodGroups(t *testing.T) {
	const head, gang = "apiVersion: scheduling.k8s.io/v1alpha2, kind: PodGroup, spec: ", "{schedulingPolicy: {gang: {minCount: 2}}, "
	ctx := contextOfVersion(36)
	refused := func(err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	for _, c := range []struct{ spec, want string }{
		{"{}", "must specify one of: `basic`, `gang`"},
		{"{schedulingPolicy: {basic: {}, gang: {minCount: 1}}}", "must specify exactly one of: `basic`, `gang`"},
		{"{schedulingPolicy: {gang: {}}}", "gang.minCount: Required value"},
		{"{schedulingPolicy: {gang: {minCount: -1}}}", "must be greater than or equal to 1"},
		{gang + "podGroupTemplateRef: {}}", "must specify one of: `workload`"},
		{gang + "podGroupTemplateRef: {workload: {podGroupTemplateName: a}}}", "workloadName: Required value"},
		{gang + "podGroupTemplateRef: {workload: {workloadName: a, podGroupTemplateName: a.b}}}", "podGroupTemplateName: Invalid value"},
	} {
		_, err := createFromText(t, ctx, head+c.spec)
		refused(err, c.want)
	}
	o, err := createFromText(t, ctx, head+gang+"priority: 5, schedulingConstraints: {topology: [{key: rack}]}}")
	if err != nil {
		t.Fatal(err)
	}
	next := o.(*v1alpha2.PodGroup).DeepCopy()
	if s := next.Spec; s.Priority != nil || s.SchedulingConstraints != nil || *s.DisruptionMode != v1alpha2.DisruptionModePod {
		t.Errorf("stored %+v", s)
	}
	next.Spec.SchedulingPolicy.Gang.MinCount++
	_, err = For(api.PodGroups).Update(ctx, "", o, next)
	refused(err, "spec.schedulingPolicy: Invalid value: null: field is immutable")
}
