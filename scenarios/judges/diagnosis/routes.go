package diagnosis

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

// unroutedNodes finds nodes whose pods cannot be reached from other machines, because the cloud has no route to them. No object says so:
// the pods are ready, and their Services have endpoints.
func unroutedNodes(t *desired.Tracker, tolerated *judges.Tolerated) []reports.Finding {
	nodes := slices.DeleteFunc(t.Cluster.PodNetwork().Unroutable(), func(name string) bool {
		o, ok := t.Cluster.Store().Get(api.Nodes, name)
		return !ok || tolerated.Excuses(o)
	})
	if len(nodes) == 0 {
		return nil
	}
	var objects []reports.Ref
	for _, name := range nodes {
		objects = append(objects, refs.To(api.Nodes, name))
	}
	return []reports.Finding{{Code: reports.CodeNoRoute, Objects: objects, Object: "cloud", Message: fmt.Sprintf("it has no route to the pods on %s, so that other machines cannot reach them: "+
		"the controller manager creates routes with its node-route-controller; configure-cloud-routes=false is for networks that need none", format.Abridge(nodes))}}
}
