package scenarios

import "github.com/fauxkube/fauxkube/scenarios/internal/compile/manifests"

// SameObjects reports whether FromManifests would read the same objects and stubs from the old version of the files. Layout, comments
// and the order of objects do not count. It returns false if one of the versions cannot be read.
func SameObjects(files []string, o ManifestOptions, old OldVersion) bool {
	cluster, err := manifestCluster(o.Cluster)
	if err != nil {
		return false
	}
	run := manifestRunner(cluster)
	if o.Cluster != nil {
		run.Minor = minorOf(o.Cluster)
	}
	return manifests.SameObjects(files, o, run, old)
}
