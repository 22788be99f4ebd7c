package generated_test

// This file draws scenarios whose figures can be computed from the writes to the store. It therefore has no fault that stops a container
// while its machine runs.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"
)

// story is a scenario on three nodes. Its steps are called s0, s1 and so on.
type story struct {
	steps, measures []string
	// alive has the workloads that a later step may change, as KIND/NAME. hit has the nodes and components that have had a fault.
	alive, hit []string
	// names has the name of every workload.
	names []string
}

func (s *story) String() string {
	return `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: figures}
spec:
  timeout: 2h
  acceptUnready: [pod/*/*, deployment/*/*, statefulset/*/*, job/*/*]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    images: {slow: {readyAfter: 15s}, work: {runFor: 40s}, late: {startup: 30s}}
  steps:
  - ` + strings.Join(s.steps, "\n  - ") + "\n  measure:\n  - " + strings.Join(s.measures, "\n  - ") + "\n"
}

func (s *story) clone() *story {
	return &story{steps: slices.Clone(s.steps), measures: slices.Clone(s.measures)}
}

// then adds a step that begins some time after the one before it.
func (s *story) then(pause time.Duration, fields string) *story {
	if n := len(s.steps); n > 0 && pause > 0 {
		fields = fmt.Sprintf("after: s%d+%v, %s", n-1, pause, fields)
	}
	s.steps = append(s.steps, fmt.Sprintf("{name: s%d, %s}", len(s.steps), fields))
	return s
}

func (s *story) measure(all ...string) *story {
	for _, fields := range all {
		if m := "{metric: " + fields + "}"; !slices.Contains(s.measures, m) {
			s.measures = append(s.measures, m)
		}
	}
	return s
}

// workload describes a manifest. No node has room for a pod with more than 4 CPUs.
type workload struct {
	kind, name, image, cpu string
	replicas               int
	// label is one more label, and node the pods' nodeName.
	label, node string
}

func (w workload) manifest() string {
	labels := fmt.Sprintf("{app: %s, %s}", w.name, w.label)
	pod := fmt.Sprintf("nodeName: '%s', containers: [{name: main, image: %s, resources: {requests: {cpu: %s}}}]", w.node, w.image, w.cpu)
	version, spec := "v1", pod
	switch w.kind {
	case "Deployment", "StatefulSet":
		version = "apps/v1"
		spec = fmt.Sprintf("replicas: %d, selector: {matchLabels: {app: %s}}, template: {metadata: {labels: %s}, spec: {%s}}",
			w.replicas, w.name, labels, pod)
	case "Job":
		version = "batch/v1"
		spec = fmt.Sprintf("completions: %d, parallelism: 2, template: {metadata: {labels: %s}, spec: {restartPolicy: Never, %s}}",
			w.replicas, labels, pod)
	}
	return fmt.Sprintf(`"{apiVersion: %s, kind: %s, metadata: {name: %s, labels: %s}, spec: {%s}}"`, version, w.kind, w.name, labels, spec)
}

func (w workload) apply() string { return "kubectl: apply -f -, manifest: " + w.manifest() }

func (w workload) arrive(count int, lifetime time.Duration) string {
	w.label = lifetimeLabel + ": 'yes'"
	return fmt.Sprintf("workload: {count: %d, arrival: {poisson: {every: 5s}}, lifetime: %v, manifest: %s}", count, lifetime, w.manifest())
}

// lasting returns the field duration of a fault. 0 stands for a fault that does not end.
func lasting(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return fmt.Sprintf(", duration: %v", d)
}

func crash(node string, d time.Duration) string {
	return fmt.Sprintf("chaos: {kind: NodeChaos, spec: {action: crash, mode: all, selector: {nodes: [%s]}%s}}", node, lasting(d))
}

func partition(node string, d time.Duration) string {
	return fmt.Sprintf("chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, selector: {nodes: [%s]}%s}}",
		node, lasting(d))
}

func freeze(component string, d time.Duration) string {
	return fmt.Sprintf("chaos: {kind: ControlPlaneChaos, spec: {action: pause, component: %s, mode: all%s}}", component, lasting(d))
}

// killPod may fail, because the workload may have no running pod.
func killPod(app string) string {
	return "mayFail: true, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: " + app + "}}}}"
}

func oneOf[V any](t *rapid.T, label string, values ...V) V {
	return rapid.SampledFrom(values).Draw(t, label)
}

func (s *story) drawWorkload(t *rapid.T) workload {
	w := workload{
		kind: oneOf(t, "kind", "Deployment", "StatefulSet", "Job", "Pod"), name: fmt.Sprintf("w%d", len(s.names)),
		image: oneOf(t, "image", "web", "slow"), cpu: oneOf(t, "cpu", "100m", "500m", "1", "3", "100m", "8"),
		replicas: rapid.IntRange(1, 4).Draw(t, "replicas"), label: "tier: " + oneOf(t, "tier", "front", "back"),
	}
	switch w.kind {
	case "Job":
		w.image = "work"
	case "Pod":
		if w.cpu == "100m" {
			w.node = oneOf(t, "node", "", "node-0")
		}
	}
	s.names = append(s.names, w.name)
	return w
}

// drawRollout returns the fields of a step that changes a workload, and may wait for the result. That wait may time out.
func drawRollout(t *rapid.T, object, command string) string {
	return fmt.Sprintf("mayFail: true, kubectl: ['%s'%s]", command, oneOf(t, "wait", "", ", rollout status --timeout=45s "+object))
}

// drawChange returns the fields of a step that is no fault.
func (s *story) drawChange(t *rapid.T) string {
	verb := oneOf(t, "verb", "apply", "scale", "roll out", "delete", "annotate", "arrive", "taint")
	if verb == "arrive" {
		return s.drawWorkload(t).arrive(rapid.IntRange(1, 3).Draw(t, "count"), oneOf(t, "lifetime", 3*time.Second, 100*time.Second))
	}
	if verb == "apply" || len(s.alive) == 0 {
		w := s.drawWorkload(t)
		s.alive = append(s.alive, strings.ToLower(w.kind)+"/"+w.name)
		return w.apply()
	}
	object := oneOf(t, "object", s.alive...)
	hasReplicas := strings.HasPrefix(object, "deployment/") || strings.HasPrefix(object, "statefulset/")
	switch {
	case verb == "scale" && hasReplicas:
		return drawRollout(t, object, fmt.Sprintf("scale %s --replicas=%d", object, rapid.IntRange(0, 5).Draw(t, "replicas")))
	case verb == "roll out" && hasReplicas:
		return drawRollout(t, object, fmt.Sprintf("set image %s main=web:%d", object, len(s.steps)))
	case verb == "taint":
		return "kubectl: 'taint --overwrite node node-2 " + evictingTaint + "=yes:NoExecute'"
	case verb == "delete":
		s.alive = slices.DeleteFunc(s.alive, func(other string) bool { return other == object })
		return "mayFail: true, kubectl: delete --ignore-not-found " + oneOf(t, "wait", "--wait=false ", "--timeout=45s ") + object
	}
	return fmt.Sprintf("kubectl: annotate namespace default step%d=yes", len(s.steps))
}

// drawFault returns the fields of a fault. No node or component gets two. The odd durations keep repairs apart from steps.
func (s *story) drawFault(t *rapid.T) string {
	d := oneOf(t, "duration", 10*time.Minute, 2*time.Minute, 20*time.Second) + time.Duration(len(s.steps))*7*time.Millisecond
	target := oneOf(t, "target", "node-0", "node-1", "scheduler", "controller-manager", "pod")
	if target == "pod" || slices.Contains(s.hit, target) {
		return killPod(oneOf(t, "app", s.names...))
	}
	s.hit = append(s.hit, target)
	if !strings.HasPrefix(target, "node-") {
		return freeze(target, d)
	}
	return oneOf(t, "fault", crash(target, d), partition(target, d), crash(target, 0))
}

// drawScope returns further fields of a measure.
func (s *story) drawScope(t *rapid.T, timed bool) (fields string) {
	if timed {
		from := rapid.IntRange(0, len(s.steps)-2).Draw(t, "from")
		until := rapid.IntRange(from+1, len(s.steps)-1).Draw(t, "until")
		fields = oneOf(t, "start", "", fmt.Sprintf(", from: s%d", from), fmt.Sprintf(", from: s%d+2s", from)) +
			oneOf(t, "end", "", fmt.Sprintf(", until: s%d", until))
	}
	return fields + oneOf(t, "objects", ", labels: {workload: "+oneOf(t, "workload", s.names...)+"}", "", ", selector: tier=front",
		", labels: {kind: Deployment, namespace: default}", ", selector: 'app,tier!=front'")
}

// drawStory draws the steps and some measures with scopes.
func drawStory(t *rapid.T) *story {
	s := &story{}
	followsFault := false
	for i := range 8 - rapid.IntRange(0, 5).Draw(t, "steps left out") {
		pause := oneOf(t, "pause", 30*time.Second, 0, 2*time.Second, 90*time.Second, 7*time.Minute)
		isFault := i > 0 && rapid.IntRange(0, 4).Draw(t, "kind of step")%2 == 1
		if isFault && followsFault {
			pause = max(pause, time.Millisecond) // The times must show which fault came first.
		}
		if followsFault = isFault; isFault {
			s.then(pause, s.drawFault(t))
		} else {
			s.then(pause, s.drawChange(t))
		}
	}
	for range 2 {
		percentile := fmt.Sprint(", percentile: ", oneOf(t, "percentile", 99, 50, 75, 100))
		step := fmt.Sprint(", fault: s", rapid.IntRange(0, len(s.steps)-1).Draw(t, "step"))
		s.measure("create_to_schedule"+percentile+s.drawScope(t, true), "pod_startup"+percentile+s.drawScope(t, true),
			"pending_seconds_"+oneOf(t, "statistic", "mean", "p50", "p90", "p99")+s.drawScope(t, true),
			"unavailability_seconds"+s.drawScope(t, true),
			"convergence_seconds"+s.drawScope(t, true), "convergence_seconds"+step+s.drawScope(t, false))
	}
	return s.measure(usualMeasures...)
}

var usualMeasures = []string{"convergence_seconds", "unavailability_seconds", "pending_seconds_mean"}
