package expectations

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// An eventually agrees with a look back over its whole window. The value changes at even seconds, and windows open and end
// at odd ones, and what must be stable is so for half a second more, so that nothing depends on the order of one instant.
func TestEventuallyAgreesWithHindsight(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		opens := 2*rapid.IntRange(0, 5).Draw(rt, "opens") + 1
		within := 2 * rapid.IntRange(1, 10).Draw(rt, "within")
		stable := rapid.SampledFrom([]int{0, 1, 3, 7}).Draw(rt, "stable")
		var stays time.Duration
		if stable > 0 {
			stays = time.Duration(stable)*time.Second + time.Second/2
		}
		values := rapid.SliceOfN(rapid.Bool(), 20, 20).Draw(rt, "values") // One for every two seconds, the last for ever.
		w := newWorld(t)
		w.expect(format.Expectation{
			Eventually: available, After: after("up"), Within: format.Duration(time.Duration(within) * time.Second), Stable: format.Duration(stays),
		})
		script := ""
		for i, value := range values {
			replicas := 1
			if value {
				replicas = 2
			}
			script += fmt.Sprintf("%ds web=%d,", 2*i, replicas)
			if 2*i+1 == opens {
				script += fmt.Sprintf("%ds ended up,", opens)
			}
		}
		w.play(script + "100s")
		got := w.judge.Finish(Ending{})[0]
		want := reports.Failed
		if hindsight(values, opens, within, stable) {
			want = reports.Held
		}
		if got.Verdict != want {
			rt.Fatalf("got %s: %s; want %s", got.Verdict, got.Message, want)
		}
	})
}

// hindsight is the rule for eventually, second by second: it must begin to hold within the time and go on for stable; and
// what held at first must also hold when the time is up.
func hindsight(values []bool, opens, within, stable int) bool {
	at := func(second int) bool { return values[min(second/2, len(values)-1)] }
	end := opens + within
	for begin := opens; begin <= end; begin++ {
		long := true
		for second := begin; second <= begin+stable; second++ {
			long = long && at(second)
		}
		if begin > opens && at(begin-1) || !long { // Not where it began to hold, or not for long enough.
			continue
		}
		reaches := true
		for second := begin; second <= end; second++ {
			reaches = reaches && at(second)
		}
		if !at(opens) || reaches {
			return true
		}
	}
	return false
}
