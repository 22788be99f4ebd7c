package codes

// This file has the codes that any run or command can report.

var runs = []Row{
	{Code: "guarantee-violated", Kind: Finding, Meaning: "a [guarantee](simulated.md#what-every-run-checks) does not hold"},
	{Code: "boot-failed", Kind: Finding, Meaning: "the cluster did not start"},
	{Code: "step-failed", Kind: Finding, Level: Detail, Meaning: "a step returned an error. It is a note if the step may fail"},
	{Code: "step-unfinished", Kind: Finding, Meaning: "a step was still running when the run ended"},
	{Code: "step-not-started", Kind: Finding, Meaning: "the run ended before a step began"},
	{Code: "changed-nothing", Meaning: "a step found everything as it wanted it"},
	{Code: "nothing-found", Meaning: "a kubectl command found no object, and that was no error"},
	{Code: "never-found", Meaning: "the expression of a `wait` looked for something that it never found"},
	{Code: "expectation-violated", Kind: Finding, Meaning: "an `always`, `never` or `finally` had the wrong value"},
	{Code: "expectation-overdue", Kind: Finding, Meaning: "an `eventually` did not become true in time"},
	{Code: "expectation-error", Kind: Finding, Meaning: "an expression cannot be evaluated"},
	{Code: "expectation-vacuous", Kind: Finding, Meaning: "an expectation held only because it found nothing to look at"},
	{Code: "expectation-never-came", Kind: Finding, Meaning: "the interval of an expectation ended before it began"},
	{Code: "expectation-undecided", Kind: Finding, Meaning: "the run ended before an expectation could be decided"},
	{Code: "expectation-never-judged", Kind: Finding, Meaning: "faults left too little time to decide an expectation with `outsideFaults`"},
	{Code: "kind-never-defined", Kind: Finding, Meaning: "an expression reads a kind whose definition was never established"},
	{Code: "expectation-note", Level: Detail, Meaning: "an expectation held, and has a remark"},
	{Code: "judged-in-part", Level: Detail, Meaning: "an expectation with `outsideFaults` was judged for only a part of its time"},
	{Code: "measure-out-of-bounds", Kind: Finding, Meaning: "a measure is beyond one of its bounds"},
	{Code: "measure-missing", Kind: Finding, Meaning: "a measure has no value"},
	{Code: "limit-exceeded", Kind: Finding, Meaning: "the run was stopped, because a workload grew beyond the limit of replicas"},
	{Code: "checks-paused", Level: Detail, Meaning: "some checks did not judge the whole run"},
	{Code: "saturated", Meaning: "a resource of the control plane was at its limit, which can explain findings and latencies"},
	{Code: "member-lost", Level: Detail, Meaning: "a member of etcd is down because its disk lost data, and it was not replaced"},
	{Code: "scenario-note", Meaning: "a Go program has put plain text into `Scenario.Notes`"},
	{Code: "plain-text", Meaning: "a note exists only as text, as in the reports of earlier releases"},
}

var commands = []Row{
	{Code: "bad-input", Kind: Finding, Meaning: "the input was refused, so there is no verdict"},
	{Code: "stopped", Kind: Finding, Meaning: "a run was interrupted"},
	{Code: "not-run", Kind: Finding, Meaning: "a run was never begun"},
	{Code: "one-seed", Meaning: "`--seeds` has one number, so only that seed runs"},
	{Code: "not-selected", Level: Detail, Meaning: "`--run` leaves out some scenarios"},
	{Code: "file-skipped", Meaning: "files in a folder were not run as scenarios"},
	{Code: "resumed", Level: Detail, Meaning: "some results come from the journal"},
	{Code: "journal-replaced", Meaning: "a journal was not resumed, and was kept under another name"},
	{Code: "shard", Meaning: "other shards have the remaining runs, or the merge repeats runs that ended with an error"},
	{Code: "parts-of-other-build",
		Meaning: "another build wrote the parts, so the [merge](ci.md#shards) repeats and shrinks no failed run"},
	{Code: "contains-secrets", Meaning: "a file that a hunt wrote contains the values of Secrets"},
	{Code: "request-left-out", Meaning: "`replay` has left out a request of a session"},
	{Code: "digest-not-compared", Meaning: "`replay` could not compare the digest of a session"},
	{Code: "calibration", Meaning: "`calibrate` has a warning about the measurements or the fitted table"},
}

var bugs = []Row{
	{Code: "panic", Kind: Finding, Meaning: "a run panicked"},
	{Code: "livelock", Kind: Finding, Meaning: "simulated time does not advance"},
	{Code: "hang", Kind: Finding, Meaning: "a run did not end within its time on the host"},
	{Code: "worker-died", Kind: Finding, Meaning: "a worker process died of a fatal error or of a signal"},
	{Code: "memory-leak", Kind: Finding, Meaning: "a worker keeps the memory of finished runs"},
	{Code: "runs-differ", Kind: Finding, Meaning: "`verify` found that two runs of one seed differ"},
	{Code: "replay-diverged", Kind: Finding, Meaning: "a session that this build recorded does not repeat"},
}
