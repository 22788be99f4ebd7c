package reports

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// StepTitle returns the title of the step with an ID, or the ID if there is no such step.
func (r *Report) StepTitle(id string) string {
	if i := slices.IndexFunc(r.Timeline, func(s Step) bool { return s.ID == id }); i >= 0 {
		return r.Timeline[i].Title()
	}
	return id
}

// NameSteps puts the names of steps in quotation marks. It replaces the IDs of steps without a name, which are hashes, by what the
// steps do.
func (r *Report) NameSteps(text string) string { return r.QuoteSteps(r.withoutHashes(text)) }

// withoutHashes replaces the IDs of steps without a name by what the steps do.
func (r *Report) withoutHashes(text string) string {
	for i := range slices.Backward(r.Timeline) { // The ID of a repeated step begins with that of the first.
		//wording:allow It only shows the step in place of its derived ID.
		if s := &r.Timeline[i]; s.Unnamed && s.ID != "" && strings.Contains(text, s.ID) {
			for _, verb := range []string{" begins: ", " ran “"} {
				text = strings.ReplaceAll(text, "step "+s.ID+verb, "a step"+verb) //wording:allow It only avoids saying the same twice.
			}
			text = strings.ReplaceAll(text, s.ID, "“"+layout.Shorten(layout.OneLine(s.What), LongestName)+"”") //wording:allow for display
		}
	}
	return text
}

func (r *Report) eachWithoutHashes(texts []string) []string {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = r.withoutHashes(texts[i])
	}
	return texts
}

// NamedFindings is Findings for results that are shown without the report. Their texts say what each step without a name does.
func (r *Report) NamedFindings() []Finding {
	all := r.Findings()
	for i := range all {
		f := &all[i]
		f.Message, f.Details = r.withoutHashes(f.Message), r.eachWithoutHashes(f.Details)
		if f.Cause != nil {
			f.Cause = r.namedCause(*f.Cause)
		}
	}
	return all
}

func (r *Report) namedCause(c RootCause) *RootCause {
	c.Text = r.withoutHashes(c.Text)
	if c.Origin != nil {
		o := *c.Origin
		o.Links, o.Advice, c.Origin = r.eachWithoutHashes(o.Links), r.withoutHashes(o.Advice), &o
	}
	if c.Evidence == nil {
		return &c
	}
	e := *c.Evidence
	e.Summary, e.Chain, c.Evidence = r.withoutHashes(e.Summary), r.eachWithoutHashes(e.Chain), &e
	e.ClearedTitles, e.Confirmed, e.Fixes = r.eachWithoutHashes(e.Cleared), slices.Clone(e.Confirmed), slices.Clone(e.Fixes)
	for i := range e.Confirmed {
		e.Confirmed[i].Text = r.withoutHashes(e.Confirmed[i].Text)
	}
	for i := range e.Fixes {
		e.Fixes[i].Text, e.Fixes[i].Effect = r.withoutHashes(e.Fixes[i].Text), r.withoutHashes(e.Fixes[i].Effect)
	}
	return &c
}

// QuoteSteps puts the longest name of a step that follows the word "step" in quotation marks.
func (r *Report) QuoteSteps(text string) string {
	const noun = "step "
	parts := strings.Split(text, noun) //wording:allow It only adds quotation marks.
	for i := 1; i < len(parts); i++ {
		name := ""
		for j := range r.Timeline {
			if id := r.Timeline[j].ID; len(id) > len(name) && beginsWithName(parts[i], id) {
				name = id
			}
		}
		if name != "" {
			parts[i] = "“" + name + "”" + parts[i][len(name):]
		}
	}
	return strings.Join(parts, noun)
}

func beginsWithName(text, name string) bool {
	rest, found := strings.CutPrefix(text, name) //wording:allow It only adds quotation marks.
	return found && (rest == "" || strings.ContainsAny(rest[:1], " ,.:;)"))
}
