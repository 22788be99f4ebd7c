package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

const codeAvailabilityNotExpected reports.Code = "availability-not-expected"

// starterRecovery is how long a workload may be unavailable after a fault of a hunt. A kubelet's back-off takes up to five minutes.
const starterRecovery = 6 * time.Minute

// Starters returns the first scenarios that `fauxkube init` can write for some manifests. If a workload can be restarted, the
// first one also restarts it; the last one only installs. Their steps name the files by paths that are relative to folder.
func Starters(files []string, o Options, run Runner, folder string) ([]*format.Scenario, error) {
	if o.Cluster != nil || slices.Contains(files, "-") {
		return nil, errors.New("a scenario can only name manifests that are in files: save them in one")
	}
	o.Inline, o.GitOps = false, nil
	if o.Chart != "" {
		if len(files)+len(o.Kustomizations) > 0 {
			return nil, errors.New("a first scenario is for a chart or for manifests: give the chart, and add kubectl steps to the result")
		}
		return chartStarters(o, run, folder)
	}
	s, in, err := Build(files, o, run)
	if err != nil {
		return nil, explainUnfollowed(err)
	}
	samples := o
	files, sampleFiles := in.splitSamplePaths(in.paths)
	o.Kustomizations, samples.Kustomizations = in.splitSamplePaths(o.Kustomizations)
	sampleLines, err := applyLines(sampleFiles, samples, folder)
	if err != nil {
		return nil, err
	}
	lines, err := applyLines(files, o, folder)
	if err != nil {
		return nil, err
	}
	first, err := filepath.Abs(slices.Concat(files, o.Kustomizations)[0])
	if err != nil {
		return nil, err
	}
	s.Metadata.Name = NameOf(first) // A folder's first file is often called deployment.yaml.
	steps := slices.DeleteFunc(s.Spec.Steps, func(step format.Step) bool {
		return step.Role == format.RoleDefinitions || step.Role == format.RolePolicies ||
			step.Role == format.RoleSamples && len(sampleLines) == 0
	})
	if at := indexOf(steps, format.RoleSamples); at >= 0 {
		steps[at].Do, steps[at].Manifest = run.Kubectl(sampleLines...), ""
	}
	at := indexOf(steps, format.RoleApply)
	steps[at].Do, steps[at].Manifest, steps[at].After = run.Kubectl(lines...), "", format.After{}
	s.Spec.Steps = slices.Insert(steps, at, in.definingSteps(lines, o.Kustomizations, run)...)
	return in.starters(s, o, run), nil
}

// explainUnfollowed replaces the errors about objects of Argo CD and Flux, whose kinds are unknown to a first scenario.
func explainUnfollowed(err error) error {
	var kind *api.ErrNotServed
	var problem *format.Error
	if !errors.As(err, &kind) || !errors.As(err, &problem) || !gitops.IsOfTool(kind.APIVersion, kind.Kind) {
		return err
	}
	return &format.Error{
		File: problem.File, Line: problem.Line,
		What: kind.Kind + ": init does not follow the objects of Argo CD and Flux, but run -f and drill -f do; " +
			"give init the manifests or the chart that they deploy",
	}
}

// starters completes a scenario whose steps name their files.
func (in *Version) starters(s *format.Scenario, o Options, run Runner) []*format.Scenario {
	s.Notes = nil                                       // They are about how run -f applies the objects.
	s.Spec.Seeds = format.Seeds{1, 2, 3, 4, 5, 6, 7, 8} // A comparison with a baseline needs eight.
	// Known bugs of Kubernetes are not the application's.
	s.Spec.Hunt.Ignore = []string{"stale-endpoints", "leaked-replicaset", "stale-claim", "daemonset-flood", "lost-sandbox"}
	s.AddNote(in.idleNotes()...)
	if o.Within == 0 { // In a file, the defaults would be deadlines of the user's.
		s.Spec.Timeout, s.TimeoutExtensible = 0, false
		for i := range s.Spec.Expect {
			s.Spec.Expect[i].Within, s.Spec.Expect[i].Extensible = 0, false
		}
	}
	if restarting := withRestart(s, slices.Concat(in.Plain, in.Chart.Objects), o.Within, run); restarting != nil {
		return []*format.Scenario{restarting, s}
	}
	return []*format.Scenario{s}
}

// definingSteps returns the steps that establish the definitions of custom resources. As with the real kubectl, custom objects that are
// beside their definition fail at the first attempt. lines are those of applyLines.
func (in *Sources) definingSteps(lines, kustomizations []string, run Runner) (steps []format.Step) {
	for i, line := range lines {
		sources := in.files
		if k := i - (len(lines) - len(kustomizations)); k >= 0 {
			sources = kustomizations[k : k+1]
		}
		if !slices.ContainsFunc(sources, func(path string) bool { return in.defines[path] }) {
			continue
		}
		name := "definitions"
		if len(steps) > 0 { // A step ends at its first command that fails, so each command has a step of its own.
			name = fmt.Sprint("definitions-", len(steps)+1)
		}
		steps = append(steps, format.Step{Name: name, Do: run.Kubectl(line), MayFail: true})
	}
	if len(steps) == 0 {
		return nil
	}
	return append(steps, format.Step{Name: "established", Do: run.Kubectl("wait --for=condition=Established crd --all --timeout=60s")})
}

// applyLines returns the commands with which a scenario in a folder applies the manifests: one for all files, and one for each kustomization.
func applyLines(files []string, o Options, folder string) (lines []string, err error) {
	if folder, err = filepath.Abs(folder); err != nil {
		return nil, err
	}
	paths := slices.Concat(files, o.Kustomizations)
	for i, given := range paths {
		path, err := filepath.Abs(given)
		if err != nil {
			return nil, err
		}
		if i < len(files) && (path == folder || o.Recursive && isBelow(folder, path)) {
			return nil, fmt.Errorf("the scenario would be among the manifests of %s, and be applied with them: -o FILE must be outside of that folder", given)
		}
		if path, err = filepath.Rel(folder, path); err != nil {
			return nil, err
		}
		paths[i] = filepath.ToSlash(path)
	}
	if len(files) > 0 {
		if lines = []string{applyLine(paths[:len(files)], o.Namespace)}; o.Recursive {
			lines[0] += " -R"
		}
	}
	for _, path := range paths[len(files):] {
		lines = append(lines, applyLine(nil, o.Namespace)+" -k "+layout.Command(path))
	}
	return lines, nil
}

func isBelow(path, folder string) bool {
	relative, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(relative)
}

// withRestart returns a copy of a scenario that also restarts the workloads, or nil if there are none. A rolloutTime of 0 sets no deadline.
func withRestart(s *format.Scenario, objects []kubectl.Manifest, rolloutTime time.Duration, run Runner) *format.Scenario {
	restarting := *s
	spec := &restarting.Spec
	spec.Expect = slices.Clone(spec.Expect)
	var restarts, waits []string
	for _, m := range objects {
		o, kind := m.Object(), m.Resource().Kind
		target := fmt.Sprintf("%s/%s -n %s", strings.ToLower(kind), o.GetName(), o.GetNamespace())
		rolls, keepsReplica := rollsOut(o)
		if !rolls || startsNoPods(o) || tolerates(spec.AcceptUnready, o) || slices.Contains(waits, "rollout status "+target) {
			continue
		}
		restarts, waits = append(restarts, "rollout restart "+target), append(waits, "rollout status "+target)
		if slices.ContainsFunc(imagesOf(m), containers.IsRegistered) {
			continue // A hunt kills it, and it exits when it loses its Lease.
		}
		if keepsReplica {
			spec.Expect = append(spec.Expect, format.Expectation{
				Name: kind + " " + api.KeyOf(o) + " stays available", From: format.After{Step: "ready"},
				Always:        fmt.Sprintf("get('%s', '%s').status.availableReplicas >= 1", kind, api.KeyOf(o)),
				OutsideFaults: &format.OutsideFaults{Recovery: new(format.Duration(starterRecovery))},
			})
		} else {
			restarting.AddNote(reports.Note{
				Kind: reports.Skipped, Code: codeAvailabilityNotExpected, Subject: Identity(m),
				Objects: Refs(m.Resource(), o.GetNamespace(), o.GetName()),
				Message: fmt.Sprintf("%s is not expected to stay available: "+
					"with its update strategy and replicas, a restart may stop all its pods", Identity(m)),
			})
		}
	}
	if len(restarts) == 0 {
		return nil
	}
	spec.Steps = append(slices.Clone(spec.Steps),
		format.Step{Name: "ready", Do: run.Kubectl(waits...), Within: format.Duration(rolloutTime)},
		format.Step{
			Name: "restart", After: format.After{Step: "ready", Pause: format.Duration(2 * readyStable)},
			Do: run.Kubectl(append(restarts, waits...)...), Within: format.Duration(rolloutTime),
		})
	if rolloutTime > 0 {
		spec.Timeout += format.Duration(2*readyStable + rolloutTime)
	}
	return &restarting
}

// rollsOut reports whether kubectl rollout restart replaces the pods of an object, and whether its strategy keeps one available meanwhile.
func rollsOut(o api.Object) (rolls, keepsReplica bool) {
	switch o := o.(type) {
	case *appsv1.Deployment:
		strategy := cmp.Or(o.Spec.Strategy.RollingUpdate, &appsv1.RollingUpdateDeployment{})
		replicas := int(api.Deref(o.Spec.Replicas, 1))
		unavailable, err := intstr.GetScaledValueFromIntOrPercent(intstr.ValueOrDefault(strategy.MaxUnavailable, intstr.FromString("25%")), replicas, false)
		return !o.Spec.Paused, o.Spec.Strategy.Type != appsv1.RecreateDeploymentStrategyType && err == nil && unavailable < replicas
	case *appsv1.StatefulSet:
		return o.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType, api.Deref(o.Spec.Replicas, 1) > 1
	case *appsv1.DaemonSet:
		return o.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType, false
	}
	return false, false
}
