package accuracy

// Kind is what a load requests.
type Kind string

// The kinds of pods. Their constraints and terms select the pods with their own label app.
const (
	Plain         Kind = "plain"
	NodeAffinity  Kind = "node-affinity"  // requires one of the three zones
	Spread        Kind = "spread"         // over zones, DoNotSchedule
	SoftSpread    Kind = "soft-spread"    // over zones and hosts, ScheduleAnyway
	HostSpread    Kind = "host-spread"    // over hosts, DoNotSchedule
	PreferredAnti Kind = "preferred-anti" // by host
	RequiredAnti  Kind = "required-anti"  // by host
	Preemptor     Kind = "preemptor"      // has a higher priority than all others
)

// The other kinds of requests.
const (
	Deployment Kind = "deployment"  // one Deployment of plain pods
	ConfigMaps Kind = "config-maps" // creations
	List       Kind = "list"        // all pods of a namespace, from the watch cache
	ListByApp  Kind = "list-by-app" // those with a label app
)

// Load is a number of equal requests.
type Load struct {
	Name  string
	Kind  Kind
	Count int
	// PerSecond sends requests at even intervals. If it is 0, each of Clients sends its next request when it has an answer.
	PerSecond, Clients int
	// App is the pods' label, "web" by default. Namespace is "shop" by default, or "data".
	App, Namespace string
	// Bytes is the size of a ConfigMap's data.
	Bytes int
	// Urgent gives pods of any kind the priority of a Preemptor.
	Urgent bool
}

// Cluster is a control plane with its loads. What a load creates is still there for the next one.
type Cluster struct {
	Name  string
	Nodes int
	// Residents are created on the nodes in turn, before the loads.
	Residents []Load
	// PodsPerNode is how many pods the CPU of a node has room for; 0 means 100.
	PodsPerNode int
	// QPS is the client rate of scheduler and controllers, with a burst of twice as many; 0 leaves their defaults.
	QPS   int
	Loads []Load
}

// Controllers are the controllers that run. Nodes send no heartbeats, and pods do not start.
var Controllers = []string{"deployment-controller", "replicaset-controller"}

const unlimited = 5000

// Fitting are the clusters to which the cost table is fitted.
var Fitting = []Cluster{
	{Name: "fit-100", Nodes: 100, QPS: unlimited, Loads: []Load{
		{Name: "1 kB, 1 client", Kind: ConfigMaps, Count: 600, Clients: 1, Bytes: 1000},
		{Name: "1 kB, 16 clients", Kind: ConfigMaps, Count: 3000, Clients: 16, Bytes: 1000},
		{Name: "100 kB, 1 client", Kind: ConfigMaps, Count: 200, Clients: 1, Bytes: 100_000},
		{Name: "100 kB, 4 clients", Kind: ConfigMaps, Count: 400, Clients: 4, Bytes: 100_000},
		{Name: "plain, 80/s", Kind: Plain, Count: 400, PerSecond: 80},
		{Name: "plain, 8 clients", Kind: Plain, Count: 1500, Clients: 8},
		{Name: "Deployment", Kind: Deployment, Count: 600, App: "api"},
	}},
	{Name: "fit-600", Nodes: 600, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 1800}}, Loads: []Load{
		{Name: "list", Kind: List, Count: 40, Clients: 1},
		{Name: "list by label", Kind: ListByApp, Count: 300, Clients: 1, App: "warm"},
		{Name: "plain, 70/s", Kind: Plain, Count: 350, PerSecond: 70},
		{Name: "node affinity, 70/s", Kind: NodeAffinity, Count: 140, PerSecond: 70},
		{Name: "spread, 70/s", Kind: Spread, Count: 280, PerSecond: 70},
		{Name: "host spread, 70/s", Kind: HostSpread, Count: 140, PerSecond: 70, App: "cache"},
		{Name: "soft spread, 24 clients", Kind: SoftSpread, Count: 700, Clients: 24},
		{Name: "required anti-affinity, 70/s", Kind: RequiredAnti, Count: 200, PerSecond: 70, App: "db"},
		{Name: "preferred anti-affinity, 50/s", Kind: PreferredAnti, Count: 200, PerSecond: 50},
	}},
	{Name: "fit-3000", Nodes: 3000, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 2000}}, Loads: []Load{
		{Name: "plain, 60/s", Kind: Plain, Count: 240, PerSecond: 60},
		{Name: "plain, 8 clients", Kind: Plain, Count: 1000, Clients: 8},
		{Name: "spread, 40/s", Kind: Spread, Count: 120, PerSecond: 40},
		{Name: "Deployment", Kind: Deployment, Count: 400, App: "api"},
		{Name: "required anti-affinity, 4 clients", Kind: RequiredAnti, Count: 400, Clients: 4, App: "db"},
		{Name: "preferred anti-affinity, 30/s", Kind: PreferredAnti, Count: 90, PerSecond: 30},
	}},
	{Name: "fit-dense", Nodes: 300, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 8000}}, Loads: []Load{
		{Name: "list", Kind: List, Count: 12, Clients: 2},
		{Name: "list by label", Kind: ListByApp, Count: 300, Clients: 2, App: "warm"},
		{Name: "spread elsewhere, 60/s", Kind: Spread, Count: 120, PerSecond: 60, Namespace: "data"},
		{Name: "spread, 40/s", Kind: Spread, Count: 120, PerSecond: 40},
		{Name: "spread of few, 4 clients", Kind: Spread, Count: 400, Clients: 4, App: "cache"},
		{Name: "preferred anti-affinity elsewhere, 60/s", Kind: PreferredAnti, Count: 120, PerSecond: 60, Namespace: "data"},
		{Name: "preferred anti-affinity of few, 40/s", Kind: PreferredAnti, Count: 100, PerSecond: 40, App: "db"},
		{Name: "preferred anti-affinity, 4 clients", Kind: PreferredAnti, Count: 300, Clients: 4},
	}},
	{Name: "fit-affine", Nodes: 1500, QPS: unlimited, Residents: []Load{{Kind: PreferredAnti, Count: 2200}}, Loads: []Load{
		{Name: "plain of another app, 50/s", Kind: Plain, Count: 150, PerSecond: 50, App: "api"},
		{Name: "plain, 40/s", Kind: Plain, Count: 120, PerSecond: 40},
		{Name: "preferred anti-affinity, 25/s", Kind: PreferredAnti, Count: 100, PerSecond: 25},
		{Name: "preferred anti-affinity, 2 clients", Kind: PreferredAnti, Count: 300, Clients: 2},
	}},
	{Name: "fit-full-2", Nodes: 700, PodsPerNode: 2, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 1400 - warmUpPods}}, Loads: []Load{
		{Name: "preemption, 30/s", Kind: Preemptor, Count: 120, PerSecond: 30},
	}},
	{Name: "fit-full-12", Nodes: 150, PodsPerNode: 12, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 1800 - warmUpPods}}, Loads: []Load{
		{Name: "preemption, 30/s", Kind: Preemptor, Count: 120, PerSecond: 30},
	}},
	{Name: "fit-full-4", Nodes: 300, PodsPerNode: 4, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 1200 - warmUpPods}}, Loads: []Load{
		{Name: "preemption, 55/s", Kind: Preemptor, Count: 165, PerSecond: 55},
		{Name: "preemption, 4 clients", Kind: Preemptor, Count: 250, Clients: 4},
	}},
	{Name: "fit-full-rules", Nodes: 500, PodsPerNode: 3, QPS: unlimited, Residents: []Load{
		{Kind: RequiredAnti, Count: 500 - warmUpPods, App: "db"}, {Kind: Plain, Count: 500}, {Kind: Plain, Count: 500},
	}, Loads: []Load{
		{Name: "preemption with zone spread, 20/s", Kind: Spread, Count: 60, PerSecond: 20, App: "api", Urgent: true},
		{Name: "preemption with host spread, 20/s", Kind: HostSpread, Count: 60, PerSecond: 20, App: "cache", Urgent: true},
		{Name: "preemption with anti-affinity, 12/s", Kind: RequiredAnti, Count: 48, PerSecond: 12, App: "db", Urgent: true},
	}},
	{Name: "fit-rates", Nodes: 800, QPS: unlimited, Loads: []Load{
		{Name: "plain, 20/s", Kind: Plain, Count: 60, PerSecond: 20},
		{Name: "plain, 90/s", Kind: Plain, Count: 360, PerSecond: 90},
		{Name: "plain, 130/s", Kind: Plain, Count: 520, PerSecond: 130},
		{Name: "plain, 24 clients", Kind: Plain, Count: 1200, Clients: 24},
	}},
}

// Validation are the clusters by which the cost table is judged. Each load was fixed before it was measured.
var Validation = []Cluster{
	{Name: "1000 nodes, 3000 pods", Nodes: 1000, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 3000}}, Loads: []Load{
		{Name: "plain, 100/s", Kind: Plain, Count: 500, PerSecond: 100},
		{Name: "plain, 16 clients", Kind: Plain, Count: 2000, Clients: 16},
	}},
	{Name: "1000 nodes, 3000 spread pods", Nodes: 1000, QPS: unlimited, Residents: []Load{{Kind: Spread, Count: 3000}}, Loads: []Load{
		{Name: "spread, 50/s", Kind: Spread, Count: 300, PerSecond: 50},
		{Name: "spread, 600/s", Kind: Spread, Count: 1000, PerSecond: 600},
	}},
	{Name: "1000 nodes, 3000 anti-affine pods", Nodes: 1000, QPS: unlimited, Residents: []Load{{Kind: PreferredAnti, Count: 3000}}, Loads: []Load{
		{Name: "preferred anti-affinity, 40/s", Kind: PreferredAnti, Count: 280, PerSecond: 40},
		{Name: "preferred anti-affinity, 400/s", Kind: PreferredAnti, Count: 600, PerSecond: 400},
	}},
	{Name: "5000 nodes, 10,000 pods", Nodes: 5000, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 6000}, {Kind: Plain, Count: 4000, Namespace: "data"}}, Loads: []Load{
		{Name: "list of 4000 pods, 1 client", Kind: List, Count: 30, Clients: 1, Namespace: "data"},
		{Name: "list by label, 4 clients", Kind: ListByApp, Count: 600, Clients: 4, App: "warm"},
		{Name: "Deployment of 600", Kind: Deployment, Count: 600, App: "api"},
		{Name: "required anti-affinity, 16 clients", Kind: RequiredAnti, Count: 500, Clients: 16, App: "db"},
	}},
	{Name: "250 nodes, default client rates", Nodes: 250, Loads: []Load{
		{Name: "Deployment of 120", Kind: Deployment, Count: 120, App: "api"},
		{Name: "plain, 150/s", Kind: Plain, Count: 350, PerSecond: 150},
	}},
	{Name: "400 full nodes, client rates 200", Nodes: 400, PodsPerNode: 5, QPS: 200, Residents: []Load{{Kind: Plain, Count: 2000 - warmUpPods}}, Loads: []Load{
		{Name: "ConfigMaps of 30 kB, 8 clients", Kind: ConfigMaps, Count: 1500, Clients: 8, Bytes: 30_000},
		{Name: "preemption, 40/s", Kind: Preemptor, Count: 200, PerSecond: 40},
	}},
	{Name: "2000 nodes, 2000 pods", Nodes: 2000, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 2000}}, Loads: []Load{
		{Name: "soft spread, 25/s", Kind: SoftSpread, Count: 125, PerSecond: 25},
		{Name: "node affinity, 300/s", Kind: NodeAffinity, Count: 600, PerSecond: 300},
		{Name: "host spread, 3 clients", Kind: HostSpread, Count: 400, Clients: 3, App: "cache"},
		{Name: "ConfigMaps of 5 kB, 6 clients", Kind: ConfigMaps, Count: 1500, Clients: 6, Bytes: 5000},
	}},
	{Name: "200 full nodes", Nodes: 200, PodsPerNode: 6, QPS: unlimited, Residents: []Load{{Kind: Plain, Count: 1200 - warmUpPods}}, Loads: []Load{
		{Name: "preemption, 20/s", Kind: Preemptor, Count: 100, PerSecond: 20},
		{Name: "preemption, 200/s", Kind: Preemptor, Count: 200, PerSecond: 200},
	}},
	{Name: "900 full nodes", Nodes: 900, PodsPerNode: 2, QPS: unlimited, Residents: []Load{
		{Kind: RequiredAnti, Count: 900 - warmUpPods, App: "db"}, {Kind: Plain, Count: 900},
	}, Loads: []Load{
		{Name: "preemption with anti-affinity, 10/s", Kind: RequiredAnti, Count: 60, PerSecond: 10, App: "db", Urgent: true},
	}},
}
