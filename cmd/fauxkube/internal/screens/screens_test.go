package screens

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/reports/trend"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
	"github.com/fauxkube/fauxkube/scenarios/compare/tune"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// screens has, for each expected screen, the function that renders it and the stored results that it shows.
var screens = []struct {
	name    string
	render  func(t *testing.T, results []string) *sheet.Sheet
	results []string
}{
	{"run-held", ofRun, []string{"web"}},
	{"run-failed", ofRun, []string{"bad"}},
	{"run-pending", ofRun, []string{"huge"}},
	{"run-cut", ofRun, []string{"quickstart-cut"}},
	{"test-failed", ofSuite, []string{"web-full"}},
	{"seeds-held", ofSuite, []string{"web-seeds"}},
	{"seeds-failed", ofSuite, []string{"web-full-seeds"}},
	{"seeds-two-causes", ofSuite, []string{"bad-seeds"}},
	{"baseline-held", ofSuiteWithBaseline, []string{"web", "web"}},
	{"baseline-worse", ofSuiteWithBaseline, []string{"web", "web-slow"}},
	{"baseline-broke", ofSuiteWithBaseline, []string{"web", "web-full"}},
	{"diff-held", ofDiff, []string{"web", "web"}},
	{"diff-failed", ofDiff, []string{"web", "web-slow"}},
	{"trend-held", ofTrend, []string{"load-1", "load-2"}},
	{"trend-failed", ofTrend, []string{"load-1", "load-2", "load-3"}},
	{"sweep-held", ofSweep, []string{"rate-10", "rate-20"}},
	{"sweep-failed", ofSweep, []string{"rate-20", "rate-150"}},
	{"compare-done", ofComparison, []string{"compare-done"}},
	{"compare-failed", ofComparison, []string{"compare-failed"}},
	{"fit-replicas", decoded((*fit.Room).Sheet), []string{"fit-replicas"}},
	{"fit-nodes", decoded((*fit.Plan).Sheet), []string{"fit-nodes"}},
	{"tune-done", decoded((*tune.Result).Sheet), []string{"tune-done"}},
	{"tune-failed", decoded((*tune.Result).Sheet), []string{"tune-failed"}},
	// The JSON of a drill lacks its name, its hints, the reasons for accepted harm, and which harm the first line has named.
	// The script golden-faults checks those.
	{"drill-held", decoded((*drill.Result).Sheet), []string{"drill-held"}},
	{"drill-failed", decoded((*drill.Result).Sheet), []string{"drill-failed"}},
	{"cluster-held", decoded((*drill.Result).Sheet), []string{"cluster-held"}},
	{"cluster-failed", decoded((*drill.Result).Sheet), []string{"cluster-failed"}},
}

func TestScreensOfStoredResults(t *testing.T) {
	for _, s := range screens {
		t.Run(s.name, func(t *testing.T) {
			var got bytes.Buffer
			check(t, s.render(t, s.results).WriteTerminal(&got, sheet.Screen{Width: 100}))
			file := "testdata/" + s.name + ".txt"
			if os.Getenv("UPDATE_SCRIPTS") != "" {
				check(t, os.WriteFile(file, got.Bytes(), 0o644))
			}
			want, err := os.ReadFile(file)
			check(t, err)
			if diff := cmp.Diff(string(want), got.String()); diff != "" {
				t.Errorf("%s differs (-want +got); if that is intended, run make generate:\n%s", file, diff)
			}
		})
	}
}

func ofRun(t *testing.T, results []string) *sheet.Sheet {
	return wording.RunSheet(runsOf(t, results[0])[0])
}

func ofSuite(t *testing.T, results []string) *sheet.Sheet {
	return wording.SuiteSheet(runsOf(t, results[0]))
}

// ofSuiteWithBaseline shows a suite of one seed. The other stored runs are the extra seeds that the comparison asks for.
func ofSuiteWithBaseline(t *testing.T, results []string) *sheet.Sheet {
	stored := runsOf(t, results[1])
	extraSeeds := func(wanted []baseline.ExtraRun) (extra []*reports.Report, _ error) {
		for _, w := range wanted {
			i := slices.IndexFunc(stored, func(r *reports.Report) bool { return r.Seed == w.Seed })
			if i < 0 {
				t.Fatalf("%s has no run with seed %d", results[1], w.Seed)
			}
			extra = append(extra, stored[i])
		}
		return extra, nil
	}
	compared, runs := baseline.Confirm(runsOf(t, results[0]), slices.Clone(stored[:1]), baseline.DefaultThreshold, extraSeeds)
	s := wording.SuiteSheet(runs)
	compared.AddTo(s)
	return s
}

func ofDiff(t *testing.T, results []string) *sheet.Sheet {
	compared := baseline.Compare(runsOf(t, results[0]), runsOf(t, results[1]), baseline.DefaultThreshold)
	compared.NameFiles("before.json", "after.json")
	return compared.Sheet()
}

func ofTrend(t *testing.T, results []string) *sheet.Sheet {
	var found trend.Collection
	for i, name := range results {
		found.Add(fmt.Sprintf("%d.json", i+1), runsOf(t, name))
	}
	return found.Document(trend.ByTime, baseline.DefaultThreshold).Sheet()
}

// ofSweep takes the runs of each rate, because the JSON of a sweep lacks them.
func ofSweep(t *testing.T, results []string) *sheet.Sheet {
	var rates []string
	var runs [][]*reports.Report
	for _, name := range results {
		rates, runs = append(rates, strings.TrimPrefix(name, "rate-")), append(runs, runsOf(t, name))
	}
	plan, err := sweep.Parse("rate=" + strings.Join(rates, ","))
	check(t, err)
	return sweep.New(plan, []uint64{1, 2}, runs, nil).Sheet()
}

func ofComparison(t *testing.T, results []string) *sheet.Sheet {
	d, err := comparison.Decode(bytes.NewReader(read(t, results[0])))
	check(t, err)
	return d.Sheet()
}

// decoded returns the function that renders a result whose JSON is its Go value.
func decoded[Result any](sheetOf func(*Result) *sheet.Sheet) func(*testing.T, []string) *sheet.Sheet {
	return func(t *testing.T, results []string) *sheet.Sheet {
		var r Result
		check(t, json.Unmarshal(read(t, results[0]), &r))
		return sheetOf(&r)
	}
}

func runsOf(t *testing.T, name string) []*reports.Report {
	t.Helper()
	runs, err := baseline.Parse(read(t, name))
	check(t, err)
	return runs
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	packed, err := os.ReadFile("testdata/results/" + name + ".json.gz")
	check(t, err)
	r, err := gzip.NewReader(bytes.NewReader(packed))
	check(t, err)
	data, err := io.ReadAll(r)
	check(t, err)
	return data
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
