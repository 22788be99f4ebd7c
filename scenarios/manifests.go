package scenarios

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/manifests"
)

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
	// Kustomizations are folders that are built as by kubectl's -k.
	Kustomizations []string
	// Chart names a Helm chart that is installed after the other manifests. RenderChart must then return what helm template
	// --include-crds prints for it. apiVersions are the values for helm's flag --api-versions.
	Chart       string
	RenderChart func(apiVersions []string) ([]byte, error)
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
	var cluster *manifests.Cluster
	if o.Cluster != nil {
		_, from, err := withCluster(o.Cluster)
		if err != nil {
			return nil, err
		}
		if from != nil {
			cluster = &manifests.Cluster{Baseline: from.baseline, Define: from.Define, Hashed: from.hashed, Anonymized: from.anonymized}
		}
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
// Charts, clusters and standard input are refused.
func Starters(files []string, o ManifestOptions, folder string) ([]*Scenario, error) {
	return manifests.Starters(files, manifests.Options(o), manifestRunner(nil), folder)
}

func manifestRunner(cluster *manifests.Cluster) manifests.Runner {
	return manifests.Runner{
		Kubectl:    func(lines ...string) format.Action { return Kubectl{lines} },
		Wait:       func(expression string) format.Action { return Wait(expression) },
		Metrics:    externalMetrics,
		UseCluster: UseCluster,
		Cluster:    cluster,
		Ending:     convergence.QuietPeriod + convergence.Patience,
	}
}
