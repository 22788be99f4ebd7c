package uses

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// finder collects the uses of a run.
type finder struct {
	cluster *cluster.Cluster
	owners  []*feedback.Owner
	uses    []Use
	// places has the index of each use, without its need.
	places map[Use]int
}

// LateStart is the time from which a new workload is no longer taken for a part of the scenario's set-up.
const LateStart = time.Minute

// Find returns the uses of the workloads of a run that has ended.
func Find(c *cluster.Cluster, applications []format.Application, owners []*feedback.Owner) []Use {
	f := &finder{cluster: c, owners: owners, places: map[Use]int{}}
	for _, o := range owners {
		f.addContainers(o, applications)
		if slices.ContainsFunc(o.Pod.Spec.Volumes, isClaimed) {
			f.add(o, Use{Kind: Volume}, ToCreate)
		}
		if f.isAutoscaled(o) {
			f.add(o, Use{Kind: Metrics}, ToCreate)
		}
		if !o.IsOld && o.Created >= LateStart {
			f.add(o, Use{Kind: ControlPlane}, ToCreate)
		}
	}
	f.addWebhooks()
	return f.uses
}

func (f *finder) add(user *feedback.Owner, u Use, need Need) {
	u.User = user.Ref.String()
	if _, known := f.places[u]; !known {
		f.places[u] = len(f.uses)
		f.uses = append(f.uses, u)
	}
	f.uses[f.places[u]].Need |= need
}

func isClaimed(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil }

func (f *finder) isAutoscaled(o *feedback.Owner) bool {
	return slices.ContainsFunc(f.cluster.Store().List(api.HorizontalPodAutoscalers, o.Pod.Namespace, nil), func(scaler api.Object) bool {
		target := scaler.(*autoscalingv2.HorizontalPodAutoscaler).Spec.ScaleTargetRef
		return target.Kind == o.Ref.Kind && target.Name == o.Ref.Name
	})
}

func (f *finder) addContainers(o *feedback.Owner, applications []format.Application) {
	for n, c := range slices.Concat(o.Pod.Spec.InitContainers, o.Pod.Spec.Containers) {
		start := ToStart
		if n < len(o.Pod.Spec.InitContainers) && !api.IsSidecar(&c) {
			start = ToCreate
		}
		if c.ImagePullPolicy == corev1.PullAlways {
			f.add(o, Use{Kind: Registry, Name: c.Image}, start)
		}
		if i := slices.IndexFunc(applications, func(a format.Application) bool { return clients.Describes(&a, o.Pod, &c) }); i >= 0 {
			f.addApplication(o, &applications[i], start)
		}
	}
}

// addApplication adds the uses of one container. start is the need of what it uses to start.
func (f *finder) addApplication(o *feedback.Owner, a *format.Application, start Need) {
	needs := map[string]Need{"start": start, "startupProbe": start, "livenessProbe": ToLive, "readinessProbe": ToServe, "requests": ToServe}
	for _, call := range a.Calls {
		var need Need
		for _, maker := range api.Deref(call.MadeBy, []string{"requests"}) {
			if maker != "requests" || !call.Optional {
				need |= needs[maker]
			}
		}
		f.addCall(o, &call, need)
	}
	if a.Peers != nil {
		f.add(o, Use{Kind: Peers, Provider: o.Ref.String()}, ToStart|ToServe)
		f.add(o, Use{Kind: DNS}, ToStart)
	}
	if len(a.Files) > 0 {
		f.add(o, Use{Kind: Files}, ToServe)
	}
}

func (f *finder) addCall(o *feedback.Owner, call *format.Call, need Need) {
	address, err := url.Parse(call.URL)
	if err != nil {
		return // Such a scenario does not run.
	}
	host := strings.TrimSuffix(address.Hostname(), ".")
	f.add(o, Use{Kind: DNS}, need)
	if len(f.cluster.ExternalAddresses(host)) > 0 {
		f.add(o, Use{Kind: OutsideHost, Name: host}, need)
		return
	}
	for _, provider := range f.behind(f.serviceAt(host, o.Pod.Namespace)) {
		f.add(o, Use{Kind: Call, Provider: provider}, need)
	}
	if call.Pool != nil {
		f.add(o, Use{Kind: Connections}, need|ToCreate)
	}
}

// serviceAt returns the Service of a host such as db, db.shop.svc or db-0.db, or nil.
func (f *finder) serviceAt(host, namespace string) *corev1.Service {
	parts := append(strings.Split(host, "."), namespace, namespace)
	return cmp.Or(f.service(parts[1], parts[0]), f.service(parts[2], parts[1]))
}

func (f *finder) service(namespace, name string) *corev1.Service {
	o, _ := f.cluster.Store().Get(api.Services, api.Key(namespace, name))
	service, _ := o.(*corev1.Service)
	return service
}

// behind returns the workloads whose pods a Service selects. The Service may be nil.
func (f *finder) behind(s *corev1.Service) (workloads []string) {
	if s == nil || len(s.Spec.Selector) == 0 {
		return nil
	}
	selector := api.SelectorOf(s.Spec.Selector)
	for _, o := range f.owners {
		if o.Pod.Namespace == s.Namespace && selector.Matches(labels.Set(o.Pod.Labels)) {
			workloads = append(workloads, o.Ref.String())
		}
	}
	return workloads
}

// addWebhooks also adds those that fail open, since a pod then lacks what they add.
func (f *finder) addWebhooks() {
	store := f.cluster.Store()
	for _, h := range f.cluster.ConfiguredWebhooks() {
		to := h.ClientConfig.Service
		if to == nil {
			continue
		}
		isCalled := clients.CalledFor(store, &h)
		for _, provider := range f.behind(f.service(to.Namespace, to.Name)) {
			for _, o := range f.owners {
				if isCalled(o.Pod, health.OwnerOf(store, o.Pod).Object) {
					f.add(o, Use{Kind: Webhook, Provider: provider}, ToCreate)
				}
			}
		}
	}
}
