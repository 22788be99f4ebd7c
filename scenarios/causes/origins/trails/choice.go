package trails

import (
	"cmp"
)

// First returns the first answer that there is.
func First(answers ...func() *Trail) *Trail {
	for _, answer := range answers {
		if found := answer(); found != nil {
			return found
		}
	}
	return nil
}

// HaveOneSource reports whether two trails begin with the same step or object, or both have no source.
func HaveOneSource(a, b *Trail) bool {
	if !a.Known() || !b.Known() {
		return a.Known() == b.Known()
	}
	return a.Source.Step == b.Source.Step && (a.Source.Step != nil || a.Source.Object == b.Source.Object)
}

// Newest returns the trail whose source is the latest, or the first of these.
func Newest(all ...*Trail) (found *Trail) {
	for _, tr := range all {
		if tr != nil && (!found.Known() && tr.Known() || found == nil || tr.Known() && tr.Source.At > found.Source.At) {
			found = tr
		}
	}
	return found
}

// ExplainsMore compares the trails of two pods. The result does not depend on their names, and so on the seed.
func ExplainsMore(a, b *Trail) bool {
	if a.Lasts != b.Lasts {
		return a.Lasts
	}
	if a.Known() != b.Known() {
		return a.Known()
	}
	return cmp.Or(cmp.Compare(a.Source.At, b.Source.At), cmp.Compare(a.Root.Reason, b.Root.Reason)) < 0
}
