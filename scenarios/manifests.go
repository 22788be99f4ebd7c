package scenarios

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/manifests"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
)

// GitOpsOptions say where the sources of Argo CD and Flux are.
type GitOpsOptions = gitops.Options

// GitOpsChart is a chart that an Application or a HelmRelease names.
type GitOpsChart = gitops.Chart

// ManifestOptions say on what manifests are tried.
type ManifestOptions struct {
	// Nodes is how many nodes the cluster has; 3 where it is 0.
	Nodes int
	// Kubernetes is the value of spec.kubernetes.
	Kubernetes string
	// SkipUnknownKinds leaves out objects whose kind is not served.
	SkipUnknownKinds bool
	// AcceptInactive lists kinds whose objects are accepted although no component handles them.
	AcceptInactive []string
	// AcceptUnready names objects that need not become ready: see format.Spec.
	AcceptUnready []string
	// Namespace is that of objects that name none; objects that name another one are refused, except those of a chart.
	// With Kustomizations or Chart, the namespace is assumed to exist.
	Namespace string
	// CreateNamespaces creates the namespaces that objects are in and no manifest before them creates.
	CreateNamespaces bool
	// ExternalControlPlane leaves the control plane's hosts out of the nodes.
	ExternalControlPlane bool
	// Within is how long it may take until everything is ready. If it is 0, the run waits for 10 minutes, and then while something
	// makes progress or is due, for at most 6 hours. An encoded scenario keeps only the 10 minutes.
	Within time.Duration
	// Inline puts the objects into the scenario, which then needs no other file.
	Inline bool
	// Read reads a file; nil reads it from disk.
	Read func(path string) ([]byte, error)
	// Stdin is what the file "-" contains.
	Stdin []byte
	// Recursive also reads the folders in a folder, as kubectl's -R does.
	Recursive bool
	// GitOps, if not nil, follows the objects of Argo CD and Flux to their sources, and keeps the order of Argo CD's hooks and waves.
	GitOps *GitOpsOptions
	// Kustomizations are folders that are built as by kubectl's -k.
	Kustomizations []string
	// Chart names a Helm chart that is installed after the other manifests. RenderChart must then return what helm template
	// --include-crds prints for it. apiVersions are the values for helm's flag --api-versions.
	Chart       string
	RenderChart func(apiVersions []string) ([]byte, error)
	// Helm, in place of RenderChart, deploys the chart as helm upgrade --install does. Its requests have Values and Release.
	Helm    ChartRenderer
	Values  []string
	Release string
	// Prune is a label selector, or "all". The objects of Cluster that it selects in the manifests' namespaces are deleted, if the
	// manifests lack them and neither Helm nor a controller has made them.
	Prune string
	// Cluster is a result of FromCluster. The manifests are then applied to that cluster, and Nodes must be 0.
	Cluster *Scenario
	// Retry applies the manifests again while a webhook cannot be called, for at most Within. An operator's manifests can then be followed
	// by objects that its webhooks check.
	Retry bool
	// Programs are images that run built programs. Custom objects in files of their own are applied once these are ready.
	Programs []string
}

// FromManifests makes a scenario of Kubernetes manifests: they are applied to a cluster of three control-plane hosts
// (two API servers, three members of the store), and everything in them must become ready. Each workload, and each
// Service that selects one, is an expectation of its own. Objects may come from a running cluster, as kubectl get prints
// them. A file may also be a folder.
func FromManifests(files []string, o ManifestOptions) (*Scenario, error) {
	cluster, err := manifestCluster(o.Cluster)
	if err != nil {
		return nil, err
	}
	run := manifestRunner(cluster)
	if o.Cluster != nil {
		run.Minor = minorOf(o.Cluster)
	}
	return manifests.Scenario(files, manifests.Options(o), run)
}

// Starters returns first scenarios for manifests, to be saved in a folder and edited. They name the manifests' files instead of
// containing their objects. The last one does what that of FromManifests does. If the manifests have workloads that can be restarted,
// one before it also restarts them, and expects that they keep a replica; its notes name those that need not.
// A chart becomes a helm step. Clusters and standard input are refused.
func Starters(files []string, o ManifestOptions, folder string) ([]*Scenario, error) {
	return manifests.Starters(files, manifests.Options(o), manifestRunner(nil), folder)
}

func manifestRunner(cluster *manifests.Cluster) manifests.Runner {
	return manifests.Runner{
		Kubectl:    func(lines ...string) format.Action { return Kubectl{lines} },
		Wait:       func(expression string) format.Action { return Wait(expression) },
		Helm:       func(step manifests.ChartStep) format.Action { return Helm(step) },
		Metrics:    externalMetrics,
		UseCluster: UseCluster,
		Cluster:    cluster,
		Ending:     convergence.QuietPeriod + convergence.Patience,
	}
}
