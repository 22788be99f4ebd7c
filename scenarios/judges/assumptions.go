package judges

import (
	"fmt"
	"math"

	nodev1 "k8s.io/api/node/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// AssumptionsJudge notes what a verdict assumes, and what a scenario describes in vain.
type AssumptionsJudge struct {
	Run
	Inactive *Inactive
	// LastDue is that of ending.Rule.
	LastDue func(limit sim.Time) (at sim.Time, what string, ok bool)
	// OnlyImported reports whether an object was imported, and no step has applied it.
	OnlyImported func(reports.Ref) bool
	// UnusedImages are described by the scenario itself. Unexplained are patterns that no scheduled pod has matched.
	UnusedImages, Unexplained []string
}

// Report implements Reporter.
func (j *AssumptionsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, o := range j.Cluster.Store().List(api.RuntimeClasses, "", nil) {
		if j.OnlyImported(refs.Of(o)) {
			continue
		}
		handler := "the handler"
		if o.GetAnnotations()[refs.StubAnnotation] == "" { // That of a stub is made up.
			handler += " " + o.(*nodev1.RuntimeClass).Handler
		}
		notes = append(notes, reports.Note{
			Kind: reports.Assumed, Code: "runtime-handler", Subject: o.GetName(), Objects: []reports.Ref{refs.Of(o)},
			Message: fmt.Sprintf("every node is assumed to have %s of the runtime class %s", handler, o.GetName()),
		})
	}
	notes = append(notes, j.Inactive.Assumptions()...)
	if unused := j.UnusedImages; len(unused) > 0 {
		notes = append(notes, listNote(reports.Remark, "images-unused",
			"no container has used these images that the scenario describes: ", unused))
	}
	for _, part := range append(j.Cluster.Ineffective(), j.overfilledHostPaths()...) {
		notes = append(notes, listNote(reports.Remark, "description-unused", "described, but not used: ", []string{part}))
	}
	if hooks := j.Cluster.AssumedHooks(); len(hooks) > 0 {
		const text = "hooks with more than plain commands are assumed to succeed after their sleeps; they run in "
		notes = append(notes, listNote(reports.Skipped, codeScriptAssumed, text, WithTags(hooks)))
	}
	if _, what, ok := j.LastDue(math.MaxInt64); ok && !j.Failed() {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: "ended-before", Message: "the run ended before this could happen: " + what})
	}
	for _, pattern := range j.Unexplained {
		notes = append(notes, listNote(reports.Remark, "nothing-to-explain",
			"nothing to explain: the scheduler has seen no pod ", []string{pattern}))
	}
	return nil, notes
}
