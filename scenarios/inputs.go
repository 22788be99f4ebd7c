package scenarios

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// read reads a text file that the scenario names, decodes it with format.Text, and records it as an input of the run.
func (p *plan) read(path string) ([]byte, error) {
	data, err := p.readBinary(path)
	return format.Text(data), err
}

// readBinary is read for a file whose bytes must stay as they are.
func (p *plan) readBinary(path string) ([]byte, error) {
	data, err := read(p.scenario, path)
	if err == nil {
		text := string(format.Text(data))
		p.fileHashes = append(p.fileHashes, sim.HashString(text))
		p.secrets.Scan(text)
	}
	return data, err
}

// noteOnce adds notes about the files that were read, unless the scenario has them already.
func (p *plan) noteOnce(notes ...reports.Note) {
	for _, n := range notes {
		if !slices.ContainsFunc(p.scenario.AllNotes(), func(old reports.Note) bool { return old.Code == n.Code && old.Subject == n.Subject }) {
			p.scenario.AddNote(n)
		}
	}
}

// inputsHash covers what the user has given to the run, except seed and mode. It encodes the scenario again, because flags
// may have changed it since it was read, and because comments do not matter.
func (p *plan) inputsHash(o *Options, duration time.Duration) uint64 {
	s := p.scenario
	return sim.HashString(fmt.Sprintln(string(format.Encode(s)), s.SkipUnknownKinds, s.FromCluster, p.fileHashes,
		duration, o.Bugs, sim.HashString(string(o.Restore))))
}
