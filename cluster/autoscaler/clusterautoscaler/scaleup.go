package clusterautoscaler

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// podBuffer delays a scale-up while all pending pods are younger, since more are likely to follow (unschedulablePodTimeBuffer).
const podBuffer = 2 * time.Second

// option is a way to help pending pods: new nodes of one group.
type option struct {
	template *autoscaler.Node
	nodes    int
	pods     []*autoscaler.Pod
}

// expanders score options. The lowest score wins.
var expanders = map[string]func(option) float64{
	"random":      func(option) float64 { return 0 },
	"most-pods":   func(o option) float64 { return -float64(len(o.pods)) },
	"least-nodes": func(o option) float64 { return float64(o.nodes) },
	"least-waste": func(o option) float64 { return -share(o.template, o.pods...) / float64(o.nodes) },
}

// share adds up the fractions of a node's CPU and memory that pods request.
func share(n *autoscaler.Node, pods ...*autoscaler.Pod) float64 {
	var cpu, memory int64
	for _, p := range pods {
		cpu, memory = cpu+p.Request(corev1.ResourceCPU), memory+p.Request(corev1.ResourceMemory)
	}
	return float64(cpu)/float64(max(n.Status.Capacity.Cpu().MilliValue(), 1)) + float64(memory)/float64(max(n.Status.Capacity.Memory().Value(), 1))
}

// unschedulable places pods on existing and upcoming nodes, and returns those that need new ones.
func (c *Controller) unschedulable(s *autoscaler.Snapshot) []*autoscaler.Pod {
	pods := slices.Concat(s.Pending, s.Displaced)
	slices.SortStableFunc(pods, func(a, b *autoscaler.Pod) int {
		return cmp.Compare(api.Deref(b.Spec.Priority, 0), api.Deref(a.Spec.Priority, 0))
	})
	return slices.DeleteFunc(pods, func(p *autoscaler.Pod) bool {
		return c.expendable(p) || s.Place(s.Fit(p, false), 0, len(s.Nodes)) != nil || c.waits(p.CreationTimestamp.Add(c.scaleUpDelay(p)))
	})
}

// scaleUpDelay returns how old a pod must be to get a node. Its annotation can only lengthen that, and is ignored if it is not a
// duration (filterOutYoungPods).
func (c *Controller) scaleUpDelay(p *autoscaler.Pod) time.Duration {
	if delay, err := time.ParseDuration(p.Annotations[podScaleUpDelay]); err == nil {
		return max(delay, c.settings.NewPodScaleUpDelay)
	}
	return c.settings.NewPodScaleUpDelay
}

// scaleUp grows one pool. It reports whether it has tried that, or is about to.
func (c *Controller) scaleUp(s *autoscaler.Snapshot, pods []*autoscaler.Pod) bool {
	if !slices.ContainsFunc(pods, func(p *autoscaler.Pod) bool { return !c.waits(p.CreationTimestamp.Add(podBuffer)) }) {
		return len(pods) > 0
	}
	room := cmp.Or(c.settings.MaxNodesTotal, math.MaxInt32) - len(s.Nodes)
	if room <= 0 {
		c.Eventf(status, corev1.EventTypeWarning, "MaxNodesTotalReached", "Max total nodes in cluster reached: %d", c.settings.MaxNodesTotal)
		return false
	}
	options := c.options(s, pods, room)
	if len(options) == 0 {
		return false
	}
	best := c.expand(options)
	groups := []*fleet.Group{best.template.Group}
	for _, o := range options {
		if g := o.template.Group; c.settings.BalanceSimilarNodeGroups && g != groups[0] && g.Pool == groups[0].Pool && slices.Equal(o.pods, best.pods) {
			groups = append(groups, g)
		}
	}
	if grown := c.grow(groups, best.nodes); len(grown) > 0 {
		for _, p := range best.pods {
			c.Eventf(p.Pod, corev1.EventTypeNormal, "TriggeredScaleUp", "pod triggered scale-up: %v", grown)
		}
		c.coolDown(c.settings.DelayAfterAdd)
	}
	return true
}

// options estimates a scale-up for each group, and explains to the pods that no group can help why that is.
func (c *Controller) options(s *autoscaler.Snapshot, pods []*autoscaler.Pod, room int) (all []option) {
	var skipped []string
	reasons := map[*autoscaler.Pod][]string{}
	for _, g := range c.Fleet.Groups {
		switch {
		case g.Pool.Size() >= g.Pool.Max:
			skipped = append(skipped, "max node group size reached")
		case !healthy(slices.DeleteFunc(slices.Clone(s.Nodes), func(n *autoscaler.Node) bool { return n.Group != g })):
			skipped = append(skipped, "not ready for scale-up")
		case c.waits(c.backoffs[g].until):
			skipped = append(skipped, "in backoff after failed scale-up")
		default:
			if o := estimate(s.Clone(), g, pods, min(room, g.Pool.Max-g.Pool.Size()), reasons); o.nodes > 0 {
				all = append(all, o)
			}
		}
	}
	for _, p := range pods {
		if why := slices.Concat(skipped, reasons[p]); len(why) == len(c.Fleet.Groups) && len(all) == 0 {
			c.Eventf(p.Pod, corev1.EventTypeNormal, "NotTriggerScaleUp", "pod didn't trigger scale-up: %s", autoscaler.Summarize(why))
		}
	}
	return all
}

// estimate packs pods onto at most limit new nodes, first fit by decreasing size. It adds to reasons why pods don't fit.
func estimate(s *autoscaler.Snapshot, g *fleet.Group, pods []*autoscaler.Pod, limit int, reasons map[*autoscaler.Pod][]string) option {
	o, first := option{template: s.Template(g, "template")}, len(s.Nodes)
	pods = slices.Clone(pods)
	slices.SortStableFunc(pods, func(a, b *autoscaler.Pod) int { return cmp.Compare(share(o.template, b), share(o.template, a)) })
	for _, p := range pods {
		if fit := s.Fit(p, false); s.Place(fit, first, len(s.Nodes)) == nil {
			if why := fit.Obstacle(o.template); why != "" {
				reasons[p] = append(reasons[p], why)
				continue
			}
			if o.nodes == limit {
				continue
			}
			o.nodes++
			s.Nodes = append(s.Nodes, s.Template(g, fmt.Sprint("template/", o.nodes)).With(p))
		}
		o.pods = append(o.pods, p)
	}
	return o
}

// expand applies the expanders in turn, and breaks the remaining tie at random.
func (c *Controller) expand(options []option) option {
	for _, name := range c.settings.Expanders {
		score := expanders[name]
		lowest := score(slices.MinFunc(options, func(a, b option) int { return cmp.Compare(score(a), score(b)) }))
		options = slices.DeleteFunc(slices.Clone(options), func(o option) bool { return score(o) > lowest })
	}
	return options[c.draws.Int63n(0, int64(len(options)))]
}

// grow adds nodes to the smallest of the groups, and describes the groups that have grown.
func (c *Controller) grow(groups []*fleet.Group, nodes int) (grown []string) {
	added := map[*fleet.Group]int{}
	for range nodes {
		added[slices.MinFunc(groups, func(a, b *fleet.Group) int { return cmp.Compare(a.Size()+added[a], b.Size()+added[b]) })]++
	}
	for _, g := range groups {
		before := g.Size()
		for range added[g] {
			if _, err := c.Fleet.Launch(g); err != nil {
				c.Eventf(status, corev1.EventTypeWarning, "FailedToScaleUpGroup", "Scale-up failed for group %s: %v", g.Name(), err)
				c.backOff(g)
				break
			}
		}
		if g.Size() > before {
			c.Eventf(status, corev1.EventTypeNormal, "ScaledUpGroup", "Scale-up: group %s size set to %d instead of %d (max: %d)", g.Name(), g.Size(), before, g.Pool.Max)
			grown = append(grown, fmt.Sprintf("{%s %d->%d (max: %d)}", g.Name(), before, g.Size(), g.Pool.Max))
		}
	}
	return grown
}

// backoff keeps the autoscaler from a group that has failed.
type backoff struct {
	until  time.Time
	length time.Duration
}

func (c *Controller) backOff(g *fleet.Group) {
	b, now := c.backoffs[g], c.Clock()
	switch failed := b.until.Add(-b.length); {
	case now.Sub(failed) > backoffReset:
		b.length = c.settings.InitialBackoff
	case !now.Before(b.until):
		b.length = min(2*b.length, maxBackoff)
	}
	b.until = now.Add(b.length)
	c.backoffs[g] = b
	c.waits(b.until)
}
