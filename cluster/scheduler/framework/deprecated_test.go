package framework

import "testing"

func TestWithReasonCopiesTheStatus(t *testing.T) {
	first := NewStatus(Unschedulable, append(make([]string, 0, 4), "a")...)
	b, c := first.WithReason("b"), first.WithReason("c")
	if first.Message() != "a" || b.Message() != "a, b" || c.Message() != "a, c" || c.Code() != Unschedulable {
		t.Errorf("got %q, %q and %q with code %v", first.Message(), b.Message(), c.Message(), c.Code())
	}
}

func TestLookupColumnAssignsNone(t *testing.T) {
	s := NewSymbols()
	before := s.Columns()
	if _, ok := s.LookupColumn("example.com/dongle"); ok || s.Columns() != before {
		t.Error("an unknown resource has a column")
	}
	want := s.Column("example.com/dongle")
	if got, ok := s.LookupColumn("example.com/dongle"); !ok || got != want {
		t.Errorf("got column %d, %v, want %d", got, ok, want)
	}
}
