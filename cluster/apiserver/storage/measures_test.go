package storage

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The lengths of the texts cross those at which protobuf needs another byte for the length of a field.
func TestMeasuresThatAreTakenOverEqualThoseOfTheWholeObject(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		obj := rapid.SampledFrom([]*api.Resource{api.Pods, api.ReplicaSets, api.Deployments}).Draw(t, "kind").New()
		earlier := NewStored(obj, nil)
		for range 10 {
			obj = api.ShallowCopy(earlier.object)
			field := rapid.SampledFrom(textsOf(obj)).Draw(t, "field")
			text := strings.Repeat("x", rapid.OneOf(rapid.IntRange(0, 140), rapid.IntRange(16_200, 16_400)).Draw(t, "length"))
			changed := *field != text
			*field = text
			s := newStored(obj, earlier, nil)
			if whole := measure(obj, nil); s.measures != whole || s.SizeBytes() != api.SizeOf(obj) {
				t.Fatalf("measured %+v, want %+v with %d bytes", s.measures, whole, api.SizeOf(obj))
			}
			if changed && s.Hash() == earlier.Hash() {
				t.Fatal("the hash has not changed")
			}
			s.At(rapid.Int64Min(1).Draw(t, "revision"))
			if got := s.sizeWithVersion(obj); got != api.SizeOf(obj) {
				t.Fatalf("%d bytes with the resource version, want %d", got, api.SizeOf(obj))
			}
			earlier = s
		}
	})
}

// textsOf returns a field in each part of an object.
func textsOf(obj api.Object) []*string {
	switch o := obj.(type) {
	case *corev1.Pod:
		return []*string{&o.Kind, &o.Name, &o.Spec.NodeName, &o.Spec.Hostname, &o.Status.Message}
	case *appsv1.ReplicaSet:
		o.Status.Conditions = api.Append(o.Status.Conditions, appsv1.ReplicaSetCondition{})
		return []*string{&o.Name, &o.Spec.Template.Spec.Hostname, &o.Status.Conditions[0].Message}
	}
	o := obj.(*appsv1.Deployment)
	o.Status.Conditions = api.Append(o.Status.Conditions, appsv1.DeploymentCondition{})
	return []*string{&o.Name, &o.Spec.Template.Spec.Hostname, &o.Status.Conditions[0].Message}
}
