package comparison

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

const csvHeader = "scenario,candidate,seed,metric,at,value,unit,axis,at_least,failed,excluded,reason"

func csvOf(t *testing.T, d *Document) string {
	t.Helper()
	var b strings.Builder
	if err := d.WriteCSV(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func reread(t *testing.T, d *Document) *Document {
	t.Helper()
	again, err := Decode(bytes.NewReader(d.JSON()))
	if err != nil {
		t.Fatal(err)
	}
	return again
}

func TestCSVHasEachValueOfEachRun(t *testing.T) {
	p99 := 99.0
	h := Header{
		Schedulers: []string{"=a", "b", "before"}, Reference: "before", Seeds: []uint64{7, 8},
		Scenarios: []Scenario{{Name: "s, t", Vary: []Setting{{"seed", "20s"}, {"image", "@x"}}}},
	}
	described := []Metric{
		{Name: "cost", Unit: "$", Better: catalogue.Lower},
		{Name: "start", Unit: "ms", Axis: "th percentile", JudgedAt: &p99},
	}
	d := New(h, described, []Run{
		{Scheduler: "=a", Scenario: "s, t", Seed: 7,
			Measures: []catalogue.Measure{{Metric: "cost", Value: -1.0 / 3}, {Metric: "start", At: &p99, Value: 12345678.9}}},
		{Scheduler: "b", Scenario: "s, t", Seed: 7, Measures: []catalogue.Measure{{Metric: "cost", Value: 1e-7}}},
		{Scheduler: "before", Scenario: "s, t", Seed: 7, Measures: []catalogue.Measure{{Metric: "cost", Value: 3}}},
		{Scheduler: "=a", Scenario: "s, t", Seed: 8, Measures: []catalogue.Measure{{Metric: "cost", Value: 2}}},
		{Scheduler: "b", Scenario: "s, t", Seed: 8, Findings: []reports.Finding{{Code: "stuck"}}},
	})
	want := csvHeader + `,vary_seed,vary_image
"s, t",'=a,7,cost,,-0.3333333333333333,$,,false,false,false,,20s,'@x
"s, t",'=a,7,start,99,12345678.9,ms,percentile,false,false,false,,20s,'@x
"s, t",b,7,cost,,0.0000001,$,,false,false,true,runs-fail,20s,'@x
"s, t",before,7,cost,,3,$,,false,false,true,no-candidate,20s,'@x
"s, t",'=a,8,cost,,2,$,,false,false,true,seed-incomplete,20s,'@x
"s, t",b,8,,,,,,,true,true,runs-fail,20s,'@x
`
	for _, x := range []*Document{d, reread(t, d)} {
		if got := csvOf(t, x); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestCSVOfAnOlderDocumentHasThePointOnTheAxis(t *testing.T) {
	h := Header{Schedulers: []string{"a"}, Seeds: []uint64{1}, Scenarios: []Scenario{
		{Name: "small", Varied: "nodes", Value: 4}, {Name: "large", Varied: "nodes", Value: 8000, Label: "8k"},
	}}
	d := New(h, []Metric{{Name: "wait", Better: catalogue.Lower}, {Name: metricNeverFit}}, []Run{
		{Scheduler: "a", Scenario: "small", Seed: 1, Measures: []catalogue.Measure{{Metric: metricNeverFit, Value: 2}}},
		{Scheduler: "a", Scenario: "large", Seed: 1, Measures: []catalogue.Measure{{Metric: "wait", Value: 5}}},
	})
	want := []string{
		csvHeader + ",vary_nodes", "small,a,1,jobs_never_fit,,2,,,false,false,true,jobs-never-fit,4",
		"large,a,1,wait,,5,,,false,false,false,,8k",
	}
	if got := strings.Fields(csvOf(t, d)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
