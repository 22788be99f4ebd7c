package jobs

import (
	"testing"
	"time"
)

func TestABurstIsNoGrowingQueue(t *testing.T) {
	for gap, want := range map[time.Duration]bool{time.Millisecond: false, 10 * time.Second: true, 2 * time.Minute: false} {
		var o Outcome
		for i := range time.Duration(12) { // One job starts each minute, after the first second.
			start := max(i*time.Minute, i*gap) + time.Second
			o.Records = append(o.Records, Record{Job: &Job{Submit: i * gap}, Waited: start - i*gap})
		}
		if got := QueueGrows(&o); got != want {
			t.Errorf("with a job every %v, the queue grows: %t", gap, got)
		}
	}
}
