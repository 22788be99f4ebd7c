package layout

import (
	_ "embed"
	"html/template"
)

// Style is what all HTML pages have in common: colours for light and dark screens and for paper, and the text.
//
//go:embed style.css
var Style template.CSS

// AnswerStyle is for the top of a page that has a verdict: the badge, the question, the answer and its cause.
//
//go:embed answer.css
var AnswerStyle template.CSS
