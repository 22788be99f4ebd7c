package explain

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Concerned returns the names of the parts that a report should have because findings are about them.
func (e *Exhibits) Concerned(report *reports.Report) (names []string) {
	findings := report.Findings()
	for _, f := range findings[:min(len(findings), maxExplained)] {
		for _, o := range f.Objects[:min(len(f.Objects), maxObjects)] {
			names = append(names, nameOf(o))
		}
	}
	for i := range report.Traffic {
		for _, l := range report.Traffic[i].Losses {
			names = append(names, e.workloadOf(l.Pod))
		}
	}
	return names
}

// workloadOf returns the name of the workload that a pod belongs to, or "" if it has none.
func (e *Exhibits) workloadOf(key string) string {
	pod, exists := e.Store.Get(api.Pods, key)
	if !exists {
		return e.workloadOfRemoved[key]
	}
	return e.workload(pod)
}

// NoteRemovals remembers the workloads of the pods that a commit removes, because requests may have been lost at them.
func (e *Exhibits) NoteRemovals(c *cluster.Commit) {
	for i := range c.Changes {
		if change := &c.Changes[i]; change.Resource == api.Pods && change.New == nil && change.Old != nil {
			if e.workloadOfRemoved == nil {
				e.workloadOfRemoved = map[string]string{}
			}
			e.workloadOfRemoved[change.Key] = e.workload(change.Old)
		}
	}
}

func (e *Exhibits) workload(pod api.Object) string {
	if owner := health.OwnerOf(e.Store, pod); owner.Object != nil && owner.Object != pod {
		return nameOf(owner.Ref)
	}
	return ""
}

// nameOf returns the name of an object as findings and parts have it.
func nameOf(o reports.Ref) string {
	return strings.ToLower(o.Kind) + " " + api.Key(o.Namespace, o.Name)
}

// firstSentence shortens a message for display.
func firstSentence(text string) string {
	text, _, _ = strings.Cut(text, "\n")
	text, _, _ = strings.Cut(text, ". ")
	return strings.TrimSuffix(text, ".")
}
