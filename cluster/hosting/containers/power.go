package containers

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
	"github.com/fauxkube/fauxkube/sim/disk"
	"github.com/fauxkube/fauxkube/sim/host"
)

// programVolume is a writable volume that a built program has mounted.
type programVolume struct {
	name  string
	files *volumes.Volume
	// disk is its own for a claim, and otherwise that of the node.
	disk              *disk.Disk
	claimed, inMemory bool
	// users are the starts since it was mounted.
	users []*realController
}

// unmountIfUnused syncs a claim whose pods have ended, because the kubelet has unmounted it.
func (v *programVolume) unmountIfUnused() {
	if v.claimed && !slices.ContainsFunc(v.users, (*realController).holdsVolumes) {
		v.files.Sync()
		v.users = nil
	}
}

func (k *realController) holdsVolumes() bool {
	pod, _ := k.spec()
	return k.Running || pod != nil && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}

// pageCache has the volumes whose unsynced data is in the memory of a machine. It is a host.Observer.
type pageCache struct {
	runner  *Runner
	volumes []*programVolume
}

// pageCacheOf begins to observe a machine at the first call.
func (run *Runner) pageCacheOf(m *host.Machine) *pageCache {
	return run.cluster.Simulation.Attach("containers.pageCache/"+m.Name(), func() any {
		p := &pageCache{runner: run}
		m.Observe(p)
		m.OnUnmount(p.sync)
		m.Disk().OnFull(func() { run.followSpace() })
		return p
	}).(*pageCache)
}

// programVolumesOf begins to follow the sizes of claims at the first call.
func (run *Runner) programVolumesOf() map[volumeKey]*programVolume {
	return run.cluster.Simulation.Attach("containers.programVolumes", func() any {
		run.cluster.OnChange(func(r *api.Resource, _ string, _, _ api.Object) {
			if r == api.PersistentVolumeClaims {
				run.followSpace()
			}
		})
		return map[volumeKey]*programVolume{}
	}).(map[volumeKey]*programVolume)
}

func (p *pageCache) sync() {
	for _, v := range p.volumes {
		v.files.Sync()
	}
}

// MachineDown applies the loss of power.
func (p *pageCache) MachineDown(m *host.Machine) {
	isHere := func(k *realController) bool { return k.process.Machine() == m }
	for _, v := range p.volumes {
		v.unmountIfUnused()
		if !slices.ContainsFunc(v.users, isHere) {
			continue
		}
		last := v.users[len(v.users)-1]
		v.users = slices.DeleteFunc(v.users, isHere)
		switch {
		case v.inMemory:
			v.files = volumes.New(v.name)
			last.notePowerLoss(v, nil)
		case len(v.users) > 0: // What other machines have written must not be lost.
			v.files.Sync()
		default:
			if p.runner.processes.keepsWrites {
				v.files.Sync()
			}
			last.notePowerLoss(v, v.files.LosePower(v.disk, p.runner.cluster.Simulation.Now()))
		}
	}
	p.volumes = nil
}

func (*pageCache) MachineUp(*host.Machine)      {}
func (*pageCache) ProcessDown(*host.Process)    {}
func (*pageCache) ProcessPaused(*host.Process)  {}
func (*pageCache) ProcessResumed(*host.Process) {}
