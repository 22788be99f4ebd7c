package calibrate

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const epoch = 1_800_000_000

func parse(t *testing.T, name, text string, at time.Duration) *Scrape {
	t.Helper()
	s, err := Parse(name, []byte(text), time.Unix(epoch, 0).Add(at))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// reading is a scrape of an API server that has only answered reads.
type reading struct{ second, started, cpu, requests float64 }

func calibrateReadings(t *testing.T, readings ...reading) (*Result, error) {
	t.Helper()
	var scrapes []*Scrape
	for i, r := range readings {
		text := fmt.Sprintf("%s %v\n%s %v\n%s 8\napiserver_request_total{verb=\"GET\"} %v\n", startTime, epoch+r.started, cpuSeconds, r.cpu, goCores, r.requests)
		scrapes = append(scrapes, parse(t, fmt.Sprint("scrape-", i), text, time.Duration(r.second*float64(time.Second))))
	}
	return Calibrate(scrapes, Options{Name: "test"})
}

func TestScrapesThatWouldGiveNonsenseAreRefused(t *testing.T) {
	for want, readings := range map[string][]reading{
		"needs two scrapes":                 {{0, -9, 1, 0}},
		"at least 1s apart":                 {{0, -9, 1, 0}, {.1, -9, 9, 9000}},
		"too little load: kube-apiserver":   {{0, -9, 1, 0}, {60, -9, 3, 100}},
		"cannot be told from its backgroun": {{0, -9, 1, 0}, {3600, -9, 100, 5000}},
		"has restarted since scrape-0":      {{0, -9, 1, 0}, {60, 30, 9, 9000}},
		"this is less than in scrape-0":     {{0, -9, 1, 9000}, {60, -9, 9, 100}},
		"8 cores cannot have worked":        {{0, -9, 1, 0}, {2, -9, 90, 90_000}},
		"needs a factor beyond":             {{0, -9, 1, 0}, {60, -9, 400, 5000}},
		"do not explain its time":           {{0, -9, 0, 0}, {10, -9, 1, 9000}, {20, -9, 30, 18_000}, {30, -9, 31, 27_000}},
	} {
		if _, err := calibrateReadings(t, readings...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want an error with %q", readings, err, want)
		}
	}
}

// A load balancer passes each request for /metrics to one of several API servers.
func TestInstancesAreToldApart(t *testing.T) {
	costs := cluster.DefaultCosts()
	cpu := 2 * (9000*(costs["apiserver.decode"].Fixed+costs["apiserver.encode"].Fixed) + 9*costs["apiserver.gc"].Fixed + 200*costs["kube-apiserver.background"].Fixed).Seconds()
	result, err := calibrateReadings(t, reading{0, -900, 500, 1e6}, reading{10, -70, 1, 0}, reading{20, -900, 500 + cpu, 1e6 + 9000}, reading{30, -70, 1 + cpu, 9000})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := result.Table.Rows["apiserver.decode"].Fixed, rounded(2*costs["apiserver.decode"].Fixed.Seconds()); got != want {
		t.Errorf("apiserver.decode takes %v, want %v", got, want)
	}
}

func TestSolve(t *testing.T) {
	for _, c := range []struct {
		name           string
		predicted      [][]float64
		measured, want []float64
	}{
		{"intervals that differ", [][]float64{{9, 1}, {1, 9}, {5, 5}}, []float64{18.5, 6.5, 12.5}, []float64{2, .5}},
		{"intervals that are alike", [][]float64{{4, 1}, {8, 2}}, []float64{15, 30}, []float64{3, 3}},
		{"a group without work", [][]float64{{4, 0}, {8, 0}}, []float64{8, 16}, []float64{2, 2}},
		{"no background work", [][]float64{{10, 2}, {0, 2}, {5, 2}}, []float64{20, 0, 10}, []float64{1.98, 1.0 / mostFactor}},
	} {
		got := solve(c.predicted, c.measured, 1).factors
		if math.Abs(got[0]-c.want[0]) > .01 || math.Abs(got[1]-c.want[1]) > .01 {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// The table is fitted to a burst of pods on a real control plane, and must predict the time that a second one took.
func TestRealScrapesPredictLaterOnes(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/real.txtar")
	if err != nil {
		t.Fatal(err)
	}
	const fitted = 7
	var early []*Scrape
	own := map[*component][]*Scrape{}
	for _, f := range archive.Files {
		s := parse(t, f.Name, string(f.Data), 0)
		c := s.components[0]
		if own[c] = append(own[c], s); len(own[c]) <= fitted {
			early = append(early, s)
		}
	}
	result, err := Calibrate(early, Options{Name: "real"})
	if err != nil {
		t.Fatal(err)
	}
	t.Log(strings.Join(result.Lines(160), "\n"))
	table, err := format.DecodeCostTable("real.yaml", result.File())
	if err != nil {
		t.Fatal(err)
	}
	costs := cluster.DefaultCosts()
	for name, row := range table.Rows {
		cost := costs[name]
		cost.Fixed, cost.PerUnit = row.Fixed.Duration(), row.PerUnit.Duration()
		costs[name] = cost
	}
	all := &fitter{intervals: map[*component][]interval{apiServer: {{own[apiServer][fitted-1], own[apiServer][fitted]}}}}
	for c, row := range map[*component]string{apiServer: "apiserver.decode", scheduler: "scheduler.filter", controllerManager: "client.watch", etcd: "etcd.apply"} {
		later, predicted := interval{own[c][fitted-1], own[c][fitted]}, 0.0
		for _, g := range c.groups {
			predicted += g.predict(work{interval: later, costs: costs, nodes: 200, changes: all.changes})
		}
		t.Logf("%s: %.2f s predicted, %.2f s measured", c.name, predicted, c.measure(later))
		if _, ok := table.Rows[row]; !ok || math.Abs(predicted/c.measure(later)-1) > mostMisfit {
			t.Errorf("%s is not fitted, or badly", c.name)
		}
	}
}
