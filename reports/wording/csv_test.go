package wording

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestCSVHasARowForEachValue(t *testing.T) {
	began, ended := 1.0, 3.5
	r := &reports.Report{
		Scenario: reports.Scenario{Name: `a "shop", once`}, Seed: 7,
		Timeline:  []reports.Step{{ID: "up", Verdict: reports.Held, Started: &began, Ended: &ended}},
		Latencies: []reports.Latency{{Name: "pod_startup", Count: 3, P99: 12}},
		StoreLoad: &reports.StoreLoad{Windows: []reports.StoreWindow{{At: 10, WriteP99: 8}}},
		StepTotals: &reports.StepTotals{
			Steps: []string{"up"}, Totals: []reports.Total{{Name: "cpu", Count: reports.Numbers{1}, Nanos: reports.Numbers{2e9}}},
		},
		History: &reports.History{
			Width: 2, Lines: []reports.Line{{Name: reports.LinePending, Low: reports.Numbers{0, 1}, High: reports.Numbers{0, 4}}},
		},
	}
	var b strings.Builder
	if err := WriteCSV(&b, []*reports.Report{r}); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, row := range rows {
		lines = append(lines, strings.Join(row, "|"))
	}
	text := "\n" + strings.Join(lines, "\n") + "\n"
	for _, want := range []string{
		`a "shop", once|7|steps|up|duration|1|2.5|s`, `a "shop", once|7|run|held|||1|`, `a "shop", once|7|latencies|pod_startup|p99||12|ms`,
		`a "shop", once|7|history|pods pending|low|2|1|`, `a "shop", once|7|history|pods pending|high|2|4|`,
		`a "shop", once|7|store load|write|p99|10|8|ms`, `a "shop", once|7|step totals|cpu|step=up,sum||2|s`,
	} {
		if !strings.Contains(text, "\n"+want+"\n") {
			t.Errorf("there is no row %s in %s", want, text)
		}
	}
}

func TestCSVCellsAreNotFormulas(t *testing.T) {
	at := -1.5
	for name, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(1)": "'@SUM(1)", "\t=1": "' =1", "\r=1": `\u000d=1`, "a;=1\n@b": "a;'=1\n'@b",
		"a=b-c": "a=b-c",
	} {
		var b strings.Builder
		r := &reports.Report{
			Scenario:     reports.Scenario{Name: name},
			Expectations: []reports.Expectation{{ID: name, Kind: name, At: &at, Verdict: reports.NotSeen}},
		}
		if err := WriteCSV(&b, []*reports.Report{r}); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		row := []string{want, "0", "expectations", want, want, "-1.5", "-1", ""}
		if !slices.ContainsFunc(rows, func(got []string) bool { return slices.Equal(got, row) }) {
			t.Errorf("%q: there is no row %q in %q", name, row, rows[:4])
		}
	}
}
