package judges

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// WritesJudge judges whether controllers stop writing, and in which state they leave the cluster.
type WritesJudge struct {
	Passive
	Run
	// Patience is how long controllers may take to reach the end state.
	Patience time.Duration
	// OnEndless is called when a controller keeps writing after everything is decided, and OnLoop when it writes in a fast loop before.
	OnEndless, OnLoop func()

	// images has the image of each real controller that has sent a request, by the names of its users.
	images map[string]string
	// rest is nil until then. writes and endState are nil unless somebody asks for the end state.
	rest *controllercheck.Rest
	// early is like rest from the last step on, while expectations are open. It finds only fast loops, which take long on the host.
	early    *controllercheck.Rest
	writes   *controllercheck.Writes
	endState controllercheck.Judges
	// differentSince is when the run would have ended but for its end state, or 0.
	differentSince sim.Time
	differences    []controllercheck.Difference
}

const (
	// endStatePeriod is how often an end state that differs is compared again.
	endStatePeriod = time.Minute
	// mostDifferences is how many become findings.
	mostDifferences = 10
)

// Subscribe sets the checks up. They cost nothing until a real controller sends a request.
func (j *WritesJudge) Subscribe() {
	if stated := j.Scenario.Spec.EndState; len(stated) > 0 {
		j.writes, j.endState = controllercheck.NewWrites(j.Cluster.Store()), controllercheck.Judges{controllercheck.Stated(stated)}
	}
	if len(j.Cluster.Containers().Programs()) > 0 && len(j.Cluster.Containers().RegisteredControllers()) == 0 {
		j.Cluster.Store().OnCommit(j.followPrograms)
	}
	j.Cluster.Containers().OnControllerEvent(func(e *proxy.Event) {
		if j.rest == nil {
			j.rest, j.images = controllercheck.NewRest(j.Scenario.Spec.AcceptWrites), map[string]string{}
			j.Cluster.Store().OnCommit(j.checkControllers)
		}
		switch {
		case e.What == proxy.Sent && e.Request.User != nil:
			j.images[e.Request.User.Name] = e.Image
			if as := e.Request.User.As; as != nil { // Commits name this one.
				j.images[as.Name] = e.Image
			}
		case e.What == proxy.Answered && j.Closing() && !e.IsRoutine():
			j.rest.Answered()
		}
	})
}

// followPrograms takes the leaders among the control plane's real programs for the controllers whose end state counts.
func (j *WritesJudge) followPrograms(commit cluster.Commit) {
	byLeader := commit.Author != nil && commit.Author.User != nil && commit.Author.User.Candidate != ""
	for i := range commit.Changes {
		if change := &commit.Changes[i]; j.writes != nil && !change.IsRoutine() {
			j.writes.Change(change, byLeader)
		}
	}
}

// checkControllers is called at each commit once a real controller runs.
func (j *WritesJudge) checkControllers(commit cluster.Commit) {
	image := ""
	if commit.Author != nil && commit.Author.User != nil {
		image = j.images[commit.Author.User.Name]
	}
	for i := range commit.Changes {
		change := &commit.Changes[i]
		if change.IsRoutine() {
			continue
		}
		if j.writes != nil {
			j.writes.Change(change, image != "")
			j.writes.Record(change, image != "", *j.Seconds(commit.At))
		}
		isNodeReport := image == "" && change.Resource == api.Nodes && change.Old != nil && change.New != nil
		switch {
		case isNodeReport:
		case j.Closing():
			j.rest.Change(change, image, commit.At, j.Settled())
		case !j.AwaitsLift() && j.StepsDone():
			if j.early == nil || j.early.Endless() && !j.early.Spins() {
				j.early = controllercheck.NewRest(j.Scenario.Spec.AcceptWrites)
			}
			j.early.Change(change, image, commit.At, false)
		}
	}
	switch {
	case j.rest.Endless() && !j.Undecided():
		j.OnEndless()
	case j.early != nil && j.early.Spins():
		j.rest = j.early
		j.OnLoop()
	}
}

// WaitUntil returns the time before which a run must not end that otherwise could: a real controller still writes, or
// has time left to reach the end state.
func (j *WritesJudge) WaitUntil() sim.Time {
	now := j.Simulation.Now()
	if j.rest != nil {
		if until := j.rest.WaitUntil(now); until > now {
			return until
		}
	}
	if j.endState == nil || len(j.endState.Differences(j.writes.State())) == 0 {
		return now
	}
	if j.differentSince == 0 {
		j.differentSince = now
	}
	return min(now.Add(endStatePeriod), max(j.differentSince, j.LastFault()).Add(j.Patience))
}

func (j *WritesJudge) findEndlessWrites(found *Found) {
	rest := j.rest
	if rest == nil {
		return
	}
	if !j.Closing() && !j.Failed() && !rest.Endless() {
		found.AddNote(controllercheck.NeverAtRest())
	}
	findings, notes := rest.Report(j.Simulation.Now())
	for _, f := range findings {
		found.Add(f)
	}
	for _, n := range notes {
		found.AddNote(n)
	}
}

// CheckEndState adds the differences to the state in which the run was to end, unless something else has ended it early.
func (j *WritesJudge) CheckEndState(found *Found) {
	if j.endState == nil || j.Failed() || j.Broken() {
		return
	}
	state := j.writes.State()
	j.differences = append(controllercheck.Stated(j.Scenario.Spec.EndState).Losses(state), j.endState.Differences(state)...)
	j.differences = j.differences[:min(len(j.differences), mostDifferences)]
	for _, d := range j.differences {
		found.Add(d.Finding)
	}
}

// Report implements Judge.
func (j *WritesJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findEndlessWrites)
}

// Pending implements Judge. It must be asked last: the time for the end state counts from when nothing else is due.
func (j *WritesJudge) Pending(a *Agenda) {
	if a.Until == 0 {
		a.Watch(j.WaitUntil(), "a real controller still writes, or has not reached the end state")
	}
}

// Endless reports whether a real controller keeps writing. The run may then have ended before the cluster had settled.
func (j *WritesJudge) Endless() bool { return j.rest != nil && j.rest.Endless() }

// FollowEndState makes EndState work. The run must end like the reference, unless that is nil.
func (j *WritesJudge) FollowEndState(reference *controllercheck.Reference) {
	if j.writes == nil {
		j.writes = controllercheck.NewWrites(j.Cluster.Store())
	}
	if reference != nil {
		j.endState = append(j.endState, reference)
	}
}

// EndState returns the state, and what spec.endState needs for each finding of CheckEndState.
func (j *WritesJudge) EndState() (state *controllercheck.State, stated []format.ObjectState) {
	for _, d := range j.differences {
		stated = append(stated, d.Stated)
	}
	return j.writes.State(), stated
}
