package cluster

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestListsByLabelAgreeWithFilteringEverything(t *testing.T) {
	s, random := &Store{}, rand.New(rand.NewPCG(1, 2))
	label := func() string { return fmt.Sprint("k", random.IntN(maxLabelIndexes+2)) }
	value := func() string { return []string{"", "x", "y"}[random.IntN(3)] }
	for range 3000 {
		m := metav1.ObjectMeta{Namespace: fmt.Sprint(random.IntN(2)), Name: fmt.Sprint(random.IntN(20)), Labels: map[string]string{label(): value(), label(): value()}}
		if key := api.Key(m.Namespace, m.Name); random.IntN(4) == 0 {
			s.kinds.At(api.Pods).remove(key)
		} else {
			s.kinds.At(api.Pods).set(key, &corev1.Pod{ObjectMeta: m})
		}
		selector, err := labels.Parse(label() + "=" + value() + []string{"", "," + label() + "!=x", "," + label() + " in (y)"}[random.IntN(3)])
		if err != nil {
			t.Fatal(err)
		}
		namespace := []string{"", "0", "1"}[random.IntN(3)]
		want := slices.DeleteFunc(s.List(api.Pods, namespace, nil), func(o api.Object) bool { return !selector.Matches(labels.Set(o.GetLabels())) })
		if got := s.List(api.Pods, namespace, selector); !slices.Equal(got, want) {
			t.Fatalf("%q in the namespace %q finds %d pods, want %d", selector, namespace, len(got), len(want))
		}
	}
}
