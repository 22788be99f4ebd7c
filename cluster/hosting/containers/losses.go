package containers

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
	"github.com/fauxkube/fauxkube/sim"
)

// PowerLoss is a loss of power that has hit a volume of a built program.
type PowerLoss struct {
	At sim.Time
	// Pod, as namespace/name, was the last to have the volume, at the path Mount.
	Node, Pod, Mount string
	// Lost has a sentence for each path that has changed. It is empty in a replay, which has no files.
	Lost []string
}

// PowerLosses lists them in their order.
func (run *Runner) PowerLosses() []PowerLoss { return slices.Clone(run.processes.powerLosses) }

// KeepUnsyncedWrites makes later losses of power leave all that built programs have written to disks. It is for experiments.
func (run *Runner) KeepUnsyncedWrites() { run.processes.keepsWrites = true }

// notePowerLoss is called for the last user of a volume.
func (k *realController) notePowerLoss(v *programVolume, losses []volumes.Loss) {
	all := &k.runner.processes.powerLosses
	for _, m := range k.disks.mounts {
		if m.volume != v {
			continue
		}
		p := PowerLoss{At: k.cluster.Simulation.Now(), Node: k.pod.Spec.NodeName, Pod: k.Pod, Mount: m.path}
		if v.inMemory {
			p.Lost = []string{m.path + " was in memory, and is empty"}
		}
		for _, l := range losses {
			if rest, inside := strings.CutPrefix(l.Path+"/", strings.TrimSuffix(m.subPath, "/")+"/"); inside {
				p.Lost = append(p.Lost, path.Join(m.path, rest)+" "+describeLoss(l))
			}
		}
		*all = append(*all, p)
	}
}

func describeLoss(l volumes.Loss) string {
	switch {
	case l.Kind == volumes.LostName:
		return "is gone, since its name was not synced"
	case l.Kind == volumes.LostRemoval:
		return "is back, since its removal or rename was not synced"
	case l.Kind == volumes.LostReplacement:
		return "is the earlier file again, since its replacement was not synced"
	case l.Before != l.After:
		return fmt.Sprintf("lost unsynced changes, and has %d bytes instead of %d", l.After, l.Before)
	}
	return fmt.Sprintf("lost unsynced writes in %d of its blocks of 4 KiB", l.Blocks)
}
