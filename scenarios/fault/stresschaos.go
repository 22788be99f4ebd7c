package fault

import (
	"errors"
	"fmt"
	"math"
	"strconv"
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
	timeout               time.Duration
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
	if err := d.decode(c); err != nil {
		return nil, err
	}
	if cpu := c.Stressors.CPU; cpu != nil {
		if err := c.parseCPU(d, cpu); err != nil {
			return nil, err
		}
	}
	if m := c.Stressors.Memory; m != nil && m.Workers > 0 {
		if len(m.Options) > 0 {
			return nil, d.fail("spec.stressors", "memory.options: %s is not simulated", strings.Join(m.Options, " "))
		}
		var ok bool
		if c.memory, c.memoryPercent, ok = parseSize(m.Size); !ok {
			return nil, d.fail("spec.stressors", "memory.size: %q is not a size: want 256MB, 1GiB or 50%%", m.Size)
		}
	}
	if c.cpuMilli+c.memory+c.memoryPercent == 0 {
		return nil, d.fail("spec.stressors", "changes nothing: want cpu or memory with one worker or more")
	}
	var err error
	if c.choice, err = d.parseChoice("spec.mode", c.Mode, c.Value); err != nil {
		return nil, err
	}
	return c, c.Selector.check(d, "spec.selector")
}

// parseCPU also understands the options of stress-ng that repeat the number of workers or limit the time.
func (c *StressChaos) parseCPU(d *document, cpu *CPUStressor) error {
	workers, load := cpu.Workers, 100
	if cpu.Load != nil {
		load = *cpu.Load
	}
	if load < 0 || load > 100 {
		return d.fail("spec.stressors", "cpu.load: %d is not a percentage from 0 to 100", load)
	}
	for _, option := range cpu.Options {
		words := strings.FieldsFunc(option, func(r rune) bool { return r == ' ' || r == '=' })
		n := 0
		if len(words) == 2 {
			n, _ = strconv.Atoi(words[1])
		}
		switch {
		case n > 0 && n <= 8192 && words[0] == "--cpu":
			workers = n
		case n > 0 && n <= math.MaxInt32 && words[0] == "--timeout":
			c.timeout = time.Duration(n) * time.Second
		default:
			return d.fail("spec.stressors", "cpu.options: %s is not simulated: want --cpu N or --timeout SECONDS", option)
		}
	}
	c.cpuMilli = int64(workers) * int64(load) * 10
	return nil
}

var sizeUnits = []struct {
	name  string
	bytes float64
}{{"KIB", 1 << 10}, {"MIB", 1 << 20}, {"GIB", 1 << 30}, {"TIB", 1 << 40}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"B", 1}, {"", 1}}

// parseSize parses a number of bytes or a percentage. Without a size, all memory is filled.
func parseSize(text string) (bytes, percent int64, ok bool) {
	if text == "" {
		return 0, 100, true
	}
	if number, is := strings.CutSuffix(text, "%"); is {
		n, err := strconv.ParseUint(number, 10, 8)
		return 0, int64(n), err == nil && n > 0 && n <= 100
	}
	for _, u := range sizeUnits {
		if number, is := strings.CutSuffix(strings.ToUpper(text), u.name); is {
			n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
			return int64(n * u.bytes), 0, err == nil && n > 0 && n*u.bytes < 1e15
		}
	}
	return 0, 0, false
}

func (c *StressChaos) inject(i *injection) error {
	pods, err := i.pods(&c.Selector, c.choice)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		names := c.ContainerNames
		if len(names) == 0 {
			names = []string{pod.Spec.Containers[0].Name} // As in Chaos Mesh.
		}
		for _, name := range names {
			if err := c.stress(i, pod, name); err != nil {
				return fmt.Errorf("container %s of pod %s: %w", name, api.KeyOf(pod), err)
			}
		}
	}
	return nil
}

func (c *StressChaos) stress(i *injection, pod *corev1.Pod, container string) error {
	h := i.Cluster.PodHost(pod.Spec.NodeName)
	switch {
	case h == nil:
		return errors.New("KWOK simulates its node, where containers use nothing: select nodes with a kubelet")
	case i.staticProcess(pod) != nil || h.Runtime.HasProgram(pod.UID):
		return errors.New("its program is simulated, and would not notice: use NodeChaos with slow")
	}
	s := runtime.Stress{CPUMilli: c.cpuMilli, MemoryBytes: c.memory}
	if c.memoryPercent > 0 {
		o, _ := i.Cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
		s.MemoryBytes = o.(*corev1.Node).Status.Capacity.Memory().Value() / 100 * c.memoryPercent
	}
	end, err := h.Runtime.Stress(pod.UID, container, s)
	if errors.Is(err, runtime.ErrNotDescribed) {
		return fmt.Errorf("%w, so that nobody knows what more would do: add its image with usage to spec.cluster.images, or describe it with cpuTime in spec.cluster.applications", err)
	}
	if err != nil {
		return err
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
