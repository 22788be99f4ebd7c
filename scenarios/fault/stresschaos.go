package fault

import (
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const stressChaosExample = `
apiVersion: chaos-mesh.org/v1alpha1
kind: StressChaos
metadata: {name: leak, namespace: shop}
spec: {mode: one, duration: 1m, selector: {labelSelectors: {app: web}}, stressors: {memory: {workers: 1, size: 512MiB}}}
`

// StressChaos lets containers use more CPU time and memory, up to their limits. It ends when the container does.
type StressChaos struct {
	Mode           string          `json:"mode" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value          string          `json:"value,omitempty"`
	Selector       Selector        `json:"selector"`
	Duration       format.Duration `json:"duration,omitempty"`
	ContainerNames []string        `json:"containerNames,omitempty"`
	Stressors      Stressors       `json:"stressors"`

	choice choice
	// memory is what the workers fill together: bytes, or a part of the node's memory.
	memory, memoryPercent int64
	cpuMilli              int64
	timeout, growth       time.Duration
}

// Stressors are the programs that use CPU time and memory.
type Stressors struct {
	CPU    *CPUStressor    `json:"cpu,omitempty"`
	Memory *MemoryStressor `json:"memory,omitempty"`
}

// CPUStressor keeps a number of threads busy for a percentage of the time, 100 if there is none.
type CPUStressor struct {
	Workers int      `json:"workers" jsonschema:"minimum=0,maximum=8192"`
	Load    *int     `json:"load,omitempty"`
	Options []string `json:"options,omitempty"`
}

// MemoryStressor fills memory, such as 256MB or 50%.
type MemoryStressor struct {
	Workers     int      `json:"workers" jsonschema:"minimum=0,maximum=8192"`
	Size        string   `json:"size,omitempty"`
	OOMScoreAdj int      `json:"oomScoreAdj,omitempty" jsonschema:"minimum=-1000,maximum=1000"`
	Options     []string `json:"options,omitempty"`
}

func parseStressChaos(d *document) (Spec, error) {
	c := &StressChaos{}
	if !isEmpty(d.node("stressngStressors")) {
		return nil, d.fail("spec.stressngStressors", "is not simulated, and Chaos Mesh starts no stressor at all if it is set: want stressors")
	}
	d.drop("stressngStressors")
	if err := d.decode(c); err != nil {
		return nil, err
	}
	if cpu := c.Stressors.CPU; cpu != nil {
		if err := c.parseCPU(d, cpu); err != nil {
			return nil, err
		}
	}
	if m := c.Stressors.Memory; m != nil && m.Workers > 0 {
		if err := c.parseMemory(d, m); err != nil {
			return nil, err
		}
	} else if c.cpuMilli == 0 {
		return nil, d.fail("spec.stressors", "changes nothing: want cpu or memory with one worker or more")
	}
	var err error
	if c.choice, err = d.parseChoice("spec.mode", c.Mode, c.Value); err != nil {
		return nil, err
	}
	return c, c.Selector.check(d, "spec.selector")
}

func (c *StressChaos) inject(i *injection) error {
	pods, err := i.pods(&c.Selector, c.choice)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		for _, name := range i.containers(pod, c.ContainerNames) {
			if err := c.stress(i, pod, name); err != nil {
				return fmt.Errorf("container %s of pod %s: %w", name, api.KeyOf(pod), err)
			}
		}
	}
	if len(i.done.Victims) == 0 {
		return noContainer(c.ContainerNames)
	}
	return nil
}

func (c *StressChaos) stress(i *injection, pod *corev1.Pod, container string) error {
	h := i.Cluster.PodHost(pod.Spec.NodeName)
	switch {
	case pod.Spec.NodeName == "":
		i.spare(pod)
		return nil
	case h == nil:
		return errors.New("KWOK simulates its node, where containers use nothing: select nodes with a kubelet")
	case i.staticProcess(pod) != nil || h.Runtime.HasProgram(pod.UID):
		return errors.New("its program is simulated, and would not notice: use NodeChaos with slow")
	}
	s := runtime.Stress{CPUMilli: c.cpuMilli, MemoryBytes: c.memory, Growth: c.growth}
	if c.memory+c.memoryPercent > 0 {
		s.OOMScoreAdj = c.Stressors.Memory.OOMScoreAdj
	}
	if c.memoryPercent > 0 {
		o, _ := i.Cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
		s.MemoryBytes = o.(*corev1.Node).Status.Capacity.Memory().Value() / 100 * c.memoryPercent
	}
	end, err := h.Runtime.Stress(pod.UID, container, s)
	if errors.Is(err, runtime.ErrNotDescribed) {
		return fmt.Errorf("%w, so that nobody knows what more would do: add its image with usage to spec.cluster.images, or describe it with cpuTime in spec.cluster.applications", err)
	}
	if err != nil { // The container does not run.
		i.spare(pod)
		return nil
	}
	ended := false
	once := func() {
		if !ended {
			ended = true
			end()
		}
	}
	if c.timeout > 0 {
		i.Simulation.World().After(c.timeout, once)
	}
	i.hit(fmt.Sprintf("container %s of pod %s uses %s more", container, api.KeyOf(pod), amounts(s)), atOnce, once)
	return nil
}

func amounts(s runtime.Stress) string {
	var parts []string
	if s.CPUMilli > 0 {
		parts = append(parts, fmt.Sprintf("%dm CPU", s.CPUMilli))
	}
	if s.MemoryBytes > 0 {
		parts = append(parts, fmt.Sprintf("%d MiB", s.MemoryBytes>>20))
	}
	return strings.Join(parts, " and ")
}
