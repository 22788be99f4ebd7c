package containers

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// ProgramSync is the beginning of a sync on a volume, or a rename there.
type ProgramSync struct {
	At sim.Time
	// Path is that of the file or folder in the container. For a rename, it is the new one.
	Path   string
	Rename bool
}

// syncHistory has a limit for each path, so that a busy log leaves room for files that are rarely written.
type syncHistory struct {
	kept   []ProgramSync
	byPath map[string]int
	count  int
}

func (h *syncHistory) add(s ProgramSync) {
	const mostOfPath, most = 1 << 12, 1 << 15
	if h.byPath == nil {
		h.byPath = map[string]int{}
	}
	h.count++
	if len(h.kept) < most && h.byPath[s.Path] < mostOfPath {
		h.byPath[s.Path]++
		h.kept = append(h.kept, s)
	}
}

// SyncTrigger waits for a sync of some built programs.
type SyncTrigger struct {
	Programs ProgramSelection
	// Renames makes it wait for a rename instead.
	Renames bool
	// Matches is asked when an operation begins.
	Matches func(path string) bool
	// During makes it fire before the data is durable. Otherwise it fires after that, and before the call returns.
	During bool
	// Fire is called at most once, outside of the programs' processes.
	Fire func(pod, path string)

	disarm func()
}

// struckSyncDelay prolongs a sync during which a trigger fires, so that what the program has sent meanwhile arrives. The simulated disks
// sometimes take that long without a fault.
const struckSyncDelay = 16 * time.Millisecond

// AwaitSync arms a trigger until it fires, or until disarm is called.
func (run *Runner) AwaitSync(t *SyncTrigger) (disarm func()) {
	armed := &run.processes.triggers
	announce := func(status int) {
		for _, p := range run.RunningPrograms(t.Programs) {
			if t.Renames {
				p.start.disks.tell(turns.Input{Status: status})
			}
		}
	}
	*armed = append(*armed, t)
	announce(turns.DiskHoldBegins)
	t.disarm = func() {
		if i := slices.Index(*armed, t); i >= 0 {
			*armed = slices.Delete(*armed, i, i+1)
			announce(turns.DiskHoldEnds)
		}
	}
	return t.disarm
}

// syncPoint is an operation, with the triggers that it matches.
type syncPoint struct {
	program       *realController
	path          string
	during, after []*SyncTrigger
}

func (d *programDisks) reach(path string, rename bool) *syncPoint {
	k := d.program
	d.history.add(ProgramSync{At: k.cluster.Simulation.Now(), Path: path, Rename: rename})
	p := &syncPoint{program: k, path: path}
	for _, t := range k.runner.processes.triggers {
		switch {
		case t.Renames != rename || !t.Programs.has(k) || !t.Matches(path):
		case t.During && !rename:
			p.during = append(p.during, t)
		default:
			p.after = append(p.after, t)
		}
	}
	return p
}

// fire fires some triggers after a delay. Then it calls next in the program's process, unless that has ended.
func (p *syncPoint) fire(triggers []*SyncTrigger, delay time.Duration, next func()) {
	if len(triggers) == 0 {
		next()
		return
	}
	k := p.program
	k.cluster.Simulation.World().For(slowFiles).After(delay, func() {
		if !k.Running {
			return
		}
		for _, t := range triggers {
			if slices.Contains(k.runner.processes.triggers, t) {
				t.disarm()
				t.Fire(k.Pod, p.path)
			}
		}
		if k.Running {
			k.process.After(0, next)
		}
	})
}
