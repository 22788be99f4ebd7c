package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/kubejob"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// commandRow describes a command. Shared flags follow from it, and shared code asks it instead of the command's name.
type commandRow struct {
	// path is the words after "fauxkube". build is nil for a subcommand, which its parent builds.
	path  string
	build func(*app) *cobra.Command
	// group is empty for subcommands and hidden commands.
	group   helpGroup
	inputs  inputKinds
	seeds   seeding
	spread  spreading
	outputs outputKind
	// writes are the flags that name what the command writes, apart from sharedOutputFlags.
	writes []outputFlag

	// defaultSeeds says which seeds run without a flag.
	defaultSeeds string
	// noCluster says why a command that could be expected to take --cluster does not.
	noCluster string
	// noResultWith is a flag with which the command prints something else than its result.
	noResultWith string
	// ofOneRun are the flags that record one run, which cannot be split.
	ofOneRun []string
	// derivesScenarios is true if the command makes further scenarios, which read the user's files again.
	derivesScenarios bool
	// simulates is true if the command runs clusters although it takes no seed.
	simulates bool
	// ofSuite is true if the command runs scenarios that need not all be about the same programs.
	ofSuite bool
	// slow is true if the command may take long although it runs no cluster and has no result.
	slow bool
}

// runsClusters reports whether the command takes --program.
func (row commandRow) runsClusters() bool { return row.seeds != noSeeds || row.simulates }

// mayTakeLong reports whether the command shows its progress.
func (row commandRow) mayTakeLong() bool {
	return row.runsClusters() || row.outputs != printsText || row.slow
}

// helpGroup is a heading in the list of commands.
type helpGroup string

const (
	groupSuites     helpGroup = "Run suites in CI"
	groupFaults     helpGroup = "Find bugs with faults"
	groupSchedulers helpGroup = "Compare schedulers"
	groupReports    helpGroup = "Make performance reports"
	groupCluster    helpGroup = "Your cluster"
	groupOperators  helpGroup = "Clients and operators"
	groupInspect    helpGroup = "Look into a run"
	groupReference  helpGroup = "Reference"
)

// inputKinds is a set of what a command reads through shared flags.
type inputKinds uint8

const (
	readsCluster inputKinds = 1 << iota
	readsSettings
	readsManifests
	readsDeployments

	readsScenarios = readsCluster | readsSettings
	readsAll       = readsScenarios | readsManifests | readsDeployments
)

// seeding says how many seeds a command runs.
type seeding uint8

const (
	noSeeds seeding = iota
	singleSeed
	manySeeds
)

// spreading is a set of the ways in which a command spreads its runs.
type spreading uint8

const (
	byJobs   spreading = 1 << iota // --jobs
	byShards                       // --shard
	byParts                        // --part and merge, and --on

	everyWay = byJobs | byShards | byParts
)

// outputKind says what a command prints.
type outputKind uint8

const (
	printsText    outputKind = iota
	printsObjects            // what happened in a run, without a report that could have notes
	printsVerdict            // a sheet about the files that it has written: -q and -v
	printsResult             // a sheet, which it also writes in each of resultFormats
)

// commandTable has the commands in the order of the help. It is a function because merge, which it lists, reads it.
func commandTable() []commandRow { return append(jobCommands(), toolCommands()...) }

// Values of defaultSeeds.
const ownSeeds, firstSeed = "the scenario's", "the scenario's first"

// jobCommands test, hunt, compare and report.
func jobCommands() []commandRow {
	return []commandRow{
		{path: "run", build: (*app).runCommand, group: groupSuites, inputs: readsAll, seeds: manySeeds, spread: everyWay,
			outputs: printsResult, defaultSeeds: ownSeeds, ofOneRun: []string{"trace", "openmetrics"},
			writes: []outputFlag{
				{name: "trace", writes: outfile.Trace},
				{name: "openmetrics", writes: outfile.Metrics},
				{name: "record", writes: outfile.Recording},
				stubsFlag,
			}},
		{path: "init", build: initCommand, group: groupSuites, inputs: readsManifests, outputs: printsVerdict, simulates: true,
			writes: []outputFlag{{name: "output", writes: outfile.New, stays: true}}},
		{path: "test", build: (*app).testCommand, group: groupSuites, inputs: readsScenarios, seeds: manySeeds, spread: everyWay, outputs: printsResult,
			defaultSeeds: ownSeeds, ofSuite: true},
		{path: "merge", build: mergeCommand, group: groupSuites, spread: byJobs, outputs: printsResult, simulates: true,
			writes: []outputFlag{huntFolder, patchFolder, stubsFlag}},

		{path: "drill", build: (*app).drillCommand, group: groupFaults, inputs: readsAll, seeds: singleSeed, spread: everyWay,
			outputs: printsResult, defaultSeeds: "1", derivesScenarios: true,
			writes: []outputFlag{patchFolder, stubsFlag}},
		{path: "hunt", build: (*app).huntCommand, group: groupFaults, inputs: readsAll, seeds: manySeeds, spread: everyWay,
			outputs: printsResult, defaultSeeds: fmt.Sprintf("1-%d", defaultHuntSeeds), derivesScenarios: true,
			writes: []outputFlag{huntFolder}},

		{path: "compare", build: (*app).compareCommand, group: groupSchedulers, inputs: readsScenarios, seeds: manySeeds, spread: everyWay,
			outputs: printsResult, defaultSeeds: "1-10; for openb, 42-51",
			writes: []outputFlag{{name: "jobs-csv", writes: outfile.JobRows}}},
		{path: "tune", build: (*app).tuneCommand, group: groupSchedulers, inputs: readsScenarios, seeds: singleSeed, spread: byJobs,
			outputs: printsResult, defaultSeeds: "1",
			writes: []outputFlag{{name: "output", writes: outfile.Tuned}}},
		{path: "explain", build: explainCommand, group: groupSchedulers,
			noCluster: "it reads a report, which fauxkube run --cluster FILE --explain POD --json REPORT writes"},

		{path: "perf", build: perfCommand, group: groupReports, inputs: readsScenarios, seeds: manySeeds, spread: byShards,
			outputs: printsResult, defaultSeeds: "1",
			writes: []outputFlag{reportFolder}},
		{path: "report", build: (*app).reportCommand, group: groupReports},
		{path: "report diff", outputs: printsResult},
		{path: "report trend", outputs: printsResult},
		{path: "calibrate", build: calibrateCommand, group: groupReports, outputs: printsResult, noCluster: "it reads scrapes of metrics",
			writes: []outputFlag{{name: "output", writes: outfile.CostTable}}},

		{path: "import", build: importCommand, group: groupCluster, outputs: printsVerdict,
			noCluster: "--context names a live cluster, and --from a dump",
			writes:    []outputFlag{{name: "output", writes: outfile.Import}}},
		{path: "fit", build: (*app).fitCommand, group: groupCluster, inputs: readsAll, seeds: singleSeed, spread: byJobs,
			outputs: printsResult, defaultSeeds: "1",
			writes: []outputFlag{{name: "output", writes: outfile.Nodes}}},
	}
}

// toolCommands serve clients, look into a run, or print reference text. The last ones are hidden.
func toolCommands() []commandRow {
	return []commandRow{
		{path: "build", build: buildCommand, group: groupOperators, slow: true,
			writes: []outputFlag{{name: "output", writes: outfile.Program}}},
		{path: "serve", build: serveCommand, group: groupOperators, inputs: readsAll, seeds: singleSeed, defaultSeeds: firstSeed,
			writes: []outputFlag{
				{name: "record", writes: outfile.Session},
				{name: "kubeconfig", writes: outfile.Kubeconfig, stays: true},
			}},
		{path: "clock", build: clockCommand, group: groupOperators},
		{path: "replay", build: (*app).replayCommand, group: groupOperators, outputs: printsResult, noResultWith: "list",
			noCluster: "a recording contains its cluster", simulates: true,
			writes: []outputFlag{{name: "scenario", writes: outfile.Exported}}},
		{path: "envtest", build: envtestCommand, group: groupOperators, inputs: readsCluster},

		{path: "get", build: getCommand, group: groupInspect, inputs: readsAll, seeds: singleSeed, outputs: printsObjects,
			defaultSeeds: firstSeed},
		{path: "describe", build: describeCommand, group: groupInspect, inputs: readsAll, seeds: singleSeed, outputs: printsObjects,
			defaultSeeds: firstSeed},
		{path: "log", build: logCommand, group: groupInspect, inputs: readsAll, seeds: singleSeed, outputs: printsObjects,
			defaultSeeds: firstSeed,
			writes:       []outputFlag{{name: "perfetto", writes: outfile.Timeline}}},
		{path: "trace", build: traceCommand, group: groupInspect,
			writes: []outputFlag{{name: "output", writes: outfile.Timeline}}},
		{path: "verify", build: verifyCommand, group: groupInspect, inputs: readsAll, seeds: manySeeds, outputs: printsResult,
			defaultSeeds: ownSeeds},
		{path: "etcd", build: etcdCommand, group: groupInspect},
		{path: "etcd snapshot save", inputs: readsCluster, seeds: singleSeed, defaultSeeds: firstSeed,
			writes: []outputFlag{{name: "output", writes: outfile.Snapshot}}},
		{path: "etcd snapshot restore", inputs: readsAll, seeds: manySeeds, spread: byJobs | byShards, outputs: printsResult,
			defaultSeeds: ownSeeds,
			writes:       []outputFlag{{name: "trace", writes: outfile.Trace}, {name: "openmetrics", writes: outfile.Metrics}}},

		{path: "list", build: listCommand, group: groupReference},
		{path: "show", build: showCommand, group: groupReference},
		{path: "schema", build: schemaCommand, group: groupReference},
		{path: "version", build: versionCommand, group: groupReference},

		{path: huntWorkerVerb, build: (*app).huntWorkerCommand, simulates: true},
		{path: kubejob.PodVerb, build: podCommand},
		{path: childVerb, build: childCommand, simulates: true},
	}
}

// rowAt returns the row with a path, or else one to which nothing applies.
func rowAt(path string) commandRow {
	for _, row := range commandTable() {
		if row.path == path {
			return row
		}
	}
	return commandRow{}
}

// rowOf returns the row of a command, which may be nil or lack the root.
func rowOf(c *cobra.Command) commandRow {
	if c == nil {
		return commandRow{}
	}
	return rowAt(strings.TrimPrefix(c.CommandPath(), "fauxkube "))
}

// newCommand builds the command with all its flags.
func (row commandRow) newCommand(a *app) *cobra.Command {
	c := row.build(a)
	if row.spread&byParts != 0 {
		c = a.shardable(c)
	}
	addSharedFlags(c)
	return c
}

// splitCommand returns a new command that takes --part, or nil if a verb does not.
func splitCommand(a *app, verb string) *cobra.Command {
	if row := rowAt(verb); row.spread&byParts != 0 {
		return row.newCommand(a)
	}
	return nil
}
