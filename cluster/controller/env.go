package controller

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Env is what a controller works with. The informers are shared by all controllers of the process and use a client
// without a rate limit; every clientset has a token bucket of its own, as in kube-controller-manager.
type Env struct {
	Process *host.Process
	// NewClient returns a clientset that acts as the controller's service account, limited to the process's client
	// rate (20 queries a second, burst 30 by default).
	NewClient func(serviceAccount string) *client.Client
	// NewScaledClient is NewClient with both rates multiplied, as two controllers upstream have it.
	NewScaledClient func(serviceAccount string, qpsFactor int64, burstFactor int) *client.Client
	Informers       *client.Informers
	// Cloud is the cloud that the cluster runs in; nil without one.
	Cloud   *cloud.Client
	Metrics *metrics.Registry
	// Gates are the API servers' feature gates that are not at their default.
	Gates map[string]bool
	// Pools are the numbers of workers that the program's arguments set.
	Pools PoolSizes
}

// Resources lists what the API servers serve, custom resources in their preferred version: what controllers for all kinds learn from
// discovery. It leaves out on-demand resources that are not in use, which have no objects.
func (e *Env) Resources() []*api.Resource {
	var served []*api.Resource
	table := api.TableOf(e.Process)
	for _, r := range table.Resources() {
		if r.Served(e.Gates) && !r.Secondary && (!r.OnDemand || table.InUse(r)) {
			served = append(served, r)
		}
	}
	return served
}

// Minor returns the simulated minor version of Kubernetes.
func (e *Env) Minor() int { return api.TableOf(e.Process).Minor() }

// ForKind returns the resource of an apiVersion and kind, or nil if it is not served.
func (e *Env) ForKind(apiVersion, kind string) *api.Resource {
	return api.TableOf(e.Process).ForKind(apiVersion, kind)
}

// Position is the resource version up to which the informer of a kind has seen the store.
func (e *Env) Position(r *api.Resource) uint64 {
	return api.ParseRV(e.Informers.For(r, client.Options{}).ResourceVersion())
}

// Controller is one control loop of the manager.
type Controller interface {
	// Start registers informer handlers and starts the controller's tasks, which wait for the informers to sync.
	Start(env *Env)
}

// Now is the machine's wall time as API objects carry it: whole seconds.
func (e *Env) Now() metav1.Time { return client.Now(e.Process) }

// Clock is the machine's wall time, for comparison with times in objects.
func (e *Env) Clock() time.Time { return e.Process.Wall().Time() }

// Recorder returns an event recorder for a component of the manager; its Events draw from c's token bucket.
func (e *Env) Recorder(c *client.Client, component string) *client.Recorder {
	// kube-controller-manager leaves the source's host empty.
	return client.NewRecorder(c, e.Process, component, "")
}

// Synced returns a function that parks a task until the informers have their initial state.
func (e *Env) Synced(informers ...*client.Informer) func(*sim.Task) bool {
	return func(t *sim.Task) bool {
		for _, i := range informers {
			if t.Wait(sim.Forever, i.HasSynced()) < 0 {
				return false
			}
		}
		return true
	}
}

// User returns the API user of a controller's service account in kube-system.
func User(serviceAccount string) *api.User {
	return api.NewUser("system:serviceaccount:kube-system:"+serviceAccount,
		"system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated")
}

// Decide records why a controller acts on an object, or holds it back.
func (e *Env) Decide(about api.Object, effect decision.Effect, reason, text string, inputs ...decision.Input) {
	decision.Record(e.Process, decision.Decision{About: decision.Of(about), Effect: effect, Reason: reason, Text: text, Inputs: inputs})
}
