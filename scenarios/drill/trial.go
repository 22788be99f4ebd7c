package drill

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// TrialKind is a kind of trial. It is the Reason of the findings about such a trial.
type TrialKind string

// Values of TrialKind.
const (
	NodeLoss   TrialKind = "NodeLoss"
	ZoneLoss   TrialKind = "ZoneLoss"
	LeaderLoss TrialKind = "LeaderLoss"
	Drain      TrialKind = "Drain"
	RollOut    TrialKind = "RollOut"
	// WebhookLoss takes away all pods behind the Service of an admission webhook.
	WebhookLoss TrialKind = "WebhookLoss"
	// Only the drill of an imported cluster has these. It has no LeaderLoss and no Drain, which are part of NodeLoss and PoolUpgrade.
	PoolLoss    TrialKind = "PoolLoss"
	PoolUpgrade TrialKind = "PoolUpgrade"
)

// trialKinds maps the values of Outcome.Trial to their kinds.
var trialKinds = map[string]TrialKind{nodeLoss: NodeLoss, zoneLoss: ZoneLoss, leaderLoss: LeaderLoss, drain: Drain, rollOut: RollOut,
	poolLoss: PoolLoss, poolUpgrade: PoolUpgrade, webhookLoss: WebhookLoss}

// The kinds of trials.
const (
	nodeLoss    = "loss of a node"
	zoneLoss    = "loss of a zone"
	leaderLoss  = "loss of the store's leader"
	drain       = "drain of a node"
	rollOut     = "roll-out"
	poolLoss    = "loss of a pool"
	poolUpgrade = "upgrade of a pool"
	webhookLoss = "loss of a webhook's pods"
)

// trial is one thing that is done to a cluster on which the application is ready.
type trial struct {
	kind, target string
	do           format.Action
	// only is the one workload that the trial is about; nil means all.
	only *Workload
	// rest is the time between the moment at which everything is ready and the trial.
	rest time.Duration
	// lasts is how long the run goes on at least, although nothing may seem to happen.
	lasts time.Duration
	// server is the one that the trial takes away, or nil. No kind of step can do that, so do only marks the time.
	server *webhookServer
}

// concerns reports whether a trial can say something about a workload. The pods of a DaemonSet are lost with their nodes.
func (t *trial) concerns(i int, w *Workload) bool {
	if t.only != nil {
		return t.only == w
	}
	return !w.isDaemonSet() || t.server != nil && slices.Contains(t.server.workloads, i)
}

// trialStep is the name of the step that does what a trial is about.
const trialStep = "trial"

// trialHorizon is how much further than the first run a trial looks for what is scheduled in a healthy cluster. It cuts no recovery short.
const trialHorizon = time.Hour

// withTrial is the scenario with a trial after everything has become ready. Nothing is expected: the run ends when the cluster has
// come to rest.
func withTrial(s *scenarios.Scenario, t trial) *scenarios.Scenario {
	var ready []string
	for i := range s.Spec.Expect {
		ready = append(ready, "("+s.Spec.Expect[i].Eventually+")")
	}
	if len(ready) == 0 { // All workloads are accepted as unready.
		ready = []string{"true"}
	}
	changed := *s
	changed.Spec.Expect = nil
	changed.Spec.Timeout += format.Duration(trialHorizon + t.rest + t.lasts)
	changed.TimeoutExtensible = true
	changed.Spec.Steps = append(slices.Clip(s.Spec.Steps),
		format.Step{Name: "ready", Do: scenarios.Wait(strings.Join(ready, " && "))},
		format.Step{Name: trialStep, Do: t.do, After: format.After{Step: "ready", Pause: format.Duration(t.rest)}})
	if t.lasts > 0 {
		changed.Spec.Steps = append(changed.Spec.Steps,
			format.Step{Name: "go on", Do: scenarios.Wait("true"), Within: format.Duration(time.Minute), After: format.After{Step: trialStep, Pause: format.Duration(t.lasts)}})
	}
	return &changed
}

// trialResult is the result of one trial, as a journal stores it.
type trialResult struct {
	Outcomes []trialOutcome    `json:"outcomes"`
	Findings []reports.Finding `json:"findings,omitempty"`
	Notes    []reports.Note    `json:"notes,omitempty"`
}

// trialOutcome is an Outcome with its unexported fields.
type trialOutcome struct {
	Outcome
	// Workload is an index in Result.Workloads.
	Workload int           `json:"workload"`
	Watched  time.Duration `json:"watchedNanos"`
	PodsFail bool          `json:"podsFail,omitempty"`
	Cause    cause         `json:"cause"`
}

// observe runs a trial to its end, and returns what it did to the workloads.
func (t *trial) observe(ctx context.Context, run *scenarios.Execution, workloads []*Workload) (result trialResult, err error) {
	begins, err := run.Moment("before " + trialStep)
	if err != nil {
		return result, err
	}
	var f *follower
	var loss *podLoss
	var draining *nodeDrain
	if err := run.RunUntil(ctx, begins); err == nil {
		if f = follow(run, workloads); t.server != nil {
			loss = t.server.lose(run.Cluster())
		} else if t.kind == drain {
			draining = startDrain(run.Cluster(), t.target)
		}
	} else if !run.Ended() {
		return result, err
	}
	report, err := run.Finish(ctx)
	if err != nil || ctx.Err() != nil {
		return result, cmp.Or(err, context.Cause(ctx))
	}
	blocked := false
	for i, w := range workloads {
		if f == nil || !t.concerns(i, w) || len(run.Broken()) > 0 { // A run ends when a guarantee is violated.
			continue
		}
		o := trialOutcome{Outcome: f.outcome(i, *t), Workload: i}
		if o.Watched = o.watched; !o.Recovered {
			o.explain(report.Findings(), run.Cluster().Store(), w)
			if nodes, loses := t.do.(scenarios.Nodes); loses && !o.PodsFail {
				o.blameTerminating(podsOf(run.Cluster().Store(), w.object), nodes.Crash)
			}
		} else if t.server != nil {
			t.server.correct(&o, run.Cluster().Store())
		}
		result.Outcomes, blocked = append(result.Outcomes, o), blocked || o.Blocked
	}
	// The outcomes stand for what is not ready, and for a drain that was blocked.
	result.Findings = slices.DeleteFunc(report.Findings(), func(f reports.Finding) bool {
		if f.Code != reports.CodeNotReady || len(result.Outcomes) == 0 {
			return false
		}
		if t.only == nil {
			return true
		}
		parts := partsOf(run.Cluster().Store(), t.only) // A roll-out has no outcome for the other workloads.
		return slices.ContainsFunc(f.Objects, func(ref reports.Ref) bool { return parts[ref] })
	})
	if !blocked && len(run.Broken()) == 0 {
		result.Findings = append(result.Findings, draining.findings()...)
	}
	result.Findings, result.Notes = append(result.Findings, loss.findings()...), report.AllNotes()
	return result, nil
}
