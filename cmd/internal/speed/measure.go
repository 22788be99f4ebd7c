package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// usage is what a program took for a piece of work.
type usage struct {
	cpu time.Duration
	// peakBytes is the peak resident memory, or 0 if the system does not report it.
	peakBytes int64
	// runs is the number of simulations if the program decides it, as a drill does. Speeds are then compared for one run.
	runs int
	// planned is the number of simulations of which runs is a share, or 0.
	planned int
	// simulated is the simulated time of a hunt, or 0. Builds may draw different plans, so speeds are then compared for one simulated hour.
	simulated time.Duration
	// effort is that of all runs, or zero if it was not asked for.
	effort effort
}

// cost is the processor time in seconds for one simulated hour, or else for one run.
func (u usage) cost() float64 {
	if u.simulated > 0 {
		return u.cpu.Seconds() / u.simulated.Hours()
	}
	return u.cpu.Seconds() / float64(max(u.runs, 1))
}

// work runs a program, which may write to a folder. It returns an error if the verdict is not the expected one.
type work func(program, folder string) (usage, error)

// attempt is one comparison of the two programs.
type attempt struct{ program, release usage }

func (a attempt) ratio() float64 { return a.program.cost() / a.release.cost() }

// result is a measured row. It has no attempts if a run had an unexpected verdict.
type result struct {
	row
	attempts []attempt
	err      error
}

// maxAttempts allows for other work on the machine, which can slow down one side of an attempt.
const maxAttempts = 3

// measure makes attempts until one is within the limit.
func (r row) measure(program, release string) result {
	measured, limit := result{row: r}, cmp.Or(r.limit, maxRatio)
	for range maxAttempts {
		a, err := r.compare(program, release)
		if err != nil {
			return result{row: r, err: err}
		}
		measured.attempts = append(measured.attempts, a)
		if r.mostBytes > 0 && a.program.peakBytes > r.mostBytes {
			measured.err = fmt.Errorf("took more than %.1f GB", float64(r.mostBytes)/gigabyte)
			return measured
		}
		if a.ratio() <= limit {
			return measured
		}
	}
	measured.err = fmt.Errorf("took more than %.2f times as long as %s in each of %d attempts", limit, r.baseName(), maxAttempts)
	return measured
}

// baseName says with what a row is compared.
func (r row) baseName() string {
	if r.plain != nil {
		return "a plain run"
	}
	return releaseName
}

// compare alternates between the program and the release, so that both meet the same load of the machine.
func (r row) compare(program, release string) (a attempt, err error) {
	base := r.work
	if r.plain != nil {
		base, release = r.plain, program
	}
	for range 1 + r.repeats {
		if err := r.work.improve(&a.program, program); err != nil {
			return attempt{}, err
		}
		if err := base.improve(&a.release, release); err != nil {
			return attempt{}, err
		}
	}
	return a, nil
}

// improve does the work once, and keeps the run with the least processor time.
func (w work) improve(best *usage, program string) error {
	folder, err := os.MkdirTemp("", "fauxkube-speed-")
	if err != nil {
		return err
	}
	u, err := w(program, folder)
	if best.cpu == 0 || u.cpu < best.cpu {
		*best = u
	}
	return errors.Join(err, os.RemoveAll(folder))
}

// shownBytes is how much of the end of its output an error shows of a program.
const shownBytes = 2000

// execute runs a program on two cores. It must end with the wanted status.
func execute(wantStatus int, program string, args ...string) (u usage, err error) {
	if program, err = filepath.Abs(program); err != nil {
		return usage{}, err
	}
	c := exec.Command(program, args...)
	c.Env = append(os.Environ(), "GOMAXPROCS=2")
	output, err := c.CombinedOutput()
	if c.ProcessState == nil {
		return usage{}, err
	}
	if s := c.ProcessState; s.ExitCode() != wantStatus {
		return usage{}, fmt.Errorf("%s %s ended with %v, want status %d:\n%s", program, strings.Join(args, " "), s, wantStatus, output[max(len(output)-shownBytes, 0):])
	}
	return usage{cpu: c.ProcessState.UserTime() + c.ProcessState.SystemTime(), peakBytes: peakBytes(c.ProcessState)}, nil
}

// holds is a command whose status says that everything held.
func holds(args ...string) work {
	return func(program, _ string) (usage, error) {
		return execute(0, program, args...)
	}
}

func hunt(program, folder string) (usage, error) {
	const seeds = "101-110" // They begin a block of 50 seeds, so the hunt runs no earlier ones.
	args := []string{"hunt", inputs + "hunt.yaml", "--seeds", seeds, "--jobs", "1", "--ignore", "stale-endpoints", "--out", folder}
	u, err := execute(0, program, args...)
	if err != nil {
		return usage{}, err
	}
	journal, err := os.ReadFile(filepath.Join(folder, "hunt.journal"))
	if err != nil {
		return usage{}, err
	}
	for line := range bytes.Lines(journal) {
		var record struct{ Result struct{ Simulated float64 } }
		if err := json.Unmarshal(line, &record); err != nil {
			return usage{}, fmt.Errorf("the journal of %s: %w", program, err)
		}
		u.simulated += time.Duration(record.Result.Simulated * float64(time.Second))
	}
	if u.simulated == 0 {
		return usage{}, fmt.Errorf("the journal of %s has no simulated time", program)
	}
	return u, nil
}

// drillShop is the whole drill of the example application.
func drillShop(flags ...string) work {
	return holds(append([]string{"drill", "-f", "scenarios/examples/shop.yaml", "--jobs", "2"}, flags...)...)
}

// drillSound is the whole drill of a cluster of 50 nodes in which nothing fails.
func drillSound(flags ...string) work {
	return func(program, folder string) (usage, error) {
		cluster := filepath.Join(folder, "cluster.json.gz")
		if err := writeCluster(cluster, 50, "-sound"); err != nil {
			return usage{}, err
		}
		return holds(append([]string{"drill", "--cluster", cluster, "--jobs", "2"}, flags...)...)(program, folder)
	}
}

// drill is a shard of the trials of a synthetic cluster.
type drill struct {
	nodes int
	shard string
	// leastTrials keeps the drill from being fast only because its nodes are equivalent.
	leastTrials int
}

const podsPerNode = 30

// writeCluster writes a synthetic cluster to a file. flags are for its generator.
func writeCluster(path string, nodes int, flags ...string) error {
	var data bytes.Buffer
	const writer = "./scenarios/dump/twin/synthetic/write"
	args := []string{"run", writer, "-nodes", strconv.Itoa(nodes), "-pods", strconv.Itoa(nodes * podsPerNode), "-import"}
	generate := goCommand(append(args, flags...)...)
	generate.Stdout = &data
	return errors.Join(generate.Run(), os.WriteFile(path, data.Bytes(), 0o600))
}

// run expects the status 1, because some of the cluster's workloads have weaknesses.
func (d drill) run(program, folder string) (usage, error) {
	cluster, written := filepath.Join(folder, "cluster.json.gz"), filepath.Join(folder, "drill.json")
	if err := writeCluster(cluster, d.nodes); err != nil {
		return usage{}, err
	}
	u, err := execute(1, program, "drill", "--cluster", cluster, "--jobs", "2", "--shard", d.shard, "--json", written)
	if err != nil {
		return usage{}, err
	}
	text, err := os.ReadFile(written)
	if err != nil {
		return usage{}, err
	}
	u.runs, u.planned, err = d.completeTrials(text)
	return u, err
}

// completeTrials returns the number of trials in the result of a shard and that of all shards, or an error if the shard did not get
// through its trials.
func (d drill) completeTrials(text []byte) (trials, planned int, err error) {
	var drilled struct {
		Trials   int
		Findings []reports.Finding
		Cluster  struct{ OfAllShards int }
	}
	if err := json.Unmarshal(text, &drilled); err != nil {
		return 0, 0, err
	}
	for _, f := range drilled.Findings {
		if f.Source == reports.SourcePromise || f.Source == reports.SourceRun {
			return 0, 0, fmt.Errorf("the drill has a finding that is not about a workload: %s", f.Message)
		}
	}
	if drilled.Trials < d.leastTrials {
		return 0, 0, fmt.Errorf("the drill had %d trials, want at least %d", drilled.Trials, d.leastTrials)
	}
	return drilled.Trials, drilled.Cluster.OfAllShards, nil
}
