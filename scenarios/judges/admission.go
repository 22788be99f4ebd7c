package judges

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
)

// AdmissionJudge reports what admission policies have done.
type AdmissionJudge struct {
	Passive
	Run
	// Webhooks are the descriptions of the scenario.
	Webhooks *webhooks.Answers
}

// Report implements Judge.
func (j *AdmissionJudge) Report() ([]reports.Finding, []reports.Note) {
	return nil, policyNotes(j.Cluster)
}

// CheckWebhooks adds what the verdict depends on, also to a run that was stopped.
func (j *AdmissionJudge) CheckWebhooks(found *Found) {
	for _, f := range append(j.Webhooks.Findings(), webhooks.Undescribed(j.Cluster)...) {
		found.Add(f)
	}
	for _, n := range j.Webhooks.Notes(j.Cluster) {
		found.AddNote(n)
	}
}

// unorderedCall matches the CEL functions whose maps iterate in Go's random order.
var unorderedCall = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\.(getQuery|transformMap|transformMapEntry)\b`) })

// NoteUnorderedMaps warns of expressions that can keep a run from repeating: those of the policies that were evaluated, of match
// conditions of webhooks, and of descriptions of webhooks.
func (j *AdmissionJudge) NoteUnorderedMaps(found *Found) {
	var names []string
	for _, result := range j.Cluster.PolicyResults() {
		if text, err := json.Marshal(result.Policy); err != nil || unorderedCall().Match(text) {
			names = append(names, api.ResourceOf(result.Policy).Singular+" "+result.Policy.GetName())
		}
	}
	for _, w := range j.Cluster.ConfiguredWebhooks() {
		for _, c := range w.MatchConditions {
			if unorderedCall().MatchString(c.Expression) {
				names = append(names, "webhook "+w.Name)
			}
		}
	}
	for _, w := range j.Scenario.Spec.Cluster.Webhooks {
		if unorderedCall().MatchString(w.When) {
			names = append(names, "webhook "+w.Name)
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 0 {
		found.AddNote(reports.Note{
			Kind: reports.Remark, Code: "may-not-repeat", Subject: strings.Join(names, ", "),
			Message: "the run may not repeat if a result depends on the random order of a map from getQuery, transformMap or transformMapEntry, in: " + format.Abridge(names),
		})
	}
}
