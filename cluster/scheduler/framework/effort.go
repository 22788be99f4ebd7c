package framework

// Stage is a part of a scheduling attempt whose duration kube-scheduler reports.
type Stage uint8

// The stages in the order in which they run.
const (
	StagePreFilter Stage = iota
	StageFilter
	StagePostFilter
	StagePreScore
	StageScore
)

// Step is a unit of the work that kube-scheduler does. Each has a row in the cost table.
type Step uint8

const (
	// StepFilterPlugin is a node through a Filter plugin other than the four that run for every pod.
	StepFilterPlugin Step = iota
	// StepScorePlugin is a node through one of kube-scheduler's Score plugins that PreScore can skip for ordinary pods.
	StepScorePlugin
	// StepSelector is a label selector tested on a pod.
	StepSelector
	// StepSpreadNode is a node examined for a topology spread constraint, and StepSpreadPod a pod on it.
	StepSpreadNode
	StepSpreadPod
	// StepAffinityNode is a node examined for inter-pod affinity, StepAffinityTerm a term compared with a pod, and
	// StepAffinityMerge the matches of a node added to the result.
	StepAffinityNode
	StepAffinityTerm
	StepAffinityMerge
	// StepPreemptPod is a pod that a dry run of preemption takes off a node and tries to put back.
	StepPreemptPod
	// StepPreemptPlugin is a test, in a dry run, by a Filter plugin other than the four that run for every pod.
	StepPreemptPlugin
	// StepNominated is a node that is copied and filtered once more because it has nominated pods.
	StepNominated
	// StepSpreadCopy and StepAffinityCopy are a topology domain in a copy of the plugin's state.
	StepSpreadCopy
	StepAffinityCopy
)

// Effort is a number of steps in a stage.
type Effort struct {
	Stage Stage
	Step  Step
	Count int64
}

// Spend records steps that kube-scheduler takes for this attempt, whether or not the plugin here needs them. Their CPU time is
// charged when the decision is computed. What is spent on a Clone is not.
func (c *Cycle) Spend(stage Stage, step Step, count int64) {
	if count <= 0 {
		return
	}
	for i := range c.efforts {
		if e := &c.efforts[i]; e.Stage == stage && e.Step == step {
			e.Count += count
			return
		}
	}
	if c.efforts == nil {
		c.efforts = make([]Effort, 0, 8)
	}
	c.efforts = append(c.efforts, Effort{stage, step, count})
}

// CostlyState is implemented by state whose counterpart in kube-scheduler grows with the cluster.
type CostlyState interface {
	// CopyEffort returns the steps that kube-scheduler takes to copy the state.
	CopyEffort() (Step, int64)
}

// SpendCopies records the steps for a number of copies of all plugins' state.
func (c *Cycle) SpendCopies(stage Stage, copies int64) {
	if copies == 0 {
		return
	}
	for _, state := range c.state {
		if costly, ok := state.(CostlyState); ok {
			step, count := costly.CopyEffort()
			c.Spend(stage, step, copies*count)
		}
	}
}

// Efforts returns what was spent.
func (c *Cycle) Efforts() []Effort { return c.efforts }
