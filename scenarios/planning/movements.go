package planning

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Codes of the notes about a run of an imported cluster.
const (
	codeLeftAlone reports.Code = "left-alone"
	codePreempted reports.Code = "imported-pods-preempted"
)

// Movements counts what happens to the pods and nodes of an imported cluster, other than the pods of Jobs.
type Movements struct {
	Plan *Plan
	// begun is set by the first commit, which has the imported objects.
	begun                    bool
	created, deleted         []reports.Ref
	nodesAdded, nodesRemoved int
	// preempted are the pods of the dump that the scheduler has deleted for others.
	preempted []reports.Ref
}

// Commit is called at each commit.
func (m *Movements) Commit(c *cluster.Commit) {
	if m.Plan.Imported == nil || !m.begun {
		m.begun = true
		return
	}
	for i := range c.Changes {
		change := &c.Changes[i]
		if pod, ok := change.Old.(*corev1.Pod); ok && change.New == nil && m.wasPreempted(pod) {
			m.preempted = append(m.preempted, refs.Of(pod))
		}
		if change.Old != nil && change.New != nil || !m.Plan.IsLeftAlone() {
			continue
		}
		switch pod, _ := change.New.(*corev1.Pod); {
		case change.Resource == api.Nodes && change.Old == nil:
			m.nodesAdded++
		case change.Resource == api.Nodes:
			m.nodesRemoved++
		case change.Resource != api.Pods:
		case pod != nil && !isOfJob(pod):
			m.created = append(m.created, refs.Of(pod))
		case pod == nil && !isOfJob(change.Old):
			m.deleted = append(m.deleted, refs.Of(change.Old))
		}
	}
}

// wasPreempted reports whether the scheduler has made a pod of the dump go.
func (m *Movements) wasPreempted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == corev1.PodReasonPreemptionByScheduler && m.Plan.Imported.Baseline.Original(pod.UID) != nil
}

// Notes returns the notes about the dump, and says what has changed in a cluster that was left alone.
func (m *Movements) Notes(started bool) []reports.Note {
	from := m.Plan.Imported
	if from == nil {
		return nil
	}
	var notes []reports.Note
	if pods := m.preempted; len(pods) > 0 && from.Replay == nil {
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: codePreempted, Objects: pods,
			Message: fmt.Sprintf("the scheduler preempted %s of the dump: %s", units.Count(len(pods), "pod"), format.Abridge(keysOf(pods))),
		})
	}
	if missing := from.RolesNotDumped; m.Plan.AsksPermissions && len(missing) > 0 {
		notes = append(notes, reports.Note{
			Kind: reports.Skipped, Code: "roles-not-dumped",
			Message: "can() does not see all permissions that users have in the real cluster, because the dump lacks " + strings.Join(missing, ", "),
		})
	}
	notes = append(notes, from.Notes...)
	if start := m.Plan.Scenario.Spec.StartTime; !start.IsZero() && !start.Equal(from.Time) {
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: steps.CodeClockSet,
			Message: fmt.Sprintf("spec.startTime is not the time of the dump, %s: the ages of its objects and the schedules of its CronJobs are off", from.Time.Format(time.RFC3339)),
		})
	}
	if m.Plan.IsLeftAlone() && started {
		notes = append(notes, m.note())
	}
	return notes
}

func (m *Movements) note() reports.Note {
	var parts []string
	for _, pods := range []struct {
		verb string
		all  []reports.Ref
	}{{"created", m.created}, {"deleted", m.deleted}} {
		if names := keysOf(pods.all); len(names) > 0 {
			parts = append(parts, fmt.Sprintf("%s %s (%s)", pods.verb, units.Count(len(names), "pod"), format.Abridge(names)))
		}
	}
	if m.nodesAdded > 0 {
		parts = append(parts, "added "+units.Count(m.nodesAdded, "node"))
	}
	if m.nodesRemoved > 0 {
		parts = append(parts, "removed "+units.Count(m.nodesRemoved, "node"))
	}
	n := reports.Note{Kind: reports.Remark, Code: codeLeftAlone, Subject: "unchanged", Message: "left alone, the cluster created and deleted no node and no pod, other than those of Jobs"}
	if len(parts) > 0 {
		n.Subject, n.Objects, n.Message = "changed", refs.Distinct(slices.Concat(m.created, m.deleted)), "left alone, the cluster "+strings.Join(parts, ", ")
	}
	return n
}

func isOfJob(pod api.Object) bool {
	owner := api.ControllerOf(api.Meta(pod))
	return owner != nil && owner.Kind == api.Jobs.Kind
}

func keysOf(objects []reports.Ref) (keys []string) {
	for _, ref := range objects {
		keys = append(keys, api.Key(ref.Namespace, ref.Name))
	}
	return keys
}
