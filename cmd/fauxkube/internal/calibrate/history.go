package calibrate

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// shortestInterval is a hundred times the resolution of process_cpu_seconds_total. Scrapes that follow more closely are passed over.
const shortestInterval = time.Second

// interval is the time between two scrapes of one process.
type interval struct{ from, to *Scrape }

func (i interval) seconds() float64 { return i.to.at.Sub(i.from.at).Seconds() }

// increase returns by how much a counter has grown.
func (i interval) increase(s series) float64 { return i.to.sum(s) - i.from.sum(s) }

// intervalsOf pairs the scrapes of one component, which may have several instances. It refuses scrapes that are not of one stretch of
// time without restarts.
func intervalsOf(c *component, scrapes []*Scrape) (all []interval, err error) {
	scrapes = slices.SortedStableFunc(slices.Values(scrapes), func(a, b *Scrape) int { return a.at.Compare(b.at) })
	// Instances are told apart by the time at which they started.
	latest, open := map[float64]*Scrape{}, map[float64]*Scrape{}
	for _, s := range scrapes {
		if !s.has(startTime) && slices.ContainsFunc(scrapes, func(other *Scrape) bool { return other.has(startTime) }) {
			return nil, &format.Error{File: s.file, Field: startTime, What: "other scrapes of " + c.name + " have this metric: the file may be truncated"}
		}
		started := s.sum(metric(startTime))
		if first := scrapes[0]; started != first.sum(metric(startTime)) && first.has(startTime) && started > float64(first.at.UnixMilli())/1000 {
			return nil, &format.Error{File: s.file, Field: startTime, What: fmt.Sprintf(
				"%s has restarted since %s: want scrapes without a restart in between", c.name, first.file)}
		}
		if before := latest[started]; before != nil {
			if err := (interval{before, s}).checkCounters(c); err != nil {
				return nil, err
			}
		}
		switch from := open[started]; {
		case from == nil:
			open[started] = s
		case s.at.Sub(from.at) >= shortestInterval:
			all, open[started] = append(all, interval{from, s}), s
		}
		latest[started] = s
	}
	for _, i := range all {
		if err := i.checkTime(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

const aboutTimes = "the time of a scrape is the Unix time in the file's name, or else when the file was modified"

func (i interval) checkCounters(c *component) error {
	for _, name := range c.counters() {
		if i.increase(metric(name)) < -1e-6 {
			return &format.Error{File: i.to.file, Field: name, What: fmt.Sprintf(
				"this is less than in %s: %s has restarted, or the files are out of order or not complete; %s", i.from.file, c.name, aboutTimes)}
		}
	}
	return nil
}

// checkTime finds files whose times are those of a copy.
func (i interval) checkTime() error {
	const slack = 2 // Other threads than Go's use CPU time too, and times in names may be whole seconds.
	if used, cores := i.increase(metric(cpuSeconds)), i.to.sum(metric(goCores)); cores > 0 && used > slack*cores*i.seconds() {
		return &format.Error{File: i.to.file, Field: cpuSeconds, What: fmt.Sprintf(
			"%.0f cores cannot have worked for %.0f s in the %.1f s since %s; %s", cores, used, i.seconds(), i.from.file, aboutTimes)}
	}
	return nil
}
