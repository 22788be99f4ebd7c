package scenarios

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// findMistakes applies the exact rules of package lint to the objects of the manifests, if the scenario was built from manifests.
func (r *run) findMistakes(found *judges.Found) {
	versions := change.VersionsOf(r.plan.Scenario)
	if !r.options.ExactRules || versions == nil {
		return
	}
	for _, m := range lint.CheckVersion(versions, r.cluster.Store()) {
		if slices.ContainsFunc(r.plan.Tolerated, func(p judges.Pattern) bool { return judges.PatternNames(p, m.Object) }) {
			continue
		}
		found.Add(reports.Finding{
			Code: m.Rule.Code, Subject: strings.TrimSpace(m.Object.String() + " " + m.Part), Object: m.Object.String(),
			Objects: slices.Concat([]reports.Ref{m.Object}, m.Others), Message: "it " + m.Text,
		})
	}
}
