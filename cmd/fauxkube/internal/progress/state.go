package progress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// longRun is the age from which a run is shown beside a count. A run that has not reported for as long gives way to others.
const longRun = time.Second

// describeEvery limits how often a run describes itself, for which it may count all its jobs.
const describeEvery = 250 * time.Millisecond

// stage is a batch.Stage on its way.
type stage struct {
	batch.Stage
	// done is the last count, and counted the time at which it rose.
	done           int
	began, counted time.Time
	note           string
}

// run is what a run has last said of itself.
type run struct {
	began, described time.Time
	state            string
}

// Begin implements batch.Observer.
func (d *Display) Begin(next batch.Stage) (count func(done int)) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	s := &stage{Stage: next, done: next.Done, began: d.options.Now()}
	d.stage, d.run = s, nil
	return func(done int) {
		d.mutex.Lock()
		defer d.mutex.Unlock()
		if done != s.done {
			s.done, s.counted = done, d.options.Now()
			d.run = nil // It may be the one that has ended.
		}
	}
}

// Note sets a text that follows the count until the stage ends.
func (d *Display) Note(text string) {
	if d == nil {
		return
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.stage.note = text
}

// Run implements batch.Observer. Of the runs that go on side by side, the oldest is shown.
func (d *Display) Run() (report func(describe func() string)) {
	r := &run{began: d.options.Now()}
	return func(describe func() string) {
		d.mutex.Lock()
		defer d.mutex.Unlock()
		now := d.options.Now()
		switch shown := d.run; {
		case shown == r && now.Sub(r.described) < describeEvery:
		case shown == r, shown == nil, r.began.Before(shown.began), now.Sub(shown.described) >= longRun:
			r.state, r.described = describe(), now
			d.run = r
		}
	}
}

// text returns the line.
func (d *Display) text(now time.Time) string {
	count := d.stage.count(now)
	parts := []string{d.stage.Name, count}
	if d.stage.Name != "" && count != "" {
		parts = []string{d.stage.Name + ": " + count}
	}
	parts = append(parts, d.stage.note)
	if d.run != nil && (count == "" || d.run.described.Sub(d.run.began) >= longRun) {
		parts = append(parts, d.run.state)
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return fmt.Sprintf("[%v] %s", now.Sub(d.began).Truncate(time.Second), cmp.Or(strings.Join(parts, "; "), "starting"))
}

// count says what is done and what is left. It is empty if that says nothing.
func (s *stage) count(now time.Time) string {
	if s.Unit == "" || s.Total == 1 {
		return ""
	}
	text := units.Count(s.done, s.Unit)
	if s.Total > 0 {
		text = fmt.Sprintf("%d of %s", min(s.done, s.Total), units.Count(s.Total, s.Unit))
	}
	if left := s.timeLeft(now).Round(time.Second); left > 0 {
		text += fmt.Sprintf(", about %v left", left)
	}
	return text
}

// timeLeft assumes that the remaining things take as long as those that were done in this stage. It is not positive if it is unknown.
func (s *stage) timeLeft(now time.Time) time.Duration {
	if s.For > 0 {
		return s.For - now.Sub(s.began)
	}
	if s.done <= s.Done {
		return 0
	}
	each := s.counted.Sub(s.began) / time.Duration(s.done-s.Done)
	return each*time.Duration(s.Total-s.done) - min(now.Sub(s.counted), each)
}
