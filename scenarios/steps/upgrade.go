package steps

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
	"github.com/fauxkube/fauxkube/sim"
)

// PoolUpgrade replaces the nodes of a pool by new ones, which are called surge-1, surge-2 and so on. If disruption budgets block it,
// it deletes their pods, and fails after the last node.
type PoolUpgrade struct {
	Pool  string `json:"pool" jsonschema_description:"The name of the pool."`
	Surge int    `json:"surge,omitempty" jsonschema:"minimum=1,maximum=200000" jsonschema_description:"The number of nodes that are replaced at a time. Default: 1."`
}

// poolUpgrade is the operation of a PoolUpgrade.
type poolUpgrade PoolUpgrade

func (u poolUpgrade) check(p *Preparation, s *Planned) error {
	var names []string
	for _, pool := range p.Cluster.NodePools {
		names = append(names, pool.Name)
	}
	for _, earlier := range p.Steps {
		if added, ok := earlier.Operation.(addition); ok {
			names = append(names, added.Name)
		}
	}
	if u.Surge < 0 {
		return p.Problem(s.Line, s.Field+".nodes.upgrade.surge", errors.New("want at least 1"))
	}
	if !slices.Contains(names, u.Pool) && !p.HasKarpenterObjects() {
		return p.Problem(s.Line, s.Field+".nodes.upgrade.pool",
			fmt.Errorf("no pool is called %q; there are %s", u.Pool, format.Abridge(names)))
	}
	return nil
}

// upgrades reports whether one of the steps so far replaces nodes.
func (p *Preparation) upgrades() bool {
	return slices.ContainsFunc(p.Steps, func(s *Planned) bool { _, ok := s.Operation.(poolUpgrade); return ok })
}

func (u poolUpgrade) String() string { return "upgrade the pool " + u.Pool }

func (poolUpgrade) Disturbs() bool { return true }

func (u poolUpgrade) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	nodes := upgrade.Nodes(r.Cluster(), u.Pool)
	if len(nodes) == 0 {
		return "", fmt.Errorf("the pool %s has no nodes", u.Pool)
	}
	for _, name := range nodes {
		if m := r.Cluster().Node(name).Machine(); m == nil || slices.Contains(r.Cluster().ControlPlane(), m) {
			return "", fmt.Errorf("the node %s cannot be replaced: it hosts the control plane, or KWOK simulates it", name)
		}
	}
	work := &upgrade.Upgrade{Cluster: r.Cluster(), Pool: u.Pool, Surge: u.Surge, BudgetsOnly: true}
	work.Added = func(names []string) {
		r.Changes().ChangesMachines(names...)
		r.Tracker().WatchMachines()
	}
	var err error
	if run := func() { err = work.Run(t) }; s.Within == 0 {
		run()
	} else if !t.Within(s.Within.Duration(), run) {
		err = fmt.Errorf("did not end within %v", s.Within)
	}
	var blocks []string
	for _, b := range work.Blocks {
		s.Touched = append(s.Touched, refs.Of(b.Budgets[0]))
		blocks = append(blocks, fmt.Sprintf("the PodDisruptionBudget %s blocked the drain of %s: %s", api.KeyOf(b.Budgets[0]), b.Pod.Spec.NodeName, b.Reason()))
	}
	if err == nil && len(blocks) > 0 {
		err = errors.New(strings.Join(slices.Compact(blocks), "; "))
	}
	return "replaced " + units.Count(len(work.Replaced), "node"), err
}
