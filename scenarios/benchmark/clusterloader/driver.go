package clusterloader

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ClusterLoader2 has a client for every 100 nodes (cmd/clusterloader.go), each with this rate (pkg/framework/config).
const (
	nodesPerClient = 100
	clientQPS      = 100
	clientBurst    = 200
	userAgent      = "clusterloader/v0.0.0"
)

// Purposes of random draws.
const (
	forTemplates sim.Purpose = iota
	forPauses
	forFailures
)

// driver is a test in one run.
type driver struct {
	*test
	run       *benchmark.Run
	process   *host.Process
	kinds     *api.Table
	templates templates
	random    *sim.Stream
	clients   []*client.Client
	requests  int

	replicas map[replicasKey]int
	// refilled is when the bucket of a globalQPSLoad will be full again, and arrivals has the distribution of a poissonLoad.
	refilled map[*tuningSet]time.Duration
	arrivals map[*tuningSet]sim.Distribution

	measurements map[instanceKey]measurement
	// shared are the informers that measurements share. They run until the end.
	shared *client.Informers
	// over is set after the last step of the test, and chaos waits for the nodes that are down.
	over  sim.Signal
	chaos *group

	results results
}

func newDriver(t *test, r *benchmark.Run) *driver {
	d := &driver{
		test: t, run: r, process: r.Cluster.Operator(), kinds: api.TableOf(r.Cluster.Simulation()), random: r.Cluster.Simulation().Stream("clusterloader"),
		replicas: map[replicasKey]int{}, refilled: map[*tuningSet]time.Duration{}, arrivals: map[*tuningSet]sim.Distribution{},
		measurements: map[instanceKey]measurement{},
	}
	d.templates = templates{
		folder: filepath.Dir(t.ConfigPath),
		random: func(n int64) int64 { return d.random.Int63n(forTemplates, n) },
		read: func(file string) ([]byte, error) {
			if data, known := t.files[file]; known {
				return data, nil
			}
			return nil, &format.Error{File: file, What: "only files that the first replica of an object includes can be included by others"}
		},
	}
	for range max(1, (t.nodes+nodesPerClient-1)/nodesPerClient) {
		d.clients = append(d.clients, r.NewClient(userAgent, clientQPS, clientBurst))
	}
	for _, n := range r.Cluster.Nodes() {
		for _, image := range t.preloaded {
			if kubelet := r.Cluster.Kubelet(n.Name); kubelet != nil {
				kubelet.Runtime.Preload(image)
			}
		}
	}
	d.shared, d.chaos, d.results.began = client.NewInformers(d.clients[0]), d.newGroup(), d.now()
	return d
}

func (d *driver) now() time.Duration { return d.run.Cluster.Simulation().Now().Duration() }

func (d *driver) nextClient() *client.Client {
	d.requests++
	return d.clients[d.requests%len(d.clients)]
}

// Step implements benchmark.Driver. The test's own steps are between the creation and the deletion of its namespaces.
func (d *driver) Step(t *sim.Task, i int) (string, error) {
	switch {
	case i == 0:
		if err := d.createNamespaces(t); err != nil {
			return "", fmt.Errorf("%w: %w", benchmark.ErrFatal, err)
		}
		d.startChaos()
		return "", nil
	case i > len(d.Steps):
		return "", d.deleteNamespaces(t, d.ownNamespaces())
	}
	err := d.runStep(t, i, d.Steps[i-1])
	if i == len(d.Steps) {
		d.over.Set()
		d.chaos.wait(t)
		d.shared.Stop()
		d.noteUngathered()
	}
	return "", err
}

// runStep runs the phases or the measurements of a step side by side.
func (d *driver) runStep(t *sim.Task, number int, s *step) error {
	g, began := d.newGroup(), d.now()
	var failed errorList
	cases := make([]testCase, max(1, len(s.Measurements)))
	for _, p := range s.Phases {
		g.start(func(t *sim.Task) { d.runPhase(t, p, &failed) })
	}
	for i, m := range s.Measurements {
		cases[i].name = fmt.Sprintf(" [%02d] - %s", i, m.Identifier)
		for _, c := range m.calls {
			g.start(func(t *sim.Task) {
				err := d.measure(t, c)
				cases[i].add(d.now()-began, err)
				if !errors.As(err, new(violation)) && !errors.As(err, new(notMeasured)) { // The report has rows and notes for these.
					failed.add(err)
				}
			})
		}
	}
	g.wait(t)
	if len(s.Phases) > 0 {
		cases[0].add(d.now()-began, failed.err())
	}
	d.results.addStep(number, s.Name, cases)
	return failed.err()
}

func (d *driver) ownNamespaces() (all []string) {
	for i := range d.Namespace.Number {
		all = append(all, namespaceName(d.Namespace.Prefix, i+1))
	}
	return all
}

// staleNamespace matches the namespaces that earlier tests have left behind.
var staleNamespace = regexp.MustCompile(`^test-[a-z0-9]+-[0-9]+$`)

func (d *driver) createNamespaces(t *sim.Task) error {
	existing, err := d.list(t, api.Namespaces, client.Options{})
	if err != nil {
		return err
	}
	var stale []string
	for _, ns := range existing {
		number, prefixed := strings.CutPrefix(ns.GetName(), d.Namespace.Prefix+"-")
		switch own := prefixed && strings.Trim(number, "0123456789") == ""; {
		case own && !d.Namespace.EnableExistingNamespaces:
			return fmt.Errorf("the namespace %s exists already, and enableExistingNamespaces is not set", ns.GetName())
		case !own && d.Namespace.DeleteStaleNamespaces && staleNamespace.MatchString(ns.GetName()):
			stale = append(stale, ns.GetName())
		}
	}
	if err := d.deleteNamespaces(t, stale); err != nil {
		return err
	}
	for _, name := range d.ownNamespaces() {
		if err := d.create(t, manifest{resource: api.Namespaces, object: &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}}, ""); err != nil {
			return fmt.Errorf("creating namespace %s: %w", name, err)
		}
	}
	// A real API server holds the first pods back for up to about 2 s, until their namespace has its default ServiceAccount
	// (plugin/pkg/admission/serviceaccount). The simulated one refuses them, so the wait is here.
	last := api.Key(namespaceName(d.Namespace.Prefix, d.Namespace.Number), "default")
	d.poll(t, 100*time.Millisecond, 2*time.Second, func() bool {
		_, exists := d.run.Cluster.Store().Get(api.ServiceAccounts, last)
		return exists
	})
	return nil
}

// deleteNamespaces deletes namespaces side by side, and asks every 5 s whether they are gone (pkg/framework/client/objects.go).
func (d *driver) deleteNamespaces(t *sim.Task, names []string) error {
	timeout := api.Deref(d.Namespace.DeleteNamespaceTimeout, 10*time.Minute)
	var failed errorList
	g := d.newGroup()
	for _, name := range names {
		g.start(func(t *sim.Task) {
			c := d.nextClient()
			err := retry(t, apierrors.IsNotFound, func() error { return client.Delete(t, c, api.Namespaces, "", name, nil) })
			gone := func() bool {
				_, err := client.Get[api.Object](t, c, api.Namespaces, "", name)
				return apierrors.IsNotFound(err)
			}
			if err == nil && !gone() && !d.poll(t, 5*time.Second, timeout, gone) {
				err = fmt.Errorf("namespace %s is still there %v after its deletion", name, timeout)
			}
			failed.add(err)
		})
	}
	g.wait(t)
	return failed.err()
}

// poll reports whether a condition holds within a time. It first looks after one interval.
func (d *driver) poll(t *sim.Task, interval, timeout time.Duration, holds func() bool) bool {
	for deadline := d.now() + timeout; d.now()+interval <= deadline; {
		if t.Sleep(interval); holds() {
			return true
		}
	}
	t.Sleep(timeout % interval)
	return false
}

func (d *driver) list(t *sim.Task, r *api.Resource, o client.Options) (items []api.Object, err error) {
	c := d.nextClient()
	err = retry(t, nil, func() error {
		response, err := c.Do(t, &api.Request{Verb: api.VerbList, Resource: r, Namespace: o.Namespace, LabelSelector: o.LabelSelector, FieldSelector: o.FieldSelector})
		if err == nil {
			items = response.List.Items
		}
		return err
	})
	return items, err
}

// retry tries a request six times, with pauses that begin at 100 ms and triple (pkg/framework/client/objects.go). allowed, which may be nil,
// tells the errors that count as success.
func retry(t *sim.Task, allowed func(error) bool, request func() error) error {
	pause := 100 * time.Millisecond
	for attempt := 1; ; attempt++ {
		err := request()
		switch {
		case err == nil || allowed != nil && allowed(err):
			return nil
		case attempt == 6 || !isTemporary(err):
			return err
		}
		t.Sleep(pause)
		pause *= 3
	}
}

func isTemporary(err error) bool {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		return !client.IsConnectionRefused(err)
	}
	_, delayed := apierrors.SuggestsClientDelay(err)
	details := status.ErrStatus.Details
	return delayed || apierrors.IsInternalError(err) || apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err) || apierrors.IsTooManyRequests(err) ||
		apierrors.IsUnauthorized(err) || apierrors.IsConflict(err) && details != nil && details.Kind == api.ResourceQuotas.Name
}

// errorList keeps the first errors of many, and every fatal one.
type errorList struct {
	first []error
	more  int
}

const shownErrors = 3

func (l *errorList) add(err error) {
	switch {
	case err == nil:
	case len(l.first) < shownErrors || errors.Is(err, benchmark.ErrFatal):
		l.first = append(l.first, err)
	default:
		l.more++
	}
}

func (l *errorList) err() error {
	if l.more > 0 {
		return fmt.Errorf("%w\nand %d more errors", errors.Join(l.first...), l.more)
	}
	return errors.Join(l.first...)
}
