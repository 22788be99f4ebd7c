package alone_test

import (
	"bytes"
	"cmp"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
)

// committed has the rules of DIR-LAB/deep-batch-scheduler, for one node. The job that it has chosen stays first even if a shorter one
// arrives. It backfills in order of arrival, and only jobs that end before the reservation.
type committed struct {
	shortest, backfill bool
	first              *jobqueue.Job
}

func (*committed) Compare(_, _ *jobqueue.Job) int { return 0 }

func (c *committed) Decide(r *jobqueue.Round) {
	if c.first == nil {
		if c.first = r.Waiting[0]; c.shortest {
			c.first = slices.MinFunc(r.Waiting, func(a, b *jobqueue.Job) int { return cmp.Compare(a.Estimate, b.Estimate) })
		}
	}
	if r.TryStart(c.first) {
		c.first = nil
		return
	}
	at, missing := r.Now, r.Request(c.first, corev1.ResourceCPU)-r.Free(r.Nodes[0], corev1.ResourceCPU)
	for running := r.Running(); missing > 0; running = running[1:] {
		at, missing = running[0].Started+running[0].Estimate, missing-r.Request(running[0], corev1.ResourceCPU)
	}
	for _, j := range r.Waiting {
		if c.backfill && r.Now+j.Estimate < at {
			r.TryStart(j)
		}
	}
}

// lublinSlowdown returns the mean bounded slowdown in the windows that deep-batch-scheduler draws with seed 1.
func lublinSlowdown(t *testing.T, table *jobs.Table, name string, own jobqueue.Discipline) (mean float64) {
	starts := []int{1981, 2756, 4299, 8850, 3316, 2714, 5228, 7762, 4022, 7085}
	for _, start := range starts {
		window := slices.Clone(table.Jobs[start : start+1024])
		for i := range window {
			window[i].Submit -= table.Jobs[start].Submit
		}
		for _, r := range underDiscipline(t, name, own, window, table.Nodes) {
			if r.State != jobs.Finished {
				t.Fatalf("%s: job %s is %s", name, r.Job.Name, r.State)
			}
			mean += max(1, float64(r.End-r.Job.Submit)/float64(max(r.Job.Duration, 10*time.Second))) / float64(len(starts)*len(window))
		}
	}
	return mean
}

func TestPublishedSlowdownsOfLublin(t *testing.T) {
	file := os.Getenv("LUBLIN_SWF")
	if file == "" {
		t.Skip("LUBLIN_SWF does not name data/lublin_256.swf of DIR-LAB/deep-batch-scheduler")
	}
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	table, err := traces.Read(file, bytes.NewReader(data), traces.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name      string
		published float64 // in that project's README
	}{{"fcfs", 7273.77}, {"sjf", 277.35}, {"easy", 235.82}, {"sjf-easy", 73.31}} {
		ours := lublinSlowdown(t, table, c.name, nil)
		theirs := lublinSlowdown(t, table, c.name, &committed{shortest: strings.HasPrefix(c.name, "sjf"), backfill: strings.HasSuffix(c.name, "easy")})
		t.Logf("%s: published %.2f, with their rules %.2f, built in %.2f", c.name, c.published, theirs, ours)
		if math.Abs(theirs/c.published-1) > 0.002 || c.name == "fcfs" && ours != theirs {
			t.Errorf("%s differs from the published figure", c.name)
		}
	}
}
