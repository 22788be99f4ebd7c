package compare

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/compare/jobfigures"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// fixedRecords is a subject whose runs all have the same jobs.
type fixedRecords []jobs.Record

func (fixedRecords) Header() comparison.Header {
	return comparison.Header{Schedulers: []string{"a", "b"}, Scenarios: []comparison.Scenario{{Name: "s"}}, Seeds: []uint64{1, 2}}
}

func (fixedRecords) Metrics() []comparison.Metric { return []comparison.Metric{{Name: "m"}} }

func (f fixedRecords) Run(_ context.Context, c Cell) (comparison.Run, error) {
	o := &jobs.Outcome{Records: f, Nodes: []*corev1.Node{{ObjectMeta: metav1.ObjectMeta{Name: "n"}}}}
	return comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed, Jobs: jobfigures.Report(o)}, nil
}

func TestJobsCSVHasEveryJobEvenAfterResuming(t *testing.T) {
	gang := &jobs.Job{Name: "=1+1", Queue: "x,y", Members: 2, Submit: time.Second, Duration: 1500 * time.Millisecond}
	gang.Each = jobs.Resources{MilliCPU: 500, GPUs: 2, GPUMilli: 1000, MemoryBytes: 3 << 30}
	s := fixedRecords{
		{Job: gang, State: jobs.Finished, Start: 3 * time.Second, End: 4500 * time.Millisecond, Waited: 2 * time.Second, Nodes: []int32{0, 0}},
		{Job: &jobs.Job{Name: "huge", Members: 1}, State: jobs.NeverFits},
	}
	want := jobsCSVHeader
	for _, run := range []string{"s,a,1", "s,b,1", "s,a,2", "s,b,2"} {
		want += run + `,0,'=1+1,"x,y",finished,2,1,3,4.500,1.500,2,3.500,0,0,n n,0.5,2,3,1.500,0` + "\n"
		want += run + ",1,huge,,never-fits,1,0,,,0,0,,0,0,,0,0,0,0,0\n"
	}
	journal := filepath.Join(t.TempDir(), "runs")
	first, err := Run(t.Context(), s, RunOptions{Journal: journal, Save: func(*comparison.Document, error) error { return io.ErrShortWrite }})
	if !errors.Is(err, io.ErrShortWrite) {
		t.Fatal(err)
	}
	for _, resumed := range []int{4, 0} {
		var b strings.Builder
		var start Start
		d, err := Run(t.Context(), s, RunOptions{Journal: journal, JobsCSV: &b, Begin: func(s Start) { start = s }})
		if err != nil || start.Resumed != resumed || b.String() != want || string(d.JSON()) != string(first.JSON()) {
			t.Errorf("%d runs resumed, want %d: %v\n%s", start.Resumed, resumed, err, &b)
		}
	}
	if _, err := Run(t.Context(), fixedRecords{}, RunOptions{JobsCSV: io.Discard}); err == nil {
		t.Error("a CSV without jobs is no error")
	}
}
