package library_test

import (
	"bytes"
	"runtime/debug"
	"strings"
	"testing"
	"text/template"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// shop fills in testdata/shop.yaml.tmpl.
type shop struct {
	Nodes      int
	Requests   string
	Autoscaled bool
}

func (shop) Services() []string {
	return strings.Fields("front catalog cart search ads checkout stock payment shipping mail")
}

func (s shop) run(t testing.TB) *reports.Report {
	t.Helper()
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // As the command sets it.
	var text bytes.Buffer
	if err := template.Must(template.ParseFiles("testdata/shop.yaml.tmpl")).Execute(&text, s); err != nil {
		t.Fatal(err)
	}
	all, err := scenarios.Decode("shop.yaml", text.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1, NoExperiments: true})
	if err != nil {
		t.Fatal(err)
	}
	if !r.Held() {
		t.Fatal(r.Findings())
	}
	t.Log(&r.Traffic[0])
	return r
}

// The targets are 20 simulated seconds a second with every request, 200 with aggregation, and 288 for the day. Only the time with
// traffic counts as simulated.
func BenchmarkTraffic(b *testing.B) {
	for _, c := range []struct {
		name    string
		seconds float64
		shop
	}{
		{"exact", 180, shop{Nodes: 20, Requests: "rate: 5000, for: 3m, exact: true"}},
		{"aggregated", 3600, shop{Nodes: 20, Requests: "rate: 5000, for: 1h"}},
		{"day", 86400, shop{Nodes: 100, Requests: "rate: {0s: 500, 6h: 500, 10h: 3000, 17h: 3000, 20h: 5000}, period: 24h, for: 24h", Autoscaled: true}},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				c.run(b)
			}
			b.ReportMetric(c.seconds*float64(b.N)/b.Elapsed().Seconds(), "simulated-s/s")
		})
	}
}
