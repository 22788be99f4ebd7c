package hunt

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/trials"
)

// serviceTally sums up what the trials have shown of built servers and clients.
type serviceTally struct {
	// satisfied says for each Sometimes assertion whether it was ever true.
	satisfied map[string]bool
	// unfinished counts the trials in which a client gave no verdict.
	unfinished int
}

func (p *serviceTally) add(seen *trials.Services) {
	if p.satisfied == nil {
		p.satisfied = map[string]bool{}
	}
	for _, name := range slices.Concat(seen.Satisfied, seen.Unsatisfied) {
		p.satisfied[name] = p.satisfied[name] || slices.Contains(seen.Satisfied, name)
	}
	if seen.Unfinished {
		p.unfinished++
	}
}

// serviceNotes says what a hunt has not reached, judged or tried in built servers and clients.
func (h *Hunt) serviceNotes() (notes []reports.Note) {
	never := slices.DeleteFunc(slices.Sorted(maps.Keys(h.services.satisfied)), func(name string) bool { return h.services.satisfied[name] })
	if len(never) > 0 {
		notes = append(notes, findings.Skipped("sometimes-never-true", "", "not true in any run: Sometimes %s", plans.Quoted(never)))
	}
	if n := h.services.unfinished; n > 0 {
		notes = append(notes, findings.Skipped(reports.CodeProgramUnfinished, "",
			"not judged: a client's exit code in %s in which it did not finish", layout.Count(n, "run")))
	}
	s := h.ground.Services
	if s == nil {
		return notes
	}
	if h.ground.HitsOnlyWorkers() {
		notes = append(notes, findings.Skipped("faults-untried", "control plane",
			"not tried: faults of the control plane, which the built programs do not use; --faults can name them"))
	}
	for _, node := range s.Nodes() {
		if s.HasClientOn(node, timeline.Span{To: timeline.Never}) {
			notes = append(notes, findings.Skipped("client-beside-server", node,
				"not tried: a loss of power of the servers on %s while a client runs there; give the client a node of its own", node))
		}
	}
	return notes
}

// expectsVerdicts reports whether all clients finish in the run without faults.
func (h *Hunt) expectsVerdicts() bool {
	return h.ground.Services != nil && !h.ground.Services.Unfinished
}

// serviceRemarks says how a finding could be the intended answer of a program to its faults.
func serviceRemarks(small *Shrunk) (remarks []string) {
	if findings.Reported(small.Finding).Code == reports.CodeProgramFailed && small.Origin.Services.LeastDown() > 0 {
		remarks = append(remarks, "a server was down when the client failed; if the client has only given up, let it retry")
	}
	if slices.Contains(small.Triggers(), plans.ProgramFailpoint) {
		remarks = append(remarks, "if the failpoint is meant to cause this, write spec.hunt.without: ["+plans.ProgramFailpoint+"]")
	}
	return remarks
}
