package format

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// APIVersion and Kind are what a scenario file says it is.
const (
	APIVersion = "fauxkube.dev/v1alpha1"
	Kind       = "Scenario"
	// KubernetesVersion is the line of Kubernetes that is imitated by default.
	KubernetesVersion = "v1.37"
)

// Scenario is one file: a cluster, what happens to it, and what must hold.
type Scenario struct {
	APIVersion string   `json:"apiVersion" jsonschema_description:"Always fauxkube.dev/v1alpha1."`
	Kind       string   `json:"kind" jsonschema_description:"Always Scenario."`
	Metadata   Metadata `json:"metadata" jsonschema_description:"The name of the scenario, with optional labels and annotations."`
	Spec       Spec     `json:"spec" jsonschema_description:"The cluster, the steps, and what must hold."`

	// File is where the scenario was read from, for messages and relative paths.
	File string `json:"-"`
	// Read reads the files that the scenario names by path; nil reads them from the folder that File is in.
	Read func(path string) ([]byte, error) `json:"-"`
	// Folders are open to the scenario beside its own folder, from which it reads, and the current one, which it reads and writes.
	Folders []string `json:"-"`
	// SkipUnknownKinds leaves out objects of manifests whose kind is not served, in place of refusing them.
	SkipUnknownKinds bool `json:"-"`
	// FromCluster takes manifests as a running cluster shows its objects: without what a server has set.
	FromCluster bool `json:"-"`
	// TimeoutExtensible marks Spec.Timeout as a default that the user did not choose. It is extended as if there were none.
	TimeoutExtensible bool `json:"-"`
	// DefaultSeed is the seed of a run whose options have seed 0.
	DefaultSeed uint64 `json:"-"`
	// DefaultNodes marks the node pools as a default that the user did not choose.
	DefaultNodes bool `json:"-"`
	// Variant has the settings, as NAME=VALUE, by which this is one of the Variants of a scenario.
	Variant []string `json:"-"`
	// Notes are what a reader of the report must know about the scenario.
	Notes []string `json:"-"`
	// noteValues has the values of those Notes that AddNote added.
	noteValues []reports.Note
	// importedNodes are those of SetImportedNodes.
	importedNodes []plannedNode
	// Source is the text that it was read from.
	Source []byte `json:"-"`
	// Cache keeps the cluster of spec.cluster.from for all copies of the scenario. Without it, every run reads that file again.
	Cache *memo.Cache `json:"-"`
	// WithoutNamespace has the objects whose manifests named no namespace, if the scenario was generated from manifests.
	WithoutNamespace map[reports.Ref]bool `json:"-"`
	// Versions is nil unless the scenario was generated from manifests. It is only of use to Fauxkube's own packages.
	Versions interface{ HasOld() bool } `json:"-"`
	// Places says where the objects of generated steps are written. Copies of a scenario share it, so add to it with AddPlaces.
	Places reports.Places `json:"-"`
	// Changed are the objects that differ from an old version. Findings point at them before others.
	Changed []reports.Ref `json:"-"`
	// ChangedFields has more exact places for those of charts.
	ChangedFields refs.FieldPlaces `json:"-"`
}

// Metadata names a scenario.
type Metadata struct {
	Name        string            `json:"name" jsonschema_description:"The name of the scenario in reports and baselines. It must be a DNS label."`
	Labels      map[string]string `json:"labels,omitempty" jsonschema_description:"Labels of your choice, such as suite: smoke."`
	Annotations map[string]string `json:"annotations,omitempty" jsonschema_description:"Any text. The annotation description is the question that the scenario answers; reports and fauxkube list show it."`
}

// Spec is what a scenario does.
type Spec struct {
	Kubernetes string    `json:"kubernetes,omitempty" jsonschema_description:"The version of Kubernetes that is simulated, from v1.32 to v1.38. The default is that of the dump or of clusterConfiguration, or else v1.37."`
	StartTime  Timestamp `json:"startTime,omitempty" jsonschema_description:"The date and time at which the simulation begins, in RFC 3339 format."`
	Seeds      Seeds     `json:"seeds,omitempty" jsonschema_description:"The seeds to run: a number, a range such as 1-20, or a list such as 1-3,7. The scenario must hold with each."`
	Mode       string    `json:"mode,omitempty" jsonschema:"enum=benchmark,enum=hunt" jsonschema_description:"The same as --mode. With benchmark, simultaneous events run in a fixed order. With hunt, they run in random order and some are delayed, which exposes races. Default: benchmark."`
	// AllHeartbeats is the same as the flag --all-heartbeats.
	AllHeartbeats bool `json:"allHeartbeats,omitempty" jsonschema_description:"Simulate every renewal of a Lease and every heartbeat of etcd, even while the cluster is healthy and idle."`
	// Rare are rare events that are switched on.
	Rare []string `json:"rare,omitempty" jsonschema_description:"Rare but legal behaviours of components to turn on, such as losing a response. See fauxkube list rare."`
	// Bugs are known bugs that are planted.
	Bugs    []string    `json:"bugs,omitempty" jsonschema_description:"Known bugs of Kubernetes and etcd to put into the simulated components. See fauxkube list bugs."`
	Timeout Duration    `json:"timeout,omitempty" jsonschema_description:"The longest simulated time that the run may take. Steps and expectations that are unfinished then fail. Default: 30m, and up to 6h while the verdict is open and something makes progress or is due."`
	Cluster ClusterSpec `json:"cluster,omitempty" jsonschema_description:"The cluster to simulate. Default: three control-plane hosts and three nodes."`
	// Controllers are required, not registered: see package cluster/foreign.
	Controllers []string `json:"controllers,omitempty" jsonschema_description:"Images of real controllers that the scenario is about. Each needs its --program, and a run fails if one never starts."`
	// AcceptInactive is the same as the flag --accept-inactive.
	AcceptInactive []string `json:"acceptInactive,omitempty" jsonschema_description:"Kinds, such as NetworkPolicy, whose objects are allowed although no simulated component acts on them. Such objects of other kinds fail the run. An entry can also be a code that a finding unknown-input names."`
	// AssumeAddOns is what the flag -f sets.
	AssumeAddOns bool `json:"assumeAddOns,omitempty" jsonschema_description:"Assume that the cluster has an ingress controller, cert-manager and other usual add-ons, as -f does. The Secrets that they would write are created, and the backends of Ingresses and routes are checked at the end."`
	// AcceptUnready is the same as the flag --accept-unready.
	AcceptUnready []string      `json:"acceptUnready,omitempty" jsonschema_description:"Objects that may be unready when the run ends, together with the objects that they control. The form is KIND/NAMESPACE/NAME with wildcards, such as pod/default/job-*."`
	Store         *Store        `json:"store,omitempty" jsonschema_description:"Simulate only etcd, with clients that read, write and watch. No other part of Kubernetes runs."`
	Steps         []Step        `json:"steps,omitempty" jsonschema_description:"What happens during the run."`
	Expect        []Expectation `json:"expect,omitempty" jsonschema_description:"Conditions that must hold, written in CEL."`
	Measure       []Measure     `json:"measure,omitempty" jsonschema_description:"Limits on metrics, which are checked when the run ends."`
	Hunt          Hunt          `json:"hunt,omitempty" jsonschema_description:"What fauxkube hunt leaves out. Other commands ignore this."`

	// Vary has names that --set takes. Commands other than test and run, and Go programs, run the scenario as it is written.
	Vary map[string][]string `json:"vary,omitempty" jsonschema_description:"Values by a name of --set. test and run try each combination."`
	// VaryLine is where Vary stands in the file.
	VaryLine int `json:"-"`

	// ReadyWhen is the same as the flag --ready-when.
	ReadyWhen []ReadyRule `json:"readyWhen,omitempty" jsonschema_description:"When the custom objects of a real controller are ready."`

	AcceptWrites []string      `json:"acceptWrites,omitempty" jsonschema_description:"Kinds and fields that a real controller may keep writing when it is at rest, such as Widget or Widget.status.probes."`
	AcceptDenied []string      `json:"acceptDenied,omitempty" jsonschema_description:"Resources for which a real controller may lack permissions or send invalid writes, such as secrets or pods/exec."`
	EndState     []ObjectState `json:"endState,omitempty" jsonschema_description:"How objects must be when the run ends. A hunt writes this from runs without faults. The run waits up to 20 minutes for it."`
	KeepServing  []string      `json:"keepServing,omitempty" jsonschema_description:"Workloads, as KIND/NAMESPACE/NAME with * for any part, that must not lose all replicas or a needed majority because roll-outs and drains take more than they must. hunt -f writes this."`

	FailedCheck FailedCheck `json:"failedCheck,omitempty" jsonschema_description:"The check whose failure a property test has saved."`
}

// FailedCheck says whether a scenario can show the failure for which a property test has saved it.
type FailedCheck struct {
	InGo  string `json:"inGo,omitempty" jsonschema_description:"Its name, if it is written in Go. The scenario then cannot hold."`
	Saved bool   `json:"saved,omitempty" jsonschema_description:"The scenario has it. Without this, one with goTest steps cannot hold."`
}

// ReadyRule says when the objects of a custom kind are ready.
type ReadyRule struct {
	Kind       string `json:"kind" jsonschema_description:"A custom kind, such as Widget or widgets.example.com."`
	Expression string `json:"expression" jsonschema_description:"CEL that is true if the object self is ready."`

	Line int `json:"-"`
}

// ObjectState is the number of some objects at the end of a run, or the values of one of their fields.
type ObjectState struct {
	Object string   `json:"object" jsonschema_description:"KIND/NAMESPACE/NAME or KIND/NAME, with the kind in lower case. A * stands for one part of a name between dashes or dots."`
	Count  int      `json:"count,omitempty" jsonschema:"minimum=0,maximum=10000000" jsonschema_description:"Without field: how many such objects there must be. Default: 0."`
	Field  string   `json:"field,omitempty" jsonschema_description:"A path such as spec.containers[].image or status.conditions[Ready]."`
	Values []string `json:"values,omitempty" jsonschema_description:"All values of the field in these objects, in any order. Default: the field must not be set."`

	MaxDeletions *int `json:"maxDeletions,omitempty" jsonschema:"minimum=0,maximum=10000000" jsonschema_description:"In place of count and field: how often such objects may be deleted in all, if a real controller deletes any."`
	Unique       bool `json:"unique,omitempty" jsonschema_description:"In place of count and field: a real controller must keep no two that differ only in their generated names."`

	Line int `json:"-"`
}

// Hunt says what a hunt leaves out. The hunt reports it.
type Hunt struct {
	Ignore        []string `json:"ignore,omitempty" jsonschema_description:"Names of expectations and steps that may fail in a hunt, and of known bugs of Kubernetes to accept."`
	AcceptUnready []string `json:"acceptUnready,omitempty" jsonschema_description:"Like spec.acceptUnready, but only for hunts."`
	Without       []string `json:"without,omitempty" jsonschema_description:"Kinds of faults and operations that the hunt must not add, such as roll-out or node crash."`

	Faults            []string `json:"faults,omitempty" jsonschema_description:"The only kinds of faults and operations that the hunt may add. The word controller stands for all faults of real controllers."`
	AcceptDifferences []string `json:"acceptDifferences,omitempty" jsonschema_description:"Kinds and fields whose end state may differ from that without faults, such as Widget or Widget.status.attempts."`
}

// ClusterSpec describes the machines and what runs on them.
type ClusterSpec struct {
	From          string         `json:"from,omitempty" jsonschema_description:"A dump of a real cluster to begin with, such as a file of fauxkube import, or another scenario whose cluster is used. nodePools then adds pools."`
	PlaceAfresh   bool           `json:"placeAfresh,omitempty" jsonschema_description:"With from: create and schedule all pods again instead of keeping them on their nodes. As many must become ready as in the dump."`
	ImportedPools []ImportedPool `json:"importedPools,omitempty" jsonschema_description:"With from: changes to the node pools of the dump."`

	WithoutHistory bool `json:"withoutHistory,omitempty" jsonschema_description:"With from: use only the start of a dump that has a history. By default the history is played from time 0, beside the steps."`

	ControlPlane ControlPlane `json:"controlPlane,omitempty" jsonschema_description:"The number, size and zones of the control plane's hosts."`
	// The next five and ClusterConfiguration are what kubeadm's ClusterConfiguration has.
	APIServer            ComponentArguments `json:"apiServer,omitempty" jsonschema_description:"Settings of kube-apiserver."`
	ControllerManager    ComponentArguments `json:"controllerManager,omitempty" jsonschema_description:"Settings of kube-controller-manager."`
	Scheduler            Scheduler          `json:"scheduler,omitempty" jsonschema_description:"Settings of kube-scheduler."`
	Etcd                 EtcdArguments      `json:"etcd,omitempty" jsonschema_description:"Settings of etcd."`
	DNS                  DNS                `json:"dns,omitempty" jsonschema_description:"Settings of the cluster's DNS."`
	ClusterConfiguration string             `json:"clusterConfiguration,omitempty" jsonschema_description:"A configuration file of kubeadm or kind. The other fields of the scenario take precedence over it."`

	Autoscaler        string             `json:"autoscaler,omitempty" jsonschema:"enum=cluster-autoscaler,enum=karpenter,enum=real-karpenter,enum=external,enum=none" jsonschema_description:"The node autoscaler for pools that have autoscaling. With none, the pools keep their size and their cost is still reported. real-karpenter needs --program fauxkube/karpenter=FILE. With external, a real controller adds the nodes. Default: karpenter if a step applies a NodePool."`
	ClusterAutoscaler ComponentArguments `json:"clusterAutoscaler,omitempty" jsonschema_description:"Settings of the cluster autoscaler."`
	Karpenter         Configuration      `json:"karpenter,omitempty" jsonschema_description:"Settings of Karpenter: its arguments, and fields of a NodePool's spec such as disruption and limits."`
	InstanceTypes     *InstanceTypes     `json:"instanceTypes,omitempty" jsonschema_description:"The types of machines that Karpenter's NodePools can launch."`

	AddOns map[string]ComponentArguments `json:"addOns,omitempty" jsonschema_description:"Settings of csiProvisioner, csiAttacher, csiResizer, keda and argoRollouts, keyed by these names."`

	Clients    map[string]ClientRate   `json:"clients,omitempty" jsonschema_description:"Rate limits of API clients, keyed by kube-controller-manager, kube-scheduler or kubelet. A limit in extraArgs or kubeletConfiguration takes precedence."`
	NodePools  []NodePool              `json:"nodePools,omitempty" jsonschema_description:"The worker nodes, in groups of identical ones. Default: a pool named node with three nodes in the zones a, b and c."`
	CSIDrivers []string                `json:"csiDrivers,omitempty" jsonschema_description:"Additional CSI drivers that your StorageClasses need, such as ebs.csi.aws.com."`
	Images     map[string]Image        `json:"images,omitempty" jsonschema_description:"How containers behave, keyed by image. A name without a tag, or with the tag *, applies to all tags."`
	Costs      map[string]CostOverride `json:"costs,omitempty" jsonschema_description:"Replacements for rows of the cost table, keyed by the name of the row, such as etcd.fsync."`
	CostTable  *CostTable              `json:"costTable,omitempty" jsonschema_description:"A cost table from fauxkube calibrate to use instead of the built-in one. Rows in costs take precedence."`
	CostScale  float64                 `json:"costScale,omitempty" jsonschema:"minimum=0.001,maximum=1000" jsonschema_description:"A factor for all CPU times of the cost table, also for replaced rows. It does not change etcd.fsync. Default: 1."`
	Network    Network                 `json:"network,omitempty" jsonschema_description:"Latencies between machines, health checks of load balancers, and hosts outside the cluster."`
	Ingress    *Ingress                `json:"ingress,omitempty" jsonschema_description:"Install a controller for Ingresses and the Gateway API. Write {} for the defaults."`

	Applications []Application `json:"applications,omitempty" jsonschema_description:"How containers handle requests. A container uses the first entry that selects it."`
	Webhooks     []Webhook     `json:"webhooks,omitempty" jsonschema_description:"What webhooks answer. A call gets the first entry that applies to it, and is otherwise allowed."`

	// AllowedSysctls are the unsafe sysctls that the kubelets allow. Only the drill of a change sets them.
	AllowedSysctls []string `json:"-"`
}

// ComponentArguments configure a component of the control plane as kubeadm does.
type ComponentArguments struct {
	ExtraArgs Arguments `json:"extraArgs,omitempty" jsonschema_description:"The component's command-line arguments without the leading dashes, as in kubeadm. See fauxkube list settings."`
}

// EtcdArguments configure the store's members as kubeadm does.
type EtcdArguments struct {
	Local ComponentArguments `json:"local,omitempty" jsonschema_description:"Settings of the etcd members on the control-plane hosts, as in kubeadm."`
}

// DNS configures the cluster's DNS server as kubeadm does.
type DNS struct {
	Disabled       bool `json:"disabled,omitempty" jsonschema_description:"Do not install CoreDNS. By default, it is installed if a step sends requests or looks up a name."`
	NodeLocalCache bool `json:"nodeLocalCache,omitempty" jsonschema_description:"Install NodeLocal DNSCache in addition to CoreDNS."`
}

// ClientRate limits how often a component calls the API.
type ClientRate struct {
	QPS   float64 `json:"qps" jsonschema:"minimum=0.001,maximum=1000000" jsonschema_description:"The sustained number of requests per second."`
	Burst int     `json:"burst" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"The number of requests that can be sent at once."`
}

// ControlPlane sizes the control plane.
type ControlPlane struct {
	APIServers int      `json:"apiservers,omitempty" jsonschema:"minimum=1,maximum=9" jsonschema_description:"The number of API servers. Each runs on a control-plane host of its own. Default: 2."`
	Etcd       int      `json:"etcd,omitempty" jsonschema:"minimum=1,maximum=5" jsonschema_description:"The number of etcd members: 1, 3 or 5. Default: 3."`
	Zones      []string `json:"zones,omitempty" jsonschema_description:"The zones over which the hosts are spread. Default: those of the node pools."`
	CPU        int      `json:"cpu,omitempty" auto:"true" jsonschema:"minimum=1,maximum=1024" jsonschema_description:"The number of cores of each host. With auto, it is 2 to 32, depending on the number of nodes. Default: 4."`
	// External is the flag --external-control-plane.
	External    bool         `json:"external,omitempty" jsonschema_description:"Simulate a managed control plane, as on EKS, GKE and AKS. Its hosts are not Nodes, and their zones do not count for topology spreading."`
	PodSecurity *PodSecurity `json:"podSecurity,omitempty" jsonschema_description:"The API server's PodSecurityConfiguration."`
	// KubeletConfiguration is that of the hosts' own kubelets.
	KubeletConfiguration Configuration `json:"kubeletConfiguration,omitempty" jsonschema_description:"Settings of the hosts' kubelets: fields of a KubeletConfiguration (kubelet.config.k8s.io/v1beta1), or the name of a file with one."`
}

// PodSecurity is kube-apiserver's PodSecurityConfiguration, in its own words.
type PodSecurity struct {
	Defaults   PodSecurityDefaults   `json:"defaults,omitempty" jsonschema_description:"The levels for namespaces without pod-security.kubernetes.io labels. Default: privileged."`
	Exemptions PodSecurityExemptions `json:"exemptions,omitempty" jsonschema_description:"Pods that are not checked."`
}

// PodSecurityDefaults are levels, each with the version of Kubernetes whose rules it means.
type PodSecurityDefaults struct {
	Enforce        string `json:"enforce,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted" jsonschema_description:"The level that a pod must meet to be admitted."`
	EnforceVersion string `json:"enforce-version,omitempty" jsonschema_description:"The version of the rules for enforce: latest, or one such as v1.37."`
	Audit          string `json:"audit,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted" jsonschema_description:"The level whose violations Kubernetes records in its audit log. Pods are still admitted."`
	AuditVersion   string `json:"audit-version,omitempty" jsonschema_description:"The version of the rules for audit: latest, or one such as v1.37."`
	Warn           string `json:"warn,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted" jsonschema_description:"The level whose violations cause a warning. Pods are still admitted."`
	WarnVersion    string `json:"warn-version,omitempty" jsonschema_description:"The version of the rules for warn: latest, or one such as v1.37."`
}

// PodSecurityExemptions name what the plugin leaves alone.
type PodSecurityExemptions struct {
	Usernames      []string `json:"usernames,omitempty" jsonschema_description:"Users whose requests are not checked."`
	RuntimeClasses []string `json:"runtimeClasses,omitempty" jsonschema_description:"RuntimeClasses whose pods are not checked."`
	Namespaces     []string `json:"namespaces,omitempty" jsonschema_description:"Namespaces whose pods are not checked."`
}

// Scheduler configures kube-scheduler. Config and Policy exclude each other.
type Scheduler struct {
	Config       string          `json:"config,omitempty" jsonschema_description:"A file with a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1). It cannot be combined with policy."`
	Policy       string          `json:"policy,omitempty" jsonschema:"enum=bestfit,enum=default,enum=dotprod,enum=fgd,enum=firstfit,enum=gpuclustering,enum=gpupacking,enum=random" jsonschema_description:"A scheduling algorithm that assigns individual GPUs and shares of them. The policy named default does so with kube-scheduler's own scores."`
	Workload     string          `json:"workload,omitempty" jsonschema_description:"With the policy fgd: a list of typical pods, in the format of the openb traces. The policy tries to leave room for such pods. Default: it learns them from the pods that arrive."`
	Ties         string          `json:"ties,omitempty" jsonschema:"enum=upstream,enum=random,enum=name" jsonschema_description:"How to choose among nodes with equal scores: as kube-scheduler does (upstream), at random, or the first by name. Default: name with a policy, otherwise upstream."`
	FeatureGates map[string]bool `json:"featureGates,omitempty" jsonschema_description:"Feature gates to turn on or off. They apply to both the scheduler and the API server."`
	Extenders    []Extender      `json:"extenders,omitempty" jsonschema_description:"Simulated scheduler extenders, which the file in config can refer to by URL."`
	ExtraArgs    Arguments       `json:"extraArgs,omitempty" jsonschema_description:"The scheduler's command-line arguments without the leading dashes, as in kubeadm. See fauxkube list settings."`
}

// Extender is a scheduler extender that goes by the labels of nodes.
type Extender struct {
	URL          string   `json:"url" jsonschema_description:"The urlPrefix of the extender in the scheduler's configuration, such as http://extender:8888/scheduler. A machine with that host name is added, and answers filter, prioritize, preempt and bind."`
	Latency      Duration `json:"latency,omitempty" jsonschema_description:"How long the extender takes to answer a request."`
	Nodes        string   `json:"nodes,omitempty" jsonschema_description:"A label selector for the nodes that pass the extender's filter. Default: all nodes."`
	Message      string   `json:"message,omitempty" jsonschema_description:"The reason that the extender gives for rejecting the other nodes."`
	Unresolvable bool     `json:"unresolvable,omitempty" jsonschema_description:"Report that preemption would not help on the rejected nodes."`
	ScoreLabel   string   `json:"scoreLabel,omitempty" jsonschema_description:"The node label whose value, from 0 to 10, is the node's score."`
}

// Store is work for a store alone. Every answer and every event is checked.
type Store struct {
	Duration          Duration `json:"duration,omitempty" jsonschema_description:"How long the clients work. They always continue until the last fault has ended."`
	Clients           int      `json:"clients,omitempty" jsonschema:"minimum=1,maximum=100" jsonschema_description:"The number of client machines, in addition to one slow client. Default: 4."`
	RequestsPerSecond int      `json:"requestsPerSecond,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"The request rate of all clients together. Default: 20."`
	Keys              int      `json:"keys,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"The number of keys that the clients share. Default: 8."`
	ValueSize         Quantity `json:"valueSize,omitempty" jsonschema_description:"The size of each value, at most 1Mi. Default: 256 bytes."`
	Watchers          int      `json:"watchers,omitempty" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"The number of watches of each client. Default: 2."`
	SnapshotEntries   int      `json:"snapshotEntries,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"The number of log entries between two snapshots of a member. Default: 10000."`
}

// NodePool is a number of equal nodes.
type NodePool struct {
	Name     string            `json:"name" jsonschema_description:"The name of the pool. Its nodes are called NAME-0, NAME-1 and so on, and have the label pool=NAME."`
	Count    int               `json:"count" jsonschema:"minimum=0,maximum=200000" jsonschema_description:"The number of nodes."`
	Names    []string          `json:"names,omitempty" jsonschema_description:"Other names for the first nodes."`
	Zones    []string          `json:"zones,omitempty" jsonschema_description:"The zones over which the nodes are spread in turn. Default: a."`
	Region   string            `json:"region,omitempty" jsonschema_description:"The region of the nodes. Default: region-1."`
	Capacity map[string]string `json:"capacity,omitempty" jsonschema_description:"The resources of each node, including extended ones. Default: cpu 4, memory 16Gi, pods 110, ephemeral-storage 100Gi."`
	Labels   map[string]string `json:"labels,omitempty" jsonschema_description:"Additional labels of each node."`
	Taints   []Taint           `json:"taints,omitempty" jsonschema_description:"The taints of each node."`
	Devices  []Devices         `json:"devices,omitempty" jsonschema_description:"Devices of each node, which pods get through ResourceClaims."`
	Kubelet  Kubelet           `json:"kubelet,omitempty" jsonschema_description:"What runs the pods: real for the simulated kubelet, or {stages: FILE} for KWOK's Stages. Default: real."`

	Autoscaling *Autoscaling `json:"autoscaling,omitempty" jsonschema_description:"Let spec.cluster.autoscaler add and remove nodes. count is then the initial number."`

	KubeletConfiguration   Configuration `json:"kubeletConfiguration,omitempty" jsonschema_description:"Fields of a KubeletConfiguration (kubelet.config.k8s.io/v1beta1), or the name of a file with one."`
	KubeProxyConfiguration Configuration `json:"kubeProxyConfiguration,omitempty" jsonschema_description:"Fields of a KubeProxyConfiguration (kubeproxy.config.k8s.io/v1alpha1), or the name of a file with one."`
}

// Taint is a node taint.
type Taint struct {
	Key    string `json:"key" jsonschema_description:"The key of the taint."`
	Value  string `json:"value,omitempty" jsonschema_description:"The value of the taint."`
	Effect string `json:"effect" jsonschema:"enum=NoSchedule,enum=PreferNoSchedule,enum=NoExecute" jsonschema_description:"What happens to pods that do not tolerate the taint."`
}

// Kubelet selects what simulates the kubelet. Stages is a file with KWOK stages; without it, nodes run a real kubelet.
type Kubelet struct {
	Stages string
}

// Image overrides what an image is and does; zero fields keep the defaults.
type Image struct {
	Size          Quantity          `json:"size,omitempty" jsonschema_description:"The size of the image, which determines how long a pull takes. Default: 100Mi."`
	Startup       Duration          `json:"startup,omitempty" jsonschema_description:"How long it takes to start a container. Default: 1s."`
	Termination   Duration          `json:"termination,omitempty" jsonschema_description:"How long a container takes to exit after SIGTERM. Default: 1s."`
	IgnoreSigterm bool              `json:"ignoreSigterm,omitempty" jsonschema_description:"Containers ignore SIGTERM, and run until they are killed at the end of the grace period."`
	ReadyAfter    Duration          `json:"readyAfter,omitempty" jsonschema_description:"All probes fail for this long after a container has started."`
	RunFor        Duration          `json:"runFor,omitempty" jsonschema_description:"Containers exit by themselves after this time. Default: 1s for init containers and in pods with restartPolicy Never or OnFailure; others run until they are stopped."`
	CPUTime       CPUTime           `json:"cpuTime,omitempty" jsonschema_description:"The CPU time of a container's start, or of a Job's work. CPU limits and busy neighbours make it take longer."`
	ExitCode      int               `json:"exitCode,omitempty" jsonschema:"minimum=0,maximum=255" jsonschema_description:"The exit code of a container that exits by itself. Default: 0."`
	FailProbes    []string          `json:"failProbes,omitempty" jsonschema_description:"The probes that always fail: any of startup, readiness and liveness."`
	Writes        map[string]string `json:"writes,omitempty" jsonschema_description:"A line that a container appends to a file at each start, keyed by the file's path. $HOSTNAME stands for the pod's name."`
	Usage         Usage             `json:"usage,omitempty" jsonschema_description:"The resources that each container uses. Each is an amount, or amounts by the time since the container's start, as in {0s: 100Mi, 10m: 2Gi}."`
	PullError     string            `json:"pullError,omitempty" jsonschema_description:"Every pull of the image fails with this message."`
	PostStart     Hook              `json:"postStart,omitempty" jsonschema_description:"How the containers' postStart hooks behave."`
	PreStop       Hook              `json:"preStop,omitempty" jsonschema_description:"How the containers' preStop hooks behave."`
	Lists         *Lists            `json:"lists,omitempty" jsonschema_description:"Make each container list a resource repeatedly, which puts load on the API servers."`
	Exec          []ExecAnswer      `json:"exec,omitempty" jsonschema_description:"The results of commands that built programs run in the containers. The first match applies."`
	HTTP          []HTTPAnswer      `json:"http,omitempty" jsonschema_description:"The responses to HTTP and HTTPS requests of built programs. The first match applies."`
}

// CPUTime is what a container must compute.
type CPUTime struct {
	Start   Duration `json:"start,omitempty" jsonschema_description:"All probes fail, and connections are refused, until a container has had this much CPU time."`
	Run     Duration `json:"run,omitempty" jsonschema_description:"A container exits by itself when it has had this much more CPU time. It cannot be combined with runFor."`
	Threads int      `json:"threads,omitempty" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"The number of CPUs that this work can use at once. Default: 1."`

	Line int `json:"-"`
}

// Hook is what a lifecycle hook does that runs a command or sends a request.
type Hook struct {
	Takes    Duration `json:"takes,omitempty" jsonschema_description:"How long the hook runs. Default: the time of a sleep in its command, otherwise 0s."`
	ExitCode int      `json:"exitCode,omitempty" jsonschema:"minimum=0,maximum=255" jsonschema_description:"The exit code of the hook's command. Any code other than 0 fails the hook."`
}

// Usage is what a container uses.
type Usage struct {
	CPU           Course[Cores]               `json:"cpu,omitempty" jsonschema_description:"The CPU in use. Each amount applies until the next. Default: 1m."`
	Memory        Course[Quantity]            `json:"memory,omitempty" jsonschema_description:"The memory in use. It changes linearly between the amounts. Default: 4Mi."`
	WritableLayer Course[Quantity]            `json:"writableLayer,omitempty" jsonschema_description:"The size of the files that the container has written outside volumes. It changes linearly between the amounts."`
	Logs          Course[Quantity]            `json:"logs,omitempty" jsonschema_description:"The size of the container's logs after rotation. It changes linearly between the amounts."`
	Files         Course[Quantity]            `json:"files,omitempty" jsonschema_description:"The number of files outside volumes. It changes linearly between the amounts."`
	Volumes       map[string]Course[Quantity] `json:"volumes,omitempty" jsonschema_description:"The size of what the container has written to emptyDir volumes, keyed by mount path. It changes linearly between the amounts."`
	Processes     Course[Quantity]            `json:"processes,omitempty" jsonschema_description:"The number of processes. It changes linearly between the amounts. Default: 1."`
}

// CostOverride replaces a row of the cost table. Fixed, or p50 and p99 of a log-normal; perUnit where work has a size.
type CostOverride struct {
	Fixed   Duration `json:"fixed,omitempty" jsonschema_description:"A constant time for each operation."`
	PerUnit Duration `json:"perUnit,omitempty" jsonschema_description:"An additional time for each unit of work, such as a node or a byte."`
	P50     Duration `json:"p50,omitempty" jsonschema_description:"The median of a random time for each operation, which has a log-normal distribution."`
	P99     Duration `json:"p99,omitempty" jsonschema_description:"The 99th percentile of that random time. It requires p50."`
}

// Network overrides the paths' latencies.
type Network struct {
	SameZone    Latency `json:"sameZone,omitempty" jsonschema_description:"The one-way latency between machines in the same zone."`
	CrossZone   Latency `json:"crossZone,omitempty" jsonschema_description:"The one-way latency between zones of a region."`
	CrossRegion Latency `json:"crossRegion,omitempty" jsonschema_description:"The one-way latency between regions."`

	PolicyDelay   Duration       `json:"policyDelay,omitempty" jsonschema_description:"How long a node takes to enforce a change of NetworkPolicies or pods. Default: 500ms."`
	HealthCheck   HealthCheck    `json:"healthCheck,omitempty" jsonschema_description:"How load balancers check the health of nodes."`
	ExternalHosts []ExternalHost `json:"externalHosts,omitempty" jsonschema_description:"Servers outside the cluster that pods can look up and call."`
}

// Latency is a log-normal's median and 99th percentile.
type Latency struct {
	P50 Duration `json:"p50" jsonschema_description:"The median of a log-normal distribution."`
	P99 Duration `json:"p99" jsonschema_description:"The 99th percentile of that distribution."`
}
