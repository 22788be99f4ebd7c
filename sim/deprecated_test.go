package sim

import (
	"slices"
	"testing"
	"time"
)

func TestYieldLetsOthersGoFirst(t *testing.T) {
	s := New(Config{Seed: 1})
	defer s.Close()
	var order []string
	s.World().Go("polite", func(task *Task) {
		s.World().After(0, func() { order = append(order, "other") })
		task.Yield()
		order = append(order, "polite at "+s.Now().Duration().String())
	})
	if err := s.Run(Time(time.Second)); err != nil {
		t.Fatal(err)
	}
	if want := []string{"other", "polite at 0s"}; !slices.Equal(order, want) {
		t.Errorf("got %q, want %q", order, want)
	}
}

func TestForkStepChangesOnlyLaterSteps(t *testing.T) {
	run := func(step, epoch uint64) (blocks []Block) {
		s := New(Config{Seed: 1, ForkStep: step, ForkEpoch: epoch, BlockSteps: 100, OnBlock: func(b Block) { blocks = append(blocks, b) }})
		defer s.Close()
		bustle(s)
		if err := s.Run(Time(time.Second)); err != nil {
			t.Fatal(err)
		}
		return blocks
	}
	usual, a, b := run(0, 0), run(300, 1), run(300, 2)
	if !slices.Equal(a[:2], usual[:2]) {
		t.Error("the run differs before the fork")
	}
	if a[4] == usual[4] || a[4] == b[4] {
		t.Error("the epoch changed nothing")
	}
}
