package steps

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// LeftOut takes the place and the time of a step.
type LeftOut struct {
	Length time.Duration
	// Instead are kubectl commands.
	Instead []string
}

func (LeftOut) String() string { return "nothing" }

func (l LeftOut) Disturbs() bool { return len(l.Instead) > 0 }

func (l LeftOut) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	for _, line := range l.Instead {
		c, err := kubectl.Parse(line, kubectl.Files{})
		if err == nil {
			_, err = RunCommand(r, t, c, &s.Progress)
		}
		if err != nil {
			return "", err
		}
	}
	t.Sleep(l.Length)
	return "", nil
}
