package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
)

const (
	// sameOutage is the time within which nodes that become NotReady are told together. Kubelets report every ten seconds.
	sameOutage = 15 * time.Second
	// maxNamedNodes is how many nodes of an outage are named.
	maxNamedNodes = 12
)

// outages records when nodes cease to be ready. A fault can take down nodes that it does not name, such as those whose kubelets are
// connected to an API server that is cut off.
type outages struct {
	cluster *cluster.Cluster
	all     []outage
}

// outage is a set of nodes that became NotReady at about the same time.
type outage struct {
	at    time.Duration
	nodes []string
	// running are those whose machine was up at that time.
	running []string
}

func followOutages(run *scenarios.Execution) *outages {
	o := &outages{cluster: run.Cluster()}
	o.cluster.Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			before, _ := change.Old.(*corev1.Node)
			after, _ := change.New.(*corev1.Node)
			if before != nil && after != nil && api.IsNodeReady(before) && !api.IsNodeReady(after) {
				o.add(after.Name, run.Now())
			}
		}
	})
	return o
}

func (o *outages) add(node string, at time.Duration) {
	if len(o.all) == 0 || at > o.all[len(o.all)-1].at+sameOutage {
		o.all = append(o.all, outage{at: at})
	}
	last := &o.all[len(o.all)-1]
	if slices.Contains(last.nodes, node) {
		return
	}
	last.nodes = append(last.nodes, node)
	if n := o.cluster.Node(node); n != nil && n.Up() {
		last.running = append(last.running, node)
	}
}

// events returns the outages as events of a story.
func (o *outages) events() (all []story.Event) {
	for _, out := range o.all {
		text := fmt.Sprintf("NotReady: %s (%s)", listNodes(out.nodes), units.Count(len(out.nodes), "node"))
		switch len(out.running) {
		case 0:
		case len(out.nodes):
			text += ", although the machines run"
		default:
			text += ", although the machines of " + listNodes(out.running) + " run"
		}
		all = append(all, story.Event{At: out.at, Text: text, Key: true})
	}
	return all
}

func listNodes(names []string) string {
	names = slices.Sorted(slices.Values(names))
	if more := len(names) - maxNamedNodes; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamedNodes], ", "), more)
	}
	return strings.Join(names, ", ")
}
