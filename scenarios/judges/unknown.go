package judges

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Reach says which checks depend on an input that is not simulated. Each value includes those before it.
type Reach int

// Values of Reach.
const (
	// OnRequests are the checks that read lost requests or their latencies.
	OnRequests Reach = iota
	// OnTimes are the bounds of measures, and the deadlines that the user has set.
	OnTimes
	// OnAll is the verdict of the whole run.
	OnAll
)

// UnknownInput is an input that would have acted in a run, and is not simulated.
type UnknownInput struct {
	Reach Reach
	// Since is when it would have begun to act.
	Since sim.Time
	// Object is zero if the input is no object.
	Object reports.Ref
	Text   string
	// Name is the entry of acceptInactive that accepts it. If it is empty, Text says what the user can supply.
	Name string
}

const (
	codeRolloutAssumed reports.Code = "rollout-assumed"
	codeScriptAssumed  reports.Code = "script-not-judged"
	codeNoBudgets      reports.Code = "twin-without-budgets"
)

// reachOfNote has the notes about inputs that are not simulated. One that names workloads acts when a pod of them is created.
func reachOfNote(code reports.Code) (_ Reach, isUnknown bool) {
	switch code {
	case "twin-readiness-gates", "twin-scheduling-gates", "twin-other-scheduler":
		return OnTimes, true
	case "twin-devices", "field-not-simulated", "kind-not-simulated":
		return OnAll, true
	}
	return 0, false
}

// IsUnknownInput reports whether a code can be in acceptInactive.
func IsUnknownInput(code reports.Code) bool {
	_, is := reachOfNote(code)
	return is || code == codeRolloutAssumed || code == codeScriptAssumed || code == codeNoBudgets
}

// UnknownJudge records the inputs that would have acted during the steps, and are not simulated. It implements Judge.
type UnknownJudge struct {
	Run
	Inactive *Inactive
	// Twin is nil unless the cluster is imported.
	Twin *twin.Model

	began  bool
	inputs []UnknownInput
	// ofPods are the inputs that act when a workload gets a pod. ofWrites act when the user writes an object with pods.
	ofPods   map[reports.Ref][]UnknownInput
	ofWrites []UnknownInput
	// written are the resources that the user has written.
	written []*api.Resource
}

// Begin must be called before the first step. A judge that has not begun finds nothing.
func (j *UnknownJudge) Begin(notes []reports.Note) {
	j.began, j.ofPods = true, map[reports.Ref][]UnknownInput{}
	for i := range notes {
		n := &notes[i]
		reach, isUnknown := reachOfNote(n.Code)
		if !isUnknown {
			continue
		}
		if len(n.Objects) == 0 {
			j.add(UnknownInput{Reach: reach, Text: n.Message, Name: string(n.Code)})
		}
		text, _, _ := strings.Cut(n.Message, ": ")
		for _, ref := range n.Objects {
			j.ofPods[ref] = append(j.ofPods[ref], UnknownInput{Reach: reach, Object: ref, Text: text, Name: string(n.Code)})
		}
	}
	if j.Twin == nil {
		return
	}
	for _, u := range j.Twin.Custom {
		kind := u.GroupVersionKind()
		j.readAddOn(reports.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}, &api.Custom{Fields: u.Object})
	}
}

// add records an input, unless it is accepted or one like it is recorded.
func (j *UnknownJudge) add(in UnknownInput) {
	isAlike := func(other UnknownInput) bool { return other.Name == in.Name && other.Text == in.Text }
	if !slices.ContainsFunc(j.inputs, isAlike) && !j.accepts(in.Name) {
		in.Since = j.Simulation.Now()
		j.inputs = append(j.inputs, in)
	}
}

func (j *UnknownJudge) accepts(name string) bool {
	return slices.ContainsFunc(j.Scenario.Spec.AcceptInactive, func(accepted string) bool { return strings.EqualFold(accepted, name) }) ||
		slices.ContainsFunc(j.Inactive.accepted, func(r *api.Resource) bool { return r.Kind == name })
}

// Observe implements Judge.
func (j *UnknownJudge) Observe(commit *cluster.Commit) {
	if !j.began {
		return
	}
	for i := range commit.Changes {
		c := &commit.Changes[i]
		switch o := c.New.(type) {
		case *corev1.Pod:
			if c.Old == nil {
				j.readNewPod(o)
			}
		case *api.Custom:
			if api.IsRollout(c.Resource) {
				j.readRollout(o)
			} else if addons.Of(c.Resource) != "" && j.Cluster.Inactive(o) != "" && j.Inactive.assumesAddOns {
				j.readAddOn(refs.Of(o), o)
			}
		}
		j.readWrite(c, commit.Author)
	}
}

func (j *UnknownJudge) readNewPod(pod *corev1.Pod) {
	if len(j.ofPods) > 0 {
		for _, in := range j.ofPods[refs.Of(health.TopOf(j.Cluster.Store(), pod))] {
			j.add(in)
		}
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			j.readContainer(&pod.Spec, &containers[i])
		}
	}
}

func (j *UnknownJudge) readContainer(pod *corev1.PodSpec, c *corev1.Container) {
	if c.Lifecycle != nil {
		if image := j.Cluster.Image(c.Image); takesUnknownTime(c.Lifecycle.PostStart, image.PostStart, image) {
			text := "the postStart hook of " + c.Image + " takes an unknown time; set images." + c.Image + ".postStart.takes"
			j.add(UnknownInput{Reach: OnTimes, Text: text})
		}
	}
	callsPort := func(p *corev1.Probe) bool { return p != nil && p.Exec == nil }
	if len(c.Command) > 0 && (callsPort(c.StartupProbe) || callsPort(c.ReadinessProbe) || callsPort(c.LivenessProbe)) &&
		isSilent(pod, c, j.Cluster.Image(c.Image)) {
		text := "a probe of " + c.Image + " is assumed to be answered, although the container's command listens at no port"
		j.add(UnknownInput{Reach: OnAll, Text: text, Name: string(codeScriptAssumed)})
	}
}

func (j *UnknownJudge) readRollout(o api.Object) {
	analyses, routes := rollouts.UnknownUpdate(o)
	if analyses {
		text := "the analyses and experiments of its update are assumed to pass at once"
		j.add(UnknownInput{Reach: OnAll, Object: refs.Of(o), Text: text, Name: string(codeRolloutAssumed)})
	}
	if routes {
		text := "the trafficRouting of its update is assumed to shift no requests"
		j.add(UnknownInput{Reach: OnRequests, Object: refs.Of(o), Text: text, Name: string(codeRolloutAssumed)})
	}
}

func (j *UnknownJudge) readAddOn(ref reports.Ref, o *api.Custom) {
	kind := addons.Find(ref.Group, ref.Kind)
	if kind == nil {
		return
	}
	in := UnknownInput{Object: ref, Text: string(kind.AddOn) + " does not run here, and would " + kind.Effect, Name: ref.Kind}
	switch {
	case kind.ActsOnRequests():
		j.add(in)
	case kind.ActsOnWorkloads(o) && !slices.ContainsFunc(j.ofWrites, func(other UnknownInput) bool { return other.Name == in.Name }):
		in.Reach = OnAll
		j.ofWrites = append(j.ofWrites, in)
	}
}

func (j *UnknownJudge) readWrite(c *cluster.Change, by *api.Author) {
	switch {
	case by == nil || by.User == nil:
	case by.Subresource == "eviction" && j.Twin != nil && !j.Twin.AllBudgets:
		text := "pods were evicted, but the dump may lack PodDisruptionBudgets that forbid it"
		j.add(UnknownInput{Reach: OnAll, Text: text, Name: string(codeNoBudgets)})
	case c.New != nil && c.New.GetDeletionTimestamp() == nil && !health.IsSystem(by.User) && !slices.Contains(j.written, c.Resource):
		j.written = append(j.written, c.Resource)
	}
}

// Pending implements Judge.
func (j *UnknownJudge) Pending(*Agenda) {}

// Report implements Judge. The run applies Inputs to its checks.
func (j *UnknownJudge) Report() ([]reports.Finding, []reports.Note) { return nil, nil }

// Inputs returns the inputs of at least a reach that would have acted so far.
func (j *UnknownJudge) Inputs(least Reach) []UnknownInput {
	written := j.written
	if slices.ContainsFunc(written, func(r *api.Resource) bool { return r == api.Pods || r.HasPodTemplate() || api.IsRollout(r) }) {
		written = append(slices.Clip(written), api.Pods)
		for _, in := range j.ofWrites {
			j.add(in)
		}
	}
	if j.Twin != nil {
		if policy := j.Twin.PolicyFor(written); policy != nil {
			text := "the dump's admission policies are left out, and it may refuse or change what a step has written"
			j.add(UnknownInput{Reach: OnAll, Object: refs.Of(policy), Text: text, Name: api.ResourceOf(policy).Kind})
		}
	}
	return slices.DeleteFunc(slices.Clone(j.inputs), func(in UnknownInput) bool { return in.Reach < least })
}

// WhyUnknown is like HooksJudge.WhyUnknown.
func (j *UnknownJudge) WhyUnknown(c *requests.Client, counts func(from, to sim.Time) bool) string {
	return ExplainUnknown(slices.DeleteFunc(slices.Clone(j.inputs), func(in UnknownInput) bool {
		from, to := max(in.Since, c.Began()), c.Began().Add(c.Lasted())
		return from > to || !counts(from, to)
	}))
}

// ExplainUnknown describes the first of some inputs, and says how to accept all. It returns "" if there is none.
func ExplainUnknown(inputs []UnknownInput) string {
	if len(inputs) == 0 {
		return ""
	}
	text, names := inputs[0].Text, []string(nil)
	if ref := inputs[0].Object; ref != (reports.Ref{}) {
		text = refs.Title(ref) + ": " + text
	}
	for _, in := range inputs {
		if in.Name != "" && !slices.Contains(names, in.Name) {
			names = append(names, in.Name)
		}
	}
	if inputs[0].Name != "" {
		text += "; --accept-inactive " + strings.Join(names, ",") + " accepts that"
	}
	return text
}
