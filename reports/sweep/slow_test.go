package sweep

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestRequestsThatBecomeMuchSlowerAreAHarm(t *testing.T) {
	for mean, want := range map[float64]string{.5: "", 4: "the mean latency of step “customers” grows from 20 ms to 4 s at lag=high"} {
		var runs [][]*reports.Report
		for _, seconds := range []float64{.02, mean} {
			traffic := reports.Traffic{Step: "customers", Sent: 100, Succeeded: 100, Mean: seconds, P50: seconds, P99: seconds}
			runs = append(runs, []*reports.Report{{Seed: 1, Traffic: []reports.Traffic{traffic}}})
		}
		s := New(Plan{{Name: "lag", Values: []string{"low", "high"}}}, []uint64{1}, runs, nil).Sheet()
		if !strings.HasPrefix(s.Heading(), want) || (s.Tone() == sheet.Held) != (want == "") {
			t.Errorf("%s: %s; want %q", s.Tone(), s.Heading(), want)
		}
	}
}
