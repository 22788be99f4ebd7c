package judges

import (
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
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
	// OnTimes are the bounds of measures, and the expectations that say when something holds.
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
	// Pod is one that the input would have delayed, if its reach is OnTimes. AtMost limits that delay, unless it is 0.
	Pod    *corev1.Pod
	AtMost time.Duration
	Text   string
	// Name is the entry of acceptInactive that accepts it.
	Name string
}

const (
	codeRolloutAssumed reports.Code = "rollout-assumed"
	codeScriptAssumed  reports.Code = "script-not-judged"
	codeKindLeftOut    reports.Code = "kind-not-simulated"
	codeNoBudgets      reports.Code = "twin-without-budgets"
)

// reachOfNote has the notes about inputs that are not simulated. One that names workloads acts when a pod of them is created.
func reachOfNote(code reports.Code) (_ Reach, isUnknown bool) {
	switch code {
	case "twin-readiness-gates", "twin-scheduling-gates", "twin-other-scheduler":
		return OnTimes, true
	case "twin-devices", "field-not-simulated", codeKindLeftOut:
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
	// LacksBudgets is true if it is not known whether budgets would forbid an eviction.
	LacksBudgets bool
	// PodsConnect is true if pods make calls of their own, so that everything may depend on the network.
	PodsConnect bool

	began  bool
	hooks  *HooksJudge
	inputs []UnknownInput
	// ofPods are the inputs that act when a workload gets a pod. ofWrites act when the user writes an object with pods.
	ofPods   map[reports.Ref][]UnknownInput
	ofWrites []UnknownInput
	// ofClaims are objects of newer kinds. They can act only on pods that claim devices.
	ofClaims []UnknownInput
	// written are the user's kinds of writes, and namespaces are those in which the user has written objects with pods.
	written    []twin.Write
	namespaces map[string]bool
}

// Begin must be called before the first step. A judge that has not begun finds nothing.
func (j *UnknownJudge) Begin(notes []reports.Note, hooks *HooksJudge) {
	j.hooks, hooks.Accepted = hooks, j.accepts(string(codeScriptAssumed))
	j.began, j.ofPods, j.namespaces = true, map[reports.Ref][]UnknownInput{}, map[string]bool{}
	for i := range notes {
		n := &notes[i]
		reach, isUnknown := reachOfNote(n.Code)
		if !isUnknown {
			continue
		}
		if in := (UnknownInput{Reach: reach, Text: n.Message, Name: string(n.Code)}); n.Code == codeKindLeftOut {
			j.ofClaims = append(j.ofClaims, in)
		} else if len(n.Objects) == 0 {
			j.add(in)
		}
		text, _, _ := strings.Cut(n.Message, ": ") //wording:allow The list of objects is only left out for display.
		for _, ref := range n.Objects {
			j.ofPods[ref] = append(j.ofPods[ref], UnknownInput{Reach: reach, Object: ref, Text: text, Name: string(n.Code)})
		}
	}
	if j.Twin == nil {
		return
	}
	for _, u := range j.Twin.Custom {
		kind := u.GroupVersionKind()
		ref := reports.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
		j.readAddOn(ref, &api.Custom{Fields: u.Object})
	}
}

// add records an input, unless it is accepted or one like it is recorded.
func (j *UnknownJudge) add(in UnknownInput) {
	isAlike := func(other UnknownInput) bool {
		return other.Name == in.Name && other.Object == in.Object && other.Text == in.Text
	}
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
		case *corev1.PersistentVolumeClaim:
			if old, ok := c.Old.(*corev1.PersistentVolumeClaim); ok && old.Spec.VolumeName != "" && attributesOf(old) != attributesOf(o) {
				const text = "the modification of a volume is not simulated"
				j.add(UnknownInput{Reach: OnAll, Object: refs.Of(o), Text: text, Name: api.VolumeAttributesClasses.Kind})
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

func attributesOf(claim *corev1.PersistentVolumeClaim) string {
	return api.Deref(claim.Spec.VolumeAttributesClassName, "")
}

func (j *UnknownJudge) readNewPod(pod *corev1.Pod) {
	if len(pod.Spec.ResourceClaims) > 0 {
		for _, in := range j.ofClaims {
			j.add(in)
		}
	}
	if len(j.ofPods) > 0 {
		for _, in := range j.ofPods[refs.Of(health.TopOf(j.Cluster.Store(), pod))] {
			in.Pod = pod
			j.add(in)
		}
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			j.readContainer(pod, &containers[i])
		}
	}
}

func (j *UnknownJudge) readContainer(pod *corev1.Pod, c *corev1.Container) {
	if c.Lifecycle != nil {
		if image := j.Cluster.Image(c.Image); takesUnknownTime(c.Lifecycle.PostStart, image.PostStart, image) {
			j.add(unknownHook(j.Cluster.Store(), pod, c.Image, "postStart"))
		}
	}
	callsPort := func(p *corev1.Probe) bool { return p != nil && p.Exec == nil }
	if len(c.Command) > 0 && (callsPort(c.StartupProbe) || callsPort(c.ReadinessProbe) || callsPort(c.LivenessProbe)) &&
		isSilent(j.Cluster, &pod.Spec, c) {
		text := "a probe of " + c.Image + " is assumed to be answered, although the container's command listens at no port"
		j.add(UnknownInput{Reach: OnAll, Text: text, Name: string(codeScriptAssumed)})
	}
}

func unknownHook(store *cluster.Store, pod *corev1.Pod, image, hook string) UnknownInput {
	text := "its " + hook + " hook takes an unknown time; set images." + image + "." + hook + ".takes"
	return UnknownInput{Reach: OnTimes, Object: refs.Of(health.TopOf(store, pod)), Pod: pod, Text: text, Name: string(codeScriptAssumed)}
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
		if j.PodsConnect {
			in.Reach = OnAll
		}
		j.add(in)
	case kind.ActsOnWorkloads(o):
		in.Reach = OnAll
		j.ofWrites = append(j.ofWrites, in)
	}
}

func (j *UnknownJudge) readWrite(c *cluster.Change, by *api.Author) {
	switch {
	case by == nil || by.User == nil:
	case by.Subresource == "eviction" && j.LacksBudgets:
		text := "pods were evicted, but the dump may lack PodDisruptionBudgets that forbid it"
		j.add(UnknownInput{Reach: OnAll, Text: text, Name: string(codeNoBudgets)})
	case !health.IsSystem(by.User), c.Resource == api.Pods && c.New == nil:
		r, write := c.Resource, twin.Write{Resource: c.Resource, Operation: admissionv1.Update}
		if c.Old == nil {
			write.Operation = admissionv1.Create
		} else if c.New == nil || c.New.GetDeletionTimestamp() != nil {
			write.Operation = admissionv1.Delete
		}
		if !slices.Contains(j.written, write) {
			j.written = append(j.written, write)
		}
		if write.Operation != admissionv1.Delete && (r == api.Pods || r.HasPodTemplate() || api.IsRollout(r)) {
			j.namespaces[c.New.GetNamespace()] = true
		}
	}
}

// Pending implements Judge.
func (j *UnknownJudge) Pending(*Agenda) {}

// Report implements Judge. The run applies Inputs to its checks.
func (j *UnknownJudge) Report() ([]reports.Finding, []reports.Note) { return nil, nil }

// Inputs returns the inputs that would have acted so far, with the preStop hooks that another judge has recorded.
func (j *UnknownJudge) Inputs() []UnknownInput {
	if !j.began {
		return nil
	}
	written := j.written
	if len(j.namespaces) > 0 {
		written = append(slices.Clip(written), twin.Write{Resource: api.Pods, Operation: admissionv1.Create})
		for _, in := range j.ofWrites {
			if in.Object.Namespace == "" || j.namespaces[in.Object.Namespace] {
				j.add(in)
			}
		}
	}
	if j.Twin != nil {
		if policy := j.Twin.PolicyFor(written...); policy != nil {
			j.add(LeftOutPolicy(policy))
		}
	}
	all := slices.Clone(j.inputs)
	for _, s := range j.hooks.stops {
		if s.to > s.from {
			in := unknownHook(j.Cluster.Store(), s.pod, s.image, "preStop")
			in.AtMost = s.to.Sub(s.from)
			all = append(all, in)
		}
	}
	return all
}

// LeftOutPolicy describes a result of twin.Model.PolicyFor.
func LeftOutPolicy(policy api.Object) UnknownInput {
	const text = "it is left out of the twin, and may refuse or change new objects"
	return UnknownInput{Reach: OnAll, Object: refs.Of(policy), Text: text, Name: api.ResourceOf(policy).Kind}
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
		if !slices.Contains(names, in.Name) {
			names = append(names, in.Name)
		}
	}
	return text + "; --accept-inactive " + strings.Join(names, ",") + " accepts that"
}
