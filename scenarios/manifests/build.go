package manifests

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// readyStable is how long what has become ready must stay so: a container that crashes soon after its start is ready
// for a moment after each back-off.
const readyStable = 30 * time.Second

// Options says which manifests to read, and on what cluster to run them. Package scenarios exports it as ManifestOptions.
type Options struct {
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
	GitOps *gitops.Options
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
	Cluster *format.Scenario
	// Retry applies the manifests again while a webhook cannot be called, for at most Within. An operator's manifests can then be
	// followed by objects that its webhooks check.
	Retry bool
	// Programs are images that run built programs. Custom objects in files of their own are applied once these are ready.
	Programs []string
	// AllowEmpty accepts manifests without a workload or without any object, as the scenario of a change always does. It also takes a
	// file, kustomization or chart that does not exist to be deleted.
	AllowEmpty bool
	// Products has the user's rows for the table of other products' kinds.
	Products products.Table

	// OfChange says that the manifests are one of the two versions of a change.
	OfChange bool
	Variant  Variant
}

// generates reports whether kustomize or helm writes some of the manifests.
func (o Options) generates() bool { return len(o.Kustomizations) > 0 || o.Chart != "" }

// Runner is what this package needs from the package that runs scenarios. That package defines the kinds of steps, and imports this one.
type Runner struct {
	// Kubectl and Wait return the actions of steps of these kinds.
	Kubectl func(lines ...string) format.Action
	Wait    func(expression string) format.Action
	// Metrics returns the action of a step that sets external metrics, in thousandths.
	Metrics func(namespace string, labels map[string]string, amounts map[string]int64) format.Action
	// UseCluster gives a scenario the cluster of another.
	UseCluster func(s, from *format.Scenario)
	// Cluster is the dump that Options.Cluster begins with, or nil.
	Cluster *Cluster
	// Minor is the version of Options.Cluster, or 0.
	Minor versions.Minor
	// Ending is the longest time that a run continues after its last step.
	Ending time.Duration
	// Helm returns the action of a helm step.
	Helm func(ChartStep) format.Action
	// ObjectsAfter runs the steps of a scenario, and returns what the function lookup of a chart then finds.
	ObjectsAfter func(context.Context, *format.Scenario) ([]api.Object, error)
	// Check, if not nil, returns the mistakes that keep a scenario from running.
	Check func(*format.Scenario) error
	// previous is Options.Variant.Previous.
	previous *Previous
	// namedChart, if set, is a helm step that takes the place of the chart's installation.
	namedChart format.Action
	// mayHaveDefinitions says that earlier steps may have created custom resource definitions.
	mayHaveDefinitions bool
	writers            writers
}

// Build reads the manifests and returns a scenario that deploys them and expects them to become ready, together with what it has
// read. files are the arguments of -f; kustomizations and the chart are in the options.
func Build(files []string, o Options, run Runner) (*format.Scenario, *Version, error) {
	if o.Nodes > format.MaxNodes {
		return nil, nil, fmt.Errorf("%d nodes: want at most %d, which is Fauxkube's limit", o.Nodes, format.MaxNodes)
	}
	if o.Nodes > 0 && o.Cluster != nil {
		return nil, nil, errors.New("both a number of nodes and a cluster are given: want one of them")
	}
	s := &format.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, SkipUnknownKinds: o.SkipUnknownKinds, FromCluster: true}
	s.Spec.AcceptInactive, s.Spec.AcceptUnready, s.Spec.AssumeAddOns = o.AcceptInactive, o.AcceptUnready, true
	if s.Spec.Kubernetes = o.Kubernetes; o.Kubernetes == "" && run.Minor != 0 {
		s.Spec.Kubernetes = run.Minor.String()
	}
	in, err := ReadInputs(s, files, o, run.Cluster)
	if err != nil {
		return nil, nil, err
	}
	s.Spec.Kubernetes = o.Kubernetes // The cluster's version was needed for reading. A run takes it from the cluster again.
	if err := errors.Join(in.requireWorkload(o, run.Cluster != nil), checkConstraints(in.All())); err != nil {
		return nil, nil, err
	}
	run.previous = o.Variant.Previous
	run.mayHaveDefinitions = run.mayHaveDefinitions || run.previous != nil
	in.sortStubs(s, run.Cluster)
	chooseCluster(s, in, o, run)
	in.addMachines(o)
	in.addPools(s)
	if err := errors.Join(in.assumeSkipped(s, run.Cluster, o.Variant), in.freeAddresses(s, o, run)); err != nil {
		return nil, nil, err
	}
	within := cmp.Or(o.Within, 10*time.Minute)
	s.Spec.Timeout, s.TimeoutExtensible = format.Duration(within+run.Ending), o.Within == 0
	addNamespaces(s, in, o, run)
	if err := in.addPlatform(s, run); err != nil {
		return nil, nil, err
	}
	activateScaledObjects(s, in.All(), run)
	if err := in.prune(s, o.Prune, run.Cluster); err != nil {
		return nil, nil, err
	}
	in.removeDropped(o.Variant, run.Cluster)
	in.spareMoved(o.Variant)
	if err := in.prepareCluster(s, run); err != nil {
		return nil, nil, err
	}
	s.AddNote(in.idleNotes()...)
	in.holdBackSamples()
	if err := in.install(s, o, run); err != nil {
		return nil, nil, err
	}
	if in.Sync == nil && (o.Retry || len(in.programsOf(in.All()...)) > 0) {
		retryApplying(s, within)
	}
	run.writers = in.writers
	steps, notes := programSecrets(in.WithPlatform(), in.programs, within, run)
	if run.namedChart == nil {
		in.addSecretSteps(s, steps)
	}
	s.AddNote(notes...)
	if err := in.addSamples(s, o, within, run); err != nil {
		return nil, nil, err
	}
	in.addExpectations(s, o, within, run)
	return s, in, nil
}

// addExpectations expects the objects to become ready, and the CronJobs to be able to run.
func (in *Version) addExpectations(s *format.Scenario, o Options, within time.Duration, run Runner) {
	objects := slices.DeleteFunc(in.Lasting(), func(m kubectl.Manifest) bool { return run.Cluster.wasBroken(m.Object()) })
	// What exists is ready before the change, so that an expectation would say nothing. The run ends only when it is ready again.
	created := slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool { return run.exists(RefOf(m.Object())) })
	if in.Sync != nil {
		created = workloadsFirst(created)
	}
	s.Spec.Expect = readiness(s, created, within, s.Spec.AcceptUnready, in.writers)
	steps, expect, notes := tryCronJobs(objects, within, o, run)
	s.Spec.Steps, s.Spec.Expect = append(s.Spec.Steps, steps...), append(s.Spec.Expect, expect...)
	s.AddNote(notes...)
	for i := range s.Spec.Expect {
		s.Spec.Expect[i].Extensible = o.Within == 0
	}
}

func chooseCluster(s *format.Scenario, in *Version, o Options, run Runner) {
	if o.Cluster != nil {
		run.UseCluster(s, o.Cluster)
	} else {
		pool := format.DefaultPool
		pool.Count = cmp.Or(o.Nodes, format.DefaultPool.Count)
		pool.Zones = ZonesFor(in.All(), pool.Zones)
		s.Spec.Cluster.NodePools, s.DefaultNodes = []format.NodePool{pool}, o.Nodes == 0
		s.Source = fmt.Appendf(s.Source, "\n# %d nodes", pool.Count)
	}
	s.Spec.Cluster.ControlPlane.External = s.Spec.Cluster.ControlPlane.External || o.ExternalControlPlane
}

// AppendNew appends an element to a slice, unless the slice already contains it.
func AppendNew[T comparable](names []T, name T) []T {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}
