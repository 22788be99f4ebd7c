package format

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/memo"
)

// APIVersion and Kind are what a scenario file says it is.
const (
	APIVersion = "fauxkube.dev/v1alpha1"
	Kind       = "Scenario"
	// KubernetesVersion is the line of Kubernetes that is imitated.
	KubernetesVersion = "v1.36"
)

// Scenario is one file: a cluster, what happens to it, and what must hold.
type Scenario struct {
	APIVersion string   `json:"apiVersion" jsonschema_description:"fauxkube.dev/v1alpha1"`
	Kind       string   `json:"kind" jsonschema_description:"Scenario"`
	Metadata   Metadata `json:"metadata"`
	Spec       Spec     `json:"spec"`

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
}

// Metadata names a scenario.
type Metadata struct {
	Name        string            `json:"name" jsonschema_description:"a DNS label; by it the scenario is found and reported"`
	Labels      map[string]string `json:"labels,omitempty" jsonschema_description:"free labels, e.g. suite: smoke"`
	Annotations map[string]string `json:"annotations,omitempty" jsonschema_description:"free text; description is shown by list"`
}

// Spec is what a scenario does.
type Spec struct {
	Kubernetes string    `json:"kubernetes,omitempty" jsonschema_description:"the version imitated: v1.36"`
	StartTime  Timestamp `json:"startTime,omitempty" jsonschema_description:"wall time at virtual time 0, RFC 3339"`
	Seeds      Seeds     `json:"seeds,omitempty" jsonschema_description:"a number, a range 1-20, or a list 1-3,7: all must hold"`
	Mode       string    `json:"mode,omitempty" jsonschema:"enum=benchmark,enum=hunt" jsonschema_description:"the same as the flag --mode: in mode hunt, simultaneous events happen in random order, and some work is late"`
	// AllHeartbeats is the same as the flag --all-heartbeats.
	AllHeartbeats bool `json:"allHeartbeats,omitempty" jsonschema_description:"simulate every renewal of a Lease and every heartbeat of etcd, also while the cluster is healthy and idle"`
	// Rare are rare events that are switched on.
	Rare []string `json:"rare,omitempty" jsonschema_description:"things that components may do and hardly ever do, switched on in this run; fauxkube list rare has them all"`
	// Bugs are known bugs that are planted.
	Bugs    []string    `json:"bugs,omitempty" jsonschema_description:"known bugs of Kubernetes and etcd that are brought back, to see what finds them; fauxkube list bugs has them all"`
	Timeout Duration    `json:"timeout,omitempty" jsonschema_description:"simulated time after which the run has failed; 30m unless given"`
	Cluster ClusterSpec `json:"cluster,omitempty" jsonschema_description:"the cluster; three control-plane hosts and three nodes unless given"`
	// AcceptInactive is the same as the flag --accept-inactive.
	AcceptInactive []string `json:"acceptInactive,omitempty" jsonschema_description:"kinds such as NetworkPolicy whose objects may be there although no component of the simulation handles them; any others fail the run"`
	// AssumeAddOns is what the flag -f sets.
	AssumeAddOns bool `json:"assumeAddOns,omitempty" jsonschema_description:"as with -f, the cluster is assumed to have an ingress controller, cert-manager and other usual add-ons: the backends of Ingresses and routes are checked at the end, and the Secrets that add-ons would write are created"`
	// AcceptUnready is the same as the flag --accept-unready.
	AcceptUnready []string      `json:"acceptUnready,omitempty" jsonschema_description:"objects that may be unready when the run ends, with all that they control: KIND/NAMESPACE/NAME with wildcards, such as deployment/default/web or pod/default/job-*; any others fail the run"`
	Store         *Store        `json:"store,omitempty" jsonschema_description:"work for the store alone: nothing else of Kubernetes runs"`
	Steps         []Step        `json:"steps,omitempty" jsonschema_description:"what happens, each step at its time"`
	Expect        []Expectation `json:"expect,omitempty" jsonschema_description:"what must hold, in CEL"`
	Measure       []Measure     `json:"measure,omitempty" jsonschema_description:"bounds on metrics"`
	Hunt          Hunt          `json:"hunt,omitempty" jsonschema_description:"what fauxkube hunt leaves out; ordinary runs are not affected"`
}

// Hunt says what a hunt leaves out. The hunt reports it.
type Hunt struct {
	Ignore        []string `json:"ignore,omitempty" jsonschema_description:"names of expectations and steps that may fail when there are additional faults and operations"`
	AcceptUnready []string `json:"acceptUnready,omitempty" jsonschema_description:"like spec.acceptUnready, in hunts only"`
	Without       []string `json:"without,omitempty" jsonschema_description:"kinds of faults and operations that are not drawn, such as roll-out or node crash"`
}

// ClusterSpec describes the machines and what runs on them.
type ClusterSpec struct {
	From          string         `json:"from,omitempty" jsonschema_description:"a file of fauxkube import or another dump of a real cluster, which the simulation begins with; or a scenario, whose cluster is taken. nodePools adds pools"`
	PlaceAfresh   bool           `json:"placeAfresh,omitempty" jsonschema_description:"with from: the pods are created and scheduled anew, and must become ready as before"`
	ImportedPools []ImportedPool `json:"importedPools,omitempty" jsonschema_description:"with from: changes to the node pools of the dump"`

	ControlPlane ControlPlane `json:"controlPlane,omitempty"`
	// The next five and ClusterConfiguration are what kubeadm's ClusterConfiguration has.
	APIServer            ComponentArguments `json:"apiServer,omitempty"`
	ControllerManager    ComponentArguments `json:"controllerManager,omitempty"`
	Scheduler            Scheduler          `json:"scheduler,omitempty"`
	Etcd                 EtcdArguments      `json:"etcd,omitempty"`
	DNS                  DNS                `json:"dns,omitempty"`
	ClusterConfiguration string             `json:"clusterConfiguration,omitempty" jsonschema_description:"a configuration file of kubeadm or kind; what is written here takes precedence"`

	Autoscaler        string             `json:"autoscaler,omitempty" jsonschema:"enum=cluster-autoscaler,enum=karpenter,enum=none" jsonschema_description:"what adds and removes nodes of the pools that have autoscaling; none only bills them; karpenter unless given if a step applies a NodePool"`
	ClusterAutoscaler ComponentArguments `json:"clusterAutoscaler,omitempty"`
	Karpenter         Configuration      `json:"karpenter,omitempty" jsonschema_description:"fields of a NodePool's spec, such as disruption and limits, and Karpenter's arguments"`
	InstanceTypes     *InstanceTypes     `json:"instanceTypes,omitempty" jsonschema_description:"the machines that Karpenter's NodePools can launch"`

	Clients    map[string]ClientRate   `json:"clients,omitempty" jsonschema_description:"short for kube-api-qps and kube-api-burst in the extraArgs of kube-controller-manager and kube-scheduler, and for kubeAPIQPS and kubeAPIBurst of every kubelet; what is written there goes before it"`
	NodePools  []NodePool              `json:"nodePools,omitempty"`
	CSIDrivers []string                `json:"csiDrivers,omitempty" jsonschema_description:"names of further CSI drivers that your StorageClasses name, such as ebs.csi.aws.com"`
	Images     map[string]Image        `json:"images,omitempty" jsonschema_description:"by image reference; without a tag, or with :*, it means every tag"`
	Costs      map[string]CostOverride `json:"costs,omitempty" jsonschema_description:"rows of the cost table that differ"`
	CostTable  *CostTable              `json:"costTable,omitempty" jsonschema_description:"a table of fauxkube calibrate in place of the built-in one; costs take precedence"`
	Network    Network                 `json:"network,omitempty"`
	Ingress    *Ingress                `json:"ingress,omitempty" jsonschema_description:"installs a controller for Ingresses and the Gateway API; {} for the defaults"`

	Applications []Application `json:"applications,omitempty" jsonschema_description:"how programs handle requests, by image or label; the first that selects a container applies"`
}

// ComponentArguments configure a component of the control plane as kubeadm does.
type ComponentArguments struct {
	ExtraArgs Arguments `json:"extraArgs,omitempty"`
}

// EtcdArguments configure the store's members as kubeadm does.
type EtcdArguments struct {
	Local ComponentArguments `json:"local,omitempty"`
}

// DNS configures the cluster's DNS server as kubeadm does.
type DNS struct {
	Disabled       bool `json:"disabled,omitempty" jsonschema_description:"CoreDNS is left out of a cluster whose steps send requests; others have none"`
	NodeLocalCache bool `json:"nodeLocalCache,omitempty" jsonschema_description:"installs NodeLocal DNSCache together with CoreDNS"`
}

// ClientRate limits how often a component calls the API.
type ClientRate struct {
	QPS   float64 `json:"qps" jsonschema:"minimum=0.001,maximum=1000000" jsonschema_description:"requests a second"`
	Burst int     `json:"burst" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"requests at once"`
}

// ControlPlane sizes the control plane.
type ControlPlane struct {
	APIServers int      `json:"apiservers,omitempty" jsonschema:"minimum=1,maximum=9" jsonschema_description:"API servers, each on a control-plane host; 2 unless given"`
	Etcd       int      `json:"etcd,omitempty" jsonschema:"minimum=1,maximum=5" jsonschema_description:"members of the store: 1, 3 or 5; 3 unless given"`
	Zones      []string `json:"zones,omitempty" jsonschema_description:"zones over which the hosts are spread; those of the node pools unless given"`
	CPU        int      `json:"cpu,omitempty" auto:"true" jsonschema:"minimum=1,maximum=1024" jsonschema_description:"cores of each control-plane host, or auto: from 2 to 32 by the number of nodes; 4 unless given"`
	// External is the flag --external-control-plane.
	External    bool         `json:"external,omitempty" jsonschema_description:"the control plane is run by somebody else, as on EKS, GKE and AKS: its hosts are no nodes, and their zones no topology domains"`
	PodSecurity *PodSecurity `json:"podSecurity,omitempty" jsonschema_description:"kube-apiserver's PodSecurityConfiguration"`
	// KubeletConfiguration is that of the hosts' own kubelets.
	KubeletConfiguration Configuration `json:"kubeletConfiguration,omitempty" jsonschema_description:"fields of KubeletConfiguration, kubelet.config.k8s.io/v1beta1, or a file with one"`
}

// PodSecurity is kube-apiserver's PodSecurityConfiguration, in its own words.
type PodSecurity struct {
	Defaults   PodSecurityDefaults   `json:"defaults,omitempty" jsonschema_description:"levels for namespaces without pod-security.kubernetes.io labels; privileged unless given"`
	Exemptions PodSecurityExemptions `json:"exemptions,omitempty" jsonschema_description:"pods that are not looked at"`
}

// PodSecurityDefaults are levels, each with the version of Kubernetes whose rules it means.
type PodSecurityDefaults struct {
	Enforce        string `json:"enforce,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted"`
	EnforceVersion string `json:"enforce-version,omitempty" jsonschema_description:"latest, or v1.x"`
	Audit          string `json:"audit,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted"`
	AuditVersion   string `json:"audit-version,omitempty" jsonschema_description:"latest, or v1.x"`
	Warn           string `json:"warn,omitempty" jsonschema:"enum=privileged,enum=baseline,enum=restricted"`
	WarnVersion    string `json:"warn-version,omitempty" jsonschema_description:"latest, or v1.x"`
}

// PodSecurityExemptions name what the plugin leaves alone.
type PodSecurityExemptions struct {
	Usernames      []string `json:"usernames,omitempty"`
	RuntimeClasses []string `json:"runtimeClasses,omitempty"`
	Namespaces     []string `json:"namespaces,omitempty"`
}

// Scheduler configures kube-scheduler. Config and Policy exclude each other.
type Scheduler struct {
	Config       string          `json:"config,omitempty" jsonschema_description:"a file with a KubeSchedulerConfiguration, kubescheduler.config.k8s.io/v1"`
	Policy       string          `json:"policy,omitempty" jsonschema:"enum=bestfit,enum=default,enum=dotprod,enum=fgd,enum=firstfit,enum=gpuclustering,enum=gpupacking,enum=random" jsonschema_description:"an alternative algorithm that knows single GPUs, whole and shared; default is kube-scheduler's own scores with such GPUs; in place of config"`
	Workload     string          `json:"workload,omitempty" jsonschema_description:"with policy fgd: a list of pods in the form of the openb traces, whose requests nodes are kept fit for; learned from the pods that come unless given"`
	Ties         string          `json:"ties,omitempty" jsonschema:"enum=upstream,enum=random,enum=name" jsonschema_description:"who wins among nodes of equal score: the one that kube-scheduler's heap leaves, one that is drawn, or the first by name; by name with a policy, otherwise upstream"`
	FeatureGates map[string]bool `json:"featureGates,omitempty" jsonschema_description:"feature gates of the scheduler that are not at their default"`
	Extenders    []Extender      `json:"extenders,omitempty" jsonschema_description:"services that the configuration's extenders may name by URL"`
	ExtraArgs    Arguments       `json:"extraArgs,omitempty"`
}

// Extender is a scheduler extender that goes by the labels of nodes.
type Extender struct {
	URL          string   `json:"url" jsonschema_description:"the urlPrefix by which the scheduler's configuration calls it; its host names a machine that is added, e.g. http://extender:8888/scheduler. It answers filter, prioritize, preempt and bind below that."`
	Latency      Duration `json:"latency,omitempty" jsonschema_description:"how long it thinks about a request"`
	Nodes        string   `json:"nodes,omitempty" jsonschema_description:"label selector: the nodes that fit; all unless given"`
	Message      string   `json:"message,omitempty" jsonschema_description:"why other nodes don't fit"`
	Unresolvable bool     `json:"unresolvable,omitempty" jsonschema_description:"preemption would not help on the other nodes"`
	ScoreLabel   string   `json:"scoreLabel,omitempty" jsonschema_description:"label whose value, 0 to 10, is a node's score"`
}

// Store is work for a store alone. Every answer and every event is checked.
type Store struct {
	Duration          Duration `json:"duration,omitempty" jsonschema_description:"how long the clients work at least; until the last fault has been lifted in any case"`
	Clients           int      `json:"clients,omitempty" jsonschema:"minimum=1,maximum=100" jsonschema_description:"machines that ask; 4 unless given, and one that is slow"`
	RequestsPerSecond int      `json:"requestsPerSecond,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"of all clients together; 20 unless given"`
	Keys              int      `json:"keys,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"that they share; 8 unless given"`
	ValueSize         Quantity `json:"valueSize,omitempty" jsonschema_description:"256 bytes unless given, at most 1Mi"`
	Watchers          int      `json:"watchers,omitempty" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"watches of each client; 2 unless given"`
	SnapshotEntries   int      `json:"snapshotEntries,omitempty" jsonschema:"minimum=1,maximum=1000000" jsonschema_description:"entries of the log from one snapshot of a member to the next; 10000 unless given"`
}

// NodePool is a number of equal nodes.
type NodePool struct {
	Name     string            `json:"name" jsonschema_description:"prefix of the nodes' names, and their label pool"`
	Count    int               `json:"count" jsonschema:"minimum=0,maximum=200000" jsonschema_description:"how many nodes"`
	Zones    []string          `json:"zones,omitempty" jsonschema_description:"zones over which the nodes are spread in turn"`
	Region   string            `json:"region,omitempty"`
	Capacity map[string]string `json:"capacity,omitempty" jsonschema_description:"resources of each node as quantities: cpu, memory, pods, ephemeral-storage, or extended ones"`
	Labels   map[string]string `json:"labels,omitempty"`
	Taints   []Taint           `json:"taints,omitempty"`
	Devices  []Devices         `json:"devices,omitempty" jsonschema_description:"devices of each node that pods get through ResourceClaims"`
	Kubelet  Kubelet           `json:"kubelet,omitempty" jsonschema_description:"real, or {stages: FILE} with KWOK Stage documents in place of the pod workers"`

	Autoscaling *Autoscaling `json:"autoscaling,omitempty" jsonschema_description:"lets spec.cluster.autoscaler add and remove nodes; count is the number at the start"`

	KubeletConfiguration   Configuration `json:"kubeletConfiguration,omitempty" jsonschema_description:"fields of KubeletConfiguration, kubelet.config.k8s.io/v1beta1, or a file with one"`
	KubeProxyConfiguration Configuration `json:"kubeProxyConfiguration,omitempty" jsonschema_description:"fields of KubeProxyConfiguration, kubeproxy.config.k8s.io/v1alpha1, or a file with one"`
}

// Taint is a node taint.
type Taint struct {
	Key    string `json:"key"`
	Value  string `json:"value,omitempty"`
	Effect string `json:"effect" jsonschema:"enum=NoSchedule,enum=PreferNoSchedule,enum=NoExecute"`
}

// Kubelet selects what simulates the kubelet. Stages is a file with KWOK stages; without it, nodes run a real kubelet.
type Kubelet struct {
	Stages string
}

// Image overrides what an image is and does; zero fields keep the defaults.
type Image struct {
	Size          Quantity          `json:"size,omitempty" jsonschema_description:"100Mi unless given"`
	Startup       Duration          `json:"startup,omitempty" jsonschema_description:"from start to running; 1s unless given"`
	Termination   Duration          `json:"termination,omitempty" jsonschema_description:"from SIGTERM to exit; 1s unless given"`
	IgnoreSigterm bool              `json:"ignoreSigterm,omitempty"`
	ReadyAfter    Duration          `json:"readyAfter,omitempty" jsonschema_description:"probes fail until so long after the start"`
	RunFor        Duration          `json:"runFor,omitempty" jsonschema_description:"exits by itself after so long"`
	ExitCode      int               `json:"exitCode,omitempty" jsonschema:"minimum=0,maximum=255" jsonschema_description:"of that exit"`
	FailProbes    []string          `json:"failProbes,omitempty" jsonschema_description:"probes that never succeed: startup, readiness, liveness"`
	Writes        map[string]string `json:"writes,omitempty" jsonschema_description:"lines that each start appends to files, by path; $HOSTNAME is the pod's name; persistent volumes keep them"`
	Usage         Usage             `json:"usage,omitempty" jsonschema_description:"what each container uses: an amount, or amounts by the time since its start, as in {0s: 100Mi, 10m: 2Gi}"`
	PullError     string            `json:"pullError,omitempty" jsonschema_description:"the pull fails with this message"`
	PostStart     Hook              `json:"postStart,omitempty" jsonschema_description:"what the containers' postStart hooks do"`
	PreStop       Hook              `json:"preStop,omitempty" jsonschema_description:"what the containers' preStop hooks do"`
	Lists         *Lists            `json:"lists,omitempty" jsonschema_description:"each container lists a resource again and again, which loads the API servers"`
}

// Hook is what a lifecycle hook does that runs a command or sends a request.
type Hook struct {
	Takes    Duration `json:"takes,omitempty" jsonschema_description:"0s unless given, or what a sleep in the command says"`
	ExitCode int      `json:"exitCode,omitempty" jsonschema:"minimum=0,maximum=255" jsonschema_description:"of the command; others than 0 make the hook fail"`
}

// Usage is what a container uses.
type Usage struct {
	CPU           Course[Cores]               `json:"cpu,omitempty" jsonschema_description:"1m unless given; each amount applies until the next"`
	Memory        Course[Quantity]            `json:"memory,omitempty" jsonschema_description:"4Mi unless given; changes evenly from one amount to the next"`
	WritableLayer Course[Quantity]            `json:"writableLayer,omitempty" jsonschema_description:"files that the container writes outside of volumes; changes evenly"`
	Logs          Course[Quantity]            `json:"logs,omitempty" jsonschema_description:"changes evenly"`
	Files         Course[Quantity]            `json:"files,omitempty" jsonschema_description:"number of files outside of volumes; changes evenly"`
	Volumes       map[string]Course[Quantity] `json:"volumes,omitempty" jsonschema_description:"what the container writes to emptyDir volumes, by mount path; changes evenly"`
	Processes     Course[Quantity]            `json:"processes,omitempty" jsonschema_description:"1 unless given; changes evenly"`
}

// CostOverride replaces a row of the cost table. Fixed, or p50 and p99 of a log-normal; perUnit where work has a size.
type CostOverride struct {
	Fixed   Duration `json:"fixed,omitempty"`
	PerUnit Duration `json:"perUnit,omitempty"`
	P50     Duration `json:"p50,omitempty"`
	P99     Duration `json:"p99,omitempty"`
}

// Network overrides the paths' latencies.
type Network struct {
	SameZone    Latency `json:"sameZone,omitempty" jsonschema_description:"one way, between hosts of a zone"`
	CrossZone   Latency `json:"crossZone,omitempty" jsonschema_description:"one way, between zones of a region"`
	CrossRegion Latency `json:"crossRegion,omitempty" jsonschema_description:"one way, between regions"`

	PolicyDelay   Duration       `json:"policyDelay,omitempty" jsonschema_description:"until a node enforces a change of NetworkPolicies or pods; 500ms unless given"`
	HealthCheck   HealthCheck    `json:"healthCheck,omitempty" jsonschema_description:"how load balancers check their nodes"`
	ExternalHosts []ExternalHost `json:"externalHosts,omitempty" jsonschema_description:"servers outside of the cluster that pods can look up and call"`
}

// Latency is a log-normal's median and 99th percentile.
type Latency struct {
	P50 Duration `json:"p50"`
	P99 Duration `json:"p99"`
}
