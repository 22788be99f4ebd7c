package kubelet

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/eviction"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var evicted = marks.New("kubelet: a pod is evicted because its node lacks memory or disk space")

// BugEvictsLast is a planted bug: the kubelet first evicts the pods that should be evicted last.
const BugEvictsLast = "kubelet/evicts-last"

// pressure is the loop of the eviction manager. Upstream checks the node every ten seconds. Here, only those checks run that
// can have a result: after every change of the containers, the loop computes when a threshold or limit can next be crossed.
type pressure struct {
	kubelet *Kubelet
	manager eviction.Manager
	soft    int64         // the longest grace period, in seconds, of pods evicted because of a soft threshold
	base    sim.Monotonic // a time at which a check runs; the others follow every ten seconds
	next    sim.Timer
	busy    bool // whether a check is reclaiming something or waiting for an evicted pod
	// injected is true if, at the last check that found a shortage, there would have been none without faults.
	injected bool

	reckless bool // BugEvictsLast
}

func newPressure(k *Kubelet) pressure {
	c := k.settings.Eviction.effective()
	return pressure{
		kubelet: k, manager: eviction.NewManager(&c), soft: c.MaxPodGracePeriodSeconds, base: k.base, reckless: failpoints.Planted(k.process, BugEvictsLast),
	}
}

// tickAfter returns the first regular check after a time.
func (p *pressure) tickAfter(t sim.Monotonic) sim.Monotonic {
	return t.Add(evictionPeriod - t.Sub(p.base)%evictionPeriod)
}

// plan schedules the next check that can have a result.
func (p *pressure) plan() {
	k := p.kubelet
	if p.busy {
		return
	}
	k.process.Cancel(p.next)
	now := k.now()
	first := p.tickAfter(now)
	at, has := p.manager.Next()
	if has {
		at = max(first, p.tickAfter(at-1))
	}
	if !has || at > first {
		if crossed, crosses := p.foresee(first); crosses && (!has || crossed < at) {
			at, has = crossed, true
		}
	}
	if has {
		p.next = k.process.For(pressureWait).At(at.Sub(now), 0, k.kinds.pressure, 0, k)
	}
}

// foresee returns the first regular check at which a threshold or a limit of local storage is crossed, if the containers stay the
// same.
func (p *pressure) foresee(first sim.Monotonic) (sim.Monotonic, bool) {
	k := p.kubelet
	most := k.runtime.MostLoad()
	if seen := k.observe(most); p.manager.Safe(&seen) && !k.runtime.Writes() {
		return 0, false
	}
	limited := slices.DeleteFunc(k.activeWorkers(), func(w *worker) bool { return !eviction.HasLimits(w.pod) })
	return k.runtime.Foresee(first, evictionPeriod, func(at sim.Monotonic) bool {
		seen := k.observe(k.runtime.LoadAt(at))
		return !p.manager.Safe(&seen) || slices.ContainsFunc(limited, func(w *worker) bool { return w.overLimit(at) != "" })
	})
}

func pressureDue(_ uint64, ref any) { ref.(*Kubelet).pressure.check() }

// check compares what is available with the thresholds, and reclaims something if necessary: it deletes containers and images, or
// evicts at most one pod.
func (p *pressure) check() {
	k := p.kubelet
	before, seen := p.manager.Conditions(), k.observe(k.runtime.LoadAt(k.now()))
	active := p.manager.Check(k.now(), &seen)
	if !p.manager.Safe(&seen) {
		own := k.observe(k.runtime.MostOwnLoad())
		p.injected = p.manager.Safe(&own)
	}
	if !slices.Equal(before, p.manager.Conditions()) {
		k.node.changed()
	}
	p.busy = true
	if over := p.overLimits(); len(over) > 0 {
		p.evictAll(over, 0)
		return
	}
	if len(active) == 0 {
		p.rest()
		return
	}
	t := active[0]
	p.recordShortage(t)
	k.record(k.nodeRef, corev1.EventTypeWarning, "EvictionThresholdMet", "Attempting to reclaim "+string(t.Signal.Resource()))
	if !t.Signal.OfDisk() {
		p.evictOne(t, &seen)
		return
	}
	k.deleteUnusedContainers(func() {
		k.images.deleteUnused(math.MaxInt64, func(int64) {
			if left := k.observe(k.runtime.LoadAt(k.now())); p.manager.Resolved(&left) {
				p.rest()
				return
			}
			p.evictOne(t, &seen)
		})
	})
}

// PressureIsInjected reports whether a fault has caused the node's last shortage of memory or disk space.
func (n *Node) PressureIsInjected() bool { return n.current != nil && n.current.pressure.injected }

// MemoryBeforeEviction returns how many bytes the node's containers can use together before a soft or hard threshold is met.
func (n *Node) MemoryBeforeEviction() int64 {
	k := n.current
	if k == nil {
		return math.MaxInt64
	}
	memory := k.capacityOf(corev1.ResourceMemory)
	return memory.total - memory.reserved - k.pressure.manager.Least(eviction.MemoryAvailable, memory.total)
}

// rest waits for the next check.
func (p *pressure) rest() {
	p.busy, p.base = false, p.kubelet.now()
	p.plan()
}

// again checks the node as soon as the evicted pods have been cleaned up, or after 30 s. It looks every second.
func (p *pressure) again(evicted []*worker) {
	k, deadline := p.kubelet, p.kubelet.now().Add(podCleanupTimeout)
	var look func()
	look = func() {
		if k.now() < deadline && slices.ContainsFunc(evicted, func(w *worker) bool { return !w.finished }) {
			k.process.For(pressureWait).After(podCleanupPeriod, look)
			return
		}
		p.check()
	}
	k.process.For(pressureWait).After(podCleanupPeriod, look)
}

// refuse rejects a pod that the node accepts only when it is not under pressure.
func (p *pressure) refuse(pod *corev1.Pod) *rejection {
	if podstatus.IsCritical(pod) {
		return nil
	}
	if message := eviction.Refuse(pod, podstatus.QOS(pod), p.manager.Conditions()); message != "" {
		return &rejection{eviction.Reason, message}
	}
	return nil
}

// loadChanged is called when containers have started or ended, or when an image was pulled or deleted.
func (k *Kubelet) loadChanged() {
	k.pressure.plan()
	k.images.plan()
}

// dependOn records that something depends on how much the pod's containers use.
func (k *Kubelet) dependOn(w *worker, r corev1.ResourceName) {
	for i := range w.pod.Spec.Containers {
		k.runtime.Catalogue().DependOn(w.pod.Spec.Containers[i].Image, r)
	}
}

// evictOne evicts the first pod in the order for a threshold that is not critical.
func (p *pressure) evictOne(t *eviction.Threshold, seen *eviction.Observations) {
	k := p.kubelet
	workers := k.activeWorkers()
	candidates := make([]eviction.Candidate, len(workers))
	for i, w := range workers {
		candidates[i] = eviction.Candidate{Pod: w.pod, Stats: w.stats(k.now())}
		k.dependOn(w, t.Signal.Resource())
	}
	eviction.Rank(candidates, t.Signal, k.minor())
	if p.reckless {
		slices.Reverse(candidates)
	}
	for i := range candidates {
		c := &candidates[i]
		if podstatus.IsCritical(c.Pod) {
			continue
		}
		grace := int64(immediateGrace)
		if !t.Hard() {
			grace = min(p.soft, api.Deref(c.Pod.Spec.TerminationGracePeriodSeconds, p.soft))
		}
		message, annotations := eviction.Message(t, seen[t.Signal], c)
		if k.config.OnEviction != nil {
			k.config.OnEviction(c.Pod, t.Signal.Resource(), podsOf(workers))
		}
		w := k.workers[c.Pod.UID]
		w.evict(grace, message, annotations, true, func() { p.again([]*worker{w}) })
		return
	}
	p.rest()
}

func podsOf(workers []*worker) []*corev1.Pod {
	pods := make([]*corev1.Pod, len(workers))
	for i, w := range workers {
		pods[i] = w.pod
	}
	return pods
}

// overLimits returns the pods that use more local storage than they may.
func (p *pressure) overLimits() []*worker {
	k := p.kubelet
	if !k.runtime.Writes() {
		return nil
	}
	return slices.DeleteFunc(k.activeWorkers(), func(w *worker) bool { return podstatus.IsCritical(w.pod) || w.overLimit(k.now()) == "" })
}

// evictAll evicts pods that exceed limits, one after another.
func (p *pressure) evictAll(over []*worker, i int) {
	if i == len(over) {
		p.again(over)
		return
	}
	w := over[i]
	w.evict(immediateGrace, w.overLimit(p.kubelet.now()), nil, false, func() { p.evictAll(over, i+1) })
}

// evict terminates the pod with the reason Evicted. disrupts adds the condition DisruptionTarget.
func (w *worker) evict(grace int64, message string, annotations map[string]string, disrupts bool, done func()) {
	k := w.kubelet
	evicted.Reach(k.process)
	w.recordEviction(message, disrupts)
	k.recordAnnotated(w.pod, annotations, corev1.EventTypeWarning, eviction.Reason, message)
	k.killNow(w, killRequest{grace: grace, evicts: true, change: func(s *corev1.PodStatus) {
		s.Phase, s.Reason, s.Message = corev1.PodFailed, eviction.Reason, message
		if disrupts {
			podstatus.Disrupt(w.pod, s, message)
		}
	}}, done)
}

// overLimit returns the message for a pod that will use more local storage than it may.
func (w *worker) overLimit(at sim.Monotonic) string {
	return eviction.OverLimit(w.pod, w.stats(at), w.kubelet.minor())
}

// activeWorkers returns the workers of pods that may have running containers, sorted by UID.
func (k *Kubelet) activeWorkers() []*worker {
	return slices.DeleteFunc(k.orderedWorkers(), func(w *worker) bool { return w.terminated })
}

// stats returns what the pod's running containers use now or at a later time.
func (w *worker) stats(at sim.Monotonic) *eviction.Stats {
	s := &eviction.Stats{}
	for _, c := range w.kubelet.runtime.UsageAt(w.uid, at) {
		if !c.Running {
			continue
		}
		s.Containers = append(s.Containers, eviction.ContainerStats{
			Name: c.Name, MemoryBytes: c.MemoryBytes, RootfsBytes: c.WritableLayerBytes, LogBytes: c.LogBytes, Inodes: c.Files, Processes: c.Processes,
		})
		for _, v := range c.Volumes {
			s.Volumes = append(s.Volumes, eviction.VolumeStats{Name: v.Name, Bytes: v.Bytes})
		}
	}
	for _, v := range w.kubelet.runtime.VolumesOf(w.uid) {
		if i := slices.IndexFunc(s.Volumes, func(described eviction.VolumeStats) bool { return described.Name == v.Name }); i >= 0 {
			s.Volumes[i].Bytes += v.Bytes
		} else {
			s.Volumes = append(s.Volumes, eviction.VolumeStats{Name: v.Name, Bytes: v.Bytes})
		}
	}
	return s
}

// Limits of a Linux machine that follow from its size.
const (
	bytesPerInode = 16 << 10  // inode_ratio of mke2fs
	bytesPerPID   = 128 << 10 // kernel.threads-max: threads may use an eighth of the memory, with stacks of 16 KiB
	maxPID        = 4 << 20   // kernel.pid_max
)

// observe returns what is available with a load. The node's own processes use exactly what is reserved for them. Nodes without a
// capacity are never short of the resource.
func (k *Kubelet) observe(l runtime.Load) eviction.Observations {
	memory, disk := k.capacityOf(corev1.ResourceMemory), k.capacityOf(corev1.ResourceEphemeralStorage)
	space := eviction.Observation{Available: max(disk.total-disk.reserved-l.DiskBytes, 0), Capacity: disk.total}
	inodes, pids := disk.total/bytesPerInode, min(memory.total/bytesPerPID, maxPID)
	files := eviction.Observation{Available: max(inodes-l.Files, 0), Capacity: inodes}
	return eviction.Observations{
		eviction.MemoryAvailable: {Available: max(memory.total-memory.reserved-l.MemoryBytes, 0), Capacity: memory.total},
		eviction.NodeFsAvailable: space, eviction.ImageFsAvailable: space, eviction.NodeFsInodesFree: files, eviction.ImageFsInodesFree: files,
		eviction.PIDAvailable: {Available: max(pids-l.Processes, 0), Capacity: pids},
	}
}

// offer is the capacity of a resource, and the part that is reserved for the node's own processes.
type offer struct{ total, reserved int64 }

func (k *Kubelet) capacityOf(r corev1.ResourceName) offer {
	total, reserved := k.config.Capacity[r], k.settings.reserved(r)
	if total.IsZero() {
		return offer{total: math.MaxInt64 / 2}
	}
	return offer{total.Value(), reserved.Value()}
}
