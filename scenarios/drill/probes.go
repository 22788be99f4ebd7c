package drill

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// A simulated container passes a probe of any port, so a run cannot show that a change has given a probe the wrong one.

// judgeProbes marks the workloads with such probes as not judged, unless their real program has answered the probe.
func (d *drill) judgeProbes(before []api.Object, c *cluster.Cluster) {
	for _, probe := range lint.Between(before, lint.Stored(c.Store())).StrayProbes() {
		if _, started := c.Containers().ProgramPorts(probe.Image); !started {
			d.doubtProbe(probe)
		}
	}
}

func (d *drill) doubtProbe(probe lint.StrayProbe) {
	if d.result.Diff == nil {
		return
	}
	why := "which it does not declare"
	if probe.ServedPort != 0 {
		why = fmt.Sprintf("but its Service has moved to port %d", probe.ServedPort)
	}
	for _, row := range diff.Rows(d.result.Diff, probe.Workload) {
		row.NotJudged = fmt.Sprintf("its %s uses port %d, %s; check that it listens on %[2]d", probe.Field, probe.Port, why)
	}
}
