package runtests_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios"
)

const (
	apiLatency   = "apiserver_request_sli_duration_seconds"
	fsyncLatency = "etcd_disk_wal_fsync_duration_seconds"
	webStep      = "{name: up, kubectl: [create deployment web --image=w:1 --replicas=3, rollout status deployment/web]}"
	slowDiskStep = "{chaos: {kind: EtcdChaos, spec: {action: slow-fsync, mode: all, delay: 40ms, duration: 20s}}}"
)

func figuresByName(r *reports.Report) map[string]float64 {
	all := map[string]float64{"fsyncs": float64(r.Store.Fsyncs)}
	for _, m := range figures.Read(r, figures.Baselines) {
		all[m.Name] = m.Value
	}
	return all
}

func TestFiguresLeaveOutTheBoot(t *testing.T) {
	r := runHeartbeats(t, "  steps: [{kubectl: create configmap c}]\n  measure: [{metric: apiserver_request_total, labels: {verb: POST, resource: nodes}, max: 0}]\n", scenarios.Options{})
	f := figuresByName(r)
	if !r.Held() || f[apiLatency+" p99"] > .03 || r.Store.LeaderChanges != 0 || len(r.Starts) > 0 {
		t.Errorf("%s with %+v and %v", r.Verdict(), r.Store, f)
	}
	if b := r.Boot; b.Requests < 100 || b.APICallP99 < 100 || b.CPUSeconds == 0 {
		t.Errorf("boot: %+v", b)
	}
}

func TestMeasuringLatenciesChangesNothing(t *testing.T) {
	const steps = "  steps: [" + webStep + "]\n"
	plain := runHeartbeats(t, steps, scenarios.Options{})
	measured := runHeartbeats(t, steps+"  measure: [{objective: api-call-latency}, {metric: "+apiLatency+", percentile: 99, max: 100ms}, "+
		"{metric: "+fsyncLatency+", percentile: 99, max: 20ms}]\n", scenarios.Options{})
	if !measured.Held() || !slices.Equal(plain.Latencies, measured.Latencies) || !slices.Equal(plain.Costs, measured.Costs) || !slices.Equal(plain.Requests, measured.Requests) {
		t.Errorf("%s with %v, want %v", measured.Verdict(), figuresByName(measured), figuresByName(plain))
	}
}

func TestABoundOnLatencyIsJudgedWithAllHeartbeatsWhereTheEstimateIsLow(t *testing.T) {
	for _, cluster := range []string{"costs: {apiserver.decode: {p50: 1ms, p99: 5ms}}", "nodePools: [{name: n, count: 101}]"} {
		r := runHeartbeats(t, "  cluster: {"+cluster+"}\n  steps: ["+webStep+"]\n  measure: [{metric: "+apiLatency+", percentile: 99, max: 1s}]\n", scenarios.Options{})
		if !r.Held() || r.Store.SkippedRequests > 0 {
			t.Errorf("%s: %s, with %d requests left out", cluster, r.Verdict(), r.Store.SkippedRequests)
		}
	}
}

func TestFiguresAgreeWithAllHeartbeats(t *testing.T) {
	const (
		manyNodes = "{nodePools: [{name: node, count: 30}]}"
		// slowRollOut changes a pod about once a second, until shortly before the end.
		slowRollOut = `{kubectl: [create deployment web --image=w:1 --replicas=40, rollout status deployment/web,
    'patch deployment web -p "{spec: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}"', rollout restart deployment/web]}`
	)
	for _, c := range []struct{ cluster, step string }{{"{}", webStep}, {"{}", slowDiskStep}, {manyNodes, slowRollOut}} {
		step := c.step
		overSeeds := func(all bool) map[string][]float64 {
			values := map[string][]float64{}
			for seed := range uint64(5) {
				spec := fmt.Sprintf("  allHeartbeats: %t\n  cluster: %s\n  steps: [%s, {at: 2m, wait: 'true'}]\n", all, c.cluster, step)
				r := runHeartbeats(t, spec, scenarios.Options{Seed: seed + 1})
				if !all && r.Store.SteadySeconds < 100 {
					t.Fatalf("heartbeats were left out for only %v s", r.Store.SteadySeconds)
				}
				for name, value := range figuresByName(r) {
					values[name] = append(values[name], value)
				}
			}
			return values
		}
		estimated := overSeeds(false)
		for name, exact := range overSeeds(true) {
			affected := slices.ContainsFunc([]string{apiLatency, fsyncLatency, "fsyncs", reports.RequestsName(""), reports.CPUName("")}, func(p string) bool { return strings.HasPrefix(name, p) })
			if !affected {
				continue
			}
			got, want := statistics.Median(estimated[name]), statistics.Median(exact)
			if !(math.Abs(got-want) <= max(want/10, slices.Max(exact)-slices.Min(exact))) {
				t.Errorf("%s: %s is %.4g, and %.4g with all heartbeats", step, name, estimated[name], exact)
			}
		}
	}
}

func TestChangesBringBackHeartbeatsThatWouldDelayOtherRequests(t *testing.T) {
	var steps []string
	for i := range 30 {
		steps = append(steps, fmt.Sprintf("{at: %ds, kubectl: create configmap c%d}", 2*i, i))
	}
	for _, c := range []struct {
		name, cluster, measure, first string
		nodes                         int
		skips                         bool
	}{
		{name: "light", nodes: 30, skips: true},
		{name: "few nodes", nodes: 10},
		{name: "slower disk", nodes: 70, cluster: "costs: {etcd.fsync: {fixed: 8ms}}"},
		{name: "a fault", nodes: 30, first: "{chaos: {kind: NodeChaos, spec: {action: reboot, mode: one}}}, "},
		{name: "measured", nodes: 30, measure: "{metric: " + apiLatency + ", percentile: 99, max: 1s}"},
	} {
		spec := fmt.Sprintf("  cluster: {nodePools: [{name: node, count: %d}], %s}\n  steps: [%s]\n  measure: [%s]\n",
			c.nodes, c.cluster, c.first+strings.Join(steps, ", "), c.measure)
		r := runHeartbeats(t, spec, scenarios.Options{})
		afterLastStep := r.SimulatedSeconds - r.Boot.Seconds - 58
		if skips := r.Store.SteadySeconds > afterLastStep; skips != c.skips {
			t.Errorf("%s: %.0f s were steady, and %.0f s follow the last step", c.name, r.Store.SteadySeconds, afterLastStep)
		}
	}
}

// Of the default disk's flushes, 0.7 % take 8 to 16 ms. With all heartbeats, this percentile is 14.3 to 17.3 ms in 40 minutes of the seeds 1 to 3.
func TestSkippedHeartbeatsMeetSlowFlushes(t *testing.T) {
	r := runHeartbeats(t, "  steps: [{at: 10m, wait: 'true'}]\n  measure: [{metric: "+apiLatency+", percentile: 99.75, min: 13ms, max: 18ms}]\n", scenarios.Options{})
	if !r.Held() || r.Store.SteadySeconds < 500 {
		t.Errorf("%v after %v s without heartbeats", messages(r), r.Store.SteadySeconds)
	}
}

// Each figure that sweeps and trends always draw has a row.
func TestFiguresMoveByWhatIsAdded(t *testing.T) {
	const (
		scheduling = "scheduler_pod_scheduling_sli_duration_seconds"
		evenDisk   = "etcd.fsync: {fixed: 1ms}"
		killed     = "  steps: [" + webStep + ", {name: kill, at: 1m, kubectl: delete pods -l app=web --wait=false}, {at: 2m, wait: 'true'}]\n"
		store      = "  store: {duration: 100s, requestsPerSecond: 5}\n"
	)
	type moves map[string]float64
	for _, c := range []struct {
		name, spec, before, after string
		want                      moves
	}{
		// With the draws of v1.37, one of the few bindings is slow in the first run only.
		{"slower requests", "  kubernetes: '1.36'\n" +
			"  cluster: {controlPlane: {cpu: 64}, costs: {" + evenDisk + ", apiserver.decode: {fixed: %s}}}\n" + killed, "1ms", "21ms",
			moves{apiLatency + " p50": .02, apiLatency + " p99": .02, scheduling + " p50": .02, scheduling + " p99": .02}},
		{"slower starts", "  cluster: {images: {'w:1': {startup: %s}}}\n" + killed, "1s", "21s",
			moves{"pod_startup p50": 20, "pod_startup p99": 20, `convergence_seconds{fault="kill"}`: 20, reports.Unavailability: 3 * 20}},
		{"more requests", "  steps: [{kubectl: [create configmap a%s]}]\n", "", ", create configmap b, create configmap c", moves{reports.RequestsName("kubectl"): 2}},
		// 1 ms more, ten times a second in three members, for three minutes
		{"more background work", "  cluster: {costs: {etcd.background: {fixed: %s}}}\n" + killed, "1ms", "2ms", moves{reports.CPUName("etcd"): 5.4}},
		// A lone write waits for one flush. The slowest flushes of the log also wait for one of the database file, on the same disk.
		{"slower flushes", loneWrites(), "1ms", "41ms", moves{apiLatency + "{resource=configmaps,verb=POST} p50": .04, fsyncLatency + " p99": 2 * .04}},
		{"a slower application", served{application: "serviceTime: %s", requests: "every: 200ms, count: 100"}.spec(), "10ms", "60ms",
			moves{"p50 latency of step ask": .05, "p99 latency of step ask": .05}},
		{"an earlier outage", served{requests: "every: 200ms, for: 20s", steps: []string{"after: ready+%s, kubectl: scale deployment web --replicas=0"}}.spec(), "20s", "10s",
			moves{"share of lost requests of step ask": 50}},
		{"nodes that run longer", autoscaled(scaledPool("n", 2, 6, "max: 2"), "{at: %s, wait: 'true'}"), "1m", "6m", moves{"cost of nodes": 2 * 6 * 5 / 60.}},
		{"a slower store", store + "  cluster: {controlPlane: {etcd: 1}, costs: {" + evenDisk + ", etcd.request: {fixed: %s}, etcd.range: {fixed: %[1]s}}}\n", "1ms", "11ms",
			moves{"store_client_write_seconds p50": .01, "store_client_write_seconds p99": .01, "store_client_read_seconds p50": .01, "store_client_read_seconds p99": .01}},
		{"a longer outage of the store", store + "  steps: [{at: 10s, chaos: {kind: EtcdChaos, spec: {action: kill, mode: all, duration: %s}}}]\n", "10s", "60s",
			moves{"share of lost requests to etcd": 50}},
	} {
		t.Run(c.name, func(t *testing.T) {
			with := func(value string) map[string]float64 {
				return figuresByName(runHeartbeats(t, fmt.Sprintf(c.spec, value), scenarios.Options{}))
			}
			before, after := with(c.before), with(c.after)
			for name, want := range c.want {
				if moved := after[name] - before[name]; !(math.Abs(moved-want) <= want/10) {
					t.Errorf("%s has moved from %.4g by %.4g, want %v", name, before[name], moved, want)
				}
			}
		})
	}
}

// loneWrites is a scenario with a slow disk, whose writes are too far apart to wait for each other. It lacks the disk's delay.
func loneWrites() string {
	spec := "  measure: [{metric: " + apiLatency + ", labels: {resource: configmaps, verb: POST}, percentile: 50, max: 1s}]\n" +
		"  steps:\n  - {chaos: {kind: EtcdChaos, spec: {action: slow-fsync, mode: all, delay: %s, duration: 20s}}}\n"
	for i := range 20 {
		spec += fmt.Sprintf("  - {at: %dms, kubectl: create configmap c%d}\n", 1000+700*i, i)
	}
	return spec
}
