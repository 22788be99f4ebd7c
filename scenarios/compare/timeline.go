package compare

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
)

// Recorded is the load with a trace's exact times. After fast comes a number of times as fast as that.
const (
	Recorded = "recorded"
	fast     = "x"
)

const (
	// maxLoad keeps the line of those who wait within memory.
	maxLoad = 1000
	// maxSpeed has a month go by in three seconds.
	maxSpeed = 1_000_000
	minSpeed = 0.001
	// longestTrace leaves the simulator's clock, which ends after 292 years, time to finish the work.
	longestTrace = 100 * 365 * 24 * time.Hour
)

// timeline is a workload at one load. Each seed draws its jobs from it.
type timeline struct {
	*workload
	name, about string
	notes       []reports.Note
	// vary has its values of Options.Vary.
	vary []comparison.Setting
	// Either load is given, in percent, or speed.
	load  float64
	speed float64
	// pace divides the submit times.
	pace  float64
	exact bool
	// window is the number of consecutive jobs in a run.
	window int
	// delay is the most by which a seed postpones a job.
	delay time.Duration
	// asRecorded is true if no seed changes the jobs. The timeline is exact if, in addition, no node fails.
	asRecorded bool
	failures   jobs.Failures
	point      point
}

// newTimeline reads a value of --load.
func newTimeline(w *workload, text string, o *Options) (*timeline, error) {
	all := w.table.Jobs
	t := &timeline{workload: w, name: w.table.Name, notes: tableNotes(w.table, o.WholeCluster), window: cmp.Or(o.Window, len(all))}
	t.asRecorded, t.failures = text == Recorded, o.failures()
	t.exact = t.asRecorded && t.failures.Every == 0
	if t.window < 1 || t.window > len(all) {
		return nil, fmt.Errorf("--window %d: want a number from 1 to %d, the jobs of %s", o.Window, len(all), t.name)
	}
	for i := 0; t.window < len(all) && i < len(t.notes); i++ {
		t.notes[i].Message = "in the whole trace, not only the window: " + t.notes[i].Message
	}
	if err := t.parse(text); err != nil {
		return nil, err
	}
	if err := jobs.CheckNodes(w.table.Nodes); err != nil {
		return nil, fmt.Errorf("%s: %w", cmp.Or(o.Trace, t.name), err)
	}
	if t.offered() {
		return t, t.describeOffered(o)
	}
	t.pace = t.speed
	span := all[len(all)-1].Submit
	if t.load > 0 {
		if t.pace = t.load / w.recordedLoad(); span == 0 || math.IsInf(t.pace, 0) {
			return nil, fmt.Errorf("--load %s: %s has no load to scale, because its jobs all come at once or take no time", text, w.table.Name)
		}
	}
	if float64(span)/t.pace > float64(longestTrace) {
		return nil, fmt.Errorf("--load %s: the jobs of %s would come over more than 100 years", text, w.table.Name)
	}
	if err := t.checkWork(o); err != nil {
		return nil, fmt.Errorf("%s: %w", cmp.Or(o.Trace, t.name), err)
	}
	span = time.Duration(float64(span) / t.pace)
	t.delay = jobs.Delay(all, span)
	t.about = fmt.Sprintf("%s, %s in %s", w.size(), units.Count(len(all), "job"), roughly(span))
	if t.pace != 1 {
		t.about += fmt.Sprintf(", %.4g times as fast as recorded", t.pace)
	}
	if t.asRecorded && t.window < len(all) {
		t.about += fmt.Sprintf(", of which the first %d run", t.window)
	}
	return t, nil
}

// checkWork refuses work that takes too long. A whole cluster may get more nodes, so there the step that replays the jobs decides.
func (t *timeline) checkWork(o *Options) error {
	if o.WholeCluster && t.autoscaled {
		return nil
	}
	return jobs.CheckWork(t.table.Jobs[:t.window], t.table.Nodes, t.pace)
}

func (t *timeline) parse(text string) (err error) {
	factor, isSpeed := strings.CutPrefix(text, fast)
	switch {
	case text == "" && t.openb == nil:
		t.speed = 1
		return nil
	case t.asRecorded:
		t.speed = 1
	case isSpeed:
		t.speed, err = strconv.ParseFloat(factor, 64)
		if err != nil || !(t.speed >= minSpeed && t.speed <= maxSpeed) {
			return fmt.Errorf("--load %s: want x and a number from %g to %d: jobs come so many times as fast", text, minSpeed, maxSpeed)
		}
	default:
		if t.load, err = strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64); err != nil || math.IsNaN(t.load) || t.load <= 0 || t.load > maxLoad {
			return fmt.Errorf("--load %s: want a percentage above 0 and up to %d, %s, or x400 for recorded times 400 times as fast", text, maxLoad, Recorded)
		}
		text = fmt.Sprintf("load%g", t.load)
	}
	t.name += "-" + text
	return nil
}

// decides returns the metric that decides unless the user names one, or "" for the first.
// Waiting shows neither slowdowns nor lost work.
func (t *timeline) decides() string {
	if t.columns.slowdowns || t.columns.recovery || t.failures.Every > 0 {
		return "completion_seconds_mean"
	}
	return ""
}

func roughly(d time.Duration) string {
	switch {
	case d > 48*time.Hour:
		return fmt.Sprintf("%.0f days", d.Hours()/24)
	case d > 2*time.Hour:
		return fmt.Sprintf("%.0f hours", d.Hours())
	}
	return units.Count(int(math.Round(d.Minutes())), "minute")
}

// varies says what the seeds change.
func (t *timeline) varies() string {
	const failures = "when nodes fail"
	switch {
	case t.failures.Every == 0:
		return t.variesJobs()
	case t.asRecorded:
		return failures
	}
	return failures + ", " + t.variesJobs()
}

func (t *timeline) variesJobs() string {
	switch {
	case t.asRecorded:
		return ""
	case t.offered():
		return "which pods come, and when"
	}
	order := "the order of jobs that come together"
	if t.delay > 0 {
		order = fmt.Sprintf("submit times by up to %.3g s", t.delay.Seconds())
	}
	text := fmt.Sprintf("durations by up to %d %% and %s", jobs.JitterPercent, order)
	if t.window < len(t.table.Jobs) {
		return fmt.Sprintf("the window of %s, %s", units.Count(t.window, "job"), text)
	}
	return text
}

// draw returns the jobs and nodes of a seed. They are the same for all candidates, and must not be changed.
func (t *timeline) draw(seed uint64, o *Options) (_ *jobs.Table, err error) {
	drawn := &jobs.Table{Name: t.table.Name, Format: t.table.Format, Jobs: t.table.Jobs[:t.window], Nodes: t.table.Nodes}
	if t.asRecorded {
		return drawn, nil
	}
	s := sim.New(sim.Config{Seed: seed, NoWatchdog: true})
	defer s.Close()
	if t.openb != nil {
		drawn.Nodes = renamedNodes(t.openb.Nodes, s.Stream("nodes"))
	}
	if t.offered() {
		drawn.Jobs, err = t.drawOffered(s, o)
	} else {
		drawn.Jobs = jobs.Variation{Window: t.window, Pace: t.pace, Delay: t.delay}.Draw(t.table.Jobs, s.Stream("jobs"))
	}
	return drawn, err
}

// hash covers all that decides a run. Stored parts have it, so what it covers for openb's traces must stay.
func (t *timeline) hash(o *Options) string {
	h := fnv.New64a()
	fmt.Fprintf(h, "%s %g %s %s\n", t.inputs, t.load, strconv.FormatFloat(t.speed, 'f', -1, 64), o.Process)
	for i := range t.pods {
		fmt.Fprintf(h, "%d %d\n", t.pods[i].Arrives/time.Duration(max(t.speed, 1)), t.pods[i].Stays)
	}
	if o.Window > 0 || o.WholeCluster {
		fmt.Fprintln(h, o.Window, o.WholeCluster)
	}
	if t.failures.Every > 0 {
		_, _ = fmt.Fprintln(h, t.failures, t.asRecorded) // Never fails.
	}
	return fmt.Sprintf("%016x", h.Sum64())
}
