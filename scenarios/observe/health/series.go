package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Series are the deaths without an injected cause of one container of a template, or of the template's pods.
type Series struct {
	Workload *Workload
	Count    int
	// Repeated is true once a container or pod has died that was started after an earlier one had.
	Repeated bool
	// Last is the last death, of Pod, at the time At. Last.Container is empty if the whole pod has ended.
	Last runtime.Exit
	Pod  *corev1.Pod
	At   sim.Time
	// Longest is the longest life that one of the deaths has ended.
	Longest time.Duration

	// attempt is the pod whose container has run since resumes. While it is nil, resumes is the latest time for a start.
	attempt *Replica
	resumes sim.Time
	// jobs identifies the template of a CronJob.
	jobs  *Jobs
	first sim.Time
}

// isOf reports whether a pod has the same containers and emptyDir volumes as the pod that died last, as it has after a restart.
func (s *Series) isOf(pod *corev1.Pod) bool {
	alike := func(a, b corev1.Container) bool {
		a.VolumeMounts, b.VolumeMounts = nil, nil // The volume of the token has a random name.
		return equality.Semantic.DeepEqual(&a, &b)
	}
	sameLimit := func(a, b corev1.Volume) bool { return equality.Semantic.DeepEqual(a.EmptyDir, b.EmptyDir) }
	x, y := &s.Pod.Spec, &pod.Spec
	return slices.EqualFunc(x.Containers, y.Containers, alike) && slices.EqualFunc(x.InitContainers, y.InitContainers, alike) &&
		slices.EqualFunc(x.Volumes, y.Volumes, sameLimit)
}

const (
	// leastCalm is how long an attempt must live at least to end a series.
	leastCalm = 30 * time.Second
	// longestBackOff is how long a kubelet waits at most before the next attempt.
	longestBackOff = 5 * time.Minute
)

// CeasesAt returns when the next attempt will have lived twice as long as the longest one that died.
func (s *Series) CeasesAt() sim.Time { return s.resumes.Add(max(2*s.Longest, leastCalm)) }

func (s *Series) awaitAttempt(now sim.Time) { s.attempt, s.resumes = nil, now.Add(longestBackOff) }

// Affected returns the pods that can continue the series. There are none once the template has been replaced. Between two Jobs of a
// CronJob, the last pod stands for the next.
func (s *Series) Affected() (pods []*corev1.Pod) {
	for _, p := range s.Workload.Replicas {
		if p.Pod.DeletionTimestamp == nil && s.isOf(p.Pod) {
			pods = append(pods, p.Pod)
		}
	}
	if len(pods) == 0 && s.jobs != nil && s.jobs == s.Workload.Jobs {
		return []*corev1.Pod{s.Pod}
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	return pods
}

func (s *Series) add(p *Replica, e runtime.Exit, now sim.Time) {
	if s.Count++; s.Count == 1 {
		s.first = now
	}
	s.Last, s.Pod, s.At, s.Longest = e, p.Pod, now, max(s.Longest, e.Ran)
	if s.awaitAttempt(now); e.Container == "" {
		s.resumes = now
	}
	if jobs := p.Workload.Jobs; jobs != nil && jobs.Has(p.Pod) {
		s.jobs = jobs
	}
	s.Repeated = s.Repeated || s.Count > 1 && (e.Container == "" && p.created >= s.first || slices.Contains(p.Died, e.Container))
}

// IsRetry reports whether the pod replaces others that kept dying, or its container of that name has died before.
func (p *Replica) IsRetry(container string) bool {
	s := p.Series("")
	return s != nil && s.Repeated || slices.Contains(p.Died, container)
}

// Series returns the deaths of a container of the pod's template, or with "" those of whole pods; nil if there were none.
func (p *Replica) Series(container string) *Series {
	for _, s := range p.Workload.Series {
		if s.Last.Container == container && s.isOf(p.Pod) {
			return s
		}
	}
	return nil
}

// openSeries is like Series, but begins one if there is none, and then forgets those of templates that have been replaced.
func (p *Replica) openSeries(container string) *Series {
	s, w := p.Series(container), p.Workload
	if s == nil {
		s = &Series{Workload: w, Pod: p.Pod}
		w.Series = append(slices.DeleteFunc(w.Series, func(old *Series) bool { return len(old.Affected()) == 0 }), s)
	}
	return s
}

// Describe continues a sentence about a container with the way in which it dies.
func Describe(e runtime.Exit) string {
	ran := e.Ran.Round(time.Second)
	switch e.Ending {
	case runtime.EndedByMemoryLimit:
		return fmt.Sprintf("is killed at its memory limit after %v", ran)
	case runtime.EndedByNodeMemory:
		return fmt.Sprintf("is killed for lack of memory on its node after %v", ran)
	case runtime.EndedByLivenessProbe:
		return fmt.Sprintf("fails its livenessProbe and is killed after %v", ran)
	case runtime.EndedByStartupProbe:
		return fmt.Sprintf("fails its startupProbe and is killed after %v", ran)
	}
	return fmt.Sprintf("ends with exit code %d after %v", e.Code, ran)
}

// ReasonOf returns the reason of a finding about containers that keep dying like this.
func ReasonOf(e runtime.Exit) reports.Reason {
	if e.Ending == runtime.EndedByMemoryLimit || e.Ending == runtime.EndedByNodeMemory {
		return runtime.ReasonOOMKilled
	}
	return "CrashLoopBackOff"
}
