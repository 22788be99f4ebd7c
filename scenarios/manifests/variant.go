package manifests

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// CodeOldVersionAssumed is the code of notes about what is assumed because the old version works in the user's cluster.
const CodeOldVersionAssumed reports.Code = "old-version-assumed"

// Allowances are assumptions about the user's cluster that package change derives from the old version, which is taken to work
// there.
type Allowances struct {
	// Flaws are those of the old version's files.
	Flaws *flaws.Set
	// Stuck are the units that cannot be deployed here, and Large the workloads that get nodes of their own.
	Stuck, Large []reports.Ref
	// Drivers are the CSI drivers that are assumed to be installed.
	Drivers []string
	// EarlyNamespaces are those of the manifests that exist before all other objects.
	EarlyNamespaces []string
	// Pulling are the workloads that pull all their images. Unusual are the Services with node ports outside of the default range.
	Pulling, Unusual []reports.Ref
	// Suspended are the CronJobs that are tried although they are suspended.
	Suspended []reports.Ref
	// MadeUp are the objects that are refused only because of placeholders for encrypted or unknown values.
	MadeUp []reports.Ref
	// Unclassed are the Services that are deployed without their loadBalancerClass.
	Unclassed []reports.Ref
	// Sysctls are the names of the sysctls that the kubelets allow.
	Sysctls []string
	Bindings
}

// Variant has the options with which package change reads and deploys one of the versions in a scenario. The zero value is an
// ordinary, single deployment.
type Variant struct {
	// Previous is nil for the first deployment.
	Previous *Previous
	// Inline keeps steps from naming files, which the versions share.
	Inline bool
	// IsOld says that this is the old version of a change. Refused are the objects that are set aside.
	IsOld   bool
	Refused []Refusal
	// Adapts allows the edits of fieldoverrides.go and clusterips.go.
	Adapts bool
	Allowances
	Holds Holds
	// Ledger, if not nil, records the flaws instead of a new ledger.
	Ledger *flaws.Ledger
	// Assumed are stubs that the user has not given.
	Assumed []folders.File
	// Edit, if not nil, changes each object.
	Edit func(kubectl.Manifest) (kubectl.Manifest, error)
	// RaisesVersions says that the renderers give each chart its next version.
	RaisesVersions bool
	// Resumed are the suspended units that a change resumes. Their objects are taken to be in the cluster.
	Resumed []gitops.Reference
	// RollsBack returns the chart's release to its earlier revision. WasPartial says that a part of that was left out.
	RollsBack, WasPartial bool
	// Dropped are objects that the manifests had before. They are deleted if the imported cluster has them.
	Dropped []api.Object
	// Recreated are objects that the user deletes first.
	Recreated []api.Object
	// Moved are the objects that go to another target of a project, or come from one.
	Moved []reports.Ref
}

// edited applies Variant.Edit to each object.
func (r *reader) edited(objects []kubectl.Manifest) []kubectl.Manifest {
	for i := 0; i < len(objects) && r.variant.Edit != nil; i++ {
		m, err := r.variant.Edit(objects[i])
		if err != nil {
			r.problems = append(r.problems, err)
			continue
		}
		objects[i] = m
	}
	return objects
}
