package hunt

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// upstreamBug is a bug that Kubernetes v1.36 still has, and that a hunt can come across in any scenario.
type upstreamBug struct {
	// name is that of the library's scenario that shows it.
	name string
	// mark is the rare state in which it strikes, and isSymptom recognizes the findings that follow.
	mark      string
	isSymptom func(*Finding) bool
}

var upstreamBugs = []upstreamBug{
	{
		"stale-endpoints", "endpoint slices: a Service waits for over a minute because the informer was behind",
		func(f *Finding) bool { return f.reported().Guarantee == "endpoint-readiness" || f.Service != "" },
	},
	{
		"leaked-replicaset", "garbage collector: an update hides that an owner was deleted",
		func(found *Finding) bool {
			f := found.reported()
			return f.Guarantee == "gc-dependents" || f.Code == reports.CodeOrphaned && f.Reason == "OwnerGone"
		},
	},
}

// upstreamBugOf names the bug of Kubernetes that explains a finding in a run with some marks, or returns "".
func upstreamBugOf(f *Finding, marks []string) string {
	for _, b := range upstreamBugs {
		if slices.Contains(marks, b.mark) && b.isSymptom(f) {
			return b.name
		}
	}
	return ""
}
