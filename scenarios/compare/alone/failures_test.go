package alone

import (
	"fmt"
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Daly gives the expected time of a job under failures with an exponential distribution: M e^(R/M) (e^((τ+δ)/M) - 1) for each interval τ
// of work ("A higher order estimate of the optimum checkpoint interval for restart dumps", 2006). M is the job's mean time between
// failures, δ the time of a checkpoint, and R that of a restart. What exceeds τ+δ is lost.
func TestLostWorkAgreesWithDalysFormula(t *testing.T) {
	const failures = 12_000 // The mean of so many losses has a standard error of about 1.2 %.
	for i, c := range []struct {
		members                             int32
		mtbf, interval, checkpoint, restart time.Duration
	}{
		{members: 1, mtbf: 10 * time.Hour, interval: time.Hour},
		{members: 4, mtbf: 24 * time.Hour, interval: 2 * time.Hour, checkpoint: 5 * time.Minute, restart: 20 * time.Minute},
	} {
		between := c.mtbf.Seconds() / float64(c.members)
		intervals := math.Round(failures * between / c.interval.Seconds())
		j := job(0, 0, c.members, 8, 0)
		j.Duration = time.Duration(intervals) * c.interval
		j.Recovery = jobs.Recovery{Interval: c.interval, Checkpoint: c.checkpoint, Restart: c.restart}
		f := jobs.Failures{Every: c.mtbf, Repair: time.Minute}
		r := mustRun(t, Config{Jobs: []jobs.Job{j}, Nodes: gpuNodes(int(c.members)), Failures: f, Seed: uint64(i)})
		segment := (c.interval + c.checkpoint).Seconds()
		want := intervals * (between*math.Exp(c.restart.Seconds()/between)*math.Expm1(segment/between) - segment)
		if got := r.Records[0].Lost.Seconds(); r.Records[0].State != jobs.Finished || math.Abs(got/want-1) > 0.05 {
			t.Errorf("%+v: the job is %s and has lost %.0f s, want %.0f s", c, r.Records[0].State, got, want)
		}
		for _, m := range jobs.Measure(&r.Outcome) {
			if hours := want * 8 * float64(c.members) / 3600; m.Metric == "lost_gpu_hours" && math.Abs(m.Value/hours-1) > 0.05 {
				t.Errorf("%+v: %v GPU hours are lost, want %.0f", c, m.Value, hours)
			}
		}
	}
}

func TestAJobsTimeOnNodesIsItsWorkAndItsLosses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seconds := func(name string, least, most int) time.Duration {
			return time.Duration(rapid.IntRange(least, most).Draw(t, name)) * time.Second
		}
		j := job(0, 0, 2, 8, 0)
		j.Duration = seconds("duration", 1, 9000)
		j.Recovery = jobs.Recovery{Interval: seconds("interval", 1, 600), Checkpoint: seconds("checkpoint", 0, 60)}
		j.Recovery.Restart = seconds("restart", 0, 60)
		f := jobs.Failures{Every: time.Hour, Repair: seconds("repair", 0, 600)}
		result, err := Run(t.Context(), Config{Jobs: []jobs.Job{j}, Nodes: gpuNodes(3), Failures: f, Seed: rapid.Uint64().Draw(t, "seed")})
		if err != nil {
			t.Fatal(err)
		}
		r, checkpoints := result.Records[0], (j.Duration-1)/j.Recovery.Interval
		if got, want := r.End-r.Waited-r.Lost, j.Duration+checkpoints*j.Recovery.Checkpoint; r.State != jobs.Finished || got != want {
			t.Fatalf("the job is %s after %v of work, want %v: %+v", r.State, got, want, r)
		}
	})
}

func TestAJobThatCannotOutlastTheFailuresFails(t *testing.T) {
	r := mustRun(t, Config{Jobs: []jobs.Job{job(0, 1e6, 1, 8, 0)}, Nodes: gpuNodes(1), Failures: jobs.Failures{Every: time.Hour}})
	if got := r.Records[0]; got.State != jobs.Failed || got.Restarts != jobs.MostFutile+1 {
		t.Errorf("the job is %s after %d restarts", got.State, got.Restarts)
	}
}

func TestJobsSlowDownWhenTheirMembersAreApart(t *testing.T) {
	for _, c := range []struct {
		members, gpus int32
		racks         string
		want          time.Duration
	}{
		{members: 1, gpus: 8, racks: "ab", want: 100 * time.Second},
		{members: 2, gpus: 8, racks: "aa", want: 120 * time.Second},
		{members: 2, gpus: 8, racks: "ab", want: 150 * time.Second},
		{members: 2, gpus: 4, racks: "a", want: 100 * time.Second},
	} {
		j, nodes := job(0, 100, c.members, c.gpus, 0), gpuNodes(len(c.racks))
		j.Slowdown = jobs.Slowdown{AcrossNodes: 1.2, AcrossLabel: 1.5, Label: "rack"}
		for i, n := range nodes {
			n.Labels["Rack"] = fmt.Sprint(c.racks[i])
		}
		if got := mustRun(t, Config{Jobs: []jobs.Job{j}, Nodes: nodes}).Records[0].End; got != c.want {
			t.Errorf("%+v: the job ends at %v", c, got)
		}
	}
}

func TestOnlyInterruptionsThatMayRecurAreFutile(t *testing.T) {
	var p jobs.Progress
	for i := range 2 * jobs.MostFutile {
		if !p.Retry(0, false) || !p.Retry(i, true) {
			t.Fatalf("the job fails after %d interruptions", p.Attempts)
		}
	}
}
