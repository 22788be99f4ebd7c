package drill

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	commands "github.com/fauxkube/fauxkube/scenarios/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// nodeDrain is a kubectl drain that lasts until it is done or the cluster has come to rest. As a step it would need a fixed timeout,
// and its failure would end the run before the evicted pods are replaced.
type nodeDrain struct {
	node     string
	progress commands.Progress
	done     bool
	err      error
}

func startDrain(c *cluster.Cluster, node string) *nodeDrain {
	d := &nodeDrain{node: node}
	c.Operator().Go("drain", func(t *sim.Task) {
		command, err := commands.ParseWords([]string{"drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--force"}, commands.Files{})
		if err == nil {
			_, err = command.Run(t, c.Kubectl(), &d.progress)
		}
		d.done, d.err = true, err
	})
	return d
}

// findings says if the drain has failed or is still waiting.
func (d *nodeDrain) findings() []reports.Finding {
	if d == nil || d.done && d.err == nil {
		return nil
	}
	why := d.progress.Pending()
	if d.err != nil {
		why = d.err.Error()
	}
	reason, objects := d.progress.Problem(d.err)
	return []reports.Finding{{
		Source: reports.SourceStep, Code: reports.CodeStepFailed, Subject: trialStep, Object: "step " + trialStep, Reason: reason, Objects: objects,
		Message: "kubectl drain " + d.node + " did not finish: " + why,
	}}
}
