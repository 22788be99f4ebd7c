package clusterautoscaler

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// The simulated expanders.
const (
	leastNodes = "least-nodes"
	leastWaste = "least-waste"
	mostPods   = "most-pods"
	byPriority = "priority"
	atRandom   = "random"
)

// priorityConfigMap configures the priority expander (expander/priority).
const priorityConfigMap = "cluster-autoscaler-priority-expander"

// expand applies the expanders in turn, and breaks the remaining tie at random.
func (c *Controller) expand(options []option) option {
	for _, name := range c.settings.Expanders {
		switch name {
		case leastNodes:
			options = lowest(options, func(o option) float64 { return float64(o.nodes) })
		case leastWaste:
			options = lowest(options, func(o option) float64 { return -share(o.template, o.pods...) / float64(o.nodes) })
		case mostPods:
			options = lowest(options, func(o option) float64 { return -float64(len(o.pods)) })
		case byPriority:
			options = c.preferred(options)
		case atRandom:
			return options[c.draws.Int63n(0, int64(len(options)))]
		}
	}
	return options[c.draws.Int63n(0, int64(len(options)))]
}

// lowest returns the options with the lowest score.
func lowest(options []option, score func(option) float64) []option {
	least := score(slices.MinFunc(options, func(a, b option) int { return cmp.Compare(score(a), score(b)) }))
	return slices.DeleteFunc(slices.Clone(options), func(o option) bool { return score(o) > least })
}

// share adds up the fractions of a node's CPU and memory that pods request.
func share(n *autoscaler.Node, pods ...*autoscaler.Pod) float64 {
	var cpu, memory int64
	for _, p := range pods {
		cpu, memory = cpu+p.Request(corev1.ResourceCPU), memory+p.Request(corev1.ResourceMemory)
	}
	return float64(cpu)/float64(max(n.Status.Capacity.Cpu().MilliValue(), 1)) + float64(memory)/float64(max(n.Status.Capacity.Memory().Value(), 1))
}

func (c *Controller) watchPriorities() {
	if slices.Contains(c.settings.Expanders, byPriority) {
		only := fields.OneTermEqualSelector("metadata.name", priorityConfigMap)
		c.priorities = c.Informers.For(api.ConfigMaps, client.Options{Namespace: metav1.NamespaceSystem, FieldSelector: only})
	}
}

// preferred returns the options of the highest priority. Without a valid ConfigMap that matches one of them, it returns all.
func (c *Controller) preferred(options []option) []option {
	o, ok := c.priorities.Get(metav1.NamespaceSystem, priorityConfigMap)
	if !ok {
		return options
	}
	levels, err := parsePriorities(o.(*corev1.ConfigMap).Data["priorities"])
	if err != nil {
		c.Eventf(o, corev1.EventTypeWarning, "PriorityConfigMapInvalid", "The priority expander ignores its configuration: %v", err)
		return options
	}
	for _, patterns := range levels {
		matching := slices.DeleteFunc(slices.Clone(options), func(o option) bool {
			return !slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(o.template.Group.Name()) })
		})
		if len(matching) > 0 {
			return matching
		}
	}
	c.Eventf(o, corev1.EventTypeWarning, "PriorityConfigMapNoGroupMatched", "No priority matches a group that could grow, such as %s", options[0].template.Group.Name())
	return options
}

// parsePriorities returns the patterns of each priority, the highest first. As upstream, it leaves out priorities below -1.
func parsePriorities(text string) (levels [][]*regexp.Regexp, err error) {
	if text == "" {
		return nil, errors.New("the key priorities is missing or empty")
	}
	var given map[int][]string
	if err := yaml.Unmarshal([]byte(text), &given); err != nil {
		return nil, err
	}
	for _, priority := range slices.Backward(slices.Sorted(maps.Keys(given))) {
		patterns := make([]*regexp.Regexp, len(given[priority]))
		for i, pattern := range given[priority] {
			if patterns[i], err = regexp.Compile(pattern); err != nil {
				return nil, err
			}
		}
		if priority >= -1 {
			levels = append(levels, patterns)
		}
	}
	return levels, nil
}
