package judges

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// AllWorkloads is the pattern for all workloads.
const AllWorkloads = "*/*/*"

// The reasons of findings. They are named like the trials of a drill.
const (
	reasonRollOut reports.Reason = "RollOut"
	reasonDrain   reports.Reason = "Drain"
)

const codeUnjudged reports.Code = "serving-unjudged"

// CodeExcused is the code of the note about an outage that is no finding.
const CodeExcused reports.Code = "outage-excused"

// Excuse follows the names of workloads in that note.
const Excuse = "lost all replicas or a needed majority; that does not count, because no workable strategy or disruption budget would have avoided it"

// CheckServingPattern refuses a malformed entry of spec.keepServing.
func CheckServingPattern(text string) error {
	parts := strings.Split(text, "/")
	if _, err := path.Match(text, ""); err != nil || len(parts) != 3 || slices.Contains(parts, "") || text != strings.ToLower(text) {
		return fmt.Errorf("%q: want kind/namespace/name in lower case, such as deployment/default/web or %s", text, AllWorkloads)
	}
	return nil
}

func matches(pattern string, ref reports.Ref) bool {
	matched, _ := path.Match(pattern, ref.String()) // CheckServingPattern has accepted it.
	return matched
}

// ServingJudge judges spec.keepServing. A workload of several replicas fails if it loses all of them, or a majority that it needs, and
// would not have if roll-outs and drains had taken one replica at a time, or if a Deployment that can surge had done so.
//
// What faults take is not held against it. Placement is left to drills: after a drain or a cordon, even well-spread replicas share nodes.
// It follows each workload from the moment at which all its replicas first serve.
type ServingJudge struct {
	Run
	Passive
	// OnOutage is called when the first outage of a workload begins.
	OnOutage func(reports.Ref)

	byRef map[reports.Ref]*workload
	// judged are the workloads that have had all replicas, and unmetered those of them that wait for a meter.
	judged, unmetered []*workload
}

// Subscribe starts the judge. It does nothing without spec.keepServing.
func (j *ServingJudge) Subscribe() {
	if len(j.Scenario.Spec.KeepServing) == 0 {
		return
	}
	j.byRef = map[reports.Ref]*workload{}
	record := health.Of(j.Cluster)
	for _, w := range record.Replicated() {
		j.changed(w, nil)
	}
	record.OnChange(j.changed)
	j.Cluster.Store().OnCommit(j.commit)
}

func (j *ServingJudge) changed(known *health.Workload, p *health.Replica) {
	w := j.byRef[known.Ref]
	if w == nil {
		if known.Desired == 0 || !slices.ContainsFunc(j.Scenario.Spec.KeepServing, func(pattern string) bool { return matches(pattern, known.Ref) }) {
			return
		}
		w = &workload{Workload: known, size: known.Desired, roomCanGrow: j.Scenario.DefaultNodes || j.Cluster.Fleet() != nil}
		j.byRef[known.Ref] = w
	}
	if p != nil && p.Serves {
		w.regain()
	}
	j.Simulation.World().After(0, func() { j.look(w) }) // By then, commit has seen who deleted the pod.
}

// commit looks for ready pods whose deletion begins.
func (j *ServingJudge) commit(c cluster.Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		pod, isPod := change.Old.(*corev1.Pod)
		if !isPod || pod.DeletionTimestamp != nil || !api.IsPodReady(pod) || change.New != nil && change.New.GetDeletionTimestamp() == nil {
			continue
		}
		if w := j.byRef[health.OwnerOf(j.Cluster.Store(), pod).Ref]; w != nil && w.needed > 0 {
			w.lose(j.Cluster.Store(), pod, c.Author)
		}
	}
}

func (j *ServingJudge) look(w *workload) {
	if w.needed == 0 {
		if w.begin(j.Cluster.Store()) {
			j.judged = append(j.judged, w)
			j.startMeter(w)
		}
		return
	}
	w.followScaling(j.Cluster.Store())
	down := w.size >= 2 && w.Serving < w.needed
	w.wasDown = w.wasDown || down
	if w.outage == nil && down && w.Serving+w.excess >= w.needed {
		w.outage = &outage{
			from: j.Simulation.Now(), revision: j.Cluster.Store().Revision(), reason: w.reason,
			size: w.size, lowest: w.Serving, lostBefore: w.lostRequests(),
		}
		j.OnOutage(w.Ref)
	}
	if o := w.outage; o != nil && !o.over {
		o.update(w, j.Simulation.Now())
		o.over = !down
	}
}

// startMeter counts a workload's requests after a second, in which its endpoints are published. Workloads of that second share the meter.
func (j *ServingJudge) startMeter(w *workload) {
	if j.unmetered = append(j.unmetered, w); len(j.unmetered) > 1 {
		return
	}
	j.Simulation.World().After(time.Second, func() {
		entries := clients.Survey(j.Cluster)
		meter := entries.Watch(j.Cluster)
		for _, w := range j.unmetered {
			w.meter = meter
		}
		for _, w := range j.judged {
			for _, d := range entries.Dependencies {
				if slices.Equal(d.Servers, []reports.Ref{w.Ref}) {
					w.provides = d.String()
				}
			}
		}
		j.unmetered = nil
	})
}

// Report implements Judge. It returns the first outage of each workload, with the time at which that began.
func (j *ServingJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, w := range j.judged {
		if o := w.outage; o != nil {
			if !o.over {
				o.update(w, j.Simulation.Now())
			}
			f := o.finding(w)
			f.At = j.Seconds(o.from)
			findings = append(findings, f)
		} else if w.wasDown {
			notes = append(notes, reports.Note{Kind: reports.Remark, Code: CodeExcused, Subject: w.Ref.String(), Message: w.Ref.String() + " " + Excuse})
		}
	}
	for _, pattern := range j.Scenario.Spec.KeepServing {
		if !slices.ContainsFunc(j.judged, func(w *workload) bool { return matches(pattern, w.Ref) }) {
			notes = append(notes, listNote(reports.Skipped, codeUnjudged,
				"not checked: no workload with several ready replicas matches ", []string{pattern}))
		}
	}
	return findings, notes
}
