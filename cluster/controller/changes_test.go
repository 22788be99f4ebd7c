package controller

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyChangedPodsAreSummarizedAgain(t *testing.T) {
	pod := func(name, version string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: version}}
	}
	a, b, c, e := pod("a", "1"), pod("b", "1"), pod("c", "1"), pod("e", "1")
	var summaries Summaries[string]
	for _, step := range []struct {
		pods       []*corev1.Pod
		want, read []string
	}{
		{[]*corev1.Pod{a, b, c, e}, []string{"a1", "b1", "c1", "e1"}, []string{"a", "b", "c", "e"}},
		{[]*corev1.Pod{pod("b", "2"), c, pod("d", "1"), e}, []string{"b2", "c1", "d1", "e1"}, []string{"b", "d"}},
		{[]*corev1.Pod{e, c}, []string{"e1", "c1"}, []string{"c"}},
	} {
		var read []string
		got := summaries.Of(step.pods, func(p *corev1.Pod) string {
			read = append(read, p.Name)
			return p.Name + p.ResourceVersion
		})
		if !slices.Equal(got, step.want) || !slices.Equal(read, step.read) {
			t.Errorf("got %v after reading %v, want %v after %v", got, read, step.want, step.read)
		}
	}
}
