package scenarios

import (
	"fmt"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// read reads a text file that the scenario names, decodes it with format.Text, and records it as an input of the run.
func (p *plan) read(path string) ([]byte, error) {
	data, err := read(p.scenario, path)
	return p.recordInput(format.Text(data), err)
}

// readBinary is read for a file whose bytes must stay as they are.
func (p *plan) readBinary(path string) ([]byte, error) { return p.recordInput(read(p.scenario, path)) }

func (p *plan) recordInput(data []byte, err error) ([]byte, error) {
	if err == nil {
		p.fileHashes = append(p.fileHashes, sim.HashString(string(data)))
		p.secrets.Scan(string(data))
	}
	return data, err
}

// inputsHash covers what the user has given to the run, except seed and mode. It encodes the scenario again, because flags
// may have changed it since it was read, and because comments do not matter.
func (r *run) inputsHash() uint64 {
	s, o := r.plan.scenario, &r.options
	return sim.HashString(fmt.Sprintln(string(format.Encode(s)), s.SkipUnknownKinds, s.FromCluster, r.plan.fileHashes,
		o.Duration, o.Bugs, sim.HashString(string(o.Restore))))
}
