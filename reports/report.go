package reports

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// Version is the version of the Report format.
const Version = "fauxkube.dev/report/v1alpha1"

// Verdict is the result of a run, a step or an expectation.
type Verdict string

// Values of Verdict.
const (
	Held    Verdict = "held"
	Failed  Verdict = "failed"
	NotSeen Verdict = "not decided" // the run ended before a decision was possible
)

// Report is the result of running a scenario with a seed. Durations are in simulated seconds unless stated otherwise.
type Report struct {
	Version string `json:"version"`
	// Saturation says what the control plane ran out of, causes first. The notes with CodeSaturated sum it up.
	Saturation []Saturation `json:"saturation,omitempty"`

	Scenario Scenario `json:"scenario"`
	Seed     uint64   `json:"seed"`
	Mode     string   `json:"mode"`
	// Extra says that the seed was not asked for. It was run to tell a change since a baseline from chance.
	Extra bool `json:"extra,omitempty"`
	// Partial is the reason why the run ended early or could not start; it is empty for a complete run.
	Partial string `json:"partial,omitempty"`
	// PartialProblem has the code for Partial. If the run broke down, its Reason is the function in which that happened.
	PartialProblem *Problem `json:"partialProblem,omitempty"`
	// MoreNotRun is the number of further seeds that did not run, like this one, and that have no report.
	MoreNotRun int `json:"-"`
	// Notes contains information that is important for interpreting the verdict, such as assumptions and omissions.
	// Each note is a sentence.
	Notes []string `json:"notes,omitempty"`
	// NoteValues contains the notes that were passed to AddNote. Use AllNotes to read them.
	NoteValues []Note `json:"noteValues,omitempty"`
	// Planted names the bugs that were planted, each with what it does.
	Planted []string `json:"planted,omitempty"`
	// Repeat is the command that repeats the run.
	Repeat string `json:"repeat"`
	// Digest is a hash of every step and depends on the binary. Outcome is a hash of the final objects, Events and
	// verdicts.
	Digest  string `json:"digest"`
	Outcome string `json:"outcome"`

	SimulatedSeconds float64 `json:"simulatedSeconds"`
	Steps            uint64  `json:"kernelSteps"`

	// Definitions is the edition of the figures' definitions; see the constant.
	Definitions int `json:"definitions,omitempty"`
	// Boot is nil if the cluster did not start, and in reports of older versions.
	Boot *Boot `json:"boot,omitempty"`

	Cluster      Cluster       `json:"cluster"`
	Timeline     []Step        `json:"steps"`
	Expectations []Expectation `json:"expectations"`
	Measures     []Measure     `json:"measures,omitempty"`
	Latencies    []Latency     `json:"latencies"`
	Requests     []Requests    `json:"requests"`
	Store        Store         `json:"store"`
	StoreLoad    *StoreLoad    `json:"storeLoad,omitempty"`
	Costs        []Cost        `json:"costs"`
	// CostTable is nil in reports of older versions.
	CostTable *CostTable `json:"costTable,omitempty"`
	// Traffic has an entry for each step that sends requests, and Applications one for each that the scenario describes.
	Traffic      []Traffic     `json:"traffic,omitempty"`
	Applications []Application `json:"applications,omitempty"`
	// TrafficNotes say what the requests have not tested.
	TrafficNotes []string `json:"trafficNotes,omitempty"`
	// TrafficHistory has the requests of all steps over time. It is nil without any.
	TrafficHistory *History `json:"trafficHistory,omitempty"`
	// AnswerHistory has the throughput and the latencies of all steps, in the intervals of TrafficHistory. Older reports lack it.
	AnswerHistory *History `json:"answerHistory,omitempty"`
	// StepTotals is nil in reports of older versions. Its key in JSON is "course".
	StepTotals *StepTotals `json:"course,omitempty"`
	// Autoscaling is nil without a node autoscaler.
	Autoscaling *Autoscaling `json:"autoscaling,omitempty"`
	// ControlPlane has the real programs that have taken the place of models.
	ControlPlane []Program `json:"controlPlane,omitempty"`
	// Controllers are the real controllers that have started.
	Controllers []Controller `json:"controllers,omitempty"`
	// Printed has the last lines of the built programs before a failure, in the order of their times. A replay has none.
	Printed []PrintedLine `json:"printed,omitempty"`
	// History is nil where only a store ran.
	History *History `json:"history,omitempty"`
	// Breakdowns divide History by workload, node and zone. It has only those that changed, and of many those that changed most.
	Breakdowns []Breakdown `json:"breakdowns,omitempty"`
	// BreakdownsLeftOut is the number of further workloads, nodes and zones that changed.
	BreakdownsLeftOut int `json:"breakdownsLeftOut,omitempty"`
	// Outages are those of up to 16 workloads, the longest first. Reports of older versions lack them.
	Outages []Outage `json:"outages,omitempty"`
	// APISilence is nil unless no API server has answered for ShortestAPIOutage. Reports of older versions lack it.
	APISilence *Silence `json:"apiSilence,omitempty"`
	// Distributions has an entry for each of Latencies and of Traffic. Reports of older versions lack it.
	Distributions []Distribution `json:"distributions,omitempty"`
	// Starts are the stages of a pod's start: queue, scheduling, images, containers and readiness.
	Starts []Stage `json:"starts,omitempty"`
	// Pods is the table of pods. Only a run that is asked for it has it.
	Pods []Pod `json:"pods,omitempty"`
	// Splits say where the time of convergence and of latencies went. Only a run that is asked for them has them.
	Splits []Split `json:"splits,omitempty"`
	// Events summarises the Events that exist at the end of the run, warnings first.
	Events []Event `json:"events,omitempty"`
	// Objects are snapshots of the objects that steps and findings refer to.
	Objects []Object `json:"objects,omitempty"`
	// Unready describes the objects that were not in their desired state when an expectation failed, by its ID.
	Unready map[string][]string `json:"unready,omitempty"`
	// Explanations are about the first findings.
	Explanations []Explanation `json:"explanations,omitempty"`
	// Trials say how each expectation went over time.
	Trials []Trial `json:"trials,omitempty"`
	// Causes are all links from the origin to the first finding, for pages.
	Causes []Cause `json:"links,omitempty"`
	// Checks has an entry for each guarantee that is always checked. It is nil where only a store ran.
	Checks []CheckCoverage `json:"checks,omitempty"`
	// Schedules has an entry for each Schedule of faults that has begun.
	Schedules []Schedule `json:"schedules,omitempty"`
	// Jobs has an entry for each table of jobs whose replay has begun.
	Jobs []ReplayedJobs `json:"jobs,omitempty"`
	// JobHistory counts the jobs of those tables over time. Without a table, it counts batch Jobs. Older reports lack it.
	JobHistory *History `json:"jobHistory,omitempty"`
	// Replay is nil unless the run plays a history.
	Replay *Replay `json:"replay,omitempty"`
	// Phases are the latencies that a benchmark has measured. In each group, the most important comes first.
	Phases []Phase `json:"phases,omitempty"`
	// Repeating is nil unless a real controller has run.
	Repeating *Repeating `json:"repeating,omitempty"`
	// Decisions explains the scheduling attempts of selected pods.
	Decisions []Decision `json:"decisions,omitempty"`

	Host Host `json:"host"`

	// added contains the findings passed to Add.
	added []Finding
}

// Scenario identifies the scenario.
type Scenario struct {
	Name string `json:"name"`
	File string `json:"file,omitempty"`
	Hash string `json:"hash"`
	// Inputs is a hash of the scenario, the files that it reads and the flags that change it. Older reports lack it.
	Inputs string `json:"inputs,omitempty"`
	// Description is the annotation of that name: the question that the scenario asks.
	Description string `json:"description,omitempty"`
}

// Cluster describes the simulated cluster.
type Cluster struct {
	Kubernetes  string `json:"kubernetes"`
	APIServers  int    `json:"apiservers"`
	EtcdMembers int    `json:"etcdMembers"`
	Nodes       int    `json:"nodes"`
	PodsAtEnd   int    `json:"podsAtEnd"`
	Objects     int    `json:"objectsAtEnd"`
	// ControlPlaneCores is the number of cores of each control-plane host. Older reports lack it.
	ControlPlaneCores int `json:"controlPlaneCores,omitempty"`
	// FirstNodes is the number of workers when the steps began. It is nil if that is Nodes, their number at the end.
	FirstNodes *int `json:"nodesAtFirst,omitempty"`
	// Settings lists the settings of Kubernetes' components that differ from their defaults, and costScale unless it is 1.
	Settings []Setting `json:"settings,omitempty"`
	// DefaultImages lists the images without a description, for which default behaviour was assumed.
	DefaultImages []string `json:"defaultImages,omitempty"`
	// AssumedExits lists the images whose containers were assumed to exit after a second, as Jobs and init containers do.
	AssumedExits []string `json:"assumedExits,omitempty"`
	// AssumedUsage lists the images whose containers were assumed to use little CPU, memory and disk, although something
	// depended on how much they use.
	AssumedUsage []string `json:"assumedUsage,omitempty"`
	// SkippedKinds lists the kinds of objects that were skipped, because the API server does not serve them.
	SkippedKinds []string `json:"skippedKinds,omitempty"`
}

// Setting is an argument of a component, or a field of its configuration, that is not at its default.
type Setting struct {
	Component string `json:"component"`
	// Pool is the node pool whose nodes have it; empty for the control plane.
	Pool    string `json:"pool,omitempty"`
	Name    string `json:"name"`
	Value   string `json:"value"`
	Default string `json:"default"`
}

// Step is the result of a step.
type Step struct {
	ID string `json:"id"`
	// Unnamed says that the scenario gives the step no name. Its ID is then a hash, and findings show What instead.
	Unnamed bool     `json:"unnamed,omitempty"`
	What    string   `json:"what"`
	Verdict Verdict  `json:"verdict"`
	Started *float64 `json:"startedSeconds,omitempty"`
	Ended   *float64 `json:"endedSeconds,omitempty"`
	// Convergence is the time from the step's first change until all that it affects was in its desired state. If the run ended
	// first, it is nil, and ConvergenceAtLeast has the time until then.
	Convergence        *float64 `json:"convergenceSeconds,omitempty"`
	ConvergenceAtLeast *float64 `json:"convergenceAtLeastSeconds,omitempty"`
	// Repair and RepairAtLeast are the same from the end of the step's fault.
	Repair        *float64 `json:"repairConvergenceSeconds,omitempty"`
	RepairAtLeast *float64 `json:"repairConvergenceAtLeastSeconds,omitempty"`
	// LastEpisode and LastRepairEpisode have ended these times. They are nil for a time of 0, and in reports of older versions.
	LastEpisode       *Episode `json:"lastEpisode,omitempty"`
	LastRepairEpisode *Episode `json:"lastRepairEpisode,omitempty"`
	Output            string   `json:"output,omitempty"`
	Error             string   `json:"error,omitempty"`
	// Unit is the part of the scenario that fails by itself if the step fails, such as an Application of Argo CD.
	Unit string `json:"unit,omitempty"`
	// Waits says that the step only waits for an expression.
	Waits bool `json:"waits,omitempty"`
	// Fault says that the step injects faults, and FaultEnded is when the last of them ended.
	Fault      bool     `json:"fault,omitempty"`
	FaultEnded *float64 `json:"faultEndedSeconds,omitempty"`
	// FaultActed is when the step's first fault acted, if that was after the step began, as with one that waits for a write.
	FaultActed *float64 `json:"faultActedSeconds,omitempty"`
	// FaultLasts says that the fault was still there when the run ended.
	FaultLasts bool `json:"faultLasts,omitempty"`
	// OneWay says which traffic a network fault affects, if it affects only one direction.
	OneWay string `json:"oneWay,omitempty"`
	// Tolerated is the error of a step that may fail. Its verdict is Held all the same.
	Tolerated string `json:"tolerated,omitempty"`
	// Problem is nil if the verdict is Held, and in reports of older versions.
	Problem *Problem `json:"problem,omitempty"`
	// Reading is what a step that has failed was waiting for, if it was waiting.
	Reading *Reading `json:"reading,omitempty"`
}

// Expectation is the result of an expectation.
type Expectation struct {
	ID      string  `json:"id"`
	Kind    string  `json:"kind"` // always, never, eventually
	Text    string  `json:"text"`
	Verdict Verdict `json:"verdict"`
	// At is when the result was decided: the first violation, or the time from which the expectation was met.
	At *float64 `json:"atSeconds,omitempty"`
	// After is the step from whose end an eventually counts. It is nil without one, and in reports of older versions.
	After *StepEnd `json:"after,omitempty"`
	// Message is the reason for a failure, or a note about a success.
	Message string `json:"message,omitempty"`
	// Sides contains the values on both sides of the comparisons at that time.
	Sides []string `json:"sides,omitempty"`
	// JudgedShare is the share of its requests, or else of its time, that an expectation with outsideFaults was judged by, from 0 to 1.
	// It is nil if the run had no disturbance for it.
	JudgedShare *float64 `json:"judgedShare,omitempty"`
	// Problem is nil if the verdict is Held, and in reports of older versions.
	Problem *Problem `json:"problem,omitempty"`
	// Reading is set if the expression had the wrong value, and for a finally that held and is a comparison.
	Reading *Reading `json:"reading,omitempty"`
}

// StepEnd says when a step has ended.
type StepEnd struct {
	Step string  `json:"step"`
	At   float64 `json:"atSeconds"`
}

// derivedID matches the IDs of expectations without a name.
var derivedID = regexp.MustCompile(`^expect-[0-9a-f]{8}(-\d+)?$`)

// IsUnnamed reports whether the scenario gives the expectation no name. Its ID is then a hash.
func (e *Expectation) IsUnnamed() bool { return derivedID.MatchString(e.ID) }

// Title returns the expectation's name, or its expression if it has none.
func (e *Expectation) Title() string {
	if e.IsUnnamed() {
		return layout.OneLine(e.Text)
	}
	return e.ID
}

// Measure is the result of a measure with a bound.
type Measure struct {
	ID     string   `json:"id"`
	Metric string   `json:"metric"`
	Value  *float64 `json:"value,omitempty"`
	// AtLeast says that Value is only a lower bound.
	AtLeast bool    `json:"atLeast,omitempty"`
	Bound   string  `json:"bound"`
	Verdict Verdict `json:"verdict"`
	Message string  `json:"message,omitempty"`
	// Step is set for a convergence and for the duration of a step. It is the step that the value is about, also if the measure names none.
	Step string `json:"step,omitempty"`
	// LastEpisode has ended a convergence.
	LastEpisode *Episode `json:"lastEpisode,omitempty"`
	// Unfinished counts the pods, jobs or API calls that never got as far as the measure asks. Remark says that in words.
	Unfinished int64  `json:"unfinished,omitempty"`
	Remark     string `json:"remark,omitempty"`
	// Slowest are the pods that took longest. It is set if the measure has missed its upper bound.
	Slowest []SlowPod `json:"slowest,omitempty"`
	// Problem is nil if the verdict is Held, and in reports of older versions.
	Problem *Problem `json:"problem,omitempty"`
}

// Latency summarises a latency in simulated milliseconds.
type Latency struct {
	Name   string `json:"name"`
	Labels string `json:"labels,omitempty"`
	Count  int64  `json:"count"`
	// Unfinished is the number of the Count pods that never got there. They count with the time that they waited.
	Unfinished int64 `json:"unfinished,omitempty"`
	// LeftOut counts the pods or API calls that a series of Prometheus lacks, because they never got there.
	LeftOut int64 `json:"leftOut,omitempty"`
	// Mean is set for the latencies of pods.
	Mean float64 `json:"meanMs,omitempty"`
	P50  float64 `json:"p50Ms"`
	P90  float64 `json:"p90Ms"`
	P99  float64 `json:"p99Ms"`
	Max  float64 `json:"maxMs"`
	// AtLeastFrom is the lowest of these percentiles that is only a lower bound, because pods still waited at the end. It may be 0.
	AtLeastFrom float64 `json:"atLeastFromPercentile,omitempty"`
}

// IsLowerBound reports whether the percentile 50, 90, 99 or 100 could be higher in a longer run.
func (l *Latency) IsLowerBound(percentile float64) bool {
	return l.AtLeastFrom > 0 && percentile >= l.AtLeastFrom
}

// Stage summarises how long pods took for a part of their start. Mean and percentiles are in simulated milliseconds.
type Stage struct {
	Name string  `json:"name"`
	Pods int64   `json:"pods"`
	Mean float64 `json:"meanMs"`
	P50  float64 `json:"p50Ms"`
	P99  float64 `json:"p99Ms"`
}

// Event stands for all Events with a reason about one kind of object. Object and Message are those of the last one by name.
type Event struct {
	Type    string `json:"type"`
	Reason  string `json:"reason"`
	Count   int64  `json:"count"`
	Object  string `json:"object"`
	Message string `json:"message"`
}

// Object is an object at a moment, as YAML or as kubectl get prints it, and the command that shows it at that moment. With another --at it shows it at others.
type Object struct {
	Name string `json:"name"`
	// Step or Expectation says which moment that is: the end of a step, or the failure of an expectation. Without either, it is the end of the run.
	Step        string `json:"step,omitempty"`
	Expectation string `json:"expectation,omitempty"`
	Text        string `json:"text"`
	Look        string `json:"look"`
}

// Trial is the history of an expectation's condition.
type Trial struct {
	// ID is that of the expectation.
	ID    string `json:"id"`
	Spans []Span `json:"spans"`
	// Broken is the store revision that violated the expectation, and BrokenAt its time. It is 0 if no write caused the failure.
	Broken   int64   `json:"brokenByRevision,omitempty"`
	BrokenAt float64 `json:"brokenAtSeconds,omitempty"`
}

// Span is an interval during which an expectation's condition did not change.
type Span struct {
	From float64 `json:"from"`
	To   float64 `json:"to"`
	Met  bool    `json:"met"`
}

// Cause is something that led to a failure.
type Cause struct {
	At   float64 `json:"atSeconds"` // since the steps began
	Text string  `json:"text"`
}

// Requests counts a client's requests with equal properties.
type Requests struct {
	Client   string `json:"client"`
	Verb     string `json:"verb"`
	Resource string `json:"resource"`
	Code     int    `json:"code"`
	Count    int64  `json:"count"`
}

// Store contains statistics about etcd.
type Store struct {
	Revision      int64 `json:"revision"`
	Keys          int64 `json:"keys"`
	Bytes         int64 `json:"bytes"`
	LeaderChanges int64 `json:"leaderChanges"`
	Fsyncs        int64 `json:"fsyncs"`
	// SteadySeconds is for how long heartbeats were left out, and SkippedRequests how many requests for Leases that were. Revisions lack them.
	// Fsyncs, requests, latencies and CPU times account for them, unless Report.Definitions is 0.
	SteadySeconds   float64 `json:"steadySeconds,omitempty"`
	SkippedRequests int64   `json:"skippedRequests,omitempty"`
}

// Cost is the total CPU time of an operation in the cost model.
type Cost struct {
	Operation  string  `json:"operation"`
	Count      int64   `json:"count"`
	CPUSeconds float64 `json:"cpuSeconds"`
	Share      float64 `json:"share"`
	// Assumed is true if the cost is a default, because the component does not declare one.
	Assumed bool `json:"assumedCost,omitempty"`
}

// Host describes the resources that the run needed on the host. It is the only part that differs between runs.
type Host struct {
	Seconds         float64 `json:"seconds"`
	EventsPerSecond float64 `json:"eventsPerSecond"`
	// Speed is the ratio of simulated time to real time.
	Speed float64 `json:"simulatedPerHostSecond"`
	// ControllerCPUSeconds is the CPU time of the processes of real controllers. CPUSeconds is Fauxkube's own. It is only measured beside
	// that, and only if the program had no other run under way.
	ControllerCPUSeconds float64 `json:"controllerCPUSeconds,omitempty"`
	CPUSeconds           float64 `json:"cpuSeconds,omitempty"`
	// Time (RFC 3339) and Build say when and by which program the report was written to a file. Commit is that of the files under test,
	// if the environment names it. Older reports lack all three.
	Time   string `json:"time,omitempty"`
	Build  string `json:"build,omitempty"`
	Commit string `json:"commit,omitempty"`
}

// SetHost sets the fields of Host from the run's duration.
func (r *Report) SetHost(took time.Duration) {
	seconds := took.Seconds()
	r.Host.Seconds = seconds
	if seconds > 0 {
		r.Host.EventsPerSecond = float64(r.Steps) / seconds
		r.Host.Speed = r.SimulatedSeconds / seconds
	}
}

// JSON returns the report as indented JSON with a final newline.
func (r *Report) JSON() []byte {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("reports: a report cannot be encoded: %v", err))
	}
	return append(data, '\n')
}

// Parse reads a report. It returns an error if the version is unknown.
func Parse(data []byte) (*Report, error) {
	var version struct{ Version string }
	if err := stablejson.Unmarshal(data, &version); err != nil {
		return nil, fmt.Errorf("this is not a report: %w", err)
	}
	if version.Version != Version {
		return nil, fmt.Errorf("unknown report version %q: want %s", version.Version, Version)
	}
	r := &Report{}
	if err := stablejson.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("this is not a report of version %s: %w", Version, err)
	}
	return r, nil
}

// ParseAll reads a report or a list of reports.
func ParseAll(data []byte) ([]*Report, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) {
		r, err := Parse(data)
		if err != nil {
			return nil, err
		}
		return []*Report{r}, nil
	}
	var parts []json.RawMessage
	if err := json.Unmarshal(data, &parts); err != nil {
		return nil, fmt.Errorf("this is not a list of reports: %w", err)
	}
	if len(parts) == 0 {
		return nil, errors.New("the list has no reports")
	}
	all := make([]*Report, len(parts))
	for i, part := range parts {
		var err error
		if all[i], err = Parse(part); err != nil {
			return nil, fmt.Errorf("report %d: %w", i+1, err)
		}
	}
	return all, nil
}
