package cluster

import (
	"fmt"

	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ArmFailpoint arms one of failpoints.Sites with terms such as 2*off->1*return("crash").
//
// Work that has waited at a site continues with what it knew before. The checks therefore treat its process like one whose watches are late.
func ArmFailpoint(c *Cluster, name, terms string) (*failpoints.Arming, error) {
	site := failpoints.Find(name)
	if site == nil {
		return nil, fmt.Errorf("there is no failpoint %q", name)
	}
	if p := c.containers.Program(site.Program); p != nil {
		return nil, OnlyModel("the failpoint "+name, p.Component)
	}
	parsed, err := site.Parse(terms)
	if err != nil {
		return nil, fmt.Errorf("failpoint %s: %w", name, err)
	}
	a := parsed.Arm(c.simulation)
	if !c.topology.ControlPlane.StoreOnly {
		a.OnHold = func(p *host.Process) func() { return c.store.checks.BlindProcess(p, nil) }
	}
	return a, nil
}
