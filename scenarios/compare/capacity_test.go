package compare

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// clusterOf returns the cluster with some pools.
func clusterOf(t *testing.T, pools string) *scenarios.Scenario {
	t.Helper()
	s, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader("cluster:\n  nodePools: [" + pools + "]")})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func gpuPool(name string, count int) string {
	return fmt.Sprintf("{name: %s, count: %d, labels: {rack: %[1]s}, capacity: {cpu: 96, memory: 768Gi, nvidia.com/gpu: 8}}", name, count)
}

// replayed returns the comparison of an exact replay of a table.
func replayed(t *testing.T, table, pools string, o Options) *comparison.Document {
	t.Helper()
	o.Trace, o.Cluster, o.Seeds = ideaFile(t, "jobs.csv", table), clusterOf(t, pools), []uint64{1}
	if len(o.Loads) == 0 && !slices.ContainsFunc(o.Vary, func(text string) bool { return strings.HasPrefix(text, "load=") }) {
		o.Loads = []string{Recorded}
	}
	s, err := Tables.Subject(o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := Run(t.Context(), s, RunOptions{Jobs: 1, With: func(schedulers, programs []string) string {
		return strings.Join(append(schedulers, programs...), ",")
	}})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// valuesOf lists a metric's values in the order of the runs.
func valuesOf(d *comparison.Document, metric string) string {
	var all []string
	for _, r := range d.Runs() {
		value, measured := valueOf(&r, metric)
		all = append(all, strconv.FormatFloat(math.Round(value*10)/10, 'f', -1, 64))
		if !measured || len(r.Findings) > 0 {
			all[len(all)-1] = fmt.Sprint(r.Findings)
		}
	}
	return strings.Join(all, " ")
}

func noteOf(r *comparison.Run, code reports.Code) string {
	if i := slices.IndexFunc(r.Notes, func(n reports.Note) bool { return n.Code == code }); i >= 0 {
		return r.Notes[i].Message + ": " + r.Notes[i].Subject
	}
	return ""
}

func TestTheLimitOfPodsIsACauseOfWaiting(t *testing.T) {
	table := "submit,duration,cpus\n" + strings.Repeat("0,3600,1\n", 192)
	d := replayed(t, table, "{name: cpu, count: 1, capacity: {cpu: 256, memory: 768Gi}}", Options{Schedulers: []string{"fcfs", "default"}})
	for _, f := range d.JobFigures {
		if want := []reports.WaitingPart{{Cause: reports.WaitedForPodLimit, Seconds: 1537.5}}; !slices.Equal(f.Waiting, want) {
			t.Errorf("%s: got %v, want %v", f.Scheduler, f.Waiting, want)
		}
	}
	if len(d.JobFigures) != 2 {
		t.Errorf("got %+v", d.JobFigures)
	}
}

func TestQueuesHaveFiguresAndASmallOneDoesNotDecideFairness(t *testing.T) {
	table := "submit,duration,gpus,queue\n" + strings.Repeat("0,3600,2,vision\n", 16)
	table += strings.Repeat("1,3600,2,speech\n", 16) + "2,1,1,tools\n"
	d := replayed(t, table, gpuPool("gpu", 1), Options{Schedulers: []string{"fcfs"}, Decides: "fairness"})
	if got := valuesOf(d, "fairness"); got != "66.7" {
		t.Errorf("fairness is %s", got)
	}
	var got []string
	for _, g := range d.JobFigures[0].Groups {
		got = append(got, fmt.Sprintf("%s %s: %d, %.0f", g.By, g.Name, g.Jobs, g.WaitingMean))
	}
	want := []string{
		"queue speech: 16, 19799", "queue tools: 1, 28798", "queue vision: 16, 5400", "size 1 GPU: 1, 28798", "size 2 GPUs: 32, 12600",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

const smallAndWide = "submit,duration,gpus,cpus\n0,3600,1,8\n1,3600,1,8\n2,600,8,64\n"

func TestAnyOrderCombinesWithAnyPlacement(t *testing.T) {
	pack, order := ideaFile(t, "pack+.cel", "-node.free.gpus"), ideaFile(t, "order.cel", "-job.submit")
	o := Options{Schedulers: []string{"fcfs", "fcfs+bestfit", "bin-packing+easy", "fcfs+" + pack, order + "+" + pack, "fcfs+default"}}
	if got := valuesOf(replayed(t, smallAndWide, gpuPool("gpu", 2), o), "waiting_seconds_mean"); got != "1199.3 0 0 0 0 1199.3" {
		t.Errorf("the mean waits are %s", got)
	}
	for _, name := range []string{"fcfs+sjf", "fgd+bestfit", "fcfs+nothing"} {
		if _, err := new(Options).find(name); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

// packingProgram is first come, first served for smallAndWide, with both small jobs on one node.
const packingProgram = `read m; echo '{"version":1}'; n=0
while read m; do
  n=$((n+1)); node=gpu-0; [ $n -lt 3 ] || node=gpu-1
  echo '{"round":'$n',"start":[{"id":'$(( n < 3 ? n : 3 ))',"nodes":["'$node'"]}]}'
done`

func TestCandidatesThatDifferInBothPartsAreNamedWithTheCandidateBetweenThem(t *testing.T) {
	o := withProgram(t, "sh", ideaFile(t, "fifo.sh", packingProgram))
	program := o.Schedulers[0]
	o.Schedulers = append(o.Schedulers, "fcfs")
	runs := replayed(t, smallAndWide, gpuPool("gpu", 2), o).Runs()
	if got := noteOf(&runs[0], comparison.CodeDifferInBoth); !strings.HasSuffix(got, "fcfs,"+program+","+program+" + default") {
		t.Errorf("the note is %q", got)
	}
	if err := o.AddProgram(program+" + default", nil); err != nil {
		t.Fatal(err)
	}
	d := replayed(t, smallAndWide, gpuPool("gpu", 2), o)
	note := noteOf(&d.Runs()[0], comparison.CodeDifferInBoth)
	if got := valuesOf(d, "waiting_seconds_mean"); got != "0 1199.3 1199.3" || note != "" {
		t.Errorf("the mean waits are %s, and the note is %q", got, note)
	}
	runs = replayed(t, smallAndWide, gpuPool("gpu", 2), Options{Schedulers: []string{"sjf", "easy+bestfit"}}).Runs()
	if got := noteOf(&runs[0], comparison.CodeDifferInBoth); !strings.HasSuffix(got, "sjf,easy+bestfit,sjf+bestfit") {
		t.Errorf("the note is %q", got)
	}
}

const urgentJob = "submit,duration,gpus,priority\n0,600,8,0\n10,900,8,5\n20,60,8,0\n"

func TestAnIgnoredColumnIsAWarning(t *testing.T) {
	byAge, byPriority := ideaFile(t, "a.cel", "-job.submit"), ideaFile(t, "b.cel", "job.priority")
	o := Options{Schedulers: []string{"sjf", byAge, "priority", "default", byPriority}}
	for i, r := range replayed(t, urgentJob, gpuPool("gpu", 1), o).Runs() {
		if got := noteOf(&r, codeColumnIgnored); strings.Contains(got, "column priority") != (i < 2) {
			t.Errorf("%s has the note %q", r.Scheduler, got)
		}
	}
}

func TestAnyPercentileOfAnyJobsCanDecide(t *testing.T) {
	for _, c := range []struct{ metric, want string }{
		{metric: "waiting_seconds_p95", want: "1480 650"},
		{metric: "waiting_seconds_p50", want: "590 580"},
		{metric: "completion_seconds_p99.9", want: "1540 1550"},
		{metric: "waiting_seconds_max{priority=5}", want: "590 650"},
		{metric: "waiting_seconds_mean{priority<=4}", want: "740 290"},
	} {
		d := replayed(t, urgentJob, gpuPool("gpu", 1), Options{Schedulers: []string{"fcfs", "sjf"}, Decides: c.metric})
		if got := valuesOf(d, c.metric); got != c.want {
			t.Errorf("%s is %s, want %s", c.metric, got, c.want)
		}
	}
	for _, suffix := range []string{"p0", "p101", "max{priority=4}", "max{x=1}", "max{priority!=4}", "max{gpus>=NaN}"} {
		metric := "waiting_seconds_" + suffix
		if _, err := onTable(t, urgentJob, 1, Options{Decides: metric}); err == nil {
			t.Errorf("%s is accepted", metric)
		}
	}
}

func TestNodesAndLoadsVary(t *testing.T) {
	o := Options{Schedulers: []string{"fcfs"}, Vary: []string{"nodes=1,2,3"}}
	if got := valuesOf(replayed(t, urgentJob, gpuPool("gpu", 2), o), "waiting_seconds_max"); got != "1480 580 0" {
		t.Errorf("the longest waits are %s", got)
	}
	o.Vary = []string{"pool.gpu.capacity.nvidia.com/gpu=4,16"} // With 4, each job is split in two.
	if got := valuesOf(replayed(t, urgentJob, gpuPool("gpu", 2), o), "waiting_seconds_max"); got != "1480 0" {
		t.Errorf("the longest waits are %s", got)
	}
	o.Vary = []string{"load=x0.5,x1.5", "pool.b.count=0,1"}
	var got []string
	for _, s := range replayed(t, urgentJob, gpuPool("a", 1)+","+gpuPool("b", 5), o).Scenarios {
		got = append(got, fmt.Sprintf("%g, %s: %s", s.Value, s.Curve, s.About))
	}
	want := []string{
		"0.5, pool.b.count=0: 1 node, 8 GPUs, 3 jobs in 1 minute, 0.5 times as fast as recorded",
		"1.5, pool.b.count=0: 1 node, 8 GPUs, 3 jobs in 0 minutes, 1.5 times as fast as recorded",
		"0.5, pool.b.count=1: 2 nodes, 16 GPUs, 3 jobs in 1 minute, 0.5 times as fast as recorded",
		"1.5, pool.b.count=1: 2 nodes, 16 GPUs, 3 jobs in 0 minutes, 1.5 times as fast as recorded",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLostWorkAndSlowdownsAreOnTheFirstScreen(t *testing.T) {
	for _, c := range []struct{ table, schedulers, want string }{
		{table: "submit,duration,members,gpus,priority\n0,10h,2,8,0\n9h,1m,1,8,1\n", schedulers: "fcfs priority",
			want: "With priority, 144 GPU hours are lost in 1 preemption."},
		{table: "submit,duration,members,gpus,cpus,slowdown_across_nodes\n0,1h,2,4,40,3\n", schedulers: "easy easy+bestfit",
			want: "easy+bestfit is 67 % better than easy in mean completion time: 1h against 3h"},
		{table: "submit,duration,members,gpus,cpus,slowdown_across_nodes\n0,1h,2,4,40,3\n", schedulers: "easy",
			want: "With easy, slowdowns add 2h to 1 job"},
	} {
		var screen strings.Builder
		d := replayed(t, c.table, gpuPool("gpu", 2), Options{Schedulers: strings.Fields(c.schedulers)})
		if err := d.Sheet().WriteTerminal(&screen, sheet.Screen{Width: 120}); err != nil || !strings.Contains(screen.String(), c.want) {
			t.Errorf("%v: want %q in\n%s", err, c.want, &screen)
		}
	}
}
