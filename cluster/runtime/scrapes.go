package runtime

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// Scraper gets the answers to the scrapes that a runtime has put off.
type Scraper interface {
	// Answer is called in the order of the scrapes. The samples are valid until it returns.
	Answer(scrape int, samples []Stats)
}

const (
	// answeredScrapes is how many of the latest scrapes are answered; earlier ones are dropped. A reader may still see the last but one.
	// That and the two before it contain at least two different samples of each container, from which its CPU use follows.
	answeredScrapes = 4
	// mostPutOff bounds the memory for scrapes that nobody reads.
	mostPutOff = 64
)

// putOff are the scrapes that have not been answered. No container has started, ended or changed its usage since the first of them.
type putOff struct {
	scraper Scraper
	scrapes []numberedScrape
}

type numberedScrape struct {
	scrape
	number int
}

// PutOffScrape is AppendStats for a scraper whose results may never be read. The scraper gets them when somebody calls AnswerScrapes, or
// before the containers change. They are those of AppendStats, except that only differences of CPUTime hold once scrapes were dropped.
//
// There must be no Demand so far. If PutOffScrape returns false, it has done nothing, and the caller uses AppendStats.
func (r *Runtime) PutOffScrape(number int, to Scraper) bool {
	if len(r.pods) == 0 || r.config.Sampled != nil {
		return false
	}
	r.checkMetrics()
	p := &r.putOff
	if n := len(p.scrapes); n > 0 && (n == mostPutOff || p.scraper != to || !p.scrapes[n-1].leadsTo(r.shims.Wall(), r.shims.Monotonic())) {
		r.AnswerScrapes()
	}
	p.scraper, p.scrapes = to, append(p.scrapes, numberedScrape{scrape: r.scrapeNow(), number: number})
	return true
}

// leadsTo reports whether the node's clocks have advanced as answeredScrapes assumes.
func (s *scrape) leadsTo(wall sim.Wall, at sim.Monotonic) bool {
	passed := at.Sub(s.at)
	return passed > longestHousekeeping/2 && time.Duration(wall-s.wall) == passed
}

// AnswerScrapes answers the scrapes that were put off.
func (r *Runtime) AnswerScrapes() {
	p := &r.putOff
	if len(p.scrapes) == 0 {
		return
	}
	dropped := max(len(p.scrapes)-answeredScrapes, 0)
	if dropped > 0 {
		r.dropScrapes(p.scrapes[:dropped])
	}
	samples := make([]Stats, 0, len(r.pods))
	for i := dropped; i < len(p.scrapes); i++ {
		samples = r.appendStats(samples[:0], &p.scrapes[i].scrape, noDemand{})
		p.scraper.Answer(p.scrapes[i].number, samples)
	}
	p.scrapes = p.scrapes[:0]
}

// dropScrapes draws the times of the samples that the scrapes would have found, and computes only the last sample of each container.
func (r *Runtime) dropScrapes(scrapes []numberedScrape) {
	for _, p := range r.sortedPods() {
		for _, c := range p.containers {
			if c.State == Running {
				c.skipSamples(scrapes)
			}
		}
	}
}

func (n *container) skipSamples(scrapes []numberedScrape) {
	last := n.sample.next
	for i := range scrapes {
		for s := &scrapes[i]; n.sample.next <= n.ageAt(s.at); {
			last = n.sample.next
			n.planSample(s.luck)
		}
	}
	if last < n.sample.next {
		n.takeSample(last, 0)
	}
}
