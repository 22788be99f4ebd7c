package objects

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/generators"
)

var (
	arrivalWait = sim.GivenWait("the time between arrivals of a workload", "arrival")
	lifeWait    = sim.GivenWait("the lifetime of a workload's objects", "lifetime")
)

// Config configures a load. It is never modified, so several runs can share it.
type Config struct {
	// Name identifies the random stream.
	Name string
	// Arrival creates the arrival process for a run.
	Arrival func() generators.Process
	// For limits the duration of the load, and Count the number of objects. One of them can be 0, which means no limit.
	For   time.Duration
	Count int
	// Lifetime is in nanoseconds; nil means that objects are never deleted.
	Lifetime generators.Distribution
	Template api.Object
	Resource *api.Resource
	Sizes    []Size
}

// Load is a load in progress.
type Load struct {
	config     *Config
	client     *client.Client
	simulation *sim.Simulation
	draws      *sim.Stream
	process    generators.Process
	began      sim.Time
	done       func()

	arrival, departure sim.Kind
	lastDeparture      sim.Time
	// ages contains the lifetimes of pods that are not running yet, by key.
	ages map[string]time.Duration
	// made counts the arrivals. number is that in the last name, which is higher if names were taken.
	made, number int
	names        *Names
	open         int

	// Created and Deleted count successful requests, and Failed all others.
	Created, Deleted, Failed int
	// Lost counts the creations among the failed requests.
	Lost int
	// FirstError is the error of the first failed creation, or else of the first failed deletion.
	FirstError error
}

// Names keeps the loads of a cluster from using a name that an object has, or is about to get.
type Names struct {
	store *cluster.Store
	// creating has the creations that have not been answered.
	creating map[objectName]bool
}

type objectName struct {
	resource *api.Resource
	key      string
}

// NewNames returns what all loads of a cluster share.
func NewNames(store *cluster.Store) *Names {
	return &Names{store: store, creating: map[objectName]bool{}}
}

// nextName gives an object the next number that is free, and reserves that name.
func (l *Load) nextName(m *metav1.ObjectMeta) objectName {
	for prefix := m.Name; ; {
		l.number++
		m.Name = fmt.Sprintf("%s-%05d", prefix, l.number)
		name := objectName{l.config.Resource.Stored(), api.Key(m.Namespace, m.Name)}
		if _, exists := l.names.store.Get(name.resource, name.key); !exists && !l.names.creating[name] {
			l.names.creating[name] = true
			return name
		}
	}
}

// Purposes of the random stream in addition to those of the arrivals. Each Quantity has its own purpose, starting with
// purposeSize.
const (
	purposeLifetime = generators.FreePurpose + iota
	purposeSize
)

// Start starts a load. done is called when the last object has been created or has failed.
func Start(c *Config, by *client.Client, s *sim.Simulation, names *Names, done func()) *Load {
	l := &Load{
		config: c, client: by, simulation: s, draws: s.StreamFromNow("workload/" + c.Name),
		process: c.Arrival(), began: s.Now(), done: done,
		ages: map[string]time.Duration{}, names: names,
	}
	p := by.Process()
	l.arrival, l.departure = p.Kind("workload.arrival", arrive), p.Kind("workload.departure", depart)
	l.next()
	return l
}

// next schedules the next arrival, if there is one.
func (l *Load) next() {
	at := l.simulation.Now().Sub(l.began)
	gap := l.process.Gap(l.draws, at)
	if l.config.Count > 0 && l.made >= l.config.Count || l.config.For > 0 && at+gap > l.config.For {
		l.process = nil
		l.consider()
		return
	}
	l.client.Process().For(arrivalWait).AtTime(l.simulation.Now().Add(gap), 0, l.arrival, 0, l)
}

// consider calls done if the load has ended.
func (l *Load) consider() {
	if l.process == nil && l.open == 0 && l.done != nil {
		done := l.done
		l.done = nil
		done()
	}
}

func arrive(_ uint64, ref any) {
	l := ref.(*Load)
	l.create()
	l.next()
}

// create creates the next object.
func (l *Load) create() {
	o := l.config.Template.DeepCopyObject().(api.Object)
	m := api.Meta(o)
	l.made++
	name := l.nextName(m)
	for i := range l.config.Sizes {
		size := &l.config.Sizes[i]
		size.apply(o, size.Of.Sample(l.draws.Uint64(size.Quantity.purpose)))
	}
	key, lives := name.key, time.Duration(0)
	if l.config.Lifetime != nil {
		lives = time.Duration(l.config.Lifetime.Sample(l.draws.Uint64(purposeLifetime)))
		if l.config.Resource == api.Pods {
			l.ages[key] = lives
		}
	}
	l.open++
	l.client.Start(&api.Request{Verb: api.VerbCreate, Resource: l.config.Resource, Namespace: m.Namespace, Name: m.Name, Object: o}, func(_ *api.Response, err error) {
		l.open--
		delete(l.names.creating, name)
		if err != nil {
			l.lost(key, fmt.Errorf("%s: %w", m.Name, err))
		} else {
			l.Created++
		}
		if l.config.Lifetime != nil && l.config.Resource != api.Pods && err == nil {
			l.scheduleDeparture(lives, &departing{load: l, key: key})
		}
		l.consider()
	})
}

func (l *Load) lost(key string, err error) {
	if l.Lost == 0 {
		l.FirstError = err
	}
	l.Lost, l.Failed = l.Lost+1, l.Failed+1
	if apierrors.IsAlreadyExists(err) || apierrors.IsForbidden(err) { // After other errors, the pod may have been created.
		delete(l.ages, key)
	}
}

func (l *Load) failed(err error) {
	l.Failed++
	if l.FirstError == nil {
		l.FirstError = err
	}
}

// Commit must be called for every commit in etcd, because the lifetime of pods starts when they are running.
func (l *Load) Commit(c *cluster.Commit) {
	if len(l.ages) == 0 {
		return
	}
	for i := range c.Changes {
		change := &c.Changes[i]
		lives, ours := l.ages[change.Key]
		if change.Resource != api.Pods || !ours {
			continue
		}
		pod, ok := change.New.(*corev1.Pod)
		switch {
		case !ok: // The object has already been deleted.
			delete(l.ages, change.Key)
		case pod.Status.Phase != corev1.PodPending && pod.Status.Phase != "":
			delete(l.ages, change.Key)
			l.scheduleDeparture(lives, &departing{load: l, key: change.Key})
		}
	}
}

// departing is an object whose deletion is scheduled.
type departing struct {
	load    *Load
	key     string
	retries int
}

// A deletion is retried for five minutes or more if the control plane does not answer. Otherwise the object would stay forever.
const maxRetries, retryPause = 60, 5 * time.Second

// LastDeparture returns when the last object is deleted whose lifetime has begun.
func (l *Load) LastDeparture() sim.Time { return l.lastDeparture }

func (l *Load) scheduleDeparture(d time.Duration, object *departing) {
	l.lastDeparture = max(l.lastDeparture, l.simulation.Now().Add(d))
	l.client.Process().For(lifeWait).AtTime(l.simulation.Now().Add(d), 0, l.departure, 0, object)
}

func depart(_ uint64, ref any) {
	d := ref.(*departing)
	l := d.load
	namespace, name := api.SplitKey(d.key)
	request := &api.Request{Verb: api.VerbDelete, Resource: l.config.Resource, Namespace: namespace, Name: name}
	if l.config.Resource != api.Pods { // As kubectl does. By default, Jobs and ReplicationControllers leave their pods behind.
		request.Delete = &metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	}
	l.client.Start(request, func(_ *api.Response, err error) {
		switch {
		case err == nil, d.retries > 0 && apierrors.IsNotFound(err):
			l.Deleted++
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err), d.retries == maxRetries:
			l.failed(fmt.Errorf("%s: %w", name, err))
		default:
			d.retries++
			l.scheduleDeparture(retryPause, d)
		}
	})
}
