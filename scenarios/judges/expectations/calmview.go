package expectations

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// calmView is a view without the requests, Events and failed pods of disturbances.
type calmView struct {
	expressions.View
	judge  *Judge
	filter *disturbance.Filter
	// leftOut are the disturbances with their recovery times.
	leftOut []period
	// hidden says for Events and failed pods whether they last occurred, or failed, during a disturbance. Both stay in the API long after it.
	hidden map[objectKey]bool
	// highest has a bit for each call of Requests in an evaluation, in their order. A call whose bit is set returns the highest
	// values that the requests which were left out could have led to. calls counts the calls.
	highest, calls uint
}

// List implements expressions.View.
func (v *calmView) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	all := v.View.List(r, namespace, selector)
	if r != api.Events && r != api.Pods || !v.filter.Any() {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(o api.Object) bool { return v.hides(r, api.KeyOf(o)) })
}

func (v *calmView) hides(r *api.Resource, key string) bool {
	return v.filter.Any() && v.hidden[objectKey{r, key}]
}

// Requests implements expressions.View.
func (v *calmView) Requests(step, since string) (*requests.Stats, bool) {
	stats, leftOut := v.filter.Requests(step, since)
	if stats == nil {
		return nil, false
	}
	stats.Unknown = v.judge.whyUnknown(step, since, v.leftOut)
	if v.calls++; v.highest>>(v.calls-1)&1 == 1 {
		raise(stats, leftOut)
	}
	return stats, true
}

// raise adds n to every count. Rates and latencies stay those of the requests that counted, unless there are none.
func raise(s *requests.Stats, n int64) {
	if s.Sent+s.Unsent == 0 {
		never := metav1.Duration{Duration: requests.Never}
		s.SuccessRate, s.Mean, s.P50, s.P90, s.P99, s.P999 = 1, never, never, never, never, never
	}
	s.Sent, s.Succeeded, s.Failed, s.Unsent, s.Retries = s.Sent+n, s.Succeeded+n, s.Failed+n, s.Unsent+n, s.Retries+n
	for _, cause := range requests.Causes() {
		s.Causes[cause] += n
	}
	for _, moment := range runtime.Moments() {
		s.Moments[moment] += n
	}
}

// mostRaised limits the calls of requests that inDoubt varies, since it tries all combinations.
const mostRaised = 6

// inDoubt reports whether an expression could have the wanted value if the requests that were left out had counted. For example,
// failed > 100 is in doubt if 60 have failed and 50 were left out, but failed == 0 is not.
func (v *calmView) inDoubt(p *expressions.Program, want bool) (doubt bool) {
	if !v.filter.Any() || len(p.Requests) == 0 {
		return false
	}
	for _, call := range p.Requests {
		if stats, _ := v.filter.Requests(call.Step, call.Since); stats == nil {
			return true // A disturbance may have delayed the step.
		}
	}
	for v.highest = 1<<min(len(p.Requests), mostRaised) - 1; v.highest > 0 && !doubt; v.highest-- {
		v.calls = 0
		value, err := p.Eval(v)
		doubt = err == nil && value == want
	}
	v.highest = 0
	_, _ = p.Eval(v) // The program watches the objects that it read last. The caller has the result already.
	return doubt
}

// hideLeftovers decides for each Event and failed pod of a commit which expectations with outsideFaults see it.
func (j *Judge) hideLeftovers(changes []Change) {
	if len(j.outside) == 0 {
		return
	}
	for _, c := range changes {
		if c.Resource != api.Events && c.Resource != api.Pods {
			continue
		}
		object, _ := j.sources[""].Get(c.Resource, c.Key)
		event, isEvent := object.(*corev1.Event)
		pod, isPod := object.(*corev1.Pod)
		for _, o := range j.outside {
			switch _, known := o.view.hidden[objectKey{c.Resource, c.Key}]; {
			case isEvent:
				o.view.hidden[objectKey{c.Resource, c.Key}] = o.filter.Overlaps(j.occurred(event))
			case !isPod || pod.Status.Phase != corev1.PodFailed:
				delete(o.view.hidden, objectKey{c.Resource, c.Key})
			case !known:
				o.view.hidden[objectKey{c.Resource, c.Key}] = o.filter.Overlaps(j.simulation.Now())
			}
		}
	}
}

// occurred returns when an Event last occurred. A series of Events is written minutes after that.
func (j *Judge) occurred(e *corev1.Event) sim.Time {
	times := []time.Time{j.simulation.Start(), e.LastTimestamp.Time, e.EventTime.Time}
	if e.Series != nil {
		times = append(times, e.Series.LastObservedTime.Time)
	}
	return min(sim.Time(slices.MaxFunc(times, time.Time.Compare).Sub(j.simulation.Start())), j.simulation.Now())
}

// objectKey identifies an object.
type objectKey struct {
	resource *api.Resource
	key      string
}
