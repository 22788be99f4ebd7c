package steps

import (
	"cmp"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// This file tells the record of convergence what steps change.

// OnlyLooks reports whether a step only reads or waits, and so has no convergence.
func (s *Planned) OnlyLooks() bool {
	switch o := s.Operation.(type) {
	case Sender, stockChange, nil:
		return false
	case Commands: // An experiment may have left out the commands that change something.
		given, _ := s.Do.(Kubectl)
		return len(o) > 0 && len(o) >= len(given.Commands) && !o.Disturbs()
	}
	return !s.Disturbs()
}

// EndsAtOnce reports whether a step only starts something that goes on beside the later steps.
func (s *Planned) EndsAtOnce() bool {
	switch o := s.Operation.(type) {
	case Injections, demand:
		return true
	case Sender:
		return o.Count == 0
	}
	return false
}

// StepsOf returns the steps that a name stands for: a step, those of a repetition, or those of a chart.
func (p *Preparation) StepsOf(name string) []*Planned {
	named := p.ByID[name]
	last := slices.Index(p.Steps, named)
	if last < 0 {
		return nil
	}
	if named.EndsGroup == name {
		return p.Steps[slices.IndexFunc(p.Steps, func(s *Planned) bool { return s.BeginsGroup == name }) : last+1]
	}
	//wording:allow A scenario that was written with its charts expanded has only these names for the steps of a chart.
	isPart := func(i int) bool { return i >= 0 && i < len(p.Steps) && strings.HasPrefix(p.Steps[i].Name, name+": ") }
	first := last
	for isPart(first - 1) {
		first--
	}
	for isPart(last + 1) {
		last++
	}
	return p.Steps[first : last+1]
}

// BeginChanges must be called when a step begins. Commands, faults, loads and actions on machines say later when they act.
func (s *Planned) BeginChanges(changes *episodes.Step) {
	switch s.Operation.(type) {
	case Commands, recreating, LeftOut, Injections, demand, Sender, nodeAction, addition:
	case arrivals:
		changes.Arrives()
	case *replayedJobs, *playedHistory:
		changes.Arrives()
		changes.SharesClient()
	case stockChange:
		changes.Begin(convergence.Write)
	default:
		if s.Disturbs() {
			changes.Begin(convergence.Write)
			changes.SharesClient()
		}
	}
}

// endless is longer than any run.
const endless = 10 * 365 * 24 * time.Hour

// varying returns a function that says when something last changed that begins now, and changes for some time.
func varying(s *sim.Simulation, d time.Duration) func() sim.Time {
	until := s.Now().Add(d)
	return func() sim.Time { return min(s.Now(), until) }
}

func selectsPodsOf(selector labels.Selector, workload api.Object) bool {
	template := api.PodTemplate(workload)
	return template == nil || selector.Matches(labels.Set(template.Labels))
}

// recordLoad records a load on some pods. Without a selector, it concerns the workloads whose autoscalers read its metrics.
func (d demand) recordLoad(r Run, pods labels.Selector) {
	lasts, _ := d.lasts()
	reaches := func(workload api.Object) bool {
		if workload.GetNamespace() != d.Namespace || pods != nil {
			return workload.GetNamespace() == d.Namespace && selectsPodsOf(pods, workload)
		}
		all := api.Items[*autoscalingv2.HorizontalPodAutoscaler](r.Cluster().Store().List(api.HorizontalPodAutoscalers, d.Namespace, nil))
		return slices.ContainsFunc(all, func(hpa *autoscalingv2.HorizontalPodAutoscaler) bool {
			return hpa.Spec.ScaleTargetRef.Name == workload.GetName() && d.isReadBy(r, hpa)
		})
	}
	r.Changes().Loads(convergence.Load, reaches, varying(r.Simulation(), lasts-reaction))
}

func (d demand) isReadBy(r Run, hpa *autoscalingv2.HorizontalPodAutoscaler) bool {
	if owner, keda := api.ControllerOf(&hpa.ObjectMeta), r.Cluster().KEDA(); owner != nil && keda != nil {
		for name := range d.Metrics { //sim:unordered any of them decides
			if keda.Reads(api.Key(d.Namespace, owner.Name), &load.Value{Namespace: d.Namespace, Labels: d.Labels, Metric: name}) {
				return true
			}
		}
	}
	return slices.ContainsFunc(hpa.Spec.Metrics, func(m autoscalingv2.MetricSpec) bool {
		return m.External != nil && d.Metrics[m.External.Metric.Name] != nil || m.Object != nil && d.Metrics[m.Object.Metric.Name] != nil
	})
}

// recordTraffic records requests. They concern the workloads that have received any, unless they cannot have got there.
func (s Sender) recordTraffic(r Run, c *requests.Client) {
	var varies time.Duration
	if rate := s.Rate; rate != nil {
		if varies = rate.Course[len(rate.Course)-1].After; rate.Period > 0 || rate.Bursts.Every > 0 {
			varies = endless
		}
	}
	whileSending := varying(r.Simulation(), varies)
	varied := func() sim.Time {
		if at, ended := c.Ended(); ended {
			return at
		}
		return whileSending()
	}
	reaches := func(workload api.Object) bool {
		isOwn := func(x requests.Receiver) bool {
			return health.OwnerOf(r.Cluster().Store(), x.Pod).Ref == refs.Of(workload)
		}
		return s.mayReach(r, workload) && slices.ContainsFunc(r.Work().Traffic.Receivers(), isOwn)
	}
	r.Changes().Loads(convergence.Traffic, reaches, varied)
}

// mayReach is false if the requests go to a Service of other pods, and nothing passes requests on.
func (s Sender) mayReach(r Run, workload api.Object) bool {
	name, rest, _ := strings.Cut(s.Target.Host, ".")
	namespace, _, _ := strings.Cut(rest, ".")
	o, _ := r.Cluster().Store().Get(api.Services, api.Key(cmp.Or(namespace, s.Namespace, corev1.NamespaceDefault), name))
	service, _ := o.(*corev1.Service)
	passesOn := r.Cluster().Store().Count(api.Ingresses) > 0 || len(r.Cluster().Containers().RegisteredControllers()) > 0 ||
		slices.ContainsFunc(r.Work().Traffic.Summaries(), func(a requests.Summary) bool { return len(a.Calls) > 0 })
	return service == nil || passesOn ||
		service.Namespace == workload.GetNamespace() && selectsPodsOf(labels.SelectorFromSet(service.Spec.Selector), workload)
}
