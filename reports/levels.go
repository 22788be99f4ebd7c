package reports

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Level says when a note is shown in a terminal. JSON and pages have all notes.
type Level string

// Values of Level.
const (
	// Warning means that the verdict may be wrong for this input: something of the user's was not simulated, not read or not judged. It is
	// always shown.
	Warning Level = "warning"
	// Advice says how to get past a finding. It is shown with what to do next.
	Advice Level = "advice"
	// Detail is anything else. It is counted, and shown by --verbose.
	Detail Level = "detail"
)

// levels has the codes of the notes that are no warnings. A code that is missing here is a warning, so that it cannot be hidden by mistake.
var levels = map[Level][]Code{
	Advice: {"accept-all", "missing-namespace", "missing-secrets", "webhook-retry"},
	Detail: {
		// How the simulator and its checks have worked.
		"budget-exhausted", "checks-paused", "follow-ups", "host-time", "many-pairs", "control-plane-sized", "cost-table", "controller-repeats",
		"controller-heartbeat", "controller-probes", "controller-uninspected", "resumed", "seeds-of-shards", "equivalent-trials", "aimed-faults", "end-state-compared",
		"left-alone",
		// Assumptions that the manual states for every input.
		"images-assumed", "twin-images", "drill-assumes", "perf-cluster", "image-preloaded", "service-reachability", "burner-service-check",
		"webhook-certificate", "instance-types-seen", "imported-control-plane", "allocatable-kept", "enough-partitions", "external-names",
		"assumed-namespace", "fit-prices", "fit-by-requests", "fit-no-preemption", "fit-order-matters", "nodes-not-removed",
		"cost-includes-delay", "faults-never-drawn", "outside-budget",
		"end-state-masked",
		// What the user has asked for or accepted.
		"accepted-in-vain", "settings", "set", "set-in-files", "benchmark-variables", "not-selected", "step-failed", "keeps-writing",
		"end-state-differs", "optional-call-failed", "controller-denied", "hunt-ignores", "hunt-accepts-unready", "hunt-without", "hunt-faults",
		"judged-in-part", CodeKubernetesVersion, CodeGateDiffers,
		// Input that a real cluster would not use either.
		"server-fields-dropped", "left-out-owned", "left-out-system", "hooks-not-run", "settings-ignored", "dump-files-skipped",
		// What has happened, and was judged.
		"requests-sent", "autoscaling", "expectation-note", "schedule-fired", "node-failures", "route-reaches-pods", "cronjob-run-once",
		"objects-matched", "release-upgraded", "upgrade-duration", "writes-without-effect", "member-lost", "no-gpus", "threshold-missed", "other-build",
		"seeds-twice", "seeds-twice-in-baseline", "candidate-excluded", CodeFailpointFired,
	},
}

// topics has the codes of warnings that describe one gap, and are printed together.
var topics = [][]Code{
	// What stands in for parts of a real cluster.
	{
		"twin-custom-objects", "twin-unmanaged-pods", "twin-autoscalers-held", "unmanaged-pods-moved", "scheduler-assumed", "prices-estimated", "fit-no-prices",
		"usage-assumed", "operators-assumed", "fit-no-autoscaler", "fit-pod-autoscaler", "fit-spot",
	},
	// What the verdict leaves out.
	{
		"twin-broken", "not-tried", "fit-others-pending", "fit-weak-today", "not-ready", "inactive", "faults-untried", "availability-unchecked",
		"passing-states-unchecked", "stability-unchecked", "measures-unchecked", "hunt-judged-in-part", "hunt-never-judged", "turnover-unjudged",
		"state-not-judged", "ended-before", "stale-restart-impossible", "end-state-unchecked",
	},
}

// topic returns the first code of a code's topic, or "".
func (c Code) topic() string {
	if i := slices.IndexFunc(topics, func(all []Code) bool { return slices.Contains(all, c) }); i >= 0 {
		return string(topics[i][0])
	}
	return ""
}

// Level returns the level of the notes that have the code.
func (c Code) Level() Level {
	for _, level := range []Level{Detail, Advice} {
		if slices.Contains(levels[level], c) {
			return level
		}
	}
	return Warning
}

// CodeUnansweredCall is the warning that a controller has called a pod whose image has no answer. All lines of its message but the first
// are YAML for the scenario.
const CodeUnansweredCall Code = "controller-unanswered"

// AddNotes adds notes to a sheet, each by its level. Advice goes with the first finding, so add the findings first.
func AddNotes(s *sheet.Sheet, notes ...Note) {
	nameVersion(s, notes)
	next := &s.Next
	if len(s.Findings) > 0 {
		next = &s.Findings[0].Facts
	}
	for _, n := range notes {
		advice := sheet.Fact{Label: "hint", Text: n.Message, Command: n.Code == CodeAcceptAll} // That flag is only useful as a whole.
		if level := n.Code.Level(); level != Advice {
			s.Notes = append(s.Notes, sheet.Note{
				Code: string(n.Code), Text: n.Message, Warning: level == Warning, Topic: n.Code.topic(), Listing: n.Code == CodeUnansweredCall,
			})
		} else if !slices.Contains(*next, advice) {
			*next = append(*next, advice)
		}
	}
}

// Status returns the verdict as a sheet has it.
func (v Verdict) Status() sheet.Status {
	switch v {
	case "":
		return ""
	case Held:
		return sheet.Held
	case Failed:
		return sheet.Failed
	}
	return sheet.Undecided
}
