package containers

import (
	"slices"
	"testing"
)

func TestTheStartThatRemainsAfterARollOutHandlesTheObjects(t *testing.T) {
	old, next := &realController{}, &realController{}
	old.Running, old.leads, next.Running = true, true, true
	var s scope
	for _, start := range []*realController{old, next, old} {
		s.readerOf(start)
	}
	old.Running = false
	if !slices.ContainsFunc(s.by, func(r *reader) bool { return r.start.Running }) {
		t.Error("only the start that has ended is known")
	}
}
