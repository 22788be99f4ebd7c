package progress

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// fake is a display with a clock that the test moves.
type fake struct {
	*Display
	now time.Time
	out strings.Builder
}

// newFake returns a terminal with some columns, or a log if that is 0.
func newFake(columns int) *fake {
	f := &fake{now: time.Unix(0, 0)}
	o := Options{Out: &f.out, Now: func() time.Time { return f.now }, Escape: func(line string) string { return line }}
	if columns > 0 {
		o.Width = func() int { return columns }
	}
	f.Display = newDisplay(o)
	return f
}

func (f *fake) wait(d time.Duration) {
	for range d / tick {
		f.now = f.now.Add(tick)
		f.draw()
	}
}

func (f *fake) wantOutput(t *testing.T, want string) {
	t.Helper()
	if got := f.out.String(); got != want {
		t.Errorf("output %q, want %q", got, want)
	}
	f.out.Reset()
}

func (f *fake) wantText(t *testing.T, want string) {
	t.Helper()
	if got := f.text(f.now); got != want {
		t.Errorf("text %q, want %q", got, want)
	}
}

func TestShortCommandsShowNothing(t *testing.T) {
	for columns, lasts := range map[int]time.Duration{0: 4900 * time.Millisecond, 80: 900 * time.Millisecond} {
		f := newFake(columns)
		f.wait(lasts)
		f.Stop()
		f.wait(time.Minute)
		f.wantOutput(t, "")
	}
}

func TestLogGetsRareLines(t *testing.T) {
	f := newFake(0)
	f.Begin(batch.Stage{Name: "reading"})
	f.wait(4 * time.Minute)
	var want string
	for _, at := range []string{"5s", "15s", "35s", "1m15s", "2m15s", "3m15s"} {
		want += "progress: [" + at + "] reading\n"
	}
	f.wantOutput(t, want)
}

func TestTerminalLineFitsAndGivesWay(t *testing.T) {
	f := newFake(12)
	f.Begin(batch.Stage{Name: "a long\nname"})
	f.wait(1500 * time.Millisecond)
	f.wantOutput(t, "\r[1s] a lon…\x1b[K")

	other := f.Writer(&f.out, true)
	fmt.Fprint(other, "half a ")
	f.wait(2 * time.Second)
	fmt.Fprintln(other, "line")
	f.wait(500 * time.Millisecond)
	f.wantOutput(t, "\r\x1b[Khalf a line\n")

	resume := f.Pause()
	f.wait(2 * time.Second)
	resume()
	f.wait(time.Second)
	f.Stop()
	f.wantOutput(t, "\r[7s] a lon…\x1b[K\r\x1b[K")
}

func TestCountsSayWhatIsLeft(t *testing.T) {
	for _, c := range []struct {
		stage batch.Stage
		done  int
		want  string
	}{
		{batch.Stage{Unit: "run", Total: 10}, 0, "0 of 10 runs"},
		{batch.Stage{Unit: "run", Total: 9}, 6, "6 of 9 runs, about 30s left"},
		{batch.Stage{Unit: "run", Total: 9}, 9, "9 of 9 runs"},
		{batch.Stage{Unit: "run", Done: 100, Total: 103}, 101, "101 of 103 runs, about 2m0s left"},
		{batch.Stage{Unit: "seed", For: time.Hour}, 7, "7 seeds, about 59m0s left"},
		{batch.Stage{Name: "shrinking", Unit: "run"}, 7, "shrinking: 7 runs"},
		{batch.Stage{Unit: "run", Total: 1}, 0, "starting"},
	} {
		f := newFake(0)
		count := f.Begin(c.stage)
		f.wait(time.Minute)
		count(c.done)
		f.wantText(t, "[1m0s] "+c.want)
	}
}

func TestOldestLongRunIsShown(t *testing.T) {
	f := newFake(0)
	report := func(run func(func() string), state string) { run(func() string { return state }) }
	count := f.Begin(batch.Stage{Unit: "run", Total: 3})
	first := f.Run()
	report(first, "first")
	f.wantText(t, "[0s] 0 of 3 runs")

	f.wait(time.Second)
	second := f.Run()
	f.wait(time.Second)
	report(second, "second")
	report(first, "first")
	report(second, "second")
	f.wantText(t, "[2s] 0 of 3 runs; first")

	count(1)
	report(second, "second")
	f.wantText(t, "[2s] 1 of 3 runs, about 4s left; second")
}
