package hunt

import (
	"slices"
	"strings"
)

// upstreamBug is a bug that Kubernetes v1.36 still has, and that a hunt can come across in any scenario.
type upstreamBug struct {
	// name is that of the library's scenario that shows it.
	name string
	// mark is the rare state in which it strikes, and symptoms are parts of the findings that follow.
	mark     string
	symptoms []string
}

var upstreamBugs = []upstreamBug{
	{
		"stale-endpoints", "endpoint slices: a Service waits for over a minute because the informer was behind",
		[]string{"an endpoint is ready only if its pod is", addressesOf},
	},
	{
		"leaked-replicaset", "garbage collector: an update hides that an owner was deleted",
		[]string{"the garbage collector deletes the dependents of deleted owners", "remains although its owner has gone"},
	},
}

// upstreamBugOf names the bug of Kubernetes that explains a finding in a run with some marks, or returns "".
func upstreamBugOf(f *Finding, marks []string) string {
	for _, b := range upstreamBugs {
		if slices.Contains(marks, b.mark) && slices.ContainsFunc(b.symptoms, func(s string) bool { return strings.Contains(f.What, s) }) {
			return b.name
		}
	}
	return ""
}
