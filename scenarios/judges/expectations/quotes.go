package expectations

import "github.com/fauxkube/fauxkube/scenarios/inputs/freetext"

// Quotes is where an expression leaves the objects that its explanation quotes.
func (v view) Quotes() *freetext.Quotes { return freetext.QuotesOf(v.judge.simulation) }

// Quotes returns those of the view that is filtered.
func (v *calmView) Quotes() *freetext.Quotes { return v.View.(view).Quotes() }
