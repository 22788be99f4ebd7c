package synthetic

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	region    = "eu-west-1"
	zones     = 3
	poolLabel = "eks.amazonaws.com/nodegroup"
	driver    = "ebs.csi.aws.com"
	maxPods   = 58

	generalPool = "general"
	spotPool    = "spot"
	dataPool    = "data"
)

func zoneName(zone int) string { return region + string(rune('a'+zone)) }

type instanceType struct {
	name                      string
	cores, milliCPU, memoryMi int64 // the last two are allocatable
}

type node struct {
	*corev1.Node
	instanceType
	pool, address string
	zone          int
	age           time.Duration
	// appeal makes some nodes fuller than others.
	appeal float64

	usedMilliCPU, usedMemoryMi int64
	pods                       int
}

func (g *generator) addNodes() {
	general, spot := instanceType{"m6i.2xlarge", 8, 7910, 30_500}, instanceType{"m6a.2xlarge", 8, 7910, 30_300}
	if g.options.Pods < 16*g.options.Nodes {
		general, spot = instanceType{"m6i.xlarge", 4, 3920, 14_700}, instanceType{"m6a.xlarge", 4, 3920, 14_600}
	}
	dataNodes, spotNodes := max(zones, g.options.Nodes/16), g.options.Nodes/4
	if g.options.Sound {
		dataNodes, spotNodes = 0, 0
	}
	for i := range g.options.Nodes - dataNodes - spotNodes {
		g.addNode(generalPool, general, i%zones)
	}
	for i := range spotNodes { // Spot capacity is uneven: the first zone has half of it.
		g.addNode(spotPool, spot, []int{0, 1, 0, 2}[i%4])
	}
	for i := range dataNodes {
		g.addNode(dataPool, instanceType{"r6i.xlarge", 4, 3920, 30_500}, i%zones)
	}
}

func (g *generator) addNode(pool string, machine instanceType, zone int) {
	n := &node{instanceType: machine, pool: pool, zone: zone, address: g.address(zone), age: g.between(2*day, 40*day), appeal: 0.6 + g.random.Float64()/2}
	name := "ip-" + strings.ReplaceAll(n.address, ".", "-") + "." + region + ".compute.internal"
	instance, capacityType := "i-0"+g.hex(16), "ON_DEMAND"
	if pool == spotPool {
		capacityType = "SPOT"
	}
	n.Node = &corev1.Node{
		TypeMeta: typeOf("v1", "Node"),
		ObjectMeta: g.meta("", name, n.age, with(nil,
			"beta.kubernetes.io/arch", "amd64", "beta.kubernetes.io/os", "linux", "beta.kubernetes.io/instance-type", machine.name,
			corev1.LabelArchStable, "amd64", corev1.LabelOSStable, "linux", corev1.LabelInstanceTypeStable, machine.name, corev1.LabelHostname, name,
			corev1.LabelFailureDomainBetaRegion, region, corev1.LabelFailureDomainBetaZone, zoneName(zone),
			corev1.LabelTopologyRegion, region, corev1.LabelTopologyZone, zoneName(zone),
			"topology."+driver+"/zone", zoneName(zone), "topology.k8s.aws/zone-id", fmt.Sprint("euw1-az", zone+1),
			poolLabel, pool, "eks.amazonaws.com/capacityType", capacityType, "eks.amazonaws.com/nodegroup-image", "ami-0c1d2e3f4a5b67890")),
		Spec: corev1.NodeSpec{ProviderID: "aws:///" + zoneName(zone) + "/" + instance},
	}
	n.Annotations = with(nil, "alpha.kubernetes.io/provided-node-ip", n.address, "node.alpha.kubernetes.io/ttl", "0",
		"csi.volume.kubernetes.io/nodeid", fmt.Sprintf("{%q:%q}", driver, instance), "volumes.kubernetes.io/controller-managed-attach-detach", "true")
	if pool == dataPool {
		n.Spec.Taints = []corev1.Taint{{Key: "dedicated", Value: dataPool, Effect: corev1.TaintEffectNoSchedule}}
	}
	n.Status = g.nodeStatus(n)
	n.ManagedFields = managedFields("kubelet", n.Node)
	csiNode := &storagev1.CSINode{TypeMeta: typeOf("storage.k8s.io/v1", "CSINode"), ObjectMeta: g.meta("", name, n.age, nil)}
	csiNode.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: name, UID: n.UID}}
	csiNode.Spec.Drivers = []storagev1.CSINodeDriver{{
		Name: driver, NodeID: instance, Allocatable: &storagev1.VolumeNodeResources{Count: new(int32(26))},
		TopologyKeys: []string{corev1.LabelOSStable, "topology." + driver + "/zone", corev1.LabelTopologyZone},
	}}
	g.nodes = append(g.nodes, n)
	g.add(n.Node, csiNode)
}

func (g *generator) nodeStatus(n *node) corev1.NodeStatus {
	offer := func(milliCPU, memoryMi int64, disk string) corev1.ResourceList {
		list := amounts(milliCPU, memoryMi)
		list[corev1.ResourcePods], list[corev1.ResourceEphemeralStorage] = *resource.NewQuantity(maxPods, resource.DecimalSI), resource.MustParse(disk)
		list["hugepages-1Gi"], list["hugepages-2Mi"] = resource.MustParse("0"), resource.MustParse("0")
		return list
	}
	heartbeat := g.ago(g.between(0, 5*time.Minute))
	condition := func(kind corev1.NodeConditionType, status corev1.ConditionStatus, reason, message string) corev1.NodeCondition {
		return corev1.NodeCondition{Type: kind, Status: status, Reason: reason, Message: message, LastHeartbeatTime: heartbeat, LastTransitionTime: n.CreationTimestamp}
	}
	return corev1.NodeStatus{
		Capacity: offer(1000*n.cores, n.memoryMi+993, "83808236Ki"), Allocatable: offer(n.milliCPU, n.memoryMi, "76163928346"),
		Conditions: []corev1.NodeCondition{
			condition(corev1.NodeMemoryPressure, corev1.ConditionFalse, "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
			condition(corev1.NodeDiskPressure, corev1.ConditionFalse, "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
			condition(corev1.NodePIDPressure, corev1.ConditionFalse, "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
			condition(corev1.NodeReady, corev1.ConditionTrue, "KubeletReady", "kubelet is posting ready status"),
		},
		Addresses: []corev1.NodeAddress{
			{Type: corev1.NodeInternalIP, Address: n.address}, {Type: corev1.NodeInternalDNS, Address: n.Name}, {Type: corev1.NodeHostName, Address: n.Name},
		},
		DaemonEndpoints: corev1.NodeDaemonEndpoints{KubeletEndpoint: corev1.DaemonEndpoint{Port: 10250}},
		NodeInfo: corev1.NodeSystemInfo{
			MachineID: g.hex(32), SystemUUID: g.hex(32), BootID: g.hex(32), KernelVersion: "6.12.58-82.121.amzn2023.x86_64", OSImage: "Amazon Linux 2023",
			ContainerRuntimeVersion: "containerd://2.1.5", KubeletVersion: ServerVersion, OperatingSystem: "linux", Architecture: "amd64",
		},
	}
}

func (g *generator) cordon(n *node) {
	n.Spec.Unschedulable = true
	n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule, TimeAdded: new(g.ago(20 * time.Minute))})
}

func amounts(milliCPU, memoryMi int64) corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewMilliQuantity(milliCPU, resource.DecimalSI),
		corev1.ResourceMemory: *resource.NewQuantity(memoryMi<<20, resource.BinarySI),
	}
}

// spareMilliCPU returns the CPU that random workloads may request, so that 62% of the untainted nodes is requested in the end.
// A small or sound cluster needs more room to spare, and gets 48%.
func (g *generator) spareMilliCPU() (spare int64) {
	percent := int64(62)
	if g.options.Nodes < 20 || g.options.Sound {
		percent = 48
	}
	for _, n := range g.nodes {
		if n.pool != dataPool {
			spare += n.milliCPU*percent/100 - n.usedMilliCPU
		}
	}
	return spare
}

// place chooses the node for the next pod of a workload whose earlier pods are on the nodes in placed. It returns nil if none fits.
func (g *generator) place(w *workload, placed []*node) *node {
	if w.placement == oneNode && len(placed) > 0 && placed[0].fits(w) {
		return placed[0]
	}
	var inZone [zones]int
	onNode := map[*node]int{}
	for _, n := range placed {
		inZone[n.zone]++
		onNode[n]++
	}
	fewest := min(inZone[0], inZone[1], inZone[2])
	var best *node
	var bestScore float64
	for _, n := range g.nodes {
		switch {
		case !n.fits(w),
			(w.placement == acrossZones || g.options.Sound) && inZone[n.zone] > fewest,
			w.placement == acrossNodes && onNode[n] > 0,
			w.placement == oneZone && n.zone != 0:
			continue
		}
		fill := max(float64(n.usedMilliCPU)/float64(n.milliCPU), float64(n.pods)/maxPods)
		score := n.appeal - fill - float64(onNode[n])/4 + g.random.Float64()/2
		if w.placement == preferZones {
			score -= float64(inZone[n.zone] - fewest)
		}
		if best == nil || score > bestScore {
			best, bestScore = n, score
		}
	}
	return best
}

func (n *node) fits(w *workload) bool {
	milliCPU, memoryMi := w.requests()
	return (n.pool == w.pool || w.pool == "" && n.pool != dataPool) &&
		n.pods < maxPods && n.usedMilliCPU+milliCPU <= n.milliCPU && n.usedMemoryMi+memoryMi <= n.memoryMi
}
