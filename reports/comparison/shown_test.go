package comparison

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// tradeOff returns a comparison in which a is cheaper than b, and worse in everything else. change adapts its header and metrics.
func tradeOff(change func(*Header, []Metric)) *Document {
	h := Header{Schedulers: []string{"a", "b"}, Scenarios: []Scenario{{Name: "s"}}, Seeds: []uint64{1, 2, 3, 4, 5, 6}}
	var described []Metric
	for _, name := range []string{"cost", "usual", "power_kilowatts", "energy_kilowatt_hours", "second", "first", "aimless"} {
		described = append(described, Metric{Name: name, Title: "the_" + name, Better: catalogue.Lower, Chart: true})
	}
	described[len(described)-1].Better = catalogue.Neither
	change(&h, described)
	var runs []Run
	for _, x := range h.Scenarios {
		for _, seed := range h.Seeds {
			for i, name := range h.Schedulers {
				r := Run{Scheduler: name, Scenario: x.Name, Seed: seed,
					Measures: []catalogue.Measure{{Metric: "cost", Value: float64(seed) + float64(100*i)}}}
				for _, m := range described[1:] {
					r.Measures = append(r.Measures, catalogue.Measure{Metric: m.Name, Value: float64(20 - 10*i)})
				}
				runs = append(runs, r)
			}
		}
	}
	return New(h, described, runs)
}

// renderings returns all outputs for people, in lower case.
func renderings(t *testing.T, d *Document) map[string]string {
	t.Helper()
	var plain, verbose, markdown strings.Builder
	for _, err := range []error{
		d.Sheet().WriteTerminal(&plain, sheet.Screen{Width: 120}),
		d.Sheet().WriteTerminal(&verbose, sheet.Screen{Width: 120, Verbose: true}),
		d.Sheet().WriteMarkdown(&markdown),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	all := map[string]string{"terminal": plain.String(), "verbose": verbose.String(), "Markdown": markdown.String(), "page": pageText(t, d)}
	for name, text := range all {
		all[name] = strings.ToLower(strings.ReplaceAll(text, `\_`, "_"))
	}
	return all
}

func TestPowerAndEnergyAreShownOnlyOnRequest(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Header, []Metric)
		shown  bool
	}{
		"not named": {func(*Header, []Metric) {}, false},
		"asked":     {func(_ *Header, m []Metric) { m[2].Asked = true }, true},
		"deciding":  {func(h *Header, _ []Metric) { h.Scenarios[0].Decides = "power_kilowatts" }, true},
		"measured":  {func(h *Header, _ []Metric) { h.Scenarios[0].Measures = []string{"power_kilowatts"} }, true},
	} {
		d := reread(t, tradeOff(c.change))
		for format, text := range renderings(t, d) {
			if strings.Contains(text, "the_power") != c.shown || strings.Contains(text, "the_energy") {
				t.Errorf("%s, %s:\n%s", name, format, text)
			}
		}
		if len(d.Against("s", "a", "energy_kilowatt_hours")) != 1 || !strings.Contains(csvOf(t, d), ",energy_kilowatt_hours,") {
			t.Errorf("%s: JSON or CSV lack the energy", name)
		}
	}
}

func TestOwnMeasuresComeFirst(t *testing.T) {
	own := []string{"first", "aimless", "second"}
	for name, scenarios := range map[string][]Scenario{
		"one scenario": {{Name: "s", Measures: own}},
		"two":          {{Name: "s", Measures: own}, {Name: "t"}},
		"a curve":      {{Name: "s", Measures: own, Varied: "nodes", Value: 1}, {Name: "t", Measures: own, Varied: "nodes", Value: 2}},
	} {
		for format, text := range renderings(t, reread(t, tradeOff(func(h *Header, _ []Metric) { h.Scenarios = scenarios }))) {
			_, rest, _ := strings.Cut(text, "medians of the scenario")
			for _, want := range []string{"the_first", "the_aimless", "the_second", "the_cost (lower is better)"} {
				var found bool
				if _, rest, found = strings.Cut(rest, want); !found {
					t.Fatalf("%s, %s: %s is not in its place:\n%s", name, format, want, text)
				}
			}
		}
	}
	d := tradeOff(func(h *Header, _ []Metric) { h.Scenarios[0].Measures = own })
	got, want := renderings(t, d)["terminal"], "a is worse than b in: the_first; the_second; the_usual."
	if !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
