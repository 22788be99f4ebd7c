package origins

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
)

// whyRequestsMissed says why too many requests were lost or slow.
func (t *Tracer) whyRequestsMissed(u *unmet) *chain {
	call := u.part.Requests[0]
	of := Losses{Step: cmp.Or(u.reading.Subject, call.Step), Key: u.reading.Key, OutsideFaults: u.OutsideFaults}
	if i := slices.IndexFunc(t.Steps, func(s *past.Step) bool { return s.ID == cmp.Or(u.reading.Since, call.Since) }); i >= 0 {
		of.Since = t.Steps[i].Began
	}
	namespace, selector := u.Senders(of.Step)
	if u.reading.Topic == reports.TopicSlow {
		// Of a latency that is too long, a third is at one place at least.
		least := time.Duration(api.Deref(u.reading.Limit, 0) * float64(time.Second) / 3)
		return t.whySlow(t.ReachedPods(t.senders(namespace, selector)...), of.Since, t.Now, least)
	}
	stats, _ := u.View.Requests(of.Step, cmp.Or(u.reading.Since, call.Since))
	if stats != nil && stats.Unsent > stats.Failed && selector != nil {
		return t.whyUnsent(namespace, selector)
	}
	return t.whyRequestsLost(of)
}

// senders returns the keys of all pods that a selector has matched, or that of the outside if it is nil.
func (t *Tracer) senders(namespace string, selector labels.Selector) (all []string) {
	if selector == nil {
		return []string{""}
	}
	for _, name := range t.EverOf(api.Pods, namespace) {
		if o := t.LastKnown(name, t.Now); o != nil && selector.Matches(labels.Set(o.GetLabels())) {
			all = append(all, name.Key)
		}
	}
	return all
}

// whyUnsent says why no pod has been there to send requests.
func (t *Tracer) whyUnsent(namespace string, selector labels.Selector) *chain {
	found := cmp.Or(t.whyFewerServe(namespace, selector, t.Now), t.whyLastMatchGone(namespace, selector, t.Now))
	return found.thenIfAny(link{At: t.Now, Text: "no pod ran that could send the requests"})
}
