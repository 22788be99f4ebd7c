package cluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/cluster/witness"
	"github.com/fauxkube/fauxkube/sim"
)

// deployOn runs a Deployment on a small cluster whose topology is changed first.
func deployOn(t *testing.T, change func(*cluster.Topology)) (*sim.Simulation, *cluster.Cluster) {
	t.Helper()
	s := sim.New(sim.Config{Seed: 1})
	t.Cleanup(func() { s.Close() })
	topology := cluster.Topology{ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1}, NodePools: []cluster.NodePool{{Name: "web", Count: 1}}}
	change(&topology)
	c, err := cluster.New(s, topology)
	if err != nil {
		t.Fatal(err)
	}
	atKubectl(c, func(task *sim.Task) {
		task.Sleep(20 * time.Second)
		if _, err := client.Create(task, c.Kubectl(), api.Deployments, deployment("web", 6)); err != nil {
			t.Error(err)
		}
	})
	if err := s.Run(sim.Time(40 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return s, c
}

// Each deprecated field changes a run, and gives exactly the run of the setting that replaced it.
func TestDeprecatedFieldsActAsTheirReplacements(t *testing.T) {
	slow := settings.ClientRate{QPSMilli: 1000, Burst: 2}
	limit := func(name string) func(*cluster.Topology) {
		return func(t *cluster.Topology) { t.Clients = map[string]cluster.ClientRate{name: {QPSMilli: 1000, Burst: 2}} }
	}
	arguments := scheduler.DefaultSettings()
	arguments.Client = slow
	slowScheduler, err := config.Default(config.Options{Settings: &arguments})
	if err != nil {
		t.Fatal(err)
	}
	usual, _ := deployOn(t, func(*cluster.Topology) {})
	for name, pair := range map[string][2]func(*cluster.Topology){
		"scheduler": {limit("kube-scheduler"), func(t *cluster.Topology) { t.Scheduler = slowScheduler }},
		"controllers": {limit("kube-controller-manager"), func(t *cluster.Topology) {
			t.ControllerManager = api.Ptr(manager.DefaultSettings())
			t.ControllerManager.Client = slow
		}},
		"kubelets": {limit("kubelet"), func(t *cluster.Topology) {
			s := kubelet.DefaultSettings()
			s.KubeAPIQPS, s.KubeAPIBurst = 1, 2
			t.ControlPlane.Kubelet, t.NodePools[0].Kubelet = &s, &s
		}},
		"snapshots": {
			func(t *cluster.Topology) { t.ControlPlane.SnapshotEntries = 40 },
			func(t *cluster.Topology) { t.Etcd.SnapshotEntries, t.Etcd.CatchUpEntries = 40, 20 },
		},
		"admission": {
			func(t *cluster.Topology) { t.ControlPlane.DisableAdmissionPlugins = []string{"ServiceAccount"} },
			func(t *cluster.Topology) {
				t.APIServer = api.Ptr(apiserver.DefaultSettings())
				t.APIServer.DisableAdmissionPlugins = []string{"ServiceAccount"}
			},
		},
	} {
		deprecated, _ := deployOn(t, pair[0])
		replacement, _ := deployOn(t, pair[1])
		if deprecated.Digest() != replacement.Digest() || deprecated.Digest() == usual.Digest() {
			t.Errorf("%s: digest %x, with the replacement %x, with neither %x", name, deprecated.Digest(), replacement.Digest(), usual.Digest())
		}
	}
}

func TestDeprecatedFieldsAreChecked(t *testing.T) {
	for want, topology := range map[string]cluster.Topology{
		`client "kubectl"`: {Clients: map[string]cluster.ClientRate{"kubectl": {Burst: 1}}},
		"negative":         {Clients: map[string]cluster.ClientRate{"kube-scheduler": {Burst: -1}}},
		"whole number":     {Clients: map[string]cluster.ClientRate{"kubelet": {QPSMilli: 1500}}},
		`"NoSuchPlugin"`:   {ControlPlane: cluster.ControlPlane{DisableAdmissionPlugins: []string{"NoSuchPlugin"}}},
	} {
		if err := topology.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}

func TestDeprecatedNamesDescribeACluster(t *testing.T) {
	_, c := deployOn(t, func(*cluster.Topology) {})
	if host, node := c.ControlPlane()[0].Name(), c.Nodes()[0].Name; !cluster.IsControlPlane(host) || cluster.IsControlPlane(node) {
		t.Errorf("IsControlPlane is wrong about %s or %s", host, node)
	}
	if stats := c.Watched()[witness.AtInformer]; stats.Streams == 0 || stats.Streams != stats.Watches {
		t.Errorf("got %+v, want as many streams as watches", stats)
	}
}
