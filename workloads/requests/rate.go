package requests

import (
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// MaxRate is the highest rate in requests a second.
const MaxRate = 1_000_000

// Rate is the rate of a Poisson process over time.
type Rate struct {
	// Course is in thousandths of requests a second, and changes evenly between its points.
	Course runtime.Course
	// Period is the time after which the course repeats; 0 means never.
	Period time.Duration
	Bursts Bursts
}

// Bursts multiply a rate for a fixed time. They begin at random, on average once in Every, and don't overlap. The first ends within Every.
type Bursts struct {
	Factor     float64
	For, Every time.Duration
}

var exponential = sync.OnceValue(func() sim.Distribution { return sim.Exponential(time.Second) })

// gap draws an exponentially distributed time with a mean in seconds.
func (c *Client) gap(p sim.Purpose, mean float64) time.Duration {
	return time.Duration(float64(c.draws.Duration(p, exponential())) * mean)
}

// currentRate returns the requests a second until the next tick.
func (c *Client) currentRate() float64 {
	r, age := c.config.Rate, c.traffic.simulation.Now().Sub(c.began)
	at := age + tickPeriod/2
	if r.Period > 0 {
		at %= r.Period
	}
	rate, b := float64(r.Course.At(at))/1000, r.Bursts
	if b.For == 0 {
		return rate
	}
	if c.burstEnd == 0 {
		c.burstEnd = time.Duration(c.draws.Int63n(purposeBurst, int64(b.Every-b.For))) + b.For
	}
	for age >= c.burstEnd {
		c.burstEnd += c.gap(purposeBurst, (b.Every-b.For).Seconds()) + b.For
	}
	if age >= c.burstEnd-b.For {
		return rate * b.Factor
	}
	return rate
}
