package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// usage is what a program took for a piece of work.
type usage struct {
	cpu, elapsed time.Duration
	// peakBytes is the peak resident memory, or 0 if the system does not report it.
	peakBytes int64
	// runs is the number of simulations if the program decides it, as a hunt does. Speeds are then compared for one run.
	runs int
	// planned is the number of simulations of which runs is a share, or 0.
	planned int
	// smaller is the processor time of row.smaller.
	smaller time.Duration
}

// work runs a program, which may write to a folder. It returns an error if the verdict is not the expected one.
type work func(program, folder string) (usage, error)

// result is a measured row. release is nil if it was not run.
type result struct {
	row
	program, release *usage
	failed           bool
}

// measure alternates between the program and the release, so that both meet the same load of the machine. release may be empty.
func (r row) measure(program, release string) (result, error) {
	measured := result{row: r}
	for range 1 + r.repeats {
		if err := r.improve(&measured.program, program); err != nil {
			return measured, err
		}
		if release == "" || r.alone {
			continue
		}
		if err := r.improve(&measured.release, release); err != nil {
			return measured, err
		}
	}
	return measured, nil
}

// improve does the work once, and keeps the least processor times.
func (r row) improve(best **usage, program string) (err error) {
	folder, err := os.MkdirTemp("", "fauxkube-speed-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	u, err := r.work(program, folder)
	if err == nil && r.smaller != nil {
		var small usage
		small, err = r.smaller(program, folder)
		u.smaller = small.cpu
	}
	if err != nil {
		return err
	}
	if old := *best; old != nil {
		smaller := min(old.smaller, u.smaller)
		if old.cpu < u.cpu {
			u = *old
		}
		u.smaller = smaller
	}
	*best = &u
	return nil
}

// shownBytes is how much of the end of its output an error shows of a program.
const shownBytes = 2000

// execute runs a program on two cores. It must end with the wanted status.
func execute(wantStatus int, program string, args ...string) (u usage, output []byte, err error) {
	if program, err = filepath.Abs(program); err != nil {
		return usage{}, nil, err
	}
	c := exec.Command(program, args...)
	c.Env = append(os.Environ(), "GOMAXPROCS=2")
	began := time.Now()
	output, err = c.CombinedOutput()
	if c.ProcessState == nil {
		return usage{}, nil, err
	}
	if s := c.ProcessState; s.ExitCode() != wantStatus {
		return usage{}, nil, fmt.Errorf("%s %s ended with %v, want status %d:\n%s", program, strings.Join(args, " "), s, wantStatus, output[max(len(output)-shownBytes, 0):])
	}
	return usage{cpu: c.ProcessState.UserTime() + c.ProcessState.SystemTime(), elapsed: time.Since(began), peakBytes: peakBytes(c.ProcessState)}, output, nil
}

// holds is a command whose status says that everything held.
func holds(args ...string) work {
	return func(program, _ string) (usage, error) {
		u, _, err := execute(0, program, args...)
		return u, err
	}
}

// huntRuns finds the number of runs in a hunt's verdict. The release writes it nowhere else.
var huntRuns = regexp.MustCompile(`(?m)^held .* in (\d+) runs$`)

func hunt(program, folder string) (usage, error) {
	u, output, err := execute(0, program, "hunt", inputs+"hunt.yaml", "--seeds", "20", "--jobs", "1", "--ignore", "stale-endpoints", "--out", folder)
	if err != nil {
		return usage{}, err
	}
	found := huntRuns.FindSubmatch(output)
	if found == nil {
		return usage{}, fmt.Errorf("the hunt of %s does not say how many runs it had", program)
	}
	u.runs, err = strconv.Atoi(string(found[1]))
	return u, err
}

// drill runs every tenth trial on a synthetic cluster of 500 nodes. Some of its workloads have weaknesses, so the status is 1.
func drill(program, folder string) (usage, error) {
	cluster, written := filepath.Join(folder, "cluster.json.gz"), filepath.Join(folder, "drill.json")
	var data bytes.Buffer
	generate := goCommand("run", "./scenarios/internal/synthetic/write", "-nodes", "500", "-pods", "15000", "-import")
	generate.Stdout = &data
	if err := errors.Join(generate.Run(), os.WriteFile(cluster, data.Bytes(), 0o600)); err != nil {
		return usage{}, err
	}
	u, _, err := execute(1, program, "drill", "--cluster", cluster, "--jobs", "2", "--shard", "1/10", "--json", written)
	if err != nil {
		return usage{}, err
	}
	text, err := os.ReadFile(written)
	if err != nil {
		return usage{}, err
	}
	u.runs, u.planned, err = completeTrials(text)
	return u, err
}

// leastTrials keeps the drill from being fast only because its nodes are equivalent.
const leastTrials = 50

// completeTrials returns the number of trials in the result of a shard and that of all shards, or an error if the shard did not get
// through its trials.
func completeTrials(text []byte) (trials, planned int, err error) {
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
	if drilled.Trials < leastTrials {
		return 0, 0, fmt.Errorf("the drill had %d trials, want at least %d", drilled.Trials, leastTrials)
	}
	return drilled.Trials, drilled.Cluster.OfAllShards, nil
}
