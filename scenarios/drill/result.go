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
	"github.com/fauxkube/fauxkube/reports"
)

// Version is the version of the JSON format of a Result.
const Version = "fauxkube.dev/drill/v1"

// Result is what a drill found.
type Result struct {
	Version string `json:"version"`
	Nodes   int    `json:"nodes"`
	// Trials counts the runs, without the first one, in which the application only had to become ready.
	Trials int `json:"trials"`
	// NotReady is the report of the first run if something never became ready. Nothing else was tried then.
	NotReady *reports.Report `json:"notReady,omitempty"`
	// Inactive lists the kinds of the objects that no component handles, if the first run failed only because of them.
	Inactive  []string    `json:"inactive,omitempty"`
	Workloads []*Workload `json:"workloads"`
	// NotTried says what the drill says nothing about.
	NotTried []string `json:"notTried,omitempty"`
	// Findings are what the application did not survive, and the guarantees that were violated in any run.
	Findings []*reports.Tallied `json:"findings"`
	// Notes contains the notes of all runs, and one for each entry of NotTried.
	Notes []reports.Note `json:"notes,omitempty"`
	// Cluster is nil unless the drill was of an imported cluster. Workloads are then ranked by harm, the worst first.
	Cluster *Cluster `json:"cluster,omitempty"`

	// briefly has short forms of the subjects of notes about what was not tried.
	briefly map[string]string

	trials map[*reports.Tallied]TrialKind
	// name is that of the scenario, and repeat is Options.Repeat.
	name, repeat string
	// partial is true if trials were not run because of an error or a shard.
	partial bool
	// unfinished is true if the drill ended with an error.
	unfinished bool
	// outcomes has the outcome that a finding is about.
	outcomes map[*reports.Tallied]Outcome
	// changed is true if NotReady is about a change of an imported cluster.
	changed bool
	// reasons has what Options.Accept says about a finding.
	reasons map[*reports.Tallied]string
	// inventory is nil unless Cluster is set, and after Parse.
	inventory *inventory
	// toAccept are entries for a file of accepted weaknesses that would excuse the findings.
	toAccept []acceptance
}

// Workload is a workload with the worst that happened to it in each kind of trial.
type Workload struct {
	Name     string    `json:"name"` // deployment/web, or deployment/shop/web outside of namespace default
	Replicas int       `json:"replicas"`
	Outcomes []Outcome `json:"outcomes"`
	Advice   []Advice  `json:"advice,omitempty"`
	// The following fields are set only in the drill of an imported cluster, where Replicas is the number of pods that served before
	// the trials. Harm is that of the worst outcome that is not Unavoidable.
	Harm Harm `json:"harm,omitempty"`
	// Wanted is the number of replicas that the workload asks for, if fewer served before the trials.
	Wanted int `json:"wanted,omitempty"`
	// NotSimulated is true if the pods belong to an operator that is not simulated.
	NotSimulated bool `json:"notSimulated,omitempty"`

	ref reports.Ref
	// object is one of the pods if NotSimulated is true.
	object  api.Object
	budgets []*policyv1.PodDisruptionBudget
	// service is the name of a Service that selects the pods, if there is one.
	service string
	// singleNode is the name of a volume that only one node can use at a time, if the pods share one.
	singleNode string
	// autoscaler is the name of the HorizontalPodAutoscaler that sets the number of replicas, if there is one.
	autoscaler string
	// scaledObject is the name of the ScaledObject that the autoscaler belongs to, if any.
	scaledObject string
	// hasNodePools is true if Karpenter can launch further nodes.
	hasNodePools bool
	// operated is true if a real controller has made the workload for a custom object.
	operated bool
	// accepted is true if the user allows the workload to be unready.
	accepted bool

	// The following fields are set only for an imported cluster. pods are those that had not ended before the trials.
	pods []*corev1.Pod
	// finite is true for Jobs and CronJobs.
	finite bool
	shape  shape
	// reach counts the places to which its node selector and node affinity admit pods and whose taints they tolerate, by the key of their label.
	reach map[string]int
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
	// The following fields are set only in the drill of an imported cluster. Covered counts Trials and their equivalents.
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

	watched time.Duration // from the trial's beginning to the end of the run
	// podsFail says that Reason is about a pod that is not ready or cannot be created.
	podsFail bool
	cause    cause
	// fails says that the outcome fails the drill of an imported cluster.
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
	switch err := json.Unmarshal(data, &head); {
	case err != nil:
		return nil, fmt.Errorf("this is not the result of a drill: %w", err)
	case head.Version != "" && head.Version != Version:
		return nil, fmt.Errorf("unknown version %q of a drill's result: want %s", head.Version, Version)
	case head.Trials == nil:
		return nil, fmt.Errorf("this is not the result of a drill: the key %q is missing", "trials")
	}
	r := &Result{}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("this is not the result of a drill: %w", err)
	}
	return r, nil
}

// Failed reports whether there is a finding that is not excused: nothing was tried, a workload did not recover from a trial or lost all
// of several replicas, or a guarantee was violated.
func (r *Result) Failed() bool {
	if r.Version == "" { // It has no findings.
		return r.Trials == 0 || slices.ContainsFunc(r.Workloads, func(w *Workload) bool {
			return slices.ContainsFunc(w.Outcomes, func(o Outcome) bool { return w.codeOf(o) != "" })
		})
	}
	return slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" })
}

// add keeps the worst outcome of each kind of trial.
func (w *Workload) add(o Outcome) {
	i := slices.IndexFunc(w.Outcomes, func(other Outcome) bool { return other.Trial == o.Trial })
	if i < 0 {
		w.Outcomes = append(w.Outcomes, o)
		return
	}
	known := &w.Outcomes[i]
	o.Trials += known.Trials
	if o.worseThan(*known) {
		*known = o
	}
	known.Trials = o.Trials
}

func (o Outcome) worseThan(other Outcome) bool {
	switch {
	case o.Blocked != other.Blocked:
		return o.Blocked
	case o.Recovered != other.Recovered:
		return !o.Recovered
	case o.Lowest != other.Lowest:
		return o.Lowest < other.Lowest
	}
	return o.RecoverySeconds > other.RecoverySeconds
}

// outcomeOf is the worst outcome of a kind of trial, nil if there was no such trial.
func (w *Workload) outcomeOf(kind string) *Outcome {
	if i := slices.IndexFunc(w.Outcomes, func(o Outcome) bool { return o.Trial == kind }); i >= 0 {
		return &w.Outcomes[i]
	}
	return nil
}
