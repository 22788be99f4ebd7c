package catalogue

import "testing"

func TestEachMetricIsListedOnceWithATitle(t *testing.T) {
	seen := map[string]bool{}
	for _, m := range All() {
		if seen[m.Name] || m.Title == "" {
			t.Errorf("%s is listed twice, or has no title", m.Name)
		}
		seen[m.Name] = true
		if f, ok := ParseFigure(m.Name); !ok || f.String() != m.Name {
			t.Errorf("%s is read as %v", m.Name, f)
		}
	}
}

func TestNamesOfFigures(t *testing.T) {
	for _, c := range []struct{ text, name, title string }{
		{"pod_startup_p50", "pod_startup p50", "start-up time of pods p50"},
		{"pod_startup p99.9", "pod_startup p99.9", "start-up time of pods p99.9"},
		{"create_to_schedule_max", "create_to_schedule p100", "scheduling latency p100"},
		{"pending_seconds_p99", "pending_seconds_p99", "scheduling latency p99"},
		{"repair_convergence_seconds{fault=crash}", `repair_convergence_seconds{fault="crash"}`, "convergence after the repair of crash"},
		{
			`create_to_schedule_p99{workload=web,selector="a=b,c in (d)",from=up+5s}`,
			`create_to_schedule{from="up+5s",selector="a=b,c in (d)",workload=web} p99`,
			"scheduling latency (workload=web, pods with a=b,c in (d), from step up+5s) p99",
		},
		{"convergence_seconds", "convergence_seconds", "longest convergence"},
		{"convergence_seconds{step=up}", `convergence_seconds{fault="up"}`, "convergence after up"},
		{`convergence_seconds{fault="a, b"}`, `convergence_seconds{fault="a, b"}`, "convergence after a, b"},
		{
			`apiserver_request_duration_seconds_p90{verb="LIST", resource=pods}`,
			"apiserver_request_duration_seconds{resource=pods,verb=LIST} p90", "duration of API requests (resource=pods,verb=LIST) p90",
		},
	} {
		f, ok := ParseFigure(c.text)
		if !ok || f.String() != c.name || f.Title() != c.title {
			t.Errorf("%s is read as %q, with the title %q", c.text, f, f.Title())
		}
		if again, _ := ParseFigure(c.name); again.String() != c.name {
			t.Errorf("%s is read as %q", c.name, again)
		}
	}
	for _, text := range []string{
		"", "speed", "pod_startup_p0", "pod_startup_p101", "pod_startup_p50 p90", "pod_startup_p1.2.3", "convergence_seconds{fault=}",
		"apiserver_request_total{verb}", "apiserver_request_total{verb=GET,verb=PUT}",
	} {
		if f, ok := ParseFigure(text); ok {
			t.Errorf("%q is read as %v", text, f)
		}
	}
}
