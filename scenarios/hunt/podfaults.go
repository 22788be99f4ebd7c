package hunt

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// podFaultKinds are the faults that only requests notice. Each hits one pod, which counts like its node.
var podFaultKinds = []faultKind{
	{"pod partition", aNode, false, 5 * second, 2 * minute, podPartition, nil},
	{"pod latency", aNode, false, 10 * second, 2 * minute, podLatency, nil},
	{"DNS error", aNode, false, 5 * second, 2 * minute, dnsError, nil},
	{"CPU stress", aNode, false, 10 * second, 2 * minute, cpuStress, nil},
	{"slow volume", aNode, false, 10 * second, 2 * minute, slowVolume, nil},
}

func (f *drawnFault) workload() workload { return pick(f.draws, "workload", f.ground.workloads...) }

// pods selects the pods of the fault's workload.
func (f *drawnFault) pods() fault.Selector {
	w := f.workload()
	s := fault.Selector{Namespaces: []string{w.namespace}, LabelSelectors: w.selector.MatchLabels}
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

func dnsError(f *drawnFault) fault.Spec {
	return &fault.DNSChaos{Action: "error", Mode: "one", Selector: f.pods(), Duration: f.lasts}
}

func cpuStress(f *drawnFault) fault.Spec {
	if len(f.ground.scenario.Spec.Cluster.Applications) == 0 {
		return nil
	}
	return &fault.StressChaos{Mode: "one", Selector: f.pods(), Duration: f.lasts, Stressors: fault.Stressors{CPU: &fault.CPUStressor{Workers: 1 + f.below("workers", 4)}}}
}

func slowVolume(f *drawnFault) fault.Spec {
	usesFiles := func(a format.Application) bool { return len(a.Files) > 0 }
	mounts := f.workload().mounts
	if len(mounts) == 0 || !slices.ContainsFunc(f.ground.scenario.Spec.Cluster.Applications, usesFiles) {
		return nil
	}
	return &fault.IOChaos{
		Action: "latency", Mode: "one", Selector: f.pods(), Duration: f.lasts, VolumePath: pick(f.draws, "volume", mounts...).MountPath,
		Delay: format.Duration(f.lasting("delay", 100*time.Millisecond, 2*second)),
	}
}
