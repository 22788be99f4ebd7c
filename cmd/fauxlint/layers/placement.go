package layers

import "slices"

// schedulingHelpers has upstream's parts of the answer to "may this pod run on this node?".
const schedulingHelpers = "k8s.io/component-helpers/scheduling"

// usersOfHelpers ask another question: which nodes get the pod of a DaemonSet, or form the pool of a job.
var usersOfHelpers = []string{
	"scenarios/benchmark/clusterloader", "scenarios/judges", "scenarios/dump/twin",
	"scenarios/inputs/jobs", "scenarios/steps/replay",
}

// placementVerdict says why from may not import a package of another module, or nothing.
func placementVerdict(from, to string, test bool) string {
	mustAsk := allowed([]string{"cmd", "scenarios", "cluster/autoscaler"}, from) && !slices.Contains(usersOfHelpers, from)
	if mustAsk && !test && within(to, schedulingHelpers) {
		return "package cluster/api/nodefit decides where a pod may run"
	}
	return ""
}
