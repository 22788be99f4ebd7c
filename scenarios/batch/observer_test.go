package batch_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// stageLog is an Observer that lists the stages and counts.
type stageLog struct {
	batch.Observer
	lines []string
}

func (l *stageLog) Begin(s batch.Stage) func(int) {
	l.lines = append(l.lines, fmt.Sprintf("%s %d/%d", s.Name, s.Done, s.Total))
	return func(done int) { l.lines = append(l.lines, fmt.Sprint(done)) }
}

func TestObserverCountsTheRunsOfAShard(t *testing.T) {
	log := &stageLog{}
	ctx := batch.InStage(batch.InStage(batch.WithObserver(t.Context(), log), "drill"), "fixes")
	for _, ctx := range []context.Context{ctx, batch.WithoutStages(ctx)} {
		_, err := batch.Run(ctx, batch.Options{Shard: batch.Shard{Number: 1, Of: 2}}, make([]int, 4),
			func(context.Context, int) (int, error) { return 0, nil }, func(int, int, error) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"drill 0/0", "drill: fixes 0/0", "drill: fixes 0/2", "1", "2"}; !slices.Equal(log.lines, want) {
		t.Errorf("got %q, want %q", log.lines, want)
	}
}
