package clusterautoscaler

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// total bounds the capacity of all nodes together, in multiples of a unit (resourcequotas).
type total struct {
	resource       corev1.ResourceName
	unit, min, max int64
}

func (t *total) addFlag(f *pflag.FlagSet, name, usage string) {
	settings.Value(f, name, "string", usage, func() string { return fmt.Sprintf("%d:%d", t.min, t.max) }, func(text string) error {
		from, to, _ := strings.Cut(text, ":")
		least, errLeast := strconv.ParseUint(from, 10, 32)
		most, errMost := strconv.ParseUint(to, 10, 32)
		if errors.Join(errLeast, errMost) != nil || least > most {
			return fmt.Errorf("want MIN:MAX, two whole numbers of which the first is not greater; got %q", text)
		}
		t.min, t.max = int64(least), int64(most)
		return nil
	})
}

func (t *total) of(nodes ...*autoscaler.Node) (sum int64) {
	for _, n := range nodes {
		capacity := n.Status.Capacity[t.resource]
		sum += capacity.Value()
	}
	return sum
}

// usage is the capacity of nodes for each of Settings.totals.
type usage [2]int64

func (s *Settings) usageOf(nodes ...*autoscaler.Node) usage {
	return usage{s.totals[0].of(nodes...), s.totals[1].of(nodes...)}
}

// affordable returns how many nodes like a template the maxima allow, and the resources that allow none.
func (s *Settings) affordable(used usage, template *autoscaler.Node) (nodes int, exceeded []string) {
	nodes = math.MaxInt32
	for i, t := range s.totals {
		if each := t.of(template); each > 0 {
			allowed := max(t.max*t.unit-used[i], 0) / each
			if nodes = int(min(int64(nodes), allowed)); allowed == 0 {
				exceeded = append(exceeded, string(t.resource))
			}
		}
	}
	return nodes, exceeded
}

// release returns the usage without a node, and whether that keeps the minima.
func (s *Settings) release(used usage, n *autoscaler.Node) (rest usage, ok bool) {
	for i, t := range s.totals {
		if used[i] -= t.of(n); t.min > 0 && used[i] < t.min*t.unit {
			return used, false
		}
	}
	return used, true
}
