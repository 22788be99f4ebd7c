package trials

import (
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
)

// SecretsOf returns the values of the Secrets in the text of a scenario.
func SecretsOf(scenario string) *secrets.Set {
	set := &secrets.Set{}
	set.Scan(scenario)
	return set
}

func Redact(hide func(string) string, texts ...*string) {
	for _, text := range texts {
		*text = hide(*text)
	}
}

// redact removes Secrets from the texts that don't come from a report, such as errors and the messages of panics.
func (r *Result) redact(scenario string) {
	if r.Invalid == "" && r.Finding == nil {
		return
	}
	hide := SecretsOf(scenario).Redact
	Redact(hide, &r.Invalid)
	if f := r.Finding; f != nil {
		Redact(hide, &f.What, &f.Message, &findings.Reported(f).Message)
	}
}
