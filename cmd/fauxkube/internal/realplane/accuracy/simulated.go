package accuracy

import (
	"cmp"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/fields"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// simulated implements Plane with a simulation of the measured machine: all programs and the client share its cores.
type simulated struct {
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	client     *client.Client
	speeds     map[string]float64
}

// Machine is what a cluster is simulated on.
type Machine struct {
	Cores int
	// Costs replace rows of the cost table.
	Costs map[string]host.Cost
	// Speeds contains the speed of the cores by the name of a load. It is 1 for other loads.
	Speeds map[string]float64
}

// Simulate runs a cluster.
func Simulate(c Cluster, m Machine) ([]Result, error) {
	server, controllers, schedulers := apiserver.DefaultSettings(), manager.DefaultSettings(), scheduler.DefaultSettings()
	server.DisableAdmissionPlugins, controllers.Controllers = []string{"TaintNodesByCondition"}, Controllers
	if c.QPS > 0 {
		controllers.Client = settings.ClientRate{QPSMilli: int64(c.QPS) * 1000, Burst: 2 * c.QPS}
		schedulers.Client = controllers.Client
	}
	configuration, err := config.Default(config.Options{Settings: &schedulers})
	if err != nil {
		return nil, err
	}
	p := &simulated{simulation: sim.New(sim.Config{Seed: 1}), speeds: m.Speeds}
	defer p.simulation.Close()
	p.cluster, err = cluster.New(p.simulation, cluster.Topology{
		ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Cores: m.Cores, Headless: true}, WithoutStorage: true,
		APIServer: &server, ControllerManager: &controllers, Scheduler: configuration, Costs: m.Costs,
		Network: network.Config{Loopback: sim.Fixed(Loopback)},
	})
	if err != nil {
		return nil, err
	}
	p.cluster.ControlPlane()[0].Spawn("client", func(process *host.Process) { p.client = client.New(process, p.cluster.Kubectl().Config()) })
	if err := p.run(30 * time.Second); err != nil { // The leaders are elected.
		return nil, err
	}
	return Run(p, c)
}

func (p *simulated) run(d time.Duration) error { return p.simulation.Run(p.simulation.Now().Add(d)) }

func (p *simulated) Prepare(l Load) {
	p.cluster.ControlPlane()[0].SetSpeed(int(1000 * cmp.Or(p.speeds[l.Name], 1)))
}

func (p *simulated) Now() time.Duration { return time.Duration(p.simulation.Now()) }

func (p *simulated) After(d time.Duration, then func()) { p.client.Process().After(d, then) }

func (p *simulated) Do(r *api.Request, done func(error)) {
	p.client.Start(r, func(_ *api.Response, err error) { done(err) })
}

func (p *simulated) Wait(over func() bool) error {
	for deadline := p.Now() + 10*time.Minute; !over(); {
		if p.Now() > deadline {
			return errors.New("a load does not end")
		}
		if err := p.run(5 * time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

func (p *simulated) Begin(bound func(name string)) error {
	informers := client.NewInformers(p.client)
	informers.For(api.Pods, client.Options{LabelSelector: Measured.AsSelector(), FieldSelector: fields.OneTermNotEqualSelector("spec.nodeName", "")}).
		OnEvent(client.Handler{Add: func(o api.Object) { bound(api.Meta(o).Name) }})
	p.After(0, informers.Start)
	return p.run(5 * time.Second)
}

func (p *simulated) Counters() (Counters, error) {
	c := Counters{map[string]float64{}, map[string]float64{}, map[string]float64{}, map[string]float64{}, map[string]float64{}}
	for _, process := range p.cluster.ControlPlane()[0].Processes() {
		c.CPU[process.Program()] = process.CPU().Seconds()
	}
	read := func(key, name string, labels ...string) {
		if h := p.cluster.Metrics().Merged(name, labels...); h != nil {
			c.Seconds[key], c.Calls[key] = time.Duration(h.Sum()).Seconds(), float64(h.Count())
		}
	}
	read(Algorithm, "scheduler_scheduling_algorithm_duration_seconds")
	for _, point := range Points {
		read(point, "scheduler_framework_extension_point_duration_seconds", "extension_point", point)
	}
	for _, row := range p.cluster.Costs() {
		c.Charges[row.Name], c.Units[row.Name] = float64(row.Count), float64(row.Units)
	}
	return c, nil
}
