package hunt

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

func redactStory(s *story.Story, hide func(string) string) {
	scenario := s.Scenario
	s.Scenario = freetext.MaskScenario(scenario)
	trials.Redact(hide, &s.Title, &s.Answer, &s.Cause, &s.Message, &s.Object, &s.Scenario)
	if d := s.Diagnosis; d != nil {
		trials.Redact(hide, &d.Text)
		for i := range d.Chain {
			trials.Redact(hide, &d.Chain[i])
		}
		for i := range d.Facts {
			trials.Redact(hide, &d.Facts[i].Text)
		}
	}
	for _, events := range [][]story.Event{s.Timeline, s.Causes} {
		for i := range events {
			trials.Redact(hide, &events[i].Text)
		}
	}
	for _, c := range s.Changes {
		for i := range c.Lines {
			trials.Redact(hide, &c.Lines[i])
		}
	}
	const note = "The values of Secrets and the free text of objects are redacted here. The scenario's file contains the free text."
	if s.Scenario != scenario && !slices.Contains(s.Notes, note) {
		s.Notes = append(s.Notes, note)
	}
}
