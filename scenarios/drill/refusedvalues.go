package drill

import (
	"regexp"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

// longValue matches a whole structure that the API server repeats before it says why it refuses that, such as the template of a Job.
var longValue = regexp.MustCompile(`Invalid value: \{.{120,}?\}: `)

// shortenRefusedValues keeps such values from hiding the reason. JSON has them whole.
func shortenRefusedValues(s *sheet.Sheet) {
	shorten := func(text string) string {
		return longValue.ReplaceAllString(text, "Invalid value: {…}: ") //wording:allow It only shortens the text.
	}
	for i := range s.Findings {
		f := &s.Findings[i]
		f.Text = shorten(f.Text)
		for n := range f.Chain {
			f.Chain[n] = shorten(f.Chain[n])
		}
		for n := range f.Facts {
			f.Facts[n].Text = shorten(f.Facts[n].Text)
		}
	}
}
