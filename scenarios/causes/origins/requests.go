package origins

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
)

// requestQuestions asks why the requests of a step were not sent, or have missed an expectation.
type requestQuestions struct {
	*inquiry
	latency  *latencyQuestions
	losses   *lossQuestions
	services *serviceQuestions
}

// ofRequests says why too many requests were lost or slow.
func (q *requestQuestions) ofRequests(u *unmet) *trails.Trail {
	call := u.part.Requests[0]
	of := Losses{Step: cmp.Or(u.reading.Subject, call.Step), Key: u.reading.Key, OutsideFaults: u.OutsideFaults}
	if i := slices.IndexFunc(q.Steps, func(s *past.Step) bool { return s.ID == cmp.Or(u.reading.Since, call.Since) }); i >= 0 {
		of.Since = q.Steps[i].Began
	}
	namespace, selector := u.Senders(of.Step)
	if u.reading.Topic == reports.TopicSlow {
		// Of a latency that is too long, a third is at one place at least.
		least := time.Duration(api.Deref(u.reading.Limit, 0) * float64(time.Second) / 3)
		return q.latency.slowest(q.waits.Reach(q.senders(namespace, selector)...), of.Since, q.Now, least)
	}
	stats, _ := u.View.Requests(of.Step, cmp.Or(u.reading.Since, call.Since))
	if stats != nil && stats.Unsent > stats.Failed && selector != nil {
		return q.unsent(namespace, selector)
	}
	return q.losses.lost(of)
}

// senders returns the keys of all pods that a selector has matched, or that of the outside if it is nil.
func (q *requestQuestions) senders(namespace string, selector labels.Selector) (all []string) {
	if selector == nil {
		return []string{""}
	}
	for _, name := range q.EverOf(api.Pods, namespace) {
		if o := q.LastKnown(name, q.Now); o != nil && selector.Matches(labels.Set(o.GetLabels())) {
			all = append(all, name.Key)
		}
	}
	return all
}

// unsent says why no pod has been there to send requests.
func (q *requestQuestions) unsent(namespace string, selector labels.Selector) *trails.Trail {
	found := cmp.Or(q.services.behind(namespace, selector, q.Now), q.services.lastSelected(namespace, selector, q.Now))
	return found.Continued(trails.Link{At: q.Now, Text: "no pod ran that could send the requests"})
}
