package judgetest

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Cluster has the nodes n-0 and n-1. A test subscribes to its commits, and then applies manifests and lets time pass.
type Cluster struct {
	*cluster.Cluster
	Simulation *sim.Simulation

	t    *testing.T
	boot *cluster.Boot
}

// images behave as their names say. Other images start, and run until they are stopped.
var images = map[string]runtime.Image{
	"crashes":       {RunFor: time.Second, ExitCode: 1},
	"crashes-once":  {RunFor: time.Second, ExitCode: 1, Crashes: 1},
	"crashes-late":  {RunFor: 2 * time.Minute, ExitCode: 1},
	"out-of-memory": {RunFor: time.Second, OOMKilled: true},
	"works-an-hour": {RunFor: time.Hour},
	"starts-slowly": {Startup: 40 * time.Second},
}

// NewCluster returns a cluster that has not booted yet.
func NewCluster(t *testing.T) *Cluster {
	t.Helper()
	s := sim.New(sim.Config{NoWatchdog: true})
	t.Cleanup(s.Close)
	c, err := cluster.New(s, cluster.Topology{
		ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1},
		NodePools:    []cluster.NodePool{{Name: "n", Count: 2}},
		Images:       images,
	})
	if err != nil {
		t.Fatal(err)
	}
	return &Cluster{Cluster: c, Simulation: s, t: t}
}

// Now returns the time of day in the cluster.
func (c *Cluster) Now() time.Time { return c.Simulation.Start().Add(c.Simulation.Now().Duration()) }

// Follow shows each commit to a function.
func (c *Cluster) Follow(observe func(*cluster.Commit)) {
	c.Store().OnCommit(func(commit cluster.Commit) { observe(&commit) })
}

// Create creates objects from YAML, in the namespace default.
func (c *Cluster) Create(manifests ...string) {
	c.t.Helper()
	for _, manifest := range manifests {
		o, resource, err := api.Decode([]byte(manifest))
		if err != nil {
			c.t.Fatalf("%v in %s", err, manifest)
		}
		if resource.Namespaced {
			o.SetNamespace("default")
		}
		c.request(func(task *sim.Task) error {
			_, err := client.Create(task, c.Kubectl(), resource, o)
			return err
		})
	}
}

// Delete deletes an object in the namespace default.
func (c *Cluster) Delete(resource *api.Resource, name string) {
	c.t.Helper()
	c.request(func(task *sim.Task) error { return client.Delete(task, c.Kubectl(), resource, "default", name, nil) })
}

// Wait lets time pass.
func (c *Cluster) Wait(d time.Duration) {
	c.t.Helper()
	if err := c.Simulation.Run(c.Simulation.Now().Add(d)); err != nil {
		c.t.Fatal(err)
	}
}

// request returns when the cluster has booted and the request has been answered.
func (c *Cluster) request(send func(*sim.Task) error) {
	c.t.Helper()
	if c.boot == nil {
		c.boot = c.Boot()
	}
	c.Operator().Go("request", func(task *sim.Task) {
		err := c.boot.Await(task)
		if err == nil {
			err = send(task)
		}
		c.Simulation.Stop(err)
	})
	c.Wait(time.Hour)
}

// Findings describes findings without their messages: "not-ready Pod CrashLoopBackOff, undecided not-ready Deployment NotReady".
func Findings(all []reports.Finding) string {
	var described []string
	for _, f := range all {
		words := []string{string(f.Code), f.Objects[0].Kind, string(f.Reason)}
		text := strings.TrimSpace(strings.Join(words, " "))
		if f.Undecided {
			text = "undecided " + text
		}
		described = append(described, text)
	}
	return strings.Join(described, ", ")
}

// Notes returns the codes of notes, separated by commas.
func Notes(all []reports.Note) string {
	var codes []string
	for _, n := range all {
		codes = append(codes, string(n.Code))
	}
	return strings.Join(codes, ", ")
}
