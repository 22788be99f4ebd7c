package comparison

import (
	"bytes"
	"html"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

func TestTheCheapestIsNotBestIfItFailsACheck(t *testing.T) {
	h := Header{Compared: "autoscaler", Schedulers: []string{"cheap", "middle", "dear"}, Scenarios: []Scenario{{Name: "shop"}}}
	var runs []Run
	for seed := range uint64(6) {
		h.Seeds = append(h.Seeds, seed)
		for i, name := range h.Schedulers {
			r := Run{Scheduler: name, Scenario: "shop", Seed: seed, Measures: []catalogue.Measure{{Metric: "cost", Value: float64(i + 1)}}}
			if name == "cheap" || name == "middle" && seed == 0 {
				r.Measures = append(r.Measures, FailedCheck("few are lost"))
			}
			runs = append(runs, r)
		}
	}
	cost := Metric{Name: "cost", Title: "cost", Difference: "$", Better: catalogue.Lower}
	d, err := Decode(bytes.NewReader(New(h, []Metric{cost}, runs).JSON()))
	if err != nil {
		t.Fatal(err)
	}
	lines := append(viewOf(d).conclusions("shop"), viewOf(d).evidence("shop")...)
	if want := `Only dear passes every check of the scenario. cheap has the best median of all in cost, but fails "few are lost" on 6 of 6 seeds.`; lines[2] != want {
		t.Errorf("it says\n%s, want\n%s", lines[2], want)
	}
	var page strings.Builder
	if err := d.Page().WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	all := strings.Join(lines, "\n") + html.UnescapeString(page.String())
	for _, want := range []string{
		`middle cannot win, because it fails "few are lost" on 1 of 6 seeds.`, "cheap against dear in cost does not count",
		">only dear passes every check<", "2 autoscalers cannot win",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %q in %q", want, lines)
		}
	}
}
