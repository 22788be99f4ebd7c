package jobs

import (
	"fmt"
	"testing"
	"time"
)

func TestCensusKeepsUnfinishedJobsWhereTheyWere(t *testing.T) {
	const s = time.Second
	var c Census
	c.Add(&Outcome{Records: []Record{
		{Job: &Job{}, State: Failed, End: 2 * s, Waits: []Wait{{From: 0, To: s}, {From: s, To: 2 * s}}},
		{Job: &Job{}, State: Unfinished, End: 4 * s, Waits: []Wait{{From: 3 * s, To: 4 * s}}},
		{Job: &Job{Submit: 9 * s}, State: Unfinished, End: 9 * s}, // The run ended before it came.
	}}, s)
	const want = "[{jobs waiting [0 0 1 0 0 1] [0 1 1 1 1 1]} {jobs running [0 0 1 1 0 0] [0 1 1 1 1 0]} " +
		"{jobs done [0 0 0 0 0 0] [0 0 0 0 0 0]} {jobs failed [0 0 0 0 1 1] [0 0 0 1 1 1]} {jobs left out [0 0 0 0 0 0] [0 0 0 0 0 0]}]"
	if got := fmt.Sprint(c.History(5 * s).Lines); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if n := len(c.History(1000 * time.Hour).Lines[0].High); n > censusIntervals {
		t.Errorf("a long run has %d intervals", n)
	}
}
