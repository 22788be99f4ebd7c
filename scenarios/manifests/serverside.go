package manifests

import "github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"

// A dump has no managedFields, so server-side apply cannot tell which fields of its objects come from a manifest. They are written
// with client-side apply, and a dry run checks the rules of server-side apply. A real one would take over all fields of an object that
// has kubectl's annotation, and remove those that the manifest lacks, such as the replicas that an autoscaler has set.
const (
	applyForced = "apply -f - --server-side --force-conflicts"
	// CheckServerSide is the kubectl command for that dry run.
	CheckServerSide = applyForced + " --dry-run=server"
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
