package cluster

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

// Bugs lists the bugs that can be planted in the cluster's components, those of the store first.
func Bugs() (all []failpoints.Bug) {
	for _, b := range slices.Concat(etcd.Bugs(), etcd.ClientBugs()) {
		issue := b.Issue
		if issue != "" {
			issue = "etcd " + issue
		}
		all = append(all, failpoints.Bug{Name: b.Name, Issue: issue, What: b.What})
	}
	return slices.Concat(all, apiserver.Bugs(), client.Bugs(), scheduler.Bugs(), controller.Bugs(), kubelet.Bugs())
}

// IsInModel reports whether a planted bug, a rare event or a failpoint is in code that a real program of a component replaces.
func IsInModel(name string, c foreign.Component) bool {
	if site := failpoints.Find(name); site != nil && site.Program != "" {
		return site.Program == c.Program()
	}
	has := func(bugs []failpoints.Bug) bool {
		return slices.ContainsFunc(bugs, func(b failpoints.Bug) bool { return b.Name == name })
	}
	if c == foreign.Scheduler {
		return has(client.Bugs()) || strings.HasPrefix(name, "scheduler/")
	}
	return has(client.Bugs()) || has(controller.Bugs()) || strings.HasPrefix(name, "client/")
}
