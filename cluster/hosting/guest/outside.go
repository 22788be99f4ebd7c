package guest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

var errNoNetwork = errors.New("a controller in Fauxkube reaches only the simulated API, not the host's network")

// maxOutside is how many addresses a guest reports.
const maxOutside = 8

// Refuse returns the error for an address outside of the simulation, and tells the simulation.
func (b *Bubble) Refuse(address string) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.outside) < maxOutside && !slices.Contains(b.outside, address) {
		b.outside = append(b.outside, address)
	}
	return fmt.Errorf("no connection to %s: %w", address, errNoNetwork)
}

// report adds the addresses to a reply that no earlier one has had.
func (b *Bubble) report(r *turns.Reply) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.outside) > b.reported {
		r.Outside, b.reported = slices.Sorted(slices.Values(b.outside[b.reported:])), len(b.outside)
	}
}
