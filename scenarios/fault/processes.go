package fault

import (
	"slices"

	"github.com/fauxkube/fauxkube/sim/host"
)

// process stops, pauses or restarts a process.
func (i *injection) process(p *host.Process, action string) {
	name := p.Machine().Name() + "/" + p.Program()
	i.done.harm.Processes = append(i.done.harm.Processes, p)
	switch action {
	case "kill", "leader-kill", "kubelet-stop":
		i.hit(name+" killed", atOnce, i.keep(ofProcess(p, off), &hold{}, setKilled(p)))
	case "pause":
		i.hit(name+" paused", atOnce, i.keep(ofProcess(p, frozen), &hold{}, whether(func(paused bool) {
			if paused {
				p.Pause()
			} else {
				p.Resume()
			}
		})))
	case "restart":
		i.restart(p)
		i.hit(name+" restarted", atOnce, nil)
	default:
		panic("fault: no way to do this to a process: " + action)
	}
}

func setKilled(p *host.Process) setter {
	return whether(func(killed bool) {
		if killed {
			p.Kill()
		} else if !p.IsUp() && p.Machine().Up() {
			p.Start()
		}
	})
}

func (i *injection) restart(p *host.Process) {
	i.breakages().cycle(ofProcess(p, off), setKilled(p), restartDelay, p.Restart, p.IsUp)
}

// isKeptDown reports whether a process will run again when the faults on it and on its machine have ended.
func (i *injection) isKeptDown(p *host.Process) bool {
	return i.breakages().has(ofProcess(p, off)) || i.breakages().has(ofMachine(p.Machine(), off))
}

// chooseHosts is choose for the hosts of processes. Those whose processes a fault keeps down are picked only after all others.
func (i *injection) chooseHosts(c choice, what string, s *Selector, up, down []string) ([]string, error) {
	all, err := i.choose(c, what, s, slices.Concat(up, down))
	chosen := choice{"fixed", len(all)}.of(up, i.draws)
	chosen = append(chosen, choice{"fixed", len(all) - len(chosen)}.of(down, i.draws)...)
	slices.Sort(chosen)
	return chosen, err
}
