package ingress

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Settings describe an installation of the controller.
type Settings struct {
	Replicas int32
	// Classes are the names of the IngressClasses and GatewayClasses that it handles. It ignores Ingresses without a class.
	Classes []string
	// Delay is the time from when a pod sees a change until its requests follow it.
	Delay time.Duration
}

// DefaultSettings has the interval at which ingress-nginx's workers fetch endpoints as the delay (BACKENDS_SYNC_INTERVAL).
func DefaultSettings() Settings {
	return Settings{Replicas: 2, Classes: []string{"nginx"}, Delay: time.Second}
}

// Config configures the controller in one pod.
type Config struct {
	*Settings
	Network   *network.Network
	Server    network.Address
	Metrics   *metrics.Registry
	Container *runtime.Server
	Host      *podnetwork.Host
	LookUp    LookUp
	// GetsRequests is false in clusters without requests. The controller then only writes statuses, and needs neither its ConfigMap nor DNS.
	GetsRequests bool
}

// Controller is the program in a pod.
type Controller struct {
	process *host.Process
	config  Config
	client  *client.Client
	draws   *sim.Stream
	cost    host.Op

	informers          map[string]*client.Informer // by kind
	changed, statusDue sim.Signal
	table              table
	applied            int            // the number of the table; 0 before the first
	turns              map[string]int // of the round robin, by Service
	counters           map[outcome]*metrics.Counter

	// addresses are those of external names, and nextNames the names in the newest table, which may not be applied yet.
	addresses map[string][]string
	nextNames []string
}

const byService = "service"

// Start starts a controller in the current incarnation of p.
func Start(p *host.Process, config Config) *Controller {
	c := &Controller{
		process: p, config: config, draws: p.Stream("ingress/" + p.Name()), cost: p.Op("ingress.request"),
		informers: map[string]*client.Informer{}, turns: map[string]int{}, counters: map[outcome]*metrics.Counter{}, addresses: map[string][]string{},
		client: client.New(p, client.Config{
			Network: config.Network, Server: config.Server, UserAgent: "ingress-controller",
			User: api.NewUser("system:serviceaccount:"+namespace+":default", "system:serviceaccounts", "system:authenticated"),
		}),
	}
	p.Go("ingress.sync", c.run)
	p.Go("ingress.status", c.writeStatuses)
	return c
}

func (c *Controller) run(t *sim.Task) {
	c.watch().WaitForSync(t)
	for number := 1; t.Wait(sim.Forever, &c.changed) >= 0; number++ {
		c.changed.Clear()
		next := c.builder().newTable()
		c.addCounters(next)
		c.followNames(next)
		c.process.After(c.config.Delay, func() {
			if number > c.applied {
				c.table, c.applied = next, number
				c.statusDue.Set()
			}
		})
	}
}

func (c *Controller) watch() *client.Informers {
	informers := client.NewInformers(c.client)
	resources := []*api.Resource{api.Services, api.EndpointSlices, api.Ingresses, api.Namespaces}
	for _, kind := range []string{kindClass, kindGateway, kindRoute, kindGrant} {
		if r := api.TableOf(c.process).ForKind(gatewayGroup+"/v1", kind); r != nil {
			resources = append(resources, r)
		}
	}
	note := func(api.Object) { c.changed.Set() }
	follow := func(r *api.Resource, options client.Options) {
		c.informers[r.Kind] = informers.For(r, options)
		c.informers[r.Kind].OnEvent(client.Handler{Add: note, Update: func(_, o api.Object) { note(o) }, Delete: note})
	}
	for _, r := range resources {
		follow(r, client.Options{})
	}
	if c.config.GetsRequests {
		follow(api.ConfigMaps, client.Options{Namespace: namespace, FieldSelector: api.ByField("metadata.name", name)})
	}
	c.informers[api.EndpointSlices.Kind].AddIndex(byService, func(o api.Object) []string {
		return []string{api.Key(o.GetNamespace(), o.GetLabels()[discoveryv1.LabelServiceName])}
	})
	informers.Start()
	return informers
}

// Ready implements runtime.Program.
func (c *Controller) Ready() bool { return c.applied > 0 }

func (c *Controller) builder() builder { return builder{c, c.config.Classes} }

func (c *Controller) all(kind string) []api.Object {
	if c.informers[kind] == nil {
		return nil
	}
	return c.informers[kind].List("", nil)
}

// get returns an object, or nil.
func (c *Controller) get(kind, namespace, name string) api.Object {
	if i := c.informers[kind]; i != nil {
		if o, ok := i.Get(namespace, name); ok {
			return o
		}
	}
	return nil
}

func (c *Controller) slicesOf(s *corev1.Service) []*discoveryv1.EndpointSlice {
	return api.Items[*discoveryv1.EndpointSlice](c.informers[api.EndpointSlices.Kind].ByIndex(byService, api.KeyOf(s)))
}

// addCounters creates the series of all backends. "No 502s" must be a count of 0, not a missing series.
func (c *Controller) addCounters(t table) {
	for b := range t.backends() {
		for _, code := range codes {
			if b.invalid != reasonNotFound {
				c.counter(outcome{b.service, code})
			}
		}
	}
}
