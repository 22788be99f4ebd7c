package controller

import corev1 "k8s.io/api/core/v1"

// Summaries keeps what a controller has computed for each pod of a list, so that its next sync reads only the pods that have changed.
// Pods are never modified, so comparing their addresses is enough.
type Summaries[T any] struct {
	pods   []*corev1.Pod
	values []T
}

// Of returns the value of each pod. summarize must depend on nothing but the pod. It is called least often if the pods are in order of
// name. Neither list may be modified afterwards.
func (s *Summaries[T]) Of(pods []*corev1.Pod, summarize func(*corev1.Pod) T) []T {
	values := make([]T, len(pods))
	known := 0
	for i, pod := range pods {
		for known < len(s.pods) && s.pods[known] != pod && s.pods[known].Name <= pod.Name {
			known++
		}
		if known < len(s.pods) && s.pods[known] == pod {
			values[i] = s.values[known]
			known++
		} else {
			values[i] = summarize(pod)
		}
	}
	s.pods, s.values = pods, values
	return values
}

// EachChange calls f for each pod that differs between two lists of one namespace's pods in order of name: with nil for old if only
// the new list has it, and with nil for cur if only the old one has. Pods are never modified, so comparing their addresses is enough.
func EachChange(old, cur []*corev1.Pod, f func(old, cur *corev1.Pod)) {
	for len(old) > 0 || len(cur) > 0 {
		switch {
		case len(old) > 0 && len(cur) > 0 && old[0] == cur[0]:
			old, cur = old[1:], cur[1:]
		case len(cur) == 0 || len(old) > 0 && old[0].Name < cur[0].Name:
			f(old[0], nil)
			old = old[1:]
		case len(old) == 0 || cur[0].Name < old[0].Name:
			f(nil, cur[0])
			cur = cur[1:]
		default:
			f(old[0], cur[0])
			old, cur = old[1:], cur[1:]
		}
	}
}
