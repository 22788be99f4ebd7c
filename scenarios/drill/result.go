package drill

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/standin"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// Version is the version of the JSON format of a Result.
const Version = "fauxkube.dev/drill/v1"

// Result is what a drill found.
type Result struct {
	Version string `json:"version"`
	Nodes   int    `json:"nodes"`
	// Trials counts the runs, without the first one, in which the application only had to become ready.
	Trials int `json:"trials"`
	// FixTrials counts the runs that have tried changes.
	FixTrials int `json:"fixTrials,omitempty"`
	// NotReady is the report of the first run if something never became ready. Nothing else was tried then.
	NotReady *reports.Report `json:"notReady,omitempty"`
	// PartlyReady is the report of the first run if parts of a repository never became ready. The trials are about the rest.
	PartlyReady *reports.Report `json:"partlyReady,omitempty"`
	// Inactive lists the kinds of the objects that no component handles, if the first run failed only because of them.
	Inactive  []string    `json:"inactive,omitempty"`
	Workloads []*Workload `json:"workloads"`
	// NotTried says what the drill says nothing about.
	NotTried []string `json:"notTried,omitempty"`
	// Findings are what the application did not survive, and the guarantees that were violated in any run.
	Findings []*reports.Tallied `json:"findings"`
	// Causes explain the harm to workloads, the worst first. Each that is no warning has one of the Findings.
	Causes []*Cause `json:"causes,omitempty"`
	// Notes contains the notes of all runs, and one for each entry of NotTried.
	Notes []reports.Note `json:"notes,omitempty"`
	// Cluster is nil unless the drill was of an imported cluster.
	Cluster *Cluster `json:"cluster,omitempty"`
	// Change is nil unless the drill has deployed a change over an old version or an imported cluster.
	Change *Change `json:"change,omitempty"`
	// Diff is nil unless the manifests are compared with an old version of their files.
	Diff *diff.Diff `json:"diff,omitempty"`

	// places are those of the scenario.
	places reports.Places
	// tried is Cluster, also if the nodes are invented. It is nil after Parse.
	tried *Cluster
	// courses has those of the trials, and those of Services that a change has cut off. It is nil after Parse.
	courses map[courseID]*course
	// established are the Services of the old version for which a new port without a container is a failure.
	established []reports.Ref
	// briefly has short forms of the subjects of notes about what was not tried.
	briefly map[string]string
	// routine has the subjects of those that every drill leaves out.
	routine []string

	trials map[*reports.Tallied][]TrialKind
	// name is that of the scenario, and repeat is Options.Repeat.
	name, repeat string
	// partial is true if trials were not run because of an error or a shard.
	partial bool
	// unfinished is true if the drill ended with an error.
	unfinished bool
	// firstFindings are those of PartlyReady.
	firstFindings []reports.Finding
	// changed is true if NotReady is about a change of an imported cluster.
	changed bool
	// reasons has what Options.Accept says about a finding.
	reasons map[*reports.Tallied]string
	// inventory is nil after Parse.
	inventory *inventory
	// toAccept are entries for a file of accepted weaknesses that would excuse the findings.
	toAccept []acceptance
	// patches are those of the fixes. triedFixes is true if the drill has looked for any.
	patches    []patches.Patch
	triedFixes bool
	// patchFolder is where WritePatches has written them.
	patchFolder string
}

// Workload is a workload with the worst that happened to it in each kind of trial.
type Workload struct {
	Name     string    `json:"name"`     // deployment/web, or deployment/shop/web outside of namespace default
	Replicas int       `json:"replicas"` // those that served before the trials
	Outcomes []Outcome `json:"outcomes"`
	Advice   []Advice  `json:"advice,omitempty"`
	// Harm is that of the worst outcome that is not Unavoidable.
	Harm Harm `json:"harm,omitempty"`
	// Wanted is the number of replicas that the workload asks for, if fewer served before the trials.
	Wanted int `json:"wanted,omitempty"`
	// NotSimulated is true if the pods belong to an operator that is not simulated.
	NotSimulated bool `json:"notSimulated,omitempty"`
	// LossesNotJudged says why the LostRequests of its outcomes are only lower bounds. It is empty if they are complete.
	LossesNotJudged string `json:"lossesNotJudged,omitempty"`

	ref reports.Ref
	// object is one of the pods if ofOperator is true.
	object  api.Object
	budgets []*policyv1.PodDisruptionBudget
	// singleNode is the name of a volume that only one node can use at a time, if the pods share one.
	singleNode string
	// storage is the result of storageOf.
	storage []string
	// autoscaler is the name of the HorizontalPodAutoscaler that sets the number of replicas, if there is one.
	autoscaler string
	// ofOperator is true if the pods belong directly to a custom object, and behaviour says what its operator does.
	ofOperator bool
	behaviour  standin.Behaviour
	// provides has the dependencies that it serves.
	provides      []*clients.Dependency
	needsMajority bool
	// quorum is the workload itself, or the sum of those whose pods form one majority.
	quorum *Workload
	// lostBefore has the most requests that it has lost before a change, by Outcome.Trial. It is nil unless the change has scaled it down.
	lostBefore map[string]int
	// accepted is true if the user allows the workload to be unready.
	accepted bool

	// pods are those that had not ended before the trials.
	pods []*corev1.Pod
	// finite is true for Jobs and CronJobs.
	finite bool
	shape  shape
	// reach counts the places to which its node selector and node affinity admit pods and whose taints they tolerate, for NodeLoss and ZoneLoss.
	// offered counts them without the selector and the affinity.
	reach, offered map[TrialKind]int
	// anywhere is true if its node selector and node affinity admit pods to all nodes.
	anywhere bool
	// budgetsUnknown is true if the dump may lack disruption budgets.
	budgetsUnknown bool
	gate           gate
}

// Outcome is what happened to a workload in the worst trial of a kind.
type Outcome struct {
	Trial  string `json:"trial"`
	Target string `json:"target"` // of the worst trial
	Trials int    `json:"trials"`
	// Lowest is the smallest number of pods that could serve at a time.
	Lowest int `json:"lowest"`
	// Recovered says that all replicas could serve in the end, and that a roll-out finished; RecoverySeconds is the time from the
	// trial's beginning until all could serve; for an upgrade, it is the longest time for which some could not.
	Recovered       bool    `json:"recovered"`
	RecoverySeconds float64 `json:"recoverySeconds"`
	// Blocked says that a drain could not evict the workload's pods.
	Blocked bool `json:"blocked,omitempty"`
	// Reason is what keeps a pod from becoming ready again.
	Reason string `json:"reason,omitempty"`
	// DownSeconds is the longest time for which no replica served.
	DownSeconds float64 `json:"downSeconds,omitempty"`
	// AfterRepair says that replicas were still missing when the lost machines were repaired. WithoutRoom of them had found no room.
	AfterRepair bool `json:"afterRepair,omitempty"`
	WithoutRoom int  `json:"withoutRoom,omitempty"`
	// MajorityLost says that the workload lost a majority that it needs, and that another placement would have kept.
	MajorityLost bool `json:"majorityLost,omitempty"`
	// Dependency names what the workload provides for others, if that was down.
	Dependency string `json:"dependency,omitempty"`
	// LostRequests counts the requests for the workload that got no answer, including those that no configuration saves.
	LostRequests int `json:"lostRequests,omitempty"`
	// Covered counts Trials and their equivalents.
	Covered int `json:"covered,omitempty"`
	// Never says that the cluster came to rest before the workload had recovered. Missing is the number of replicas that did not come back.
	Never   bool `json:"never,omitempty"`
	Missing int  `json:"missing,omitempty"`
	// NotSimulated says that lost pods were not replaced because their operator is not simulated.
	NotSimulated bool `json:"notSimulated,omitempty"`
	// Unavoidable says that the outcome is shown but is no finding, or none of its own: that of the loss of a pool or of all nodes, and
	// an upgrade that is blocked by pods that were unhealthy before.
	Unavoidable bool `json:"unavoidable,omitempty"`
	// Accepted is the reason with which the user has accepted the outcome.
	Accepted string `json:"accepted,omitempty"`
	// Worse says that the outcome is worse than in the drill that this one is compared with. Before is the outcome there, in words.
	Worse  bool   `json:"worse,omitempty"`
	Before string `json:"before,omitempty"`

	watched    time.Duration // from the trial's beginning to the end of the run
	obstacle   obstacle
	avoidable  avoidable
	recorded   reports.CauseKind
	collateral collateral
	// fails says that the outcome fails the drill.
	fails bool
}

// WriteJSON writes the result as indented JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(r)
}

// Parse reads a Result in JSON. Results without a version are those of the first release; they have no Findings and no Notes.
func Parse(data []byte) (*Result, error) {
	var head struct {
		Version string
		Trials  *int
	}
	switch err := stablejson.Unmarshal(data, &head); {
	case err != nil:
		return nil, fmt.Errorf("this is not the result of a drill: %w", err)
	case head.Version != "" && head.Version != Version:
		return nil, fmt.Errorf("unknown version %q of a drill's result: want %s", head.Version, Version)
	case head.Trials == nil:
		return nil, fmt.Errorf("this is not the result of a drill: the key %q is missing", "trials")
	}
	r := &Result{}
	if err := stablejson.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("this is not the result of a drill: %w", err)
	}
	return r, nil
}

// Failed reports whether there is a finding that is not excused: nothing was tried, a workload did not recover from a trial or lost all
// of several replicas, or a guarantee was violated.
func (r *Result) Failed() bool {
	if r.Version == "" { // It has no findings.
		return r.Trials == 0 || slices.ContainsFunc(r.Workloads, func(w *Workload) bool {
			return slices.ContainsFunc(w.Outcomes, func(o Outcome) bool { return o.Blocked || !o.Recovered || o.Lowest == 0 && w.Replicas > 1 })
		})
	}
	return slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" })
}

// isCompared reports whether only what is worse than in another drill counts.
func (r *Result) isCompared() bool { return r.Change != nil || r.Cluster != nil && r.Cluster.Compared }

// outcomeOf is the worst outcome of a kind of trial, nil if there was no such trial.
func (w *Workload) outcomeOf(kind string) *Outcome {
	if i := slices.IndexFunc(w.Outcomes, func(o Outcome) bool { return o.Trial == kind }); i >= 0 {
		return &w.Outcomes[i]
	}
	return nil
}

// Advice is a field to change. Reason says how, and whether the change was tried.
type Advice struct {
	Field  string `json:"field"`
	Reason string `json:"reason"`
}

// lacking counts the replicas that Kubernetes could not bring back for want of room, or at all.
func (o Outcome) lacking() int { return max(o.Missing, o.WithoutRoom) }
