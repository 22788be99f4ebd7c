package kubeproxy

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Config configures the proxy of a node.
type Config struct {
	NodeName string
	Network  *network.Network
	Server   network.Address
	Metrics  *metrics.Registry // may be nil
	// Settings are the proxy's configuration; nil means DefaultSettings.
	Settings *Settings
}

const (
	userAgent = "kube-proxy/" + api.KubernetesVersion + " (linux/amd64) kubernetes"
	user      = "system:kube-proxy"
	// Labels that exclude services and slices from the default proxy.
	labelProxyName = "service.kubernetes.io/service-proxy-name"
	labelHeadless  = corev1.IsHeadlessService
)

// purposeEndpoint is for the random selection of an endpoint.
const purposeEndpoint sim.Purpose = 0

// Proxy is a running kube-proxy. A restart creates a new one.
type Proxy struct {
	process *host.Process
	config  Config
	draws   *sim.Stream
	sync    host.Op
	shared  *tables

	services *client.Informer
	slices   *client.Informer
	node     *client.Informer

	state   fingerprint
	applied *version    // nil before the first sync
	newest  *version    // of the last sync that has begun
	fresh   []time.Time // when the endpoints changed that the next sync applies
	changes int64
	planned bool
	timer   sim.Timer // of the planned sync
	last    sim.Monotonic
	synced  bool

	// leader, if not nil, is the proxy whose table this one uses; see mirror.go.
	leader *Proxy

	choices    map[choiceKey]choice
	chosenFrom *Table // the table for which the choices hold
	affinities map[affinityKey]*affinity
	turns      map[servicePort]int // connections so far, in the mode ipvs
	duration   *metrics.Histogram
	latency    *metrics.Histogram
}

// Start starts a proxy in the current incarnation of p.
func Start(p *host.Process, c Config) *Proxy {
	if c.Settings == nil {
		c.Settings = api.Ptr(DefaultSettings())
	}
	registry := c.Metrics
	if registry == nil {
		registry = metrics.NewRegistry()
	}
	k := &Proxy{
		process: p, config: c, draws: p.Stream("kubeproxy/" + c.NodeName), sync: p.Op("kubeproxy.sync"),
		affinities: map[affinityKey]*affinity{},
		duration:   registry.Histogram("kubeproxy_sync_proxy_rules_duration_seconds"),
		latency:    registry.Histogram("kubeproxy_network_programming_duration_seconds"),
	}
	k.shared = p.Attach("cluster/kubeproxy.tables", func() any { return &tables{byState: map[fingerprint]*Table{}} }).(*tables)
	k.watch(client.New(p, client.Config{
		Network: c.Network, Server: c.Server, UserAgent: userAgent, Metrics: c.Metrics,
		User: api.NewComponent(user, "system:authenticated"),
	}))
	return k
}

// without selects objects that have none of the labels.
func without(names ...string) labels.Selector {
	s := labels.NewSelector()
	for _, name := range names {
		r, err := labels.NewRequirement(name, selection.DoesNotExist, nil)
		if err != nil {
			panic("kubeproxy: " + err.Error())
		}
		s = s.Add(*r)
	}
	return s
}

func (p *Proxy) watch(c *client.Client) {
	informers := client.NewInformers(c)
	p.services = informers.For(api.Services, client.Options{LabelSelector: without(labelProxyName, labelHeadless)})
	p.slices = informers.For(api.EndpointSlices, client.Options{LabelSelector: without(labelProxyName, labelHeadless)})
	p.node = informers.For(api.Nodes, client.Options{FieldSelector: api.ByField("metadata.name", p.config.NodeName)})
	for _, i := range []*client.Informer{p.services, p.slices} {
		i.OnEvent(client.Handler{
			Add:    func(o api.Object) { p.changed(nil, o) },
			Update: func(old, o api.Object) { p.changed(old, o) },
			Delete: func(o api.Object) { p.changed(o, nil) },
		})
	}
	informers.Start()
	p.process.Go("kubeproxy.start", func(t *sim.Task) {
		informers.WaitForSync(t)
		p.synced = true
		p.request()
		kind := fmt.Sprint("kube-proxy ", p.config.Settings.minSyncPeriod())
		client.MirrorsOf(p.process.Process).Add(kind, (*mirror)(p), p.services, p.slices)
	})
}

// changed handles a change of a service or slice.
func (p *Proxy) changed(old, o api.Object) {
	if old != nil {
		p.state.remove(old)
	}
	if o != nil {
		p.state.add(o)
		if slice, ok := o.(*discoveryv1.EndpointSlice); ok {
			p.note(slice)
		}
	}
	if p.newest != nil {
		p.newest.since = append(p.newest.since, change{old, o})
	}
	p.changes++
	p.request()
}

// note records when the endpoints of a slice changed, for the metric.
func (p *Proxy) note(slice *discoveryv1.EndpointSlice) {
	text, has := slice.Annotations[corev1.EndpointsLastChangeTriggerTime]
	if !has || !p.synced {
		return
	}
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		p.fresh = append(p.fresh, t)
	}
}

// request schedules a sync for now, or for when minSyncPeriod has passed since the last one.
func (p *Proxy) request() {
	if p.planned || !p.synced {
		return
	}
	p.planned = true
	wait := time.Duration(0)
	if p.applied != nil {
		wait = max(p.config.Settings.minSyncPeriod()-p.process.Monotonic().Sub(p.last), 0)
	}
	p.timer = p.process.After(wait, p.run)
}

// run starts a sync. The new table is applied when its CPU time has passed.
func (p *Proxy) run() {
	began := p.process.Monotonic()
	p.last, p.planned = began, false
	v, fresh, changes := p.newVersion(), p.fresh, p.changes
	p.fresh, p.changes = nil, 0
	p.process.ChargeFunc(p.sync, changes, func() {
		p.applied = v
		proxies := int64(1 + p.process.StandsFor())
		p.duration.ObserveTimes(p.process.Monotonic().Sub(began), proxies)
		now := p.process.Wall().Time()
		for _, t := range fresh {
			p.latency.ObserveTimes(max(now.Sub(t), 0), proxies)
		}
	})
}

// where returns the proxy's location.
func (p *Proxy) where() where {
	w := where{node: p.config.NodeName}
	if o, ok := p.node.Get("", p.config.NodeName); ok {
		w.zone = o.GetLabels()[corev1.LabelTopologyZone]
	}
	return w
}
