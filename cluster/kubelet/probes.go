package kubelet

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// result is the current result of a probe.
type result uint8

const (
	unknown result = iota
	success
	failure
)

// prober runs the probes of all pods. Each has its own timer.
type prober struct {
	kubelet *Kubelet
	workers map[probeKey]*probeWorker
	results map[resultKey]result
}

type probeKey struct {
	pod       types.UID
	container string
	kind      runtime.Probe
}

type resultKey struct {
	id   string // container ID in the format of the API
	kind runtime.Probe
}

func newProber(k *Kubelet) prober {
	return prober{kubelet: k, workers: map[probeKey]*probeWorker{}, results: map[resultKey]result{}}
}

// probeWorker runs a probe of a container.
type probeWorker struct {
	// failure says why the last probe has failed; nil if none has.
	failure   *decision.Decision
	kubelet   *Kubelet
	key       probeKey
	pod       *worker
	container *corev1.Container
	spec      *corev1.Probe
	timer     sim.Timer
	due       sim.Monotonic // of the timer, or of a probe that rests
	resting   bool
	id        string // the container to which the results belong
	tally     tally
	onHold    bool // no probes until the failed container has been replaced
	triggered bool
	waiting   bool      // for the answer to a probe; see waitingProbe
	overdue   bool      // a probe became due while waiting
	refused   bool      // the last probe reached the container, which did not pass it
	cause     sim.Cause // the log entry that led to the container's start
	path      probePath
	steady    steadyProbe
	sibling   builtSibling
}

// add starts the probes of a pod that are not running yet.
func (p *prober) add(w *worker) {
	for i := range w.pod.Spec.Containers {
		p.addContainer(w, &w.pod.Spec.Containers[i])
	}
	for i := range w.pod.Spec.InitContainers {
		if c := &w.pod.Spec.InitContainers[i]; api.IsSidecar(c) {
			p.addContainer(w, c)
		}
	}
}

func (p *prober) addContainer(w *worker, c *corev1.Container) {
	for _, probe := range []struct {
		kind runtime.Probe
		spec *corev1.Probe
	}{{runtime.Startup, c.StartupProbe}, {runtime.Readiness, c.ReadinessProbe}, {runtime.Liveness, c.LivenessProbe}} {
		if probe.spec == nil {
			continue
		}
		key := probeKey{w.uid, c.Name, probe.kind}
		if p.workers[key] != nil {
			return // As upstream: all probes of a container are added together.
		}
		n := &probeWorker{kubelet: p.kubelet, key: key, pod: w, container: c, spec: probe.spec}
		p.workers[key] = n
		w.probesChanged()
		n.start()
	}
}

// start schedules the first probe. Shortly after the kubelet's start, it waits for a random part of the period, so that
// the probes of all pods do not run simultaneously.
func (n *probeWorker) start() {
	k := n.kubelet
	wait := time.Duration(0)
	if n.period() > k.now().Sub(k.started) {
		wait = k.process.Draw(n.pod.key("probe").Text(n.container.Name).Number(uint64(n.key.kind))).Within(n.period())
	}
	n.arm(wait)
}

func (n *probeWorker) period() time.Duration {
	return max(time.Duration(n.spec.PeriodSeconds)*time.Second, time.Second)
}

func (n *probeWorker) arm(d time.Duration) {
	n.endRest()
	n.due = n.kubelet.now().Add(d)
	n.timer = n.kubelet.process.For(nextProbe).At(d, 0, n.kubelet.kinds.probe, 0, n)
}

func probeDue(_ uint64, ref any) {
	n := ref.(*probeWorker)
	n.triggered = false
	n.kubelet.process.Because(n.cause)
	// Upstream's ticker keeps its phase if the kubelet was paused.
	now := n.kubelet.now()
	wait := n.period() - now.Sub(n.due)%n.period()
	switch {
	case !n.probe():
		n.kubelet.probes.remove(n)
	case n.triggered: // The next probe is already scheduled.
	case !n.restUntil(now.Add(wait)):
		n.arm(wait)
	}
}

// trigger runs the probe immediately instead of at its next scheduled time.
func (n *probeWorker) trigger() {
	n.pod.probesChanged()
	if n.triggered {
		return
	}
	n.triggered = true
	n.kubelet.process.Cancel(n.timer)
	n.arm(0)
}

func (p *prober) remove(n *probeWorker) {
	p.kubelet.process.Cancel(n.timer)
	n.endRest()
	n.pod.probesChanged()
	if n.id != "" {
		delete(p.results, resultKey{n.id, n.key.kind})
	}
	if p.workers[n.key] == n {
		delete(p.workers, n.key)
	}
}

// stop stops a pod's probes: either all, or only those that can kill a container.
func (p *prober) stop(w *worker, all bool) {
	for _, list := range [][]corev1.Container{w.pod.Spec.Containers, w.pod.Spec.InitContainers} {
		for i := range list {
			for _, kind := range []runtime.Probe{runtime.Startup, runtime.Liveness, runtime.Readiness} {
				if n := p.workers[probeKey{w.uid, list[i].Name, kind}]; n != nil && (all || kind != runtime.Readiness) {
					p.remove(n)
				}
			}
		}
	}
}

// probe runs the probe once. It reports whether to continue.
func (n *probeWorker) probe() bool {
	if n.passesAgain() {
		return true
	}
	k := n.kubelet
	status, known := k.statuses.get(n.key.pod)
	if !known {
		return true
	}
	if status.Phase == corev1.PodFailed || status.Phase == corev1.PodSucceeded {
		return false
	}
	c := containerStatus(status, n.key.container)
	if c == nil || c.ContainerID == "" {
		return true
	}
	n.follow(c)
	switch {
	case n.waiting:
		n.overdue = true
		return true
	case n.onHold:
		return true
	case c.State.Running == nil:
		n.set(failure)
		return c.State.Terminated == nil || api.RestartsAfter(n.container, &n.pod.pod.Spec, c.State.Terminated.ExitCode)
	case n.pod.pod.DeletionTimestamp != nil && n.key.kind != runtime.Readiness:
		n.set(success)
		return false
	case n.tooEarly(c), (c.Started != nil && *c.Started) == (n.key.kind == runtime.Startup):
		return true
	}
	if r := n.ask(status); r != unknown { // Ignore probes that could not be performed, or are counted later.
		n.count(r)
		n.noteSteady(r)
	}
	return true
}

func containerStatus(s *corev1.PodStatus, name string) *corev1.ContainerStatus {
	for _, list := range [][]corev1.ContainerStatus{s.ContainerStatuses, s.InitContainerStatuses} {
		for i := range list {
			if list[i].Name == name {
				return &list[i]
			}
		}
	}
	return nil
}

// follow switches to a new container with the same name and resets the result. If the container was started before this
// kubelet, it keeps the reported result.
func (n *probeWorker) follow(c *corev1.ContainerStatus) {
	if n.id == c.ContainerID {
		return
	}
	if n.id != "" {
		delete(n.kubelet.probes.results, resultKey{n.id, n.key.kind})
	}
	n.id, n.onHold = c.ContainerID, false
	n.pod.probesChanged()
	n.cause = n.kubelet.statuses.entries[n.key.pod].cause
	n.path = probePath{started: n.kubelet.statuses.entries[n.key.pod].path}
	n.kubelet.process.Because(n.cause)
	if !n.kubelet.ranBefore(c) {
		n.set([]result{runtime.Readiness: failure, runtime.Liveness: success, runtime.Startup: unknown}[n.key.kind])
	}
}

// ranBefore reports whether a container was already running when this kubelet started.
func (k *Kubelet) ranBefore(c *corev1.ContainerStatus) bool {
	if c.State.Running == nil || c.State.Running.StartedAt.IsZero() {
		return false
	}
	began := k.process.Wall().Time().Add(-k.now().Sub(k.started))
	return c.State.Running.StartedAt.Time.Before(began.Add(-restartGrace))
}

func (n *probeWorker) tooEarly(c *corev1.ContainerStatus) bool {
	up := n.kubelet.process.Wall().Time().Sub(c.State.Running.StartedAt.Time)
	return int32(up/time.Second) < n.spec.InitialDelaySeconds
}

// ask performs the probe.
func (n *probeWorker) ask(status *corev1.PodStatus) result {
	k := n.kubelet
	n.refused = false
	// The CPU time does not delay the result.
	k.process.ChargeFunc(k.ops.probe, 1, func() {})
	if err := n.unresolvedPort(); err != nil {
		k.recordMissing(n.pod.pod, nil, "the port of its "+probeFields[n.key.kind]+" does not exist",
			containerField(n.pod.pod, n.container, probeFields[n.key.kind]), containerField(n.pod.pod, n.container, "ports"))
		n.reportError(err)
		return unknown
	}
	if trip := n.trip(status); trip != nil {
		n.wait(status).travel(trip, status)
		return unknown
	}
	r, complaint, later := n.answer(status)
	if later != nil {
		later(n.wait(status))
	} else if r == failure {
		n.reportFailure(complaint)
	}
	return r
}

func (n *probeWorker) reportError(err error) {
	n.kubelet.containerEvent(n.pod.pod, n.container, corev1.EventTypeWarning, "Unhealthy",
		fmt.Sprintf("%s probe errored and resulted in unknown state: %v", probeNames[n.key.kind], err))
}

// answer returns what the container answers to a probe that has reached it, or a function that waits for the answer.
// TCP probes never wait: the kernel accepts them.
func (n *probeWorker) answer(status *corev1.PodStatus) (r result, complaint string, later func(*waitingProbe)) {
	k, id := n.kubelet, n.id[len(podstatus.ContainerID("")):]
	if !k.runtime.Answers(n.key.pod, id, n.key.kind) {
		n.refused = true
		return failure, n.complaint(status, id), nil
	}
	if c := k.runtime.Handle(n.key.pod, id); c.Built() != nil || n.asksBuiltSibling() {
		return n.askBuilt(c, status)
	}
	return n.askApplication()
}

// askApplication is answer for what the scenario describes of a container that listens.
func (n *probeWorker) askApplication() (r result, complaint string, later func(*waitingProbe)) {
	a := n.kubelet.runtime.Application(n.key.pod, n.id[len(podstatus.ContainerID("")):])
	if d := n.dependent(a); d != nil {
		return unknown, "", func(p *waitingProbe) { p.check(d) }
	}
	if a != nil && a.Overloaded() && (n.spec.HTTPGet != nil || n.spec.GRPC != nil) {
		return unknown, "", func(p *waitingProbe) { p.queue(a.Probe) }
	}
	return success, "", nil
}

var probeNames = [...]string{runtime.Readiness: "Readiness", runtime.Liveness: "Liveness", runtime.Startup: "Startup"}

// trip returns the trip of a probe whose packets a fault of the pod's network affects, or nil. Commands need no network.
func (n *probeWorker) trip(status *corev1.PodStatus) runtime.ProbeTrip {
	h := &n.spec.ProbeHandler
	toPod := h.HTTPGet != nil && h.HTTPGet.Host == "" || h.TCPSocket != nil && h.TCPSocket.Host == "" || h.GRPC != nil
	if !toPod || n.pod.pod.Spec.HostNetwork {
		return nil
	}
	return n.kubelet.runtime.ProbeTripTo(status.PodIP, n.timeout())
}

func (n *probeWorker) timeout() time.Duration {
	return time.Duration(max(n.spec.TimeoutSeconds, 1)) * time.Second
}

// tally counts consecutive equal results.
type tally struct {
	last result
	run  int32
}

// add records a result. It reports whether the threshold has been reached.
func (t *tally) add(r result, failures, successes int32) bool {
	if t.last == r {
		t.run++
	} else {
		t.last, t.run = r, 1
	}
	threshold := successes
	if r == failure {
		threshold = failures
	}
	return t.run >= max(threshold, 1)
}

// count records a result and publishes it when the threshold has been reached. After a failed liveness or startup
// probe, or a successful startup probe, probing pauses.
func (n *probeWorker) count(r result) {
	if r == failure {
		n.path.failed = n.kubelet.now()
	}
	if !n.tally.add(r, n.spec.FailureThreshold, n.spec.SuccessThreshold) {
		return
	}
	n.followResult(r)
	if r == failure && n.key.kind != runtime.Readiness {
		n.recordKill()
		status, known := n.kubelet.statuses.get(n.key.pod)
		n.handle(n.id).FailedProbe(n.key.kind, known && n.trip(status) != nil)
	}
	n.set(r)
	if n.key.kind == runtime.Liveness && r == failure || n.key.kind == runtime.Startup {
		n.onHold, n.tally.run = true, 0
	}
}

// set publishes a result. If it has changed, the pod's status and worker are updated.
func (n *probeWorker) set(r result) {
	if n.id == "" {
		return
	}
	p := &n.kubelet.probes
	key := resultKey{n.id, n.key.kind}
	if is, has := p.results[key]; has && is == r {
		return
	}
	p.results[key] = r
	n.pod.probesChanged()
	k := n.kubelet
	if r == success && n.key.kind != runtime.Liveness {
		k.client.Log(n.pod.pod, probeNames[n.key.kind]+" probe succeeded")
	}
	switch n.key.kind {
	case runtime.Readiness:
		k.statuses.setReady(n.pod, n.id, r == success)
	case runtime.Startup:
		k.statuses.setStarted(n.pod, n.id, r == success)
	default:
		if r != failure {
			return
		}
	}
	k.resync(n.pod)
}

// verdict implements verdicts. containerID is the runtime's ID.
func (p *prober) verdict(kind runtime.Probe, containerID string) (result, bool) {
	r, has := p.results[resultKey{podstatus.ContainerID(containerID), kind}]
	return r, has
}

// podProbes provides the probe results of a pod.
type podProbes struct {
	prober *prober
	worker *worker
}

func (p *prober) of(w *worker) podProbes { return podProbes{p, w} }

// Started implements podstatus.Probes.
func (p podProbes) Started(c *corev1.ContainerStatus) bool {
	if r, has := p.prober.results[resultKey{c.ContainerID, runtime.Startup}]; has {
		return r == success
	}
	if c.Started != nil && *c.Started {
		return true
	}
	_, probed := p.prober.workers[probeKey{p.worker.uid, c.Name, runtime.Startup}]
	return !probed
}

// Ready implements podstatus.Probes. A readiness probe that has not succeeded yet is run immediately.
func (p podProbes) Ready(c *corev1.ContainerStatus) bool {
	if p.prober.results[resultKey{c.ContainerID, runtime.Readiness}] == success {
		return true
	}
	n := p.prober.workers[probeKey{p.worker.uid, c.Name, runtime.Readiness}]
	k := p.prober.kubelet
	if n != nil {
		n.trigger()
	} else if spec := p.worker.spec(c.Name); spec == nil || spec.ReadinessProbe == nil {
		return true
	}
	if k.ranBefore(c) {
		if _, answered := p.prober.results[resultKey{c.ContainerID, runtime.Readiness}]; !answered {
			was := containerStatus(k.statuses.latest(p.worker.pod), c.Name)
			return was != nil && was.ContainerID == c.ContainerID && was.Ready
		}
	}
	return n == nil
}
