package containers

import (
	"strings"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// LogControllerOutput adds what real controllers print to the simulation's log, if it has one. It applies to those that start from now on.
func (run *Runner) LogControllerOutput() { run.logsOutput = run.cluster.Simulation.Log() != nil }

// outputLog makes an entry of each line that a controller has printed in a turn.
type outputLog struct {
	process *host.Process
	pod     string
}

func (o outputLog) Write(data []byte) (int, error) {
	p := o.process
	defer p.Because(p.Cause()) // A line is not the cause of what the controller does next.
	for line := range strings.Lines(string(data)) {
		p.Log().Add(sim.LogEntry{Component: p.Component(), Object: "pod/" + o.pod, Text: "prints " + strings.TrimRight(line, "\r\n")})
	}
	return len(data), nil
}
