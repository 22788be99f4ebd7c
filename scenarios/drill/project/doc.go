// Package project reads fauxkube.yaml, which lists what drill and test check in a repository, and joins the results of its targets.
//
// A target is one deployment, such as an overlay, a chart with its values, or a GitOps root. Its fields stand for the flags of drill.
// The command calls Find and Read, drills each target, and passes the outcomes to NewResult. For a change, it uses ReadChanged and
// ReadOld instead of Read, and compares each target with its Predecessor.
//
// The file comes with pull requests, so it is no more trusted than their authors. It names no program and no file to write, and a
// Boundary keeps every read that it causes inside the repository.
//
// Reading the file:
//
//	project.go       the format and its schema
//	read.go          finds and decodes the file
//	mergekeys.go     expands YAML's merge keys (<<)
//	validation.go    the mistakes that decoding does not find
//	boundary.go      which files may be read
//
// When the file lags behind a change:
//
//	deletedpaths.go  listed paths that the change deletes
//	renamed.go       listed paths that it renames
//	unlisted.go      new charts and kustomizations that no target uses
//	discover.go      the field discover, and the notes about the targets that it adds
//
// The result:
//
//	result.go        the drills of all targets as one result
//	levels.go        turns warnings into failures and the reverse, as the field levels asks
//	diff.go          one list of the changed objects and files of all targets
//	findings.go      lists a finding once if several targets have it
//	sheet.go         the result for people
//
// # Discovery
//
// The package also implements fauxkube init. It writes fauxkube.yaml for a repository, a first scenario for manifests, or the examples of
// the manual, and overwrites no file. For the drill of a change, it finds the targets that fauxkube.yaml does not list.
//
// Targets are found in three steps. First the folders are read, without rendering anything. Each kustomization, each chart with a file
// of values, and each folder of plain manifests becomes a candidate. Then the candidates are loaded as a drill would load them, while the
// files that they read are recorded. A candidate that no other one deploys is a root. Last, the roots that have workloads or data become
// targets. Documentation, test fixtures and what is suspended are left out, and init names them.
//
// A unit is an object that makes Argo CD or Flux deploy a source, such as an Application. A GitOps root is a root that has units.
//
// The entry points:
//
//	projectfile.go   WriteProject finds the targets and writes fauxkube.yaml
//	change.go        Change.UpdateTargets finds the unlisted targets in both versions of a change
//	scenario.go      WriteScenario writes a first scenario, and WriteExamples the examples
//
// From files to candidates:
//
//	tree.go          reads the folders, and sorts their files by role
//	documents.go     decodes the few fields that tell what a YAML document is
//	candidates.go    the candidates for kustomizations and plain manifests, and their order
//	charts.go        the candidates for charts and their values
//	fluxclusters.go  one candidate for sibling folders that Flux deploys together
//	suspended.go     the paths that are suspended or commented out
//
// From candidates to targets:
//
//	discovery.go     loads the candidates, and keeps the roots
//	sources.go       recognizes the remote sources that are this repository
//	required.go      placeholders for the values that a chart requires
//	search.go        discovery in a version that already has targets
//	listed.go        those targets as candidates
package project
