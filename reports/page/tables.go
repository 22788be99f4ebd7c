package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// part is a share of a whole, in percent.
type part struct {
	Name, Text string
	Share      float64
	Index      int
}

var stageTexts = map[string]string{"queue": "scheduler queue", "scheduling": "scheduling", "images": "image pull", "containers": "container start", "readiness": "until ready"}

// starts says where the time of a pod's start went.
func starts(stages []reports.Stage) sheet.Section {
	total := 0.0
	for _, s := range stages {
		total += s.Mean
	}
	if total == 0 {
		return sheet.Section{}
	}
	var parts []part
	for i, s := range stages {
		parts = append(parts, part{Name: stageTexts[s.Name], Text: units.Seconds(s.Mean / 1000), Share: 100 * s.Mean / total, Index: i})
	}
	return sheet.Section{HTML: render("starts", struct {
		Parts []part
		Text  string
	}{parts, fmt.Sprintf("%s, %s on average", units.Count(int(stages[0].Pods), "pod"), units.Seconds(total/1000))})}
}

func foldedTable(title string, rows [][]string, header ...string) sheet.Section {
	return sheet.Section{Title: title, Shown: sheet.Folded, Table: sheet.Table(header, rows)}
}

// clients sums requests by client and verb, in descending order.
func clients(requests []reports.Requests) sheet.Section {
	type sum struct {
		client, verb  string
		count, failed int64
	}
	var sums []*sum
	var total int64
	for _, q := range requests {
		i := slices.IndexFunc(sums, func(s *sum) bool { return s.client == q.Client && s.verb == q.Verb })
		if i < 0 {
			i, sums = len(sums), append(sums, &sum{client: q.Client, verb: q.Verb})
		}
		sums[i].count += q.Count
		if q.Code >= 400 {
			sums[i].failed += q.Count
		}
		total += q.Count
	}
	slices.SortStableFunc(sums, func(a, b *sum) int { return int(b.count - a.count) })
	var rows [][]string
	for _, s := range sums {
		rows = append(rows, []string{s.client, s.verb, units.Grouped(s.count), units.Grouped(s.failed),
			units.Percent(float64(s.count) / float64(max(total, 1)))})
	}
	return foldedTable("API requests by verb", rows, "client", "verb", "requests", "refused", "share")
}

// components sums CPU time by component, the first word of an operation's name.
func components(costs []reports.Cost) sheet.Section {
	var names []string
	sums := map[string]float64{}
	total := 0.0
	for _, c := range costs {
		name, _, _ := strings.Cut(c.Operation, ".")
		if _, known := sums[name]; !known {
			names = append(names, name)
		}
		sums[name] += c.CPUSeconds
		total += c.CPUSeconds
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(sums[b], sums[a]) })
	var rows [][]string
	for _, name := range names {
		rows = append(rows, []string{name, units.Seconds(sums[name]), units.Percent(sums[name] / max(total, 1e-9))})
	}
	return foldedTable("Simulated CPU by component", rows, "component", "CPU time", "share")
}

func events(r *reports.Report) sheet.Section {
	var rows [][]string
	for _, e := range r.Events {
		rows = append(rows, []string{e.Type, e.Reason, units.Grouped(e.Count), e.Object, e.Message})
	}
	s := foldedTable("Events", rows, "type", "reason", "times", "object", "message")
	for i, e := range r.Events {
		if e.Type == "Warning" {
			s.Table[i+1][0].Status = sheet.Failed
		}
	}
	return s
}

func settings(r *reports.Report) sheet.Section {
	var rows [][]string
	for _, s := range r.Cluster.Settings {
		rows = append(rows, []string{s.Component, s.Name, s.Value, s.Default})
	}
	return foldedTable(units.Count(len(rows), "changed setting"), rows, "component", "setting", "value", "default")
}

func outputs(r *reports.Report) sheet.Section {
	var texts []string
	for i := range r.Timeline {
		if s := &r.Timeline[i]; s.Output+s.Error != "" {
			texts = append(texts, "# "+r.StepTitle(s.ID)+"\n"+strings.TrimSpace(s.Output+"\n"+s.Error))
		}
	}
	return sheet.Section{Title: "Output of steps", Shown: sheet.Folded, Code: strings.Join(texts, "\n\n")}
}

// circumstances has the single facts that the tables of a sheet lack.
func circumstances(r *reports.Report) sheet.Section {
	rows := [][]string{
		{"file", r.Scenario.File}, {"Kubernetes", r.Cluster.Kubernetes}, {"pods at the end", units.Grouped(int64(r.Cluster.PodsAtEnd))},
		{"size of the store", units.Number(float64(r.Store.Bytes)/(1<<20)) + " MiB"},
	}
	for i := range r.Traffic {
		t := &r.Traffic[i]
		rows = append(rows, []string{"requests of " + r.StepTitle(t.Step),
			units.Grouped(t.Unsent) + " not sent, " + units.Grouped(t.Aggregated) + " aggregated"})
	}
	return foldedTable("Scenario and cluster", slices.DeleteFunc(rows, func(row []string) bool { return row[1] == "" }), "what", "value")
}

// exhibit is an object at a moment of the run.
type exhibit struct{ Name, When, Text, Look string }

// exhibits shows the objects of the findings, and those of steps.
func exhibits(r *reports.Report) (all []sheet.Section) {
	var ofFindings, ofSteps []exhibit
	for _, o := range r.Objects {
		if o.Step != "" {
			ofSteps = append(ofSteps, exhibit{o.Name, "after step " + r.NameSteps(o.Step), o.Text, o.Look})
			continue
		}
		when := "at the end"
		if i := slices.IndexFunc(r.Expectations, func(e reports.Expectation) bool { return e.ID == o.Expectation }); i >= 0 {
			when = "when it failed: " + r.Expectations[i].Title()
		}
		ofFindings = append(ofFindings, exhibit{o.Name, when, o.Text, o.Look})
	}
	if len(ofFindings) > 0 {
		all = append(all, sheet.Section{Title: "Objects of the findings", Shown: sheet.Folded, HTML: render("exhibits", ofFindings)})
	}
	if len(ofSteps) > 0 {
		all = append(all, sheet.Section{
			Title: "Objects after steps", Shown: sheet.Folded, HTML: render("exhibits", ofSteps),
			Lines: sheet.Lines("With another --at, the commands show other moments: 1m10s, or the name of a step."),
		})
	}
	return all
}
