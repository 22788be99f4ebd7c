package scenarios

import (
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/manifests"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
)

// Downloader provides remote charts and git repositories for GitOpsOptions.
type Downloader = gitops.Downloader

// RemoteSource is a version of a chart or of a git repository, as a manifest names it.
type RemoteSource = gitops.RemoteSource

// NameOldSources reads only the old version of the files, so that the Downloader of the options learns which repositories that names.
// It passes over what cannot be read.
func NameOldSources(files []string, o ManifestOptions, old OldVersion) {
	if run, err := runnerFor(o); err == nil {
		manifests.ReadOldVersion(files, o, run, old)
	}
}
