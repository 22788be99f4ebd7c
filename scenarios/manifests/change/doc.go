// Package change compares two versions of a user's manifests, and builds the scenarios that deploy one over the other.
// Package manifests reads a single version, and package drill runs the scenarios and gives the verdict.
//
// The manifests rarely describe the whole cluster: Secrets, operators, drivers and nodes come from elsewhere. But the old version
// runs in the user's cluster, so whatever it needs is assumed to exist, and whatever is already wrong in it is set aside.
// Only the difference between the versions is judged.
//
// # Order of calls
//
//  1. [SameObjects] tells the command whether the change needs a drill at all.
//  2. [Over] reads both versions and returns the scenario of the present one. [VersionsOf] returns its [Versions].
//     [Scenario] does the same for manifests without an old version.
//  3. [Versions.WithoutRun] ends the drill early if the change only touches what is not simulated.
//  4. [Versions.Old] returns the scenario that installs the old version. If its run fails, [Versions.Assuming] adds assumptions
//     that explain the findings, and the drill repeats this step.
//  5. [Versions.Change] returns the scenario that installs the old version and deploys the present one over it. If its run fails,
//     [Versions.Excusing], the Tolerating methods and [Versions.AssumingOutside] look for causes other than the change.
//     If they find one, the drill begins again with their result.
//  6. The drill runs its trials. The field Back of [Change] builds the rollback, and [Versions.Again] a second deployment.
//  7. [Versions.Blocked], [Change.Withdrawals] and [Versions.Remaining] supply the exact rules, for harm that no run shows.
//  8. [Versions.Rows] lists each changed object and file, and says why it is not judged if that is known without a run.
//
// On an imported cluster, [Versions.OnCluster] replaces steps 4 and 5. For a target that the change removes, see [RemovalOf].
//
// # What may fail a change
//
// Only a run or an exact rule fails a change. An exact rule follows from the manifests and the documented behaviour of Kubernetes or
// of a tool. A guess, such as one from similar names or from the text of a file, must neither cause a failure nor excuse one.
// It may choose the line that a message points to. If an outcome depends on something unknown, the object is reported as not judged.
//
// # Terms
//
//   - The old version is the one that --from names, and the present version is the one under test.
//   - A unit is what Flux or Argo CD applies as a whole: a Kustomization, a HelmRelease or an Application.
//   - A target is one of several deployments in a repository.
//   - A given input is a file, kustomization or chart that the user names directly, and not through a unit.
//   - A source is skipped if its contents are not available, such as a remote chart that is not downloaded.
//   - A need is a reference to an object. A stub stands in for a needed object that the manifests lack.
//   - A flaw is a mistake found while reading a version. A refusal is the rejection of an object by the API server or a check.
//   - To set an object or a unit aside is to leave it out of the scenario, with a note.
//   - A tolerated object is deployed, but need not become ready.
//   - A held unit keeps its old objects, because its present files cannot be applied. It is blocked if the change is the cause.
//   - A doubt is an object with the reason why it is not judged.
//   - A row is the entry of one changed object or file in the report. A place is a file and a line.
//
// # Files
//
// Reading two versions:
//
//	versions.go             the type Versions
//	read.go                 Scenario and Over
//	oldversion.go           the paths, charts and downloads of the old version
//	newtarget.go            manifests that the old version does not have
//	sameobjects.go          the quick test for equal versions
//	oldflaws.go             notes about what is already wrong in the old version
//	refusedobjects.go       objects that are rejected in both versions
//	unbuildable.go          units and inputs of the present version that cannot be built
//	newkinds.go             custom kinds without a definition
//	skippeddependencies.go  dependencies of a chart that are not available
//	suspendedunits.go       units that a change suspends or resumes
//	errorplaces.go          the edit that has caused an error
//
// Building scenarios:
//
//	change.go               one deployment after another, and the rollback
//	previousstate.go        what an earlier deployment leaves in the cluster
//	cleanupsteps.go         deletions between two deployments
//	redeploy.go             a second deployment of the same manifests
//	importedcluster.go      a change to an imported cluster, and its rollback
//
// Assumptions about the user's cluster:
//
//	assumptions.go          the type, and its note
//	fromfindings.go         assumptions that explain a failed run
//	clusterfeatures.go      drivers, sysctls and large nodes
//	volumes.go              claims, volumes and the default class
//	missingobjects.go       which missing objects fail a change
//	stubkeys.go             new keys and ports of assumed objects
//	unsimulated.go          controllers and drivers that are not simulated
//	preexisting.go          old failures that no run of the old version has shown
//	suspendedcronjobs.go    CronJobs that are started by hand
//
// Rules that need no run, and read units or whole versions (package lint has those that only read objects):
//
//	blockedunits.go         units that the change keeps from being applied
//	duplicateunits.go       two units with one name
//	handovers.go            objects that move between units
//	dataloss.go             workloads that lose their claims
//	stillneeded.go          deleted Secrets, values and units that are still needed
//	remaining.go            what may rely on a deleted object, and removed targets
//	fluxvariables.go        variables that Flux substitutes
//	hooks.go                hooks that run too early, and unchanged hooks
//
// Rows of the report (their types are in package diff):
//
//	documents.go            all objects of a version, including those that no step applies
//	editedfiles.go          both texts of an edited file
//	rows.go                 rows of objects
//	upgraderows.go          corrections for charts that render an upgrade differently
//	filerows.go             rows of files, and the places of objects
//	chartvalues.go          edited values that a chart does not read
//	charttemplates.go       edited branches that a chart does not render
//
// Several targets:
//
//	targets.go              the type Target
//	targetneeds.go          needs that other targets meet
//	targetmoves.go          objects that move between targets
//
// Of the packages below this one, revision gets the old version from git, and diff compares objects and files for the report.
package change
