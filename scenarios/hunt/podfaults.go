package hunt

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// podFaultKinds are the faults that only requests notice. Each hits one pod, which counts like its node.
var podFaultKinds = []faultKind{
	{"pod partition", aNode, onApplication, 5 * second, 2 * minute, podPartition, nil},
	{"pod latency", aNode, onApplication, 10 * second, 2 * minute, podLatency, nil},
	{"DNS error", aNode, onApplication, 5 * second, 2 * minute, dnsChaos("error"), nil},
	{"CPU stress", aNode, onApplication, 10 * second, 2 * minute, cpuStress, nil},
	{"slow volume", aNode, onApplication, 10 * second, 2 * minute, files("latency"), nil},
}

func (f *drawnFault) workload() workload { return pick(f.draws, "workload", f.ground.workloads...) }

// pods selects the pods of the fault's workload.
func (f *drawnFault) pods() fault.Selector {
	w := f.workload()
	s := fault.Selector{Namespaces: []string{w.namespace}, LabelSelectors: w.selector.MatchLabels}
	if f.isPinned {
		s.Nodes = []string{f.who}
	} else {
		f.unknownVictim()
	}
	s.PodPhaseSelectors = []string{"Pending", "Running"} // Chaos Mesh also selects pods that have ended.
	for _, e := range w.selector.MatchExpressions {
		s.ExpressionSelectors = append(s.ExpressionSelectors, fault.Expression{Key: e.Key, Operator: string(e.Operator), Values: e.Values})
	}
	return s
}

func podPartition(f *drawnFault) fault.Spec {
	return &fault.NetworkChaos{Action: "partition", Mode: "one", Selector: f.pods(), Duration: f.lasts}
}

func podLatency(f *drawnFault) fault.Spec {
	delay := &fault.Delay{Latency: format.Duration(f.lasting("latency", 100*time.Millisecond, 2*second))}
	return &fault.NetworkChaos{Action: "delay", Mode: "one", Selector: f.pods(), Duration: f.lasts, Delay: delay}
}

func dnsChaos(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		if !f.ground.serves() {
			return nil
		}
		return &fault.DNSChaos{Action: action, Mode: "one", Selector: f.pods(), Duration: f.lasts}
	}
}

// podChaos hits one pod of a workload, if there is one.
func podChaos(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		if len(f.ground.workloads) == 0 {
			return nil
		}
		c := &fault.PodChaos{Action: action, Mode: "one", Selector: f.pods(), Duration: f.lasts}
		if action == "container-kill" {
			c.ContainerNames = []string{f.workload().container}
		}
		return c
	}
}

// describesCPU reports whether the scenario has applications, and says how much CPU any container uses.
func (g *Ground) describesCPU() bool {
	c := &g.scenario.Spec.Cluster
	for _, image := range c.Images { //sim:unordered any will do
		if len(image.Usage.CPU) > 0 {
			return len(c.Applications) > 0
		}
	}
	return slices.ContainsFunc(c.Applications, func(a format.Application) bool { return a.CPUTime != nil })
}

func cpuStress(f *drawnFault) fault.Spec {
	if !f.ground.describesCPU() {
		return nil
	}
	return &fault.StressChaos{Mode: "one", Selector: f.pods(), Duration: f.lasts, Stressors: fault.Stressors{CPU: &fault.CPUStressor{Workers: 1 + f.below("workers", 4)}}}
}

// files slows down or fails the file operations of one pod, if an application has any.
func files(action string) func(*drawnFault) fault.Spec {
	usesFiles := func(a format.Application) bool { return len(a.Files) > 0 }
	return func(f *drawnFault) fault.Spec {
		if !f.ground.serves() || len(f.workload().mounts) == 0 || !slices.ContainsFunc(f.ground.scenario.Spec.Cluster.Applications, usesFiles) {
			return nil
		}
		c := &fault.IOChaos{Action: action, Mode: "one", Selector: f.pods(), Duration: f.lasts, VolumePath: pick(f.draws, "volume", f.workload().mounts...).MountPath}
		if action == "latency" {
			c.Delay = format.Duration(f.lasting("delay", 100*time.Millisecond, 2*second))
		} else {
			c.Errno = 5 // EIO
		}
		return c
	}
}
