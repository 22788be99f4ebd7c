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
		"faults-untried", "budget-exhausted",
		"checks-paused", "control-plane-sized", "cost-table", "controller-repeats", "controller-heartbeat", "controller-uninspected",
		"resumed", "seeds-of-shards", "equivalent-trials", "aimed-faults", "end-state-compared", "turnover-unjudged", "left-alone",
		// Assumptions that the manual states for every input.
		"images-assumed", "exits-assumed", "twin-images", "drill-assumes", "perf-cluster", "image-preloaded", "service-reachability",
		"burner-service-check", "webhook-certificate", "instance-types-seen", "imported-control-plane", "allocatable-kept", "enough-partitions",
		"external-names", "nfs-assumed", "assumed-namespace", "fit-prices", "fit-by-requests", "fit-no-preemption", "fit-order-matters",
		"nodes-not-removed", "cost-includes-delay", "stability-unchecked", "faults-never-drawn", "outside-budget",
		// What the user has asked for or accepted.
		"accepted-in-vain", "settings", "set", "set-in-files", "benchmark-variables", "not-selected", "step-failed", "not-ready", "inactive", "keeps-writing",
		"end-state-differs", "fault-idle", "optional-call-failed", "controller-denied", "hunt-ignores", "hunt-accepts-unready", "hunt-without",
		"hunt-faults", "judged-in-part", "hunt-judged-in-part",
		// What the verdict's own line says.
		"availability-unchecked",
		// Input that a real cluster would not use either.
		"server-fields-dropped", "left-out-owned", "left-out-system", "hooks-not-run", "settings-ignored", "dump-files-skipped",
		// What has happened, and was judged.
		"requests-sent", "autoscaling", "expectation-note", "schedule-fired", "node-failures", "route-reaches-pods", "cronjob-run-once",
		"objects-matched", "upgrade-duration", "writes-without-effect", "member-lost", "no-gpus", "threshold-missed", "other-build", "seeds-twice",
		"seeds-twice-in-baseline", "candidate-excluded",
	},
}

// topics joins the codes of warnings that describe one gap.
var topics = map[Code]string{
	"twin-custom-objects": "not simulated", "twin-unmanaged-pods": "not simulated", "twin-autoscalers-held": "not simulated",
	"twin-broken": "not judged", "not-tried": "not judged",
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

// AddNotes adds notes to a sheet, each by its level. Advice goes with the first finding, so add the findings first.
func AddNotes(s *sheet.Sheet, notes ...Note) {
	next := &s.Next
	if len(s.Findings) > 0 {
		next = &s.Findings[0].Facts
	}
	for _, n := range notes {
		advice := sheet.Fact{Label: "hint", Text: n.Message, Command: n.Code == CodeAcceptAll} // That flag is only useful as a whole.
		if level := n.Code.Level(); level != Advice {
			s.Notes = append(s.Notes, sheet.Note{Code: string(n.Code), Text: n.Message, Warning: level == Warning, Topic: topics[n.Code]})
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
