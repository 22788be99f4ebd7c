package calibrate

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	clusterapi "github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

const bursts = `
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: bursts}
spec:
  allHeartbeats: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, cpu: 16}
    nodePools: [{name: node, count: 10}]
  steps:
  - {at: 21s, kubectl: create deployment a --image=web --replicas=200}
  - {at: 61s, kubectl: create deployment b --image=web --replicas=300}
  - {at: 100s, wait: "true"}`

// exposition returns what the processes of a simulated control plane would answer to /metrics. Counters that the simulated components
// lack are taken from what they were charged for.
func exposition(c *cluster.Cluster) map[string]string {
	rows := map[string]host.OpShare{}
	for _, row := range c.Costs() {
		rows[row.Name] = row
	}
	var api, store, scheduler strings.Builder
	line := func(b *strings.Builder, name string, value float64) { fmt.Fprintln(b, name, value) }
	each := func(name string, visit func(s *metrics.Series)) { c.Metrics().EachOf(name, visit) }

	line(&api, cpuSeconds, c.APIServerProcesses()[0].CPU().Seconds())
	each(requests.name, func(s *metrics.Series) {
		line(&api, fmt.Sprintf("%s{verb=%q,resource=%q,series=%q}", s.Name, s.Label("verb"), s.Label("resource"), s.String()), float64(s.Counter.Value()))
	})
	line(&api, `apiserver_resource_objects{resource="nodes"}`, float64(len(c.Nodes())))
	line(&api, "apiserver_request_body_size_bytes_sum", float64(rows["apiserver.decode"].Units))
	line(&api, changesReceived, float64(rows["etcd.watch"].Units))
	line(&api, "apiserver_watch_events_total", float64(rows["apiserver.watch.send"].Units))

	line(&store, cpuSeconds, c.EtcdProcesses()[0].CPU().Seconds())
	line(&store, "etcd_server_has_leader", 1)
	line(&store, "etcd_server_proposals_applied_total", float64(rows["etcd.apply"].Units))
	line(&store, `grpc_server_handled_total{grpc_method="Txn"}`, float64(rows["etcd.request"].Count))
	line(&store, "etcd_debugging_mvcc_events_total", float64(rows["etcd.watch"].Units))
	each(fsyncSeconds, func(s *metrics.Series) {
		line(&store, fsyncSeconds+"_sum", time.Duration(s.Histogram.Sum()).Seconds())
		line(&store, fsyncSeconds+"_count", float64(s.Histogram.Count()))
		s.Histogram.Each(func(le float64, n int64) {
			line(&store, fmt.Sprintf(`%s_bucket{le="%g"}`, fsyncSeconds, le), float64(n))
		})
	})

	line(&scheduler, "scheduler_pending_pods", 0)
	line(&scheduler, goCores, 16)
	line(&scheduler, `scheduler_cache_size{type="pods"}`, float64(c.Store().Count(clusterapi.Pods)))
	line(&scheduler, evaluations+`{extension_point="Filter",plugin="NodeName"}`, float64(rows["scheduler.filter"].Units))
	line(&scheduler, evaluations+`{extension_point="Score",plugin="ImageLocality"}`, float64(rows["scheduler.score"].Units))
	line(&scheduler, evaluations+`{extension_point="Score",plugin="PodTopologySpread"}`, float64(rows["scheduler.score.plugin"].Units))
	each(strings.TrimSuffix(algorithmSeconds, "_sum"), func(s *metrics.Series) {
		line(&scheduler, algorithmSeconds, time.Duration(s.Histogram.Sum()).Seconds())
		line(&scheduler, s.Name+"_count", float64(s.Histogram.Count()))
	})
	each(strings.TrimSuffix(pointSeconds, "_sum"), func(s *metrics.Series) {
		line(&scheduler, fmt.Sprintf("%s{extension_point=%q,status=%q}", pointSeconds, s.Label("extension_point"), s.Label("status")), time.Duration(s.Histogram.Sum()).Seconds())
	})
	return map[string]string{"apiserver": api.String(), "etcd": store.String(), "scheduler": scheduler.String()}
}

// With few nodes, the fixed costs of an attempt are most of a decision. With many, the work of the scheduler's workers is.
func TestAKnownTableIsFoundAgain(t *testing.T) {
	for _, nodes := range []string{"10", "300"} {
		t.Run(nodes+" nodes", func(t *testing.T) { findAgain(t, strings.Replace(bursts, "count: 10", "count: "+nodes, 1)) })
	}
}

func findAgain(t *testing.T, scenario string) {
	factors := map[string]float64{"apiserver": 2, "kube-apiserver": .5, "etcd": 3, "scheduler": 1.5}
	known := map[string]host.Cost{}
	for name, row := range cluster.DefaultCosts() {
		if prefix, _, _ := strings.Cut(name, "."); factors[prefix] > 0 {
			scaled := func(d time.Duration) time.Duration { return time.Duration(float64(d) * factors[prefix]) }
			known[name] = host.Cost{Fixed: scaled(row.Fixed), PerUnit: scaled(row.PerUnit)}
		}
	}
	known[fsyncRow] = host.Cost{Dist: sim.LogNormal(3*time.Millisecond, 14*time.Millisecond)}
	s, err := scenarios.Decode("bursts.yaml", []byte(scenario))
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(s[0], scenarios.Options{Seed: 1, Topology: func(t *cluster.Topology) { t.Costs = known }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = run.Close() }) // There is no trace to fail.
	var scrapes []*Scrape
	for at := time.Duration(0); at <= 100*time.Second; at += 10 * time.Second {
		if err := run.RunUntil(t.Context(), scenarios.At(at)); err != nil {
			t.Fatal(err)
		}
		for name, text := range exposition(run.Cluster()) {
			scrapes = append(scrapes, parse(t, name, text, at))
		}
	}
	result, err := Calibrate(scrapes, Options{Name: "again"})
	if err != nil {
		t.Fatal(err)
	}
	t.Log(strings.Join(result.Lines(160), "\n"))
	near := func(got, want time.Duration) bool { return math.Abs(float64(got-want)) <= .15*float64(want) }
	for name, want := range known {
		got := result.Table.Rows[name]
		if name != fsyncRow && !(near(got.Fixed.Duration(), want.Fixed) && near(got.PerUnit.Duration(), want.PerUnit)) {
			t.Errorf("%s is %v + %v a unit, want %v + %v", name, got.Fixed, got.PerUnit, want.Fixed, want.PerUnit)
		}
	}
	if got := result.Table.Rows[fsyncRow]; !near(got.P50.Duration(), 3*time.Millisecond) || !near(got.P99.Duration(), 14*time.Millisecond) {
		t.Errorf("flushes have a p50 of %v and a p99 of %v", got.P50, got.P99)
	}
	if _, fitted := result.Table.Rows["client.watch"]; fitted || !slices.ContainsFunc(result.Left, func(text string) bool { return strings.HasPrefix(text, "client.*") }) {
		t.Errorf("the clients' rows are fitted without scrapes, or not named: %q", result.Left)
	}
}
