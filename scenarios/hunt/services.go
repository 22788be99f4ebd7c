package hunt

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// serviceTally sums up what the trials have shown of built servers and clients.
type serviceTally struct {
	// satisfied says for each Sometimes assertion whether it was ever true.
	satisfied map[string]bool
	// fired has the names of the failpoints that a plan has triggered.
	fired map[string]bool
	// unfinished counts the trials in which a client gave no verdict.
	// finished counts the others that had a fault.
	unfinished, finished int
}

func (p *serviceTally) add(t *trials.Trial, r *trials.Result) {
	seen := &r.Services
	if p.satisfied == nil {
		p.satisfied = map[string]bool{}
		p.fired = map[string]bool{}
	}
	for _, name := range slices.Concat(seen.Satisfied, seen.Unsatisfied) {
		p.satisfied[name] = p.satisfied[name] || slices.Contains(seen.Satisfied, name)
	}
	if seen.Unfinished {
		p.unfinished++
	} else if len(t.Origin.Items) > 0 {
		p.finished++
	}
	if t.Origin.Plan == nil {
		return
	}
	for _, i := range t.Origin.Items {
		c, ok := t.Origin.Plan.Faults[i.Step].(*fault.ProgramChaos)
		if ok && r.Failed[i.Step] == "" && !slices.Contains(r.Waiting, i.Step) {
			p.fired[c.Failpoint] = true
		}
	}
}

// failpointNotes names the failpoints of built programs that no plan has triggered.
func (p *serviceTally) failpointNotes(s *surveys.Services) []reports.Note {
	var names []string
	for _, program := range slices.Concat(s.Servers, s.Clients) {
		for _, site := range program.Failpoints {
			if site.Name != "" && !p.fired[site.Name] && !slices.Contains(names, site.Name) {
				names = append(names, site.Name)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []reports.Note{findings.Skipped("failpoints-untried", "", "these failpoints fired in no run: %s", format.Abridge(names))}
}

// serviceNotes says what a hunt has not reached, judged or tried in built servers and clients.
func (h *Hunt) serviceNotes() (notes []reports.Note) {
	never := slices.DeleteFunc(slices.Sorted(maps.Keys(h.services.satisfied)), func(name string) bool { return h.services.satisfied[name] })
	if len(never) > 0 {
		notes = append(notes, findings.Skipped("sometimes-never-true", "", "not true in any run: Sometimes %s", plans.Quoted(never)))
	}
	if n := h.services.unfinished; n > 0 {
		notes = append(notes, findings.Skipped(reports.CodeProgramUnfinished, "",
			"not judged: a client's exit code in %s in which it did not finish", units.Count(n, "run")))
	}
	s := h.ground.Services
	if s == nil {
		return notes
	}
	if !h.ground.Excludes(plans.ProgramFailpoint) {
		notes = append(notes, h.services.failpointNotes(s)...)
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
func serviceRemarks(small *shrink.Shrunk) (remarks []string) {
	if findings.Reported(small.Finding).Code == reports.CodeProgramFailed && small.Origin.Services.LeastDown() > 0 {
		remarks = append(remarks, "a server was down when the client failed; if the client has only given up, let it retry")
	}
	if slices.Contains(small.Triggers(), plans.ProgramFailpoint) {
		remarks = append(remarks, "if the failpoint is meant to cause this, write spec.hunt.without: ["+plans.ProgramFailpoint+"]")
	}
	return remarks
}
