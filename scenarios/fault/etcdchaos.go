package fault

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/host"
)

const etcdChaosExample = `
apiVersion: fauxkube.dev/v1alpha1
kind: EtcdChaos
metadata: {name: slow-leader}
spec: {action: slow-fsync, mode: all, delay: 50ms, duration: 2m}
`

// defaultSlowFsync is the default delay of slow-fsync: ten times the p99 that etcd recommends.
const defaultSlowFsync = 100 * time.Millisecond

// EtcdChaos acts on members of the store, their disks and their clocks.
type EtcdChaos struct {
	Action   string          `json:"action"`
	Mode     string          `json:"mode,omitempty" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value    string          `json:"value,omitempty"`
	Selector Selector        `json:"selector,omitempty"`
	Duration format.Duration `json:"duration,omitempty"`
	// Delay is added to every sync by slow-fsync.
	Delay format.Duration `json:"delay,omitempty"`
	// DriftPPM is how much too fast the clock runs under clock-skew, in parts per million.
	DriftPPM int `json:"driftPPM,omitempty" jsonschema:"minimum=-100000,maximum=100000"`

	choice choice
}

func parseEtcdChaos(d *document) (Spec, error) {
	e := &EtcdChaos{}
	if err := d.decode(e); err != nil {
		return nil, err
	}
	switch {
	case e.Selector.namesPods():
		return nil, d.fail("spec.selector", "selects pods: members are selected by nodes and nodeSelectors of their hosts")
	case wholeStore[e.Action] && (e.Mode != "" || !e.Selector.empty()):
		return nil, d.fail("spec.action", "%s always affects %s: remove selector and mode", e.Action, map[string]string{"leader-kill": "the leader", "compact": "the whole store"}[e.Action])
	case e.Action == "disk-stall" && e.Duration == 0:
		return nil, d.fail("spec.action", "disk-stall requires spec.duration")
	case IsPermanent(e.Action) && e.Duration != 0:
		return nil, d.fail("spec.duration", "%s cannot be undone", e.Action)
	case e.Action != "slow-fsync" && e.Delay != 0:
		return nil, d.fail("spec.delay", "only valid with action slow-fsync")
	case (e.Action == "clock-skew") != (e.DriftPPM != 0):
		return nil, d.fail("spec.driftPPM", "is required for clock-skew and not allowed otherwise")
	}
	var err error
	e.choice, err = d.parseChoice("spec.mode", e.Mode, e.Value)
	return e, err
}

// wholeStore lists the actions without a selector.
var wholeStore = map[string]bool{"leader-kill": true, "compact": true}

func (e *EtcdChaos) inject(i *injection) error {
	members := i.Cluster.EtcdProcesses()
	switch e.Action {
	case "leader-kill":
		leader, err := i.awaitLeader("etcd", i.Cluster.EtcdLeader)
		if err != nil {
			return err
		}
		i.process(members[leader], e.Action)
		return nil
	case "compact":
		return i.compact()
	case "kill", "pause":
		return i.processes("member of the store", members, &e.Selector, e.choice, e.Action)
	}
	byHost := map[string]int{}
	var hosts []string
	for index, p := range members {
		if name := p.Machine().Name(); e.Selector.empty() || e.Selector.matchesNode(i.World, name) {
			byHost[name] = index
			hosts = append(hosts, name)
		}
	}
	chosen, err := i.choose(e.choice, "member of the store", &e.Selector, hosts)
	if err != nil {
		return err
	}
	for _, name := range chosen {
		if err := e.act(i, members[byHost[name]], byHost[name]); err != nil {
			return err
		}
	}
	return nil
}

// act applies the action to one member.
func (e *EtcdChaos) act(i *injection, p *host.Process, index int) error {
	if e.Action == "member-replace" {
		if err := i.Cluster.ReplaceMember(i.task, index); err != nil {
			return err
		}
		i.breakages().renew(ofProcess(p, off))
		i.hit("member on "+p.Machine().Name()+" replaced", atOnce, nil)
		return nil
	}
	if e.Action == "blackhole-until-snapshot" {
		i.cutOff(p, index)
		return nil
	}
	diskActions[e.Action](e, i, p)
	return nil
}
