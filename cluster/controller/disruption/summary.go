package disruption

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
)

// summary is what a sync needs to know about most pods.
type summary struct {
	controller types.UID // "" if it has none
	serving    bool
}

func summarize(pod *corev1.Pod) summary {
	s := summary{serving: pod.DeletionTimestamp == nil && api.IsPodReady(pod)}
	if ref := api.ControllerOf(&pod.ObjectMeta); ref != nil {
		s.controller = ref.UID
	}
	return s
}

// selection is the pods of a budget, in order of name.
type selection struct {
	pods      []*corev1.Pod
	summaries []summary
}

// summariesByBudget keeps the summaries of each budget's pods between syncs.
type summariesByBudget map[string]*controller.Summaries[summary]

func (b summariesByBudget) selectionOf(key string, pods []*corev1.Pod) selection {
	if b[key] == nil {
		b[key] = &controller.Summaries[summary]{}
	}
	return selection{pods: pods, summaries: b[key].Of(pods, summarize)}
}

// named returns the pods with some names, which must be in order.
func (s selection) named(names []string) (found []*corev1.Pod) {
	for _, name := range names {
		if at, exists := slices.BinarySearchFunc(s.pods, name, compareName); exists {
			found = append(found, s.pods[at])
		}
	}
	return found
}

func (s selection) serving() (count int32) {
	for _, pod := range s.summaries {
		if pod.serving {
			count++
		}
	}
	return count
}

// representatives returns the pods without a controller, and the first of each series of pods with the same.
func (s selection) representatives() (found []*corev1.Pod) {
	for i, pod := range s.summaries {
		if pod.controller == "" || i == 0 || pod.controller != s.summaries[i-1].controller {
			found = append(found, s.pods[i])
		}
	}
	return found
}

func compareName(pod *corev1.Pod, name string) int { return strings.Compare(pod.Name, name) }
