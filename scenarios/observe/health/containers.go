package health

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// containerFeed passes the starts and exits of containers to a record.
type containerFeed struct{ *Record }

// Containers returns the observer that feeds a record. Of has subscribed it already.
func (r *Record) Containers() runtime.ContainerObserver { return containerFeed{r} }

func (f containerFeed) ContainerStarted(a runtime.Attempt) {
	p := f.replicas[a.Pod]
	if p == nil {
		return
	}
	p.stopped = slices.DeleteFunc(p.stopped, func(name string) bool { return name == a.Container })
	if s := p.Series(a.Container); s != nil && s.attempt == nil {
		s.attempt, s.resumes = p, f.now()
	}
	f.recount(p)
}

// retriesForEver reports whether a running pod that is meant to end is restarted without a Job that could give up.
func retriesForEver(p *Replica) bool {
	owner := api.ControllerOf(&p.Pod.ObjectMeta)
	return p.Pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure && p.Pod.Status.Phase == corev1.PodRunning && (owner == nil || owner.Kind != api.Jobs.Kind)
}

// backOffMemory is how long a container must run until its kubelet restarts it without a back-off. One that exits with 0 less often than
// that is not in trouble.
const backOffMemory = 10 * time.Minute

func (f containerFeed) ContainerExited(e runtime.Exit) {
	p := f.replicas[e.Pod]
	if p == nil || slices.ContainsFunc(p.Pod.Spec.EphemeralContainers, func(c corev1.EphemeralContainer) bool { return c.Name == e.Container }) {
		return
	}
	for _, s := range p.Workload.Series {
		if s.attempt == p && s.Last.Container == e.Container && f.now() < s.CeasesAt() {
			s.awaitAttempt(f.now()) // An attempt that is cut short shows nothing.
		}
	}
	succeeded := e.Code == 0 && (e.Ending == runtime.EndedByItself || e.Ending == runtime.EndedByProgram)
	if e.ToCompletion && succeeded {
		p.Workload.Jobs.attemptEnded(p, e, true, f.now())
		f.progressed(p)
		return
	}
	p.stopped = append(p.stopped, e.Container)
	f.recount(p)
	// The exits of real controllers are judged with their logs, by a judge of their own.
	if e.Ending == runtime.EndedOnRequest || e.Ending == runtime.EndedByFault || e.Ending == runtime.EndedByProgram || p.Pod.DeletionTimestamp != nil {
		return
	}
	if e.ToCompletion && !retriesForEver(p) { // A Job's policy limits the retries, or the pod is not ready until one succeeds.
		p.Workload.Jobs.attemptEnded(p, e, false, f.now())
	} else if !succeeded || e.Ran < backOffMemory {
		f.died(p, e)
	}
	if !slices.Contains(p.Died, e.Container) {
		p.Died = append(p.Died, e.Container)
		f.progressed(p)
	}
}
