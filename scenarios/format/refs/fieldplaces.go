package refs

import (
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// FieldPlaces has the lines that cause the changed fields of generated objects.
type FieldPlaces map[reports.Ref][]FieldPlace

// FieldPlace is the line that causes one field. Words are those of the field's path and value.
type FieldPlace struct {
	Words []string
	Place reports.Place
}

// shortestWord leaves out numbers and words that a message has by chance.
const shortestWord = 4

// namedBy returns the place of the field with the most words in the message of a finding, or the zero value.
func (p FieldPlaces) namedBy(f *reports.Finding, object reports.Ref) (place reports.Place) {
	best := 0
	for _, field := range p[object] {
		isAbsent := func(word string) bool {
			whole := regexp.MustCompile(`\b` + regexp.QuoteMeta(word) + `\b`)
			isInText := whole.MatchString(f.Message) //wording:allow It only finds a place to show.
			return len(word) < shortestWord || word == object.Name || !isInText
		}
		if score := len(slices.DeleteFunc(slices.Clone(field.Words), isAbsent)); score > best {
			place, best = field.Place, score
		}
	}
	return place
}
