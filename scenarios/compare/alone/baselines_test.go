package alone_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
)

// tableOf reads jobs written as QUEUE:SUBMIT+SECONDS:GPUS:PRIORITY.
func tableOf(t *testing.T, text string) (all []jobs.Job) {
	t.Helper()
	for word := range strings.FieldsSeq(text) {
		var queue rune
		var submit, seconds time.Duration
		j := jobs.Job{Members: 1}
		if _, err := fmt.Sscanf(word, "%c:%d+%d:%d:%d", &queue, &submit, &seconds, &j.Each.GPUs, &j.Priority); err != nil {
			t.Fatal(err)
		}
		j.Queue, j.Submit, j.Duration = string(queue), submit*time.Second, seconds*time.Second
		all = append(all, j)
	}
	return all
}

// startsOf lists the starts of each job's attempts.
func startsOf(records []jobs.Record) string {
	var all []string
	for _, r := range records {
		var starts []string
		for _, a := range r.Earlier {
			starts = append(starts, fmt.Sprint(a.Start.Seconds()))
		}
		if r.State != jobs.Finished {
			starts = append(starts, string(r.State))
		} else {
			starts = append(starts, fmt.Sprint(r.Start.Seconds()))
		}
		all = append(all, strings.Join(starts, ","))
	}
	return strings.Join(all, " ")
}

const fourEach = "queues: {a: {quota: {nvidia.com/gpu: 4}}, b: {quota: {nvidia.com/gpu: 4}}}"

func TestBaselinesOnANodeWithEightGPUs(t *testing.T) {
	for _, c := range []struct{ name, args, jobs, want string }{
		{name: "the urgent job preempts", args: "priority", jobs: "a:0+100:8:0 a:10+20:8:1", want: "0,30 10"},
		{name: "or waits", args: "priority, preempt: false", jobs: "a:0+100:8:0 a:5+9:8:0 a:10+20:8:1", want: "0 120 100"},
		{name: "the latest job is preempted", args: "priority", jobs: "a:0+100:4:0 a:1+100:4:0 a:10+20:4:1", want: "0 1,30 10"},
		{name: "the lowest is preempted", args: "priority", jobs: "a:0+100:4:0 a:1+100:4:1 a:10+20:4:2", want: "0,30 1 10"},
		{name: "an unneeded victim is spared", args: "priority", jobs: "a:0+100:6:0 a:1+100:2:0 a:10+20:6:1", want: "0,30 1 10"},
		{name: "nobody is preempted in vain", args: "priority", jobs: "a:0+100:4:0 a:1+50:4:5 a:10+20:8:1", want: "0,71 1 51"},
		{name: "short jobs pass", args: "priority-easy", jobs: "a:0+100:4:5 a:1+50:8:1 a:2+20:4:0 a:3+200:4:0", want: "0 100 2 150"},
		{name: "drf forgets", args: "drf", jobs: "a:0+100:8:0 a:1+10:8:0 b:2+10:8:0", want: "0 100 110"},
		{name: "fair share remembers", args: "fair-share", jobs: "a:0+100:8:0 a:1+10:8:0 b:2+10:8:0", want: "0 110 100"},
		{name: "much use long ago counts", args: "fair-share", jobs: "a:0+900:8:0 b:5000+100:8:0 a:5001+9:8:0 b:5002+9:8:0",
			want: "0 5000 5109 5100"},
		{name: "until it decays", args: "fair-share, halfLife: 0.007d", jobs: "a:0+900:8:0 b:5000+100:8:0 b:5001+9:8:0 a:5002+9:8:0",
			want: "0 5000 5109 5100"},
		{name: "a weight", args: "drf, queues: {a: {weight: 3}}", jobs: "a:0+9:2:0 b:0+9:2:0 b:0+9:2:0 a:0+9:2:0 a:0+9:2:0",
			want: "0 0 9 0 0"},
		{name: "a queue borrows", args: "quota, " + fourEach, jobs: "a:0+100:4:0 a:1+100:4:0 b:10+20:4:0", want: "0 1 100"},
		{name: "the owner goes first", args: "quota, " + fourEach, jobs: "a:0+100:4:0 a:0+50:4:0 a:1+9:4:0 b:2+9:4:0", want: "0 0 59 50"},
		{name: "or takes it back", args: "quota-reclaim, " + fourEach, jobs: "a:0+100:4:0 a:1+100:4:0 b:10+20:4:0", want: "0 1,30 10"},
		{name: "but not to borrow", args: "quota-reclaim, " + fourEach, jobs: "a:0+100:4:0 a:1+100:4:0 b:10+20:6:0", want: "0 1 101"},
		{name: "equal quotas by default", args: "quota-reclaim", jobs: "a:0+100:4:0 a:1+100:4:0 b:10+20:4:0", want: "0 1,30 10"},
		{name: "an older job reclaims first", args: "quota-reclaim, " + fourEach,
			jobs: "b:0+100:3:0 a:1+900:2:0 a:2+900:2:0 a:3+900:1:0 b:10+20:4:0 b:20+50:2:0", want: "0 1 2 3,120 100 120"},
		{name: "a job without GPUs loses nothing", args: "quota-reclaim, " + fourEach, jobs: "a:0+100:8:1 a:1+100:0:0 b:10+20:4:0",
			want: "0,30 1 10"},
		{name: "a limit of borrowing", args: "quota, queues: {a: {quota: {nvidia.com/gpu: 2}, borrowingLimit: {nvidia.com/gpu: 2}}, " +
			"b: {quota: {nvidia.com/gpu: 6}}}", jobs: "a:0+100:4:0 a:1+10:1:0 a:2+10:5:0", want: "0 100 unfinished"},
		{name: "all quotas together are a limit", args: "quota, queues: {a: {quota: {nvidia.com/gpu: 4}}}", jobs: "b:0+100:4:0 a:1+10:1:0",
			want: "0 100"},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes := []*corev1.Node{traces.Node("n", jobs.Resources{MilliCPU: 8000, GPUs: 8})}
			result, err := alone.Run(t.Context(), alone.Config{Jobs: tableOf(t, c.jobs), Nodes: nodes, Scheduler: queueWith(t, c.args)})
			if err != nil {
				t.Fatal(err)
			}
			if got := startsOf(result.Records); got != c.want {
				t.Errorf("jobs start at %s, want %s", got, c.want)
			}
		})
	}
}

// everyJob backfills by looking at each waiting job.
type everyJob struct{}

func (everyJob) Compare(_, _ *jobqueue.Job) int { return 0 }
func (everyJob) Decide(r *jobqueue.Round)       { jobqueue.InOrder(r, r.Waiting, true) }

func TestTheIndexBackfillsAsALookAtEveryJobDoes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawRun(t)
		got, want := underDiscipline(t, "easy", nil, c.Jobs, c.Nodes), underDiscipline(t, "easy", everyJob{}, c.Jobs, c.Nodes)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("jobs start at %s, want %s", startsOf(got), startsOf(want))
		}
	})
}

func TestSettingsThatADisciplineWouldIgnoreAreRefused(t *testing.T) {
	gpus := corev1.ResourceList{"nvidia.com/gpu": {}}
	for _, c := range []struct {
		args jobqueue.Args
		want string
	}{
		{args: jobqueue.Args{Discipline: "fcfs", Preempt: new(true)}, want: "preempt: fcfs does not take it"},
		{args: jobqueue.Args{Discipline: "drf", Queues: map[string]jobqueue.QueueArgs{"a": {Quota: gpus}}}, want: "queues.a.quota: drf"},
		{args: jobqueue.Args{Discipline: "drf", Queues: map[string]jobqueue.QueueArgs{"a": {Weight: new(0.0)}}}, want: "above 0"},
		{args: jobqueue.Args{Discipline: "quota", Queues: map[string]jobqueue.QueueArgs{"a": {BorrowingLimit: gpus}}},
			want: "no queue has"},
	} {
		if _, err := c.args.New(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an error with %q", err, c.want)
		}
	}
}
