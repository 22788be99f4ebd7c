package fault

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/host"
)

const timeChaosExample = `
apiVersion: chaos-mesh.org/v1alpha1
kind: TimeChaos
metadata: {name: yesterday, namespace: kube-system}
spec: {timeOffset: -24h, mode: one, duration: 5m, selector: {labelSelectors: {component: kube-controller-manager}}}
`

// TimeChaos lets the wall clock of programs jump, or that of whole machines if the selector is only about nodes.
type TimeChaos struct {
	Mode     string          `json:"mode" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value    string          `json:"value,omitempty"`
	Selector Selector        `json:"selector"`
	Duration format.Duration `json:"duration,omitempty"`
	// TimeOffset is how far the clock jumps ahead, such as -1h30m.
	TimeOffset     string   `json:"timeOffset"`
	ClockIDs       []string `json:"clockIds,omitempty"`
	ContainerNames []string `json:"containerNames,omitempty"`

	choice choice
	offset time.Duration
}

func parseTimeChaos(d *document) (Spec, error) {
	c := &TimeChaos{}
	if err := d.decode(c); err != nil {
		return nil, err
	}
	var err error
	if c.offset, err = time.ParseDuration(c.TimeOffset); err != nil || c.offset == 0 || c.offset.Abs() > time.Duration(format.MaxDuration) {
		return nil, d.fail("spec.timeOffset", "%q: want a duration other than 0 of at most a year, such as -10m", c.TimeOffset)
	}
	for _, id := range c.ClockIDs {
		if id != "CLOCK_REALTIME" {
			return nil, d.fail("spec.clockIds", "%s is not simulated: want CLOCK_REALTIME", id)
		}
	}
	if c.choice, err = d.parseChoice("spec.mode", c.Mode, c.Value); err != nil {
		return nil, err
	}
	c.Selector.noteMachines(d, "spec.selector")
	return c, c.Selector.check(d, "spec.selector")
}

func (c *TimeChaos) inject(i *injection) error {
	if !c.Selector.namesPods() {
		return c.injectMachines(i)
	}
	pods, err := i.pods(&c.Selector, c.choice)
	if err != nil {
		return err
	}
	processes := make([]*host.Process, len(pods))
	for n, pod := range pods { // Refuse all of them before the first is changed.
		if processes[n], err = c.process(i, pod); err != nil {
			return err
		}
	}
	for _, p := range processes {
		incarnation, agree := p.Incarnation(), i.Cluster.ClockOff()
		p.SkewWall(c.offset)
		i.hit(fmt.Sprintf("clock of %s is %v off", p.Name(), c.offset), atOnce, func() {
			agree()
			if p.Incarnation() == incarnation {
				p.SkewWall(-c.offset)
			}
		})
	}
	return nil
}

func (c *TimeChaos) process(i *injection, pod *corev1.Pod) (*host.Process, error) {
	p := i.staticProcess(pod)
	switch {
	case i.Cluster.Containers().RunsController(pod):
		return nil, fmt.Errorf("pod %s runs a real program, whose clock cannot jump: select pods of the control plane, or other nodes",
			api.KeyOf(pod))
	case p == nil:
		return nil, fmt.Errorf("the programs of pod %s read no clock in the simulation: select pods of the control plane, or nodes", api.KeyOf(pod))
	case i.Cluster.Containers().Program(p.Program()) != nil:
		return nil, cluster.OnlyModel("a jump of the clock", i.Cluster.Containers().Program(p.Program()).Component)
	case p.Program() == "etcd":
		return nil, fmt.Errorf("etcd in pod %s does not depend on the time of day: use EtcdChaos with clock-skew", api.KeyOf(pod))
	case !p.IsUp():
		return nil, fmt.Errorf("%s is not running", p.Name())
	case len(c.ContainerNames) > 0 && !slices.Contains(c.ContainerNames, p.Program()):
		return nil, fmt.Errorf("pod %s has no container %v: want %s", api.KeyOf(pod), c.ContainerNames, p.Program())
	}
	return p, nil
}

// staticProcess returns the process that a pod of the control plane stands for; nil for other pods.
func (i *injection) staticProcess(pod *corev1.Pod) *host.Process {
	m := i.machine(pod.Spec.NodeName)
	if m == nil || pod.Annotations[corev1.MirrorPodAnnotationKey] == "" {
		return nil
	}
	return m.Process(pod.Spec.Containers[0].Name)
}

func (c *TimeChaos) injectMachines(i *injection) error {
	names, err := i.machines(&c.Selector, c.choice)
	if err != nil {
		return err
	}
	for _, name := range names {
		m, err := i.realMachine(name)
		if err != nil {
			return err
		}
		agree := i.Cluster.ClockOff()
		m.Clock().Step(c.offset)
		i.hit(fmt.Sprintf("clock of node %s is %v off", name, c.offset), atOnce, func() {
			m.Clock().Step(-c.offset)
			agree()
		})
	}
	return nil
}
