package sheet

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// placed returns a text that ends with its place, unless it has none or names it already.
func placed(text, place string) string {
	if strings.Contains(text, place) { //wording:allow It only avoids saying the same twice.
		return text
	}
	return text + " (" + place + ")"
}

// title is the text with its place.
func (f *Finding) title() string { return placed(f.Text, f.Place) }

// title is the text with its place. The last line of a listing is for copying, so it gets none.
func (n *Note) title() string {
	if n.Listing {
		return n.Text
	}
	return placed(n.Text, n.Place)
}

// addPlace follows the text of a finding, which may have been shortened. The place is never cut, so that an editor can open it.
func (t *terminal) addPlace(f *Finding, indent string) {
	if f.title() == f.Text {
		return
	}
	place, last := "("+layout.OneLine(f.Place)+")", len(t.out)-1
	if layout.Width(t.out[last])+1+layout.Width(place) <= t.text {
		t.out[last] += " " + place
	} else {
		t.add(indent + place)
	}
}
