package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// part is a share of a whole, in percent.
type part struct {
	Name, Text string
	Share      float64
	Index      int
}

// row is a line of a table with a bar.
type row struct {
	Name  string
	Cells []string
	Share float64
}

var stageTexts = map[string]string{"queue": "scheduler queue", "scheduling": "scheduling", "images": "image pull", "containers": "container start", "readiness": "until ready"}

// starts says where the time of a pod's start went.
func starts(stages []reports.Stage) (parts []part, text string) {
	total := 0.0
	for _, s := range stages {
		total += s.Mean
	}
	if total == 0 {
		return nil, ""
	}
	for i, s := range stages {
		parts = append(parts, part{Name: stageTexts[s.Name], Text: duration(s.Mean), Share: 100 * s.Mean / total, Index: i})
	}
	return parts, fmt.Sprintf("%d pods, %s on average", stages[0].Pods, duration(total))
}

func duration(ms float64) string {
	if ms < 1000 {
		return fmt.Sprintf("%.0f ms", ms)
	}
	return fmt.Sprintf("%.2f s", ms/1000)
}

// clients sums requests by client and verb, in descending order.
func clients(requests []reports.Requests) (rows []row) {
	type sum struct {
		client, verb  string
		count, failed int64
	}
	var sums []*sum
	most := int64(1)
	for _, q := range requests {
		i := slices.IndexFunc(sums, func(s *sum) bool { return s.client == q.Client && s.verb == q.Verb })
		if i < 0 {
			i, sums = len(sums), append(sums, &sum{client: q.Client, verb: q.Verb})
		}
		sums[i].count += q.Count
		if q.Code >= 400 {
			sums[i].failed += q.Count
		}
		most = max(most, sums[i].count)
	}
	slices.SortStableFunc(sums, func(a, b *sum) int { return int(b.count - a.count) })
	for _, s := range sums {
		rows = append(rows, row{Name: s.client, Cells: []string{s.verb, fmt.Sprint(s.count), fmt.Sprint(s.failed)}, Share: 100 * float64(s.count) / float64(most)})
	}
	return rows
}

// components sums CPU time by component, the first word of an operation's name.
func components(costs []reports.Cost) (rows []row) {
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
	for _, name := range names {
		rows = append(rows, row{Name: name, Cells: []string{fmt.Sprintf("%.3f", sums[name])}, Share: 100 * sums[name] / max(total, 1e-9)})
	}
	return rows
}
