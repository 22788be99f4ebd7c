package manual

import (
	"slices"
	"strings"
)

// consequences explains the words in the columns "used as" and "class" of the page of codes.
var consequences = map[string]string{
	"finding":    "Where a result lists it as a finding, the command fails or is not decided.",
	"warning":    "It is a warning, which does not fail the command by default.",
	"advice":     "It says how to get past a finding.",
	"detail":     "As a note, it is shown by --verbose.",
	"defect":     "It is a defect of your objects, which would cause harm on a real cluster.",
	"assumption": "Fauxkube has not tested this, so check it in another way. --verbose shows the full text.",
}

// Explain returns a short page about a code of findings and notes.
func (m Manual) Explain(code string) (_ Page, found bool) {
	const columns = 4 // code, used as, class, meaning
	table, _ := m.Find("codes")
	for line := range strings.Lines(table.Text) {
		cells := strings.SplitN(strings.Trim(line, "|\n"), "|", columns)
		if len(cells) < columns || strings.TrimSpace(cells[0]) != "`"+code+"`" {
			continue
		}
		lines := []string{code + ": " + strings.TrimSpace(cells[3]), ""}
		for word := range strings.FieldsSeq(strings.ReplaceAll(cells[1]+cells[2], ",", "")) {
			if text, known := consequences[word]; known {
				lines = append(lines, text)
			}
		}
		return Page{Topic: code, Title: code, Text: strings.Join(slices.Concat(lines, m.mentions(code)), "\n") + "\n"}, true
	}
	return Page{}, false
}

// mentions returns a line for each page that says more about a code.
func (m Manual) mentions(code string) (lines []string) {
	for _, p := range m {
		if p.Topic != "codes" && strings.Contains(p.Text, "`"+code+"`") { //wording:allow It searches the manual.
			lines = append(lines, "See also: ["+p.Title+"]("+p.Topic+".md)")
		}
	}
	return lines
}
