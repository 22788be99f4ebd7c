package containers

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/hosting/antithesis"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// processes is the part of a cluster's controllers that follows the processes of built programs.
type processes struct {
	// delays are all that were ever injected. The index of one is its ID.
	delays  []*LockDelay
	printed printedLines
	// triggers and failpoints are those that are armed.
	triggers    []*SyncTrigger
	failpoints  []*FailpointFault
	powerLosses []PowerLoss
	// keepsWrites is set by KeepUnsyncedWrites.
	keepsWrites bool
}

// processState is what is known about the process of one start.
type processState struct {
	activity *ControllerActivity
	// lastLines are those before an exit with a code other than 0.
	lastLines []string
	exitCode  int32
	// pauses counts the faults that keep it paused.
	pauses     int
	failpoints programFailpoints
}

// followProcess is called before the first turn.
func (k *realController) followProcess() {
	k.gate.Attach(turns.FromProcess, k.takeProcessEvent)
	for _, d := range k.runner.processes.delays {
		if d.setting.Percent > 0 && d.aimsAt(k) {
			k.gate.Deliver(d.setting.Input())
		}
	}
	for _, t := range k.runner.processes.triggers {
		if t.Renames && t.Programs.has(k) {
			k.gate.Deliver(turns.Input{Kind: turns.FromDisk, Status: turns.DiskHoldBegins})
		}
	}
	for _, f := range k.runner.processes.failpoints {
		if f.Programs.has(k) {
			k.gate.Deliver(turns.FailpointOrder{Verb: turns.FailpointArm, Text: f.Name}.Input())
		}
	}
}

func (k *realController) takeProcessEvent(o *turns.Output) {
	all := &k.runner.processes
	switch e := turns.ProcessEventOf(o); e.Kind {
	case turns.Asserted:
		assertions, err := antithesis.Parse(e.Text, e.Module)
		if err != nil {
			k.activity.UnreadAssertions++
		}
		for _, a := range assertions {
			k.noteAssertion(a)
		}
	case turns.TriedToStart:
		const mostCommands = 8
		if a := k.activity; len(a.Commands) < mostCommands && !slices.Contains(a.Commands, e.Text) {
			a.Commands = append(a.Commands, e.Text)
		}
	case turns.HasFailpoints:
		k.failpoints.declare(e.Text)
	case turns.Evaluated:
		k.failpoints.count(e, k.cluster.Simulation.Now())
	case turns.AtFailpoint:
		k.process.For(failpointWait).After(failpointDelay, func() { k.answerFailpoint(e) })
	case turns.WasDelayed:
		if e.Number < uint64(len(all.delays)) {
			all.delays[e.Number].hit = true
		}
	}
}

// ProgramAssertion is the first violation of a property in any start of a program, or else the first evaluation that has satisfied it.
type ProgramAssertion struct {
	antithesis.Assertion
	// Pod is namespace/name.
	Pod string
	At  sim.Time
}

type assertionKey struct{ kind, message string }

func (k *realController) noteAssertion(seen antithesis.Assertion) {
	a, key := k.activity, assertionKey{kind: seen.Kind, message: seen.Message}
	if a.assertionAt == nil {
		a.assertionAt = map[assertionKey]int{}
	}
	entry := ProgramAssertion{Assertion: seen, Pod: k.Pod, At: k.cluster.Simulation.Now()}
	switch i, known := a.assertionAt[key]; {
	case !known:
		a.assertionAt[key] = len(a.Assertions)
		a.Assertions = append(a.Assertions, entry)
	case a.Assertions[i].Violated:
		return
	case seen.Violated, seen.Satisfied && !a.Assertions[i].Satisfied:
		a.Assertions[i] = entry
	}
	if seen.Violated {
		k.runner.processes.printed.remember(entry.At)
	}
}

// ClientStart is a start of a built program whose container is meant to finish, such as that of a Job.
type ClientStart struct {
	ControllerStart
	// Object is the pod as it was at the start.
	Object *corev1.Pod
	// LastLines are those before an exit with a code other than 0.
	LastLines []string
}

// ClientStarts lists such starts in their order.
func (run *Runner) ClientStarts() (all []ClientStart) {
	for _, k := range run.starts {
		if k.isClient() {
			all = append(all, ClientStart{ControllerStart: k.ControllerStart, Object: k.pod, LastLines: k.lastLines})
		}
	}
	return all
}

// isClient leaves out sidecars, and init containers that are repeated until they succeed.
func (k *realController) isClient() bool {
	policy := k.pod.Spec.RestartPolicy
	if own := k.container.RestartPolicy; own != nil {
		policy = corev1.RestartPolicy(*own)
	}
	isInit := slices.ContainsFunc(k.pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == k.Container })
	return policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure && !isInit
}

func (k *realController) gaveUp(lastLines []string) {
	if k.isClient() {
		k.lastLines = lastLines
		k.runner.processes.printed.remember(k.cluster.Simulation.Now())
	}
}
