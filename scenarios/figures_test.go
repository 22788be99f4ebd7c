package scenarios_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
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
	for _, m := range baseline.Metrics(r) {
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

func TestAnObjectiveChangesNothing(t *testing.T) {
	const steps = "  steps: [" + webStep + "]\n"
	plain := runHeartbeats(t, steps, scenarios.Options{})
	measured := runHeartbeats(t, steps+"  measure: [{objective: api-call-latency}]\n", scenarios.Options{})
	if !measured.Held() || !slices.Equal(plain.Latencies, measured.Latencies) || !slices.Equal(plain.Costs, measured.Costs) || !slices.Equal(plain.Requests, measured.Requests) {
		t.Errorf("%s with %v, want %v", measured.Verdict(), figuresByName(measured), figuresByName(plain))
	}
}

// The estimate for skipped heartbeats can be too low, so a bound must not be judged by it.
func TestABoundOnLatencyIsJudgedWithAllHeartbeats(t *testing.T) {
	r := runHeartbeats(t, "  steps: ["+webStep+"]\n  measure: [{metric: "+apiLatency+", percentile: 99, max: 100ms}]\n", scenarios.Options{})
	if !r.Held() || r.Store.SkippedRequests > 0 {
		t.Errorf("%s, with %d requests left out", r.Verdict(), r.Store.SkippedRequests)
	}
}

func TestFiguresAgreeWithAllHeartbeats(t *testing.T) {
	for _, step := range []string{webStep, slowDiskStep} {
		overSeeds := func(all bool) map[string][]float64 {
			values := map[string][]float64{}
			for seed := range uint64(5) {
				r := runHeartbeats(t, fmt.Sprintf("  allHeartbeats: %t\n  steps: [%s, {at: 2m, wait: 'true'}]\n", all, step), scenarios.Options{Seed: seed + 1})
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
			if !affected || name == reports.CPUName("kubelet") { // The probes of idle pods are not accounted for.
				continue
			}
			got, want := statistics.Median(estimated[name]), statistics.Median(exact)
			if !(math.Abs(got-want) <= max(want/10, slices.Max(exact)-slices.Min(exact))) {
				t.Errorf("%s: %s is %.4g, and %.4g with all heartbeats", step, name, estimated[name], exact)
			}
		}
	}
}

func TestFiguresMoveByWhatIsAdded(t *testing.T) {
	measure := func(cluster, first string) map[string]float64 {
		return figuresByName(runHeartbeats(t, "  cluster: {"+cluster+"}\n  steps: ["+first+webStep+
			", {name: kill, at: 1m, kubectl: delete pods -l app=web --wait=false}, {at: 2m, wait: 'true'}]\n", scenarios.Options{}))
	}
	type within struct{ least, most float64 }
	plain := measure("", "")
	for _, c := range []struct {
		cluster, first string
		moves          map[string]within
	}{
		// In a burst, a write also waits for the flushes before its own, at the leader and at a follower.
		{"", slowDiskStep + ", ", map[string]within{fsyncLatency + " p99": {.035, .085}, apiLatency + " p99": {.035, .3}, "scheduler_pod_scheduling_sli_duration_seconds p99": {.035, .3}}},
		{"costs: {apiserver.decode: {fixed: 10260us}}", "", map[string]within{apiLatency + " p50": {.009, .011}, apiLatency + " p99": {.007, .02}}},
		{"images: {'w:1': {startup: 11s}}", "", map[string]within{"pod_startup p99": {8, 12}, `convergence_seconds{fault="kill"}`: {8, 12}, reports.Unavailability: {24, 36}}},
		{"", "{kubectl: [create configmap a, create configmap b]}, ", map[string]within{reports.RequestsName("kubectl"): {2, 2}}},
		// 1 ms more, ten times a second in three members, for three minutes
		{"costs: {etcd.background: {fixed: 2ms}}", "", map[string]within{reports.CPUName("etcd"): {4.9, 5.9}}},
	} {
		changed := measure(c.cluster, c.first)
		for name, want := range c.moves {
			if moved := changed[name] - plain[name]; !(moved >= want.least && moved <= want.most) {
				t.Errorf("%s%s: %s has moved by %.4g, want %+v", c.cluster, c.first, name, moved, want)
			}
		}
	}
}
