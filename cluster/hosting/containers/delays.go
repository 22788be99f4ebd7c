package containers

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// LockDelay is a fault that delays the goroutines of built programs in pods, before they use a mutex or a channel.
type LockDelay struct {
	runner  *Runner
	image   string
	setting turns.LockDelay
	hit     bool
}

// DelayLocks delays some percent of the uses, also in programs that start later. An empty image means all built programs.
func (run *Runner) DelayLocks(image string, percent int, longest time.Duration) *LockDelay {
	all := &run.processes.delays
	d := &LockDelay{runner: run, image: image, setting: turns.LockDelay{ID: uint64(len(*all)), Percent: percent, Longest: longest}}
	*all = append(*all, d)
	d.announce()
	return d
}

// HasHit reports whether a goroutine was delayed.
func (d *LockDelay) HasHit() bool { return d.hit }

// Lift ends the fault.
func (d *LockDelay) Lift() {
	d.setting.Percent = 0
	d.announce()
}

func (d *LockDelay) aimsAt(k *realController) bool {
	return d.image == "" || d.image == k.Controller
}

func (d *LockDelay) announce() {
	for _, k := range d.runner.starts {
		if g := k.gate; g != nil && d.aimsAt(k) {
			k.process.After(0, func() { g.Deliver(d.setting.Input()) })
		}
	}
}
