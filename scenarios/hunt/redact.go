package hunt

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/secrets"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
)

// secretsOf returns the values of the Secrets in the text of a scenario.
func secretsOf(scenario string) *secrets.Set {
	set := &secrets.Set{}
	set.Scan(scenario)
	return set
}

func redact(hide func(string) string, texts ...*string) {
	for _, text := range texts {
		*text = hide(*text)
	}
}

// redact removes Secrets from the texts that don't come from a report, such as errors and the messages of panics.
func (r *Result) redact(scenario string) {
	if r.Invalid == "" && r.Finding == nil {
		return
	}
	hide := secretsOf(scenario).Redact
	redact(hide, &r.Invalid)
	if f := r.Finding; f != nil {
		redact(hide, &f.What, &f.Message, &f.reported().Message)
	}
}

func redactStory(s *story.Story, hide func(string) string) {
	scenario := s.Scenario
	s.Scenario = freetext.MaskScenario(scenario)
	redact(hide, &s.Title, &s.Answer, &s.Cause, &s.Message, &s.Object, &s.Scenario)
	if d := s.Diagnosis; d != nil {
		redact(hide, &d.Text)
		for i := range d.Chain {
			redact(hide, &d.Chain[i])
		}
		for i := range d.Facts {
			redact(hide, &d.Facts[i].Text)
		}
	}
	for _, events := range [][]story.Event{s.Timeline, s.Causes} {
		for i := range events {
			redact(hide, &events[i].Text)
		}
	}
	for _, c := range s.Changes {
		for i := range c.Lines {
			redact(hide, &c.Lines[i])
		}
	}
	const note = "The values of Secrets and the free text of objects are redacted here. The scenario's file contains them."
	if s.Scenario != scenario && !slices.Contains(s.Notes, note) {
		s.Notes = append(s.Notes, note)
	}
}
