package drill

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	commands "github.com/fauxkube/fauxkube/scenarios/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// cronJobWait is how long a drain may wait for the pod of a CronJob. A run does not wait for these, because they come and go for ever.
const cronJobWait = 5 * time.Minute

// drainTrial returns the trial that drains a node. Its step only marks the time: see nodeDrain.
func drainTrial(store *cluster.Store, node string) trial {
	t := trial{kind: drain, target: node, do: scenarios.Wait("true")}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", nil)) {
		if pod.Spec.NodeName == node {
			t.extra += longQuiet
		}
	}
	if len(store.List(api.CronJobs, "", nil)) > 0 {
		t.lasts = cronJobWait
	}
	return t
}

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
