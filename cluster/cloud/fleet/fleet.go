package fleet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	givenLaunch   = sim.GivenWait("the launch of a machine", "provisioningTime")
	assumedLaunch = sim.AssumedWait("the launch of a machine", "provisioningTime")
	spotWait      = sim.GivenWait("the life of a spot instance", "")
)

// Notice is the time between the warning and the end of a spot instance, as on EC2.
const Notice = 2 * time.Minute

// replaceRetry is how often a group retries the replacement of a lost instance. It is assumed.
const replaceRetry = time.Minute

// defaultProvisioning is assumed: a virtual machine takes about a minute to boot and start its kubelet.
var defaultProvisioning = sim.LogNormal(time.Minute, 2*time.Minute)

// ErrNoCapacity is returned for a launch during a stock-out.
var ErrNoCapacity = errors.New("insufficient capacity")

// The fleet's counters, by pool and zone.
const (
	Launched       = "nodes_launched_total"
	Terminated     = "nodes_terminated_total"
	Interrupted    = "nodes_interrupted_total"
	FailedLaunches = "node_launch_failures_total"
)

// Scaling describes how a pool grows and shrinks.
type Scaling struct {
	// Min and Max bound the number of instances in all zones together.
	Min, Max int
	// Provisioning is the time from a launch until the kubelet starts; nil means about a minute.
	Provisioning sim.Distribution
	Spot         bool
	// MeanLifetime is the mean time until a spot instance is interrupted; 0 means never.
	MeanLifetime time.Duration
	// TerminationHandler drains a spot node during its notice.
	TerminationHandler bool
}

// Pool is a type of machine that can be launched.
type Pool struct {
	Scaling
	Name string
	// Price is in millionths of a dollar an hour.
	Price int64
	// Start starts the machine of an instance.
	Start func(name, zone string)
	// StartupTaints are on a new Node until it can be used.
	StartupTaints []corev1.Taint

	size int
}

// Size counts the pool's instances, including those that are starting or being drained.
func (p *Pool) Size() int { return p.size }

// Group is a pool in one zone.
type Group struct {
	Pool *Pool
	Zone string
	// Template is the Node of a new instance once it is ready, without a name.
	Template *corev1.Node
	// SoldOut makes launches fail. Autoscalers must find that out by trying.
	SoldOut bool

	size int
}

// Name returns POOL/ZONE.
func (g *Group) Name() string { return g.Pool.Name + "/" + g.Zone }

// Size counts the group's instances.
func (g *Group) Size() int { return g.size }

// Instance is a machine of a group. Its node has the same name.
type Instance struct {
	Name  string
	Group *Group

	launched    sim.Monotonic
	interrupted bool
}

// Fleet holds the instances of all groups.
type Fleet struct {
	Bill   *Bill
	Groups []*Group
	// ReplacesLost makes groups replace the instances that they lose, as auto scaling groups do.
	ReplacesLost bool
	// Notices receives the spot instances that are about to be reclaimed.
	Notices sim.Queue[*Instance]

	simulation *sim.Simulation
	metrics    *metrics.Registry
	stop       func(name string)
	instances  []*Instance
	byName     map[string]*Instance
	version    int
	// created counts the machines that there have been, by the name of their pool.
	created map[string]int
	// adopted are the names of the machines that the fleet did not name.
	adopted map[string]bool
	stock   []stockChange
}

// New returns a fleet without groups. stop removes the machine of an instance, if it has started.
func New(s *sim.Simulation, registry *metrics.Registry, stop func(name string)) *Fleet {
	return &Fleet{Bill: newBill(s.World().Monotonic), simulation: s, metrics: registry, stop: stop, byName: map[string]*Instance{}, created: map[string]int{}, adopted: map[string]bool{}}
}

// AddGroup offers a pool in a zone.
func (f *Fleet) AddGroup(g *Group) {
	f.Groups = append(f.Groups, g)
	f.Announce(g)
}

// Announce opens the account and the counters of a group that need not be in Groups. Pools of one name share them, and the numbers of
// their instances.
func (f *Fleet) Announce(g *Group) {
	f.Bill.of(g.Pool.Name)
	for _, name := range []string{Launched, Terminated, Interrupted, FailedLaunches} {
		f.counter(name, g)
	}
}

type stockChange struct {
	concerns func(*Group) bool
	soldOut  bool
}

// SetSoldOut begins or ends a stock-out of some groups, including those that are not in Groups or don't exist yet.
func (f *Fleet) SetSoldOut(concerns func(*Group) bool, soldOut bool) {
	f.stock = append(f.stock, stockChange{concerns, soldOut})
	for _, g := range f.Groups {
		if concerns(g) {
			g.SoldOut = soldOut
		}
	}
}

func (f *Fleet) isSoldOut(g *Group) bool {
	for _, change := range slices.Backward(f.stock) {
		if change.concerns(g) && !slices.Contains(f.Groups, g) {
			return change.soldOut
		}
	}
	return g.SoldOut
}

func (f *Fleet) counter(name string, g *Group) *metrics.Counter {
	return f.metrics.Counter(name, "pool", g.Pool.Name, "zone", g.Zone)
}

// Group returns the group of a pool in a zone, or nil.
func (f *Fleet) Group(pool, zone string) *Group {
	for _, g := range f.Groups {
		if g.Pool.Name == pool && g.Zone == zone {
			return g
		}
	}
	return nil
}

// Instances returns all instances, the oldest first. Later changes don't affect the result.
func (f *Fleet) Instances() []*Instance { return f.instances }

// Instance returns an instance by name, or nil.
func (f *Fleet) Instance(name string) *Instance { return f.byName[name] }

// Age returns the time since an instance was launched.
func (f *Fleet) Age(i *Instance) time.Duration {
	return f.simulation.World().Monotonic().Sub(i.launched)
}

// Version increases whenever an instance is added or removed.
func (f *Fleet) Version() int { return f.version }

// Adopt bills a machine that the fleet did not launch. It becomes an instance if there is a group for it.
func (f *Fleet) Adopt(name, pool, zone string, price int64) {
	f.adopted[name] = true
	if g := f.Group(pool, zone); g != nil {
		f.add(name, g)
		return
	}
	f.created[pool]++
	f.Bill.open(name, pool, price)
}

// Manage makes an instance of an adopted machine that had no group. The group's pool gets the machine's price.
func (f *Fleet) Manage(name string, g *Group) {
	if r, running := f.Bill.running[name]; running {
		g.Pool.Price = r.price
		f.Bill.close(name)
		f.add(name, g)
	}
}

// Launch creates an instance. Names are never used twice.
func (f *Fleet) Launch(g *Group) (*Instance, error) { return f.LaunchAs(g, "", g.Pool.Start) }

// LaunchAs creates an instance that start starts, in place of the pool's function. If its name is empty, it gets the pool's next one.
func (f *Fleet) LaunchAs(g *Group, name string, start func(name, zone string)) (*Instance, error) {
	if f.isSoldOut(g) {
		f.counter(FailedLaunches, g).Inc()
		return nil, ErrNoCapacity
	}
	next := func() string { return fmt.Sprintf("%s-%d", g.Pool.Name, f.created[g.Pool.Name]) }
	for f.adopted[next()] {
		f.created[g.Pool.Name]++
	}
	if name != "" {
		f.adopted[name] = true
	}
	i := f.add(cmp.Or(name, next()), g)
	f.counter(Launched, g).Inc()
	takes, launch := g.Pool.Provisioning, givenLaunch
	if takes == nil {
		takes, launch = defaultProvisioning, assumedLaunch
	}
	f.after(i, launch, f.draw(i, "provisioning", takes), func() { start(i.Name, g.Zone) })
	return i, nil
}

func (f *Fleet) add(name string, g *Group) *Instance {
	i := &Instance{Name: name, Group: g, launched: f.simulation.World().Monotonic()}
	f.instances, f.byName[name] = append(f.instances, i), i
	g.size++
	g.Pool.size++
	f.created[g.Pool.Name]++
	f.version++
	f.Bill.open(name, g.Pool.Name, g.Pool.Price)
	if mean := g.Pool.MeanLifetime; mean > 0 {
		f.after(i, spotWait, f.draw(i, "lifetime", sim.Exponential(mean)), func() { f.Interrupt(i) })
	}
	return i
}

// draw returns one of the times of an instance. Its name is never used twice, and does not depend on the time.
func (f *Fleet) draw(i *Instance, what string, d sim.Distribution) time.Duration {
	return f.simulation.Draw(sim.NewKey("fleet").Text(what).Text(i.Name)).Duration(d)
}

// after calls do later, if the instance still exists.
func (f *Fleet) after(i *Instance, why *sim.Wait, d time.Duration, do func()) {
	f.simulation.World().For(why).After(d, func() {
		if f.byName[i.Name] == i {
			do()
		}
	})
}

// Interrupt gives notice for a spot instance, and reclaims it when the notice is over.
func (f *Fleet) Interrupt(i *Instance) {
	if i.interrupted {
		return
	}
	i.interrupted = true
	f.counter(Interrupted, i.Group).Inc()
	f.Notices.Push(i)
	f.after(i, spotWait, Notice, func() { f.Lose(i.Name) })
}

// Interrupted reports whether the instance has been given notice.
func (i *Instance) Interrupted() bool { return i.interrupted }

// Terminate removes a machine, if it exists, and shrinks its group.
func (f *Fleet) Terminate(name string) {
	f.Bill.close(name)
	if i := f.byName[name]; i != nil {
		delete(f.byName, name)
		f.instances = api.Remove(f.instances, slices.Index(f.instances, i))
		i.Group.size--
		i.Group.Pool.size--
		f.version++
		f.counter(Terminated, i.Group).Inc()
	}
	f.stop(name)
}

// Lose removes a machine that no autoscaler asked to remove.
func (f *Fleet) Lose(name string) {
	i := f.byName[name]
	f.Terminate(name)
	if i != nil && f.ReplacesLost {
		f.replace(i.Group)
	}
}

// replace launches an instance. During a stock-out, it keeps trying as long as the pool is below its minimum.
func (f *Fleet) replace(g *Group) {
	if _, err := f.Launch(g); err == nil {
		return
	}
	f.simulation.World().After(replaceRetry, func() {
		if g.Pool.size < g.Pool.Min {
			f.replace(g)
		}
	})
}
