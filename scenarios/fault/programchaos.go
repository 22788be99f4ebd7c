package fault

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

const programChaosExample = `
apiVersion: fauxkube.dev/v1alpha1
kind: ProgramChaos
metadata: {name: dark-at-a-sync}
spec: {action: power-loss, mode: all, selector: {labelSelectors: {app: db}}, duration: 10s, at: {moment: during-sync, count: 3}}
`

// The actions of ProgramChaos.
const (
	ProgramPause     = "pause"      // the process stands still for the duration
	ProgramKill      = "kill"       // the container gets SIGKILL
	ProgramPowerLoss = "power-loss" // the pod's node loses power, and boots after the duration
	ProgramFailpoint = "failpoint"  // a site of pingcap/failpoint follows the terms for the duration
)

// ProgramChaos hits the programs from fauxkube build in some pods. Pods without such a program are never selected.
type ProgramChaos struct {
	Action   string   `json:"action"`
	Mode     string   `json:"mode,omitempty" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value    string   `json:"value,omitempty"`
	Selector Selector `json:"selector,omitempty"`
	// ContainerNames are by default all containers with a built program.
	ContainerNames []string `json:"containerNames,omitempty"`
	// Duration counts from the moment at which the fault hits. All actions but kill require it.
	Duration format.Duration `json:"duration,omitempty"`
	// At makes pause, kill and power-loss wait for an operation on a volume.
	At *Trigger `json:"at,omitempty"`
	// Failpoint is the name of a site, with or without the path of its package. The selected programs share the counts of Terms.
	Failpoint string `json:"failpoint,omitempty"`
	Terms     string `json:"terms,omitempty"`

	choice choice
}

func parseProgramChaos(d *document) (Spec, error) {
	c := &ProgramChaos{}
	if err := d.decode(c); err != nil {
		return nil, err
	}
	switch {
	case c.Action == ProgramKill && c.Duration != 0:
		return nil, d.fail("spec.duration", "not valid with kill: the kubelet decides when the container starts again")
	case c.Action != ProgramKill && c.Duration <= 0:
		return nil, d.fail("spec.action", "%s requires spec.duration", c.Action)
	}
	if err := c.checkFailpoint(d); err != nil {
		return nil, err
	}
	if err := c.At.check(d); err != nil {
		return nil, err
	}
	var err error
	if c.choice, err = d.parseChoice("spec.mode", c.Mode, c.Value); err != nil {
		return nil, err
	}
	return c, c.Selector.check(d, "spec.selector")
}

func (c *ProgramChaos) checkFailpoint(d *document) error {
	switch arms := c.Action == ProgramFailpoint; {
	case !arms && c.Failpoint != "":
		return d.fail("spec.failpoint", "only valid with action failpoint")
	case !arms && c.Terms != "":
		return d.fail("spec.terms", "only valid with action failpoint")
	case !arms:
		return nil
	case c.At != nil:
		return d.fail("spec.at", "not valid with action failpoint")
	case c.Failpoint == "" || c.Terms == "":
		return d.fail("spec.action", "failpoint requires spec.failpoint and spec.terms")
	}
	if err := containers.CheckProgramTerms(c.Terms); err != nil {
		return d.fail("spec.terms", "%v", err)
	}
	return nil
}

func (c *ProgramChaos) inject(i *injection) error {
	programs, err := c.choose(i)
	switch {
	case err != nil:
		return err
	case c.Action == ProgramFailpoint:
		return c.armFailpoint(i, programs)
	case c.At != nil:
		c.await(i, programs)
	default:
		c.strike(i, programs)
	}
	return nil
}

func (c *ProgramChaos) choose(i *injection) (containers.ProgramSelection, error) {
	isMeant := func(n corev1.Container) bool {
		return i.Cluster.Containers().HasProgram(n.Image) && (len(c.ContainerNames) == 0 || slices.Contains(c.ContainerNames, n.Name))
	}
	var pods []*corev1.Pod
	for _, pod := range c.Selector.pods(i.World, i.namespace) {
		if slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), isMeant) {
			pods = append(pods, pod)
		}
	}
	what := "pod with a program from fauxkube build"
	if len(c.ContainerNames) > 0 {
		what += " in one of the containerNames"
	}
	victims, err := i.choosePods(c.choice, what, &c.Selector, pods)
	var chosen []string
	for _, pod := range victims {
		chosen = append(chosen, api.KeyOf(pod))
		i.done.Objects = append(i.done.Objects, refs.To(api.Pods, api.KeyOf(pod)))
	}
	return containers.ProgramSelection{Pods: chosen, Containers: c.ContainerNames}, err
}

func (c *ProgramChaos) strike(i *injection, programs containers.ProgramSelection) {
	if c.Action == ProgramPowerLoss {
		i.cutPower(programs.Pods)
		return
	}
	running := i.Cluster.Containers().RunningPrograms(programs)
	if len(running) == 0 {
		i.hit("no selected program runs", idle("no selected program was running"), nil)
	}
	for _, p := range running {
		if c.Action == ProgramPause {
			i.hit(p.String()+" paused", atOnce, p.Pause())
			continue
		}
		p.Kill()
		i.hit(p.String()+" killed", atOnce, nil)
	}
}

// cutPower crashes the nodes that some pods are on now. These nodes become the fault's objects.
func (i *injection) cutPower(pods []string) {
	var nodes []string
	for _, key := range pods {
		stored, _ := i.Cluster.Store().Get(api.Pods, key)
		pod, exists := stored.(*corev1.Pod)
		if !exists {
			continue
		}
		if m := i.machine(pod.Spec.NodeName); m != nil && (m.Up() || i.breakages().has(ofMachine(m, off))) {
			nodes = append(nodes, pod.Spec.NodeName)
		}
	}
	if len(nodes) == 0 {
		i.hit("no selected pod is on a running node", idle("no selected pod was on a running node"), nil)
		return
	}
	slices.Sort(nodes)
	i.markMachines(nodes)
	i.done.Objects = nil
	for _, name := range slices.Compact(nodes) {
		i.done.Objects = append(i.done.Objects, refs.To(api.Nodes, name))
		(&NodeChaos{Action: "crash"}).crash(i, name)
	}
}

func (c *ProgramChaos) armFailpoint(i *injection, programs containers.ProgramSelection) error {
	f := &containers.FailpointFault{Programs: programs, Name: c.Failpoint, Terms: c.Terms, Seed: i.draws.key}
	f.OnFire = func(pod string, crashes bool) {
		if f.Fired == 1 || crashes {
			i.acts()(&i.done)
		}
		if f.Fired <= notedFirings {
			i.run().Note(fmt.Sprintf("failpoint %s fired in pod %s", c.Failpoint, pod))
		}
	}
	if err := f.Arm(i.Cluster.Containers()); err != nil {
		return invalidError{err}
	}
	i.actsLater = true
	firedInFront := i.joinArmings(c.Terms, func() int { return f.Fired })
	hasFired := func() bool { return f.Fired > 0 || firedInFront() }
	fired := func() string {
		return waitsFor(hasFired, "failpoint %s never fired (times reached: %d)", c.Failpoint, f.Reached)()
	}
	i.hit(fmt.Sprintf("failpoint %s armed with %s", c.Failpoint, c.Terms), fired, func() {
		f.Lift()
		if err := f.Check(); err != nil { // The programs may have started since.
			i.run().Fail(invalidError{err})
		}
	})
	return nil
}
