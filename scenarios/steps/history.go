package steps

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/steps/playback"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// History is a step that plays the history of the scenario's dump. A scenario that lacks it gets it by default, after its own steps.
type History struct{}

// Field implements format.Action.
func (History) Field() string { return "history" }

// Description implements format.Action.
func (History) Description() string {
	return "Play the history of the dump in spec.cluster.from, from time 0 until its recording ends. Write {}."
}

// Validate implements format.Action.
func (History) Validate(func(field, format string, args ...any)) {}

// CodeClockSet is the code of the note that a run's clock differs from that of its dump.
const CodeClockSet reports.Code = "start-time-differs"

func (History) prepare(p *Preparation, s *Planned) (Operation, error) {
	problem := func(what string) error { return p.Problem(s.Line, s.Field+".history", errors.New(what)) }
	switch {
	case p.Dump == nil || p.Dump.Replay == nil:
		return nil, problem("want a dump with a history in spec.cluster.from or --cluster: see fauxkube help history")
	case slices.ContainsFunc(p.Steps, IsHistory):
		return nil, problem("an earlier step plays the history already")
	case s.At > 0 || s.After != (format.After{}) || len(s.Needs) > 0:
		return nil, problem("a history begins at time 0: remove at, after and needs")
	}
	s.Previous = nil
	h := &playedHistory{replay: p.Dump.Replay}
	if timeout := p.Scenario.Spec.Timeout.Duration(); timeout > 0 && timeout <= h.length() && !p.Scenario.TimeoutExtensible {
		return nil, p.Problem(0, "spec.timeout", fmt.Errorf("the dump's history lasts %v: want a longer timeout, none, or "+
			"spec.cluster.withoutHistory", h.length()))
	}
	return h, nil
}

// playedHistory is a history that is ready to run.
type playedHistory struct{ replay *twin.Replay }

func (h *playedHistory) length() time.Duration { return h.replay.Recording.End.Duration() }

func (*playedHistory) Disturbs() bool { return true }

func (h *playedHistory) String() string {
	changes := units.Count(len(h.replay.Recording.Changes), "recorded change")
	return fmt.Sprintf("replay %s in %s", changes, units.Seconds(h.length().Seconds()))
}

func (h *playedHistory) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	if late := r.Simulation().Now().Duration() - twin.Lead; late >= time.Second {
		s.Notes = append(s.Notes, reports.Note{Kind: reports.Remark, Code: CodeClockSet, Subject: s.ID, Message: fmt.Sprintf(
			"the cluster took longer to start than a replay allows for, so CronJobs start %v early", late.Round(time.Second))})
	}
	r.Prolong(h.length())
	r.Work().player.Run(t, historyRun{run: r})
	return "", nil
}

// historyRun implements playback.Listener. It tells the run what it would learn from a step for each change.
type historyRun struct{ run Run }

func (h historyRun) Announce(in time.Duration) {
	if traffic := h.run.Work().Traffic; traffic != nil {
		h.run.Simulation().World().After(in-requests.SettleTime, traffic.Disturb)
	}
}

func (h historyRun) Changes() {
	if traffic := h.run.Work().Traffic; traffic != nil {
		traffic.Disturb()
	}
}

func (h historyRun) Starts(node string) { h.run.Changes().ChangesMachines(node) }

func (h historyRun) Stops(node string) {
	h.run.Changes().ChangesMachines(node)
	h.run.Judge().FaultActed([]reports.Ref{refs.To(api.Nodes, node)}, h.run.Tracker().Quiet())
}

// FollowHistory prepares a cluster that has not booted for the step History, if the run has one.
func (w *Work) FollowHistory(c *cluster.Cluster) {
	i := slices.IndexFunc(w.steps, func(s *Step) bool { return IsHistory(s.Planned) })
	if i < 0 {
		return
	}
	w.History = history.NewObserver()
	w.player = playback.New(c, playback.Config{Model: w.plan.Dump.Model, PoolOf: w.plan.Builder.PoolOf, Observer: w.History})
}

// Recording returns the history that the run plays, or nil.
func (w *Work) Recording() *history.History {
	if w.player == nil {
		return nil
	}
	return w.plan.Dump.Replay.Recording
}

// NotReplayed counts what has happened in the recording and not in the run so far, sorted by the text.
func (w *Work) NotReplayed() []history.Omission {
	if w.player == nil {
		return nil
	}
	return w.player.NotReplayed()
}

// IsRecorded reports whether the run plays a history, and neither another step nor a program of the user's has written an object.
func (w *Work) IsRecorded(o api.Object) bool { return w.player != nil && w.player.IsRecorded(o) }

// MayBeUnfinished reports whether a recorded object is not judged at the end. If the scenario has disturbed the cluster itself, the
// workloads that were complete in the real cluster must be so again.
func (w *Work) MayBeUnfinished(o api.Object) bool {
	isOwn := func(s *Step) bool { return s.Disturbs() && !IsHistory(s.Planned) }
	return w.IsRecorded(o) && (!slices.ContainsFunc(w.steps, isOwn) || !w.player.WasComplete(o))
}

// LastOwnChange returns when the last step other than History has ended that changes the cluster, or 0.
func (w *Work) LastOwnChange() (ended sim.Time) {
	for _, s := range w.steps {
		if s.Disturbs() && !IsHistory(s.Planned) {
			ended = max(ended, s.Ended)
		}
	}
	return ended
}

// IsHistory reports whether a step plays a history.
func IsHistory(s *Planned) bool {
	_, is := s.Operation.(*playedHistory)
	return is
}

// failsNodes reports whether a step plays a history in which a node fails.
func failsNodes(s *Planned) bool {
	h, is := s.Operation.(*playedHistory)
	return is && slices.ContainsFunc(h.replay.Changes, func(c history.Change) bool { return c.Verb == history.Fail })
}
