package kubelet

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// IdleWork counts probes and periodic syncs.
type IdleWork struct{ Probes, Syncs int64 }

// SkippedWork returns what the kubelets of a simulation have left out so far; see SkipIdleWork. Syncs are counted by their mean interval.
func SkippedWork(s *sim.Simulation) IdleWork {
	shared := s.Attach(restingKey, newRestingAllowed).(*restingAllowed)
	all := shared.skipped
	for k := range shared.running { //sim:unordered sums integers
		all.addRestsOf(k)
	}
	return all
}

// addRestsOf adds what a kubelet has left out in the rests that have not ended.
func (sum *IdleWork) addRestsOf(k *Kubelet) {
	for _, w := range k.workers { //sim:unordered sums integers
		sum.Syncs += w.skippedSyncs()
	}
	for _, n := range k.probes.workers { //sim:unordered sums integers
		sum.Probes += n.skippedProbes()
	}
}

// endRests is called when the kubelet has died. k may be nil.
func (k *Kubelet) endRests() {
	if k != nil && k.resting.running[k] {
		k.resting.skipped.addRestsOf(k)
		delete(k.resting.running, k)
	}
}

func (n *probeWorker) endRest() {
	n.kubelet.resting.skipped.Probes += n.skippedProbes()
	n.resting = false
}

func (n *probeWorker) skippedProbes() int64 {
	if !n.resting || n.onHold {
		return 0
	}
	return timesDue(n.kubelet.now().Sub(n.due), n.period())
}

func (w *worker) skippedSyncs() int64 {
	if !w.resting {
		return 0
	}
	d := w.kubelet.settings.SyncFrequency
	return timesDue(w.kubelet.now().Sub(w.due), max(syncTick, d+d/workerJitterPart/2+syncTick/2))
}

// timesDue counts the runs of periodic work before now, if the first is overdue by some time.
func timesDue(overdue, period time.Duration) int64 { return int64(max(0, overdue+period-1) / period) }
