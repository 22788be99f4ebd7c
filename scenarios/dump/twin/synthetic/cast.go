package synthetic

import "fmt"

type controller int

const (
	deployment controller = iota
	statefulSet
	daemonSet
	cronJob
	operator // a custom resource owns the pods
)

type placement int

const (
	anywhere    placement = iota
	oneNode               // no constraint, but the pods happen to be on one node
	oneZone               // a node selector for the first zone
	preferZones           // a spread constraint with ScheduleAnyway
	acrossZones           // a spread constraint with DoNotSchedule
	acrossNodes           // required anti-affinity
)

type budget int

const (
	noBudget     budget = iota
	oneAtATime          // maxUnavailable: 1
	allAvailable        // minAvailable equals the replicas, which blocks every drain
)

type defect int

const (
	noDefect defect = iota
	crashes
	imageMissing
	tooLarge
)

type workload struct {
	namespace, name    string
	controller         controller
	replicas           int
	milliCPU, memoryMi int64
	pool               string // selected by a node selector
	placement          placement
	budget             budget
	defect             defect
	priorityClass      string
	hostNetwork        bool
	sidecar            bool
	autoscaled         bool
	preStop            bool
}

const (
	sidecarMilliCPU = 20
	sidecarMemoryMi = 64

	nodeCritical    = "system-node-critical"
	clusterCritical = "system-cluster-critical"
)

// requests returns the sum over the containers of a pod.
func (w *workload) requests() (milliCPU, memoryMi int64) {
	if w.sidecar {
		return w.milliCPU + sidecarMilliCPU, w.memoryMi + sidecarMemoryMi
	}
	return w.milliCPU, w.memoryMi
}

// cast returns the workloads that are not random.
func cast(options Options) []*workload {
	const system = "kube-system"
	workloads := []*workload{
		{namespace: system, name: "aws-node", controller: daemonSet, milliCPU: 50, memoryMi: 64, priorityClass: nodeCritical, hostNetwork: true},
		{namespace: system, name: "kube-proxy", controller: daemonSet, milliCPU: 100, memoryMi: 64, priorityClass: nodeCritical, hostNetwork: true},
		{namespace: system, name: "ebs-csi-node", controller: daemonSet, milliCPU: 30, memoryMi: 120, priorityClass: nodeCritical},
		{namespace: system, name: "coredns", replicas: 2, milliCPU: 100, memoryMi: 70, priorityClass: clusterCritical, placement: preferZones, budget: oneAtATime},
		{namespace: system, name: "ebs-csi-controller", replicas: 2, milliCPU: 60, memoryMi: 240, priorityClass: clusterCritical, placement: preferZones, budget: oneAtATime},
	}
	if options.Sound {
		return workloads
	}
	workloads = append(workloads, []*workload{
		{namespace: "shop", name: "storefront", replicas: 6, milliCPU: 500, memoryMi: 1024, placement: preferZones, budget: oneAtATime, sidecar: true, autoscaled: true},
		{namespace: "shop", name: "catalog", replicas: 3, milliCPU: 250, memoryMi: 1024, placement: acrossZones, budget: oneAtATime},
		{namespace: "shop", name: "cart", replicas: 3, milliCPU: 250, memoryMi: 512, placement: acrossNodes, budget: oneAtATime},
		{namespace: "shop", name: "checkout", replicas: 2, milliCPU: 500, memoryMi: 1024, placement: oneNode, sidecar: true},
		{namespace: "shop", name: "payments", replicas: 2, milliCPU: 250, memoryMi: 768, placement: preferZones, pool: generalPool, budget: allAvailable},
		{namespace: "shop", name: "recommender", replicas: 3, milliCPU: 750, memoryMi: 3072, pool: spotPool, placement: preferZones},
		{namespace: "shop", name: "search", replicas: 2, milliCPU: 500, memoryMi: 4096, placement: oneZone},
		{namespace: "shop", name: "sales-report", controller: cronJob, replicas: 1, milliCPU: 500, memoryMi: 512},

		{namespace: "data", name: "kafka", controller: statefulSet, replicas: 3, milliCPU: 1000, memoryMi: 8192, pool: dataPool, placement: acrossNodes, budget: oneAtATime},
		{namespace: "data", name: "orders-db", controller: statefulSet, replicas: 1, milliCPU: 1500, memoryMi: 12288, pool: dataPool},
		{namespace: "data", name: "cache-operator", replicas: 2, milliCPU: 50, memoryMi: 128, placement: preferZones},
		{namespace: "data", name: "sessions", controller: operator, replicas: 3, milliCPU: 250, memoryMi: 2048, pool: dataPool, placement: acrossNodes},
	}...)
	if options.Healthy {
		return workloads
	}
	return append(workloads,
		&workload{namespace: "staging", name: "importer", replicas: 1, milliCPU: 100, memoryMi: 256, defect: crashes},
		&workload{namespace: "staging", name: "preview", replicas: 1, milliCPU: 100, memoryMi: 256, defect: imageMissing},
		&workload{namespace: "staging", name: "trainer", replicas: 1, milliCPU: 16000, memoryMi: 8192, defect: tooLarge},
	)
}

// randomWorkload returns the Deployment with an index. Deployments have about ten replicas on average.
func (g *generator) randomWorkload(index int, meanMilliCPU int64) *workload {
	teams := []string{"accounts", "logistics", "marketing", "support", "analytics", "billing", "media", "partners"}
	roles := []string{"api", "worker", "gateway", "web", "indexer", "notifier", "sync", "events", "auth", "export", "rules", "feed"}
	w := &workload{namespace: teams[index%len(teams)], name: roles[(index/len(teams)+index%len(teams))%len(roles)]}
	if round := index / (len(teams) * len(roles)); round > 0 {
		w.namespace = fmt.Sprint(w.namespace, "-", round+1)
	}
	w.replicas = pick(g, 1, 2, 2, 3, 3, 3, 4, 4, 5, 6, 6, 8, 10, 12, 12, 16, 20, 24, 30, 40)
	w.replicas = min(w.replicas, g.options.Nodes/2+g.options.Nodes/4, g.options.Pods-g.pods)
	w.milliCPU = min(1500, max(10, meanMilliCPU*pick[int64](g, 25, 50, 50, 75, 100, 100, 150, 225)/1000*10))
	w.memoryMi = max(1, w.milliCPU*pick[int64](g, 2, 3, 3, 4, 5)/64) * 64
	w.sidecar = g.random.IntN(4) == 0
	w.placement = pick(g, anywhere, anywhere, anywhere, preferZones, preferZones, preferZones, acrossZones, acrossNodes)
	if w.placement == acrossNodes && w.replicas > g.options.Nodes/3 {
		w.placement = preferZones
	}
	if w.replicas > 1 {
		w.budget = pick(g, noBudget, oneAtATime)
	}
	if g.options.Sound {
		w.replicas, w.placement, w.budget, w.preStop = max(2, w.replicas), preferZones, oneAtATime, index%2 == 0
		if g.options.Pods-g.pods == w.replicas+1 { // One pod is too few for another Deployment.
			w.replicas++
		}
	}
	return w
}

func pick[T any](g *generator, choices ...T) T { return choices[g.random.IntN(len(choices))] }
