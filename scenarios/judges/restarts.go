package judges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	codeCeased    reports.Code = "restarts-ceased"
	codeUndecided reports.Code = "restarts-not-judged"
)

// RestartsJudge finds containers and pods that keep dying without an injected cause, however slowly, and however ready they are now.
//
// Deaths have ceased once the next attempt has lived twice as long as the longest one that died.
type RestartsJudge struct {
	Record *health.Record
	// Patience is the time up to which repeated deaths may be those of a start-up. The run does not wait for later ones to cease.
	Patience sim.Time
	// Excused reports whether a pod is accepted as unready, or is reported by others. Warning returns the last warning about a pod, or "".
	// Only Report calls them.
	Excused func(*health.Workload, *corev1.Pod) bool
	Warning func(*corev1.Pod) string
}

// Observe does nothing: the record has what the judge needs.
func (RestartsJudge) Observe(*cluster.Commit) {}

func (j RestartsJudge) isOpen(s *health.Series) bool {
	return j.Record.Now() < s.CeasesAt() && len(s.Affected()) > 0
}

func (j RestartsJudge) all() (all []*health.Series) {
	for _, w := range j.Record.Troubled() {
		all = append(all, w.Series...)
	}
	return all
}

// KeepsDying reports whether any deaths repeat and have not ceased.
func (j RestartsJudge) KeepsDying() bool {
	return slices.ContainsFunc(j.all(), func(s *health.Series) bool { return s.Repeated && j.isOpen(s) })
}

// Pending waits until deaths have ceased, or have gone on for too long.
func (j RestartsJudge) Pending(a *Agenda) {
	for _, s := range j.all() {
		if (!s.Repeated || s.At <= j.Patience) && j.isOpen(s) {
			a.Watch(s.CeasesAt(), "pod %s or one like it ends again", api.KeyOf(s.Pod))
		}
	}
}

// Report returns a finding for each series that repeats and has not ceased, and notes about the others.
func (j RestartsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, s := range j.all() {
		switch open := j.isOpen(s); {
		case open && s.Repeated:
			if pods := slices.DeleteFunc(s.Affected(), func(pod *corev1.Pod) bool { return j.Excused(s.Workload, pod) }); len(pods) > 0 {
				findings = append(findings, j.finding(s, pods))
			}
		case open:
			notes = append(notes, j.note(s, reports.Skipped, codeUndecided, "the run ended too soon to tell whether that repeats"))
		case s.Repeated || s.Last.Container != "":
			notes = append(notes, j.note(s, reports.Remark, codeCeased, "that has ceased"))
		}
	}
	return findings, notes
}

func (j RestartsJudge) finding(s *health.Series, pods []*corev1.Pod) reports.Finding {
	if s.Last.Container == "" {
		return reports.Finding{
			Code: reports.CodeNotReady, Reason: "PodsKeepEnding", Objects: []reports.Ref{s.Workload.Ref}, Object: refs.Title(s.Workload.Ref),
			Message: fmt.Sprintf("its pods end again and again and are replaced: %d so far, the last one %v before the run's end; %s",
				s.Count, j.Record.Now().Sub(s.At).Round(time.Second), j.lastDeath(s)),
		}
	}
	f := reports.Finding{
		Code: reports.CodeNotReady, Reason: health.ReasonOf(s.Last), Object: refs.Title(refs.Of(pods[0])),
		Message: DescribeDeath(s),
	}
	for _, pod := range pods {
		f.Objects = append(f.Objects, refs.Of(pod))
	}
	if len(pods) > 1 {
		f.Object += fmt.Sprintf(" and %d more", len(pods)-1)
	}
	return f
}

// DescribeDeath is the message about a container that keeps dying.
func DescribeDeath(s *health.Series) string {
	return fmt.Sprintf("container %s %s, again and again (%s, %d times so far)", s.Last.Container, health.Describe(s.Last), health.ReasonOf(s.Last), s.Count)
}

func (j RestartsJudge) note(s *health.Series, kind reports.NoteKind, code reports.Code, outcome string) reports.Note {
	ref := s.Workload.Ref
	return reports.Note{
		Kind: kind, Code: code, Subject: strings.TrimSpace(ref.String() + " " + s.Last.Container), Objects: []reports.Ref{ref},
		Message: fmt.Sprintf("%s: %s (seen %s); %s", refs.Title(ref), j.lastDeath(s), units.Count(s.Count, "time"), outcome),
	}
}

func (j RestartsJudge) lastDeath(s *health.Series) string {
	if s.Last.Container != "" {
		return "container " + s.Last.Container + " " + health.Describe(s.Last)
	}
	status := &s.Pod.Status
	return cmp.Or(j.Warning(s.Pod), cmp.Or(status.Reason, string(status.Phase))+": "+status.Message)
}
