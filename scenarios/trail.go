package scenarios

import "github.com/fauxkube/fauxkube/sim"

// keepTrail makes a run record what is needed to follow a failure back to its origin.
func keepTrail(c *sim.Config) {
	if c.Log == nil {
		c.Log = &sim.Log{OnlyCauses: true}
	}
}
