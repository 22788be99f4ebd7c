package manifests

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// A dump has no managedFields, so server-side apply cannot tell which fields of its objects come from a manifest. They are written
// with client-side apply, and a dry run checks the rules of server-side apply. A real one would take over all fields of an object that
// has kubectl's annotation, and remove those that the manifest lacks, such as the replicas that an autoscaler has set.
const (
	applyForced     = "apply -f - --server-side --force-conflicts"
	checkServerSide = applyForced + " --dry-run=server"
)

// splitLarge separates the objects that do not fit into the annotation of client-side apply.
func splitLarge(objects []kubectl.Manifest) (large, others []kubectl.Manifest) {
	for _, m := range objects {
		if m.TooLongToApply() {
			large = append(large, m)
		} else {
			others = append(others, m)
		}
	}
	return large, others
}

// serverSideAmong returns the objects that a unit, which may be nil, writes with server-side apply.
func (p *syncPlan) serverSideAmong(u *gitops.Unit, objects []kubectl.Manifest) []kubectl.Manifest {
	switch {
	case u == nil && !p.annotated:
		return nil
	case u == nil || u.GetKind() == gitops.Application:
		return slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
			options := annotationWords(m.Object(), "argocd.argoproj.io/sync-options")
			if u != nil && u.ServerSide {
				options = append(options, gitops.ServerSideOption)
			}
			return slices.Contains(options, "ServerSideApply=false") || !slices.Contains(options, gitops.ServerSideOption)
		})
	case u.GetKind() == gitops.HelmRelease && !p.releasesServerSide(u):
		return nil
	}
	return objects
}

// releasesServerSide follows internal/action of Flux's helm-controller: by default, an upgrade keeps the method of the installation.
func (p *syncPlan) releasesServerSide(u *gitops.Unit) bool {
	var stored []api.Object
	for _, m := range p.tracks[u].applied[wave{}].objects {
		if o := p.cluster.object(refOf(m.Object())); o != nil && o.GetNamespace() != "" {
			stored = append(stored, o)
		}
	}
	if len(stored) > 0 && (u.UpgradeServerSide == "enabled" || u.UpgradeServerSide == "disabled") {
		return u.UpgradeServerSide == "enabled"
	}
	return u.ServerSide && !slices.ContainsFunc(stored, repeatsVariable)
}
