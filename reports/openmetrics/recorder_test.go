package openmetrics

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

func TestSeriesLookLikeScrapedOnes(t *testing.T) {
	registry, r := metrics.NewRegistry(), NewRecorder(`a"b`)
	r.Scrape(time.Unix(100, 0), registry, []Target{{APIServer, "cp-0", true}})
	requests := registry.Counter("apiserver_request_total", "apiserver", "cp-0", "group", "")
	requests.Add(3)
	registry.Gauge("scheduler_pending_pods", "instance", "cp-1").Set(4)
	registry.Histogram("kubelet_pod_start_duration_seconds").Observe(750 * time.Millisecond)
	registry.With("job", "coredns").Gauge("coredns_cache_entries", "cluster", "own").Set(2)
	r.Scrape(time.Unix(115, 0), registry, []Target{{APIServer, "cp-0", false}})
	requests.Inc()
	r.Scrape(time.Unix(115, 0), registry, nil)
	var b strings.Builder
	if err := r.Write(&b); err != nil {
		t.Fatal(err)
	}
	got := strings.ReplaceAll(b.String(), `cluster="a\"b",`, "")
	const counter = `apiserver_request_total{job="apiserver",instance="cp-0",apiserver="cp-0"} `
	const up, nodes = `up{job="apiserver",instance="cp-0"} `, `{job="kubelet",instance="all-nodes",metrics_path="/metrics"`
	for _, want := range []string{
		"# TYPE apiserver_request counter\n" + counter + "0 100.000\n" + counter + "3 115.000\n" + counter + "4 115.001\n",
		"gauge\n" + `scheduler_pending_pods{job="kube-scheduler",instance="cp-1"} 4 115.000`,
		"_bucket" + nodes + `,le="0.5"} 0 115.000`, "_bucket" + nodes + `,le="1.0"} 1 115.000`, "_bucket" + nodes + `,le="+Inf"} 1 115.000`,
		"_sum" + nodes + "} 0.75 115.000", "_count" + nodes + "} 1 115.000",
		`coredns_cache_entries{job="coredns",instance="all-nodes",exported_cluster="own"} 2 115.000`,
		up + "1 100.000\n" + up + "0 115.000\n", "\n# EOF\n",
	} {
		if !strings.Contains(got, want) {
			t.Fatalf("no %q in\n%s", want, got)
		}
	}
}
