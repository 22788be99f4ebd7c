package fault

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/network"
)

const networkChaosExample = `
apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: {name: slow-database, namespace: shop}
spec:
  action: delay
  mode: all
  direction: both
  duration: 60s
  delay: {latency: 90ms, jitter: 10ms}
  selector: {labelSelectors: {app: web}}
  target: {mode: all, selector: {labelSelectors: {app: db}}}
`

// NetworkChaos acts on the traffic between what the selector picks and the target, or everything else if there is no target. Pods
// with hostNetwork stand for their machines.
type NetworkChaos struct {
	Action          string          `json:"action"`
	Mode            string          `json:"mode" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value           string          `json:"value,omitempty"`
	Selector        Selector        `json:"selector"`
	Duration        format.Duration `json:"duration,omitempty"`
	Direction       string          `json:"direction,omitempty" jsonschema:"enum=to,enum=from,enum=both"`
	Target          *Target         `json:"target,omitempty"`
	ExternalTargets []string        `json:"externalTargets,omitempty"`
	Device          string          `json:"device,omitempty"`
	TargetDevice    string          `json:"targetDevice,omitempty"`
	Delay           *Delay          `json:"delay,omitempty"`
	Loss            *Share          `json:"loss,omitempty"`
	Duplicate       *Share          `json:"duplicate,omitempty"`
	Corrupt         *Share          `json:"corrupt,omitempty"`
	Bandwidth       *Bandwidth      `json:"bandwidth,omitempty"`
	Rate            *Rate           `json:"rate,omitempty"`

	choice, targetChoice choice
	effect               network.PathConfig
}

// Target selects the other end of the affected traffic.
type Target struct {
	Selector Selector `json:"selector"`
	Mode     string   `json:"mode" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value    string   `json:"value,omitempty"`
}

func parseNetworkChaos(d *document) (Spec, error) {
	n := &NetworkChaos{}
	if err := d.decode(n); err != nil {
		return nil, err
	}
	if len(n.ExternalTargets) > 0 && n.Direction != "" && n.Direction != "to" && n.Action != "partition" {
		return nil, d.fail("spec.externalTargets", "with the action %s, they need the direction to", n.Action)
	}
	for _, device := range []struct{ field, name string }{{"spec.device", n.Device}, {"spec.targetDevice", n.TargetDevice}} {
		if name, _, _ := strings.Cut(device.name, "@"); name != "" && name != "eth0" { // ip link shows eth0@if7.
			return nil, d.fail(device.field, "%s: simulated pods and machines have a single network device, eth0", device.name)
		}
	}
	var err error
	if n.choice, err = d.parseChoice("spec.mode", n.Mode, n.Value); err != nil {
		return nil, err
	}
	if err := n.Selector.check(d, "spec.selector"); err != nil {
		return nil, err
	}
	n.Selector.noteMachines(d, "spec.selector")
	if n.Target == nil && n.Action != "partition" && n.Direction != "" && n.Direction != "to" && !n.Selector.hasPatterns() {
		d.rejected("spec.direction", "%s without a target, except for a partition; here the other end is everything else", n.Direction)
	}
	if n.Target != nil {
		n.Target.Selector.noteMachines(d, "spec.target.selector")
		if n.targetChoice, err = d.parseChoice("spec.target", n.Target.Mode, n.Target.Value); err != nil {
			return nil, err
		}
		if err := n.Target.Selector.check(d, "spec.target"); err != nil {
			return nil, err
		}
	}
	return n, n.parseEffect(d)
}

func (n *NetworkChaos) inject(i *injection) error {
	from, err := i.side(&n.Selector, n.choice)
	if err != nil {
		return err
	}
	if n.Selector.namesPods() && len(from.machines) > 0 {
		i.done.notes.add(codeRejected, "hostNetwork", "Chaos Mesh refuses pods with hostNetwork unless allowHostNetworkTesting is set; here their machines are affected")
	}
	var to *side // nil is everything.
	if n.Target != nil {
		if to, err = i.side(&n.Target.Selector, n.targetChoice); err != nil {
			return err
		}
	}
	if to, err = i.withExternal(to, n.ExternalTargets); err != nil {
		return err
	}
	direction := map[string]network.Direction{"": network.To, "to": network.To, "from": network.From, "both": network.Both}[n.Direction]
	what := fmt.Sprintf("%s between %s and %s", n.Action, from, to)
	switch direction {
	case network.To:
		i.done.direction = fmt.Sprintf("only traffic from %s", from)
	case network.From:
		i.done.direction = fmt.Sprintf("only traffic to %s", from)
	}
	if len(from.machines) > 0 && (to == nil || len(to.machines) > 0) {
		net := i.Cluster.Network()
		var others []string // None is everything.
		if to != nil {
			others = to.machines
		}
		var id network.FaultID
		if n.Action == "partition" {
			id = net.Partition(from.machines, others, direction)
		} else {
			id = net.Degrade(from.machines, others, direction, n.effect)
		}
		i.hit(what, waitsFor(func() bool { return net.Affected(id) }, "%s: nothing was sent there", what), func() { net.Heal(id) })
	}
	if len(from.pods) > 0 || to != nil && len(to.pods)+len(to.external) > 0 {
		return i.impair(n, from, to, direction, what)
	}
	return nil
}
