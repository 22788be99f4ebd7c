package containers

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/sim"
)

// PrintedLine is a line of a built program's output.
type PrintedLine struct {
	At sim.Time
	// Pod is namespace/name.
	Pod, Container, Text string

	// turn orders the lines of one instant.
	turn uint64
}

// LastPrinted returns the last lines of each built program's container, in the order of their times. If a program failed at a wanted
// time, they are those up to that failure.
func (run *Runner) LastPrinted(isWanted func(sim.Time) bool) []PrintedLine {
	all := &run.processes.printed
	for _, at := range slices.Sorted(maps.Keys(all.atFailures)) {
		if isWanted(at) {
			return all.atFailures[at]
		}
	}
	return all.merged()
}

const (
	// keptLines are kept of each container, and mostLines of all together.
	keptLines, mostLines = 20, 200
	// keptBytes are kept of the output of one turn.
	keptBytes = 64 << 10
	// keptFailures is the number of failures whose lines are kept.
	keptFailures = 16
)

// printedLines keeps the end of what built programs print.
type printedLines struct {
	containers []*recentOutput
	turns      uint64
	atFailures map[sim.Time][]PrintedLine
}

// recentOutput is a ring with the output of a container's last turns. They are split into lines only after a failure.
type recentOutput struct {
	pod, container string
	turns          [keptLines]printedTurn
	next           int
}

type printedTurn struct {
	at     sim.Time
	number uint64
	text   []byte
}

func (p *printedLines) of(pod, container string) *recentOutput {
	for _, r := range p.containers {
		if r.pod == pod && r.container == container {
			return r
		}
	}
	r := &recentOutput{pod: pod, container: container}
	p.containers = append(p.containers, r)
	return r
}

// remember is called at a failure, because the run may go on for long.
func (p *printedLines) remember(now sim.Time) {
	if p.atFailures == nil {
		p.atFailures = map[sim.Time][]PrintedLine{}
	}
	if len(p.atFailures) < keptFailures {
		p.atFailures[now] = p.merged()
	}
}

func (p *printedLines) merged() (all []PrintedLine) {
	for _, r := range p.containers {
		all = append(all, r.lines()...)
	}
	slices.SortStableFunc(all, func(a, b PrintedLine) int { return cmp.Compare(a.turn, b.turn) })
	return all[max(len(all)-mostLines, 0):]
}

func (r *recentOutput) lines() (all []PrintedLine) {
	for i := range r.turns {
		turn := &r.turns[(r.next+i)%keptLines]
		for line := range strings.Lines(traceback.Remove(string(turn.text))) {
			if line = strings.TrimSpace(line); line != "" {
				all = append(all, PrintedLine{At: turn.at, Pod: r.pod, Container: r.container, Text: line, turn: turn.number})
			}
		}
	}
	return all[max(len(all)-keptLines, 0):]
}

// programOutput takes what a built program has printed in a turn.
type programOutput struct {
	start  *realController
	recent *recentOutput
}

func (o programOutput) Write(data []byte) (int, error) {
	k, all := o.start, o.start.runner
	if k.gate == nil || k.gate.HasEnded() {
		return len(data), nil
	}
	all.processes.printed.turns++
	turn := &o.recent.turns[o.recent.next]
	turn.at = k.cluster.Simulation.Now()
	turn.number = all.processes.printed.turns
	turn.text = append(turn.text[:0], data[max(len(data)-keptBytes, 0):]...)
	o.recent.next = (o.recent.next + 1) % keptLines
	if all.logsOutput {
		return outputLog{k.process, k.Pod}.Write(data)
	}
	return len(data), nil
}
