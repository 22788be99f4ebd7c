package compare

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
)

// scripted returns a program that answers a round with the text after the first pattern that its message has. It logs the messages.
func scripted(t *testing.T, patternsAndAnswers ...string) (_ Options, log string) {
	t.Helper()
	text := "read m; echo '{\"version\":1}'; n=0\nwhile read m; do\n  echo \"$m\" >>\"$0.log\"; n=$((n+1)); a=\n  case \"$m\" in\n"
	for i := 0; i < len(patternsAndAnswers); i += 2 {
		text += "  *'" + patternsAndAnswers[i] + "'*) a='," + patternsAndAnswers[i+1] + "';;\n"
	}
	script := ideaFile(t, "policy.sh", text+"  esac\n  echo \"{\\\"round\\\":$n$a}\"\ndone\n")
	return withProgram(t, "sh", script), script + ".log"
}

func TestAProgramAsksForARoundAndLearnsWhenJobsEnded(t *testing.T) {
	o, log := scripted(t, `"now":0,`, `"wakeAt":60`, `"now":60,`, `"start":[{"id":1}]`, `"now":1000,`, `"wakeAt":1060`,
		`"now":1060,`, `"start":[{"id":2}]`)
	d := replayed(t, "submit,duration,gpus\n0,100,8\n1000,100,8\n", gpuPool("gpu", 2), o)
	if got := valuesOf(d, "waiting_seconds_mean"); got != "60" {
		t.Errorf("the mean wait is %s", got)
	}
	if text, err := os.ReadFile(log); err != nil || !strings.Contains(string(text), `"start":60,"end":160}`) {
		t.Errorf("%v: the program has not heard of the first job's times:\n%s", err, text)
	}
	o, _ = scripted(t, `"now":0,`, `"wakeAt":0`)
	wantSchedulerFailure(t, replayed(t, urgentJob, gpuPool("gpu", 1), o).Runs()[0], "want a time after now")
}

// The job has saved 80 s when it is preempted at 100 s. It restarts at 150 s for 10 s, and computes for 120 s more.
const withCheckpoints = "submit,duration,gpus,priority,checkpoint_interval,restart_cost\n0,200,8,0,40s,10s\n100,50,8,1,,\n"

func TestPreemptedJobsResumeAtBothLevels(t *testing.T) {
	for _, whole := range []bool{false, true} {
		o, _ := scripted(t, `{"id":1,"state":"waiting"`, `"start":[{"id":1}]`,
			`{"id":2,"state":"waiting"`, `"preempt":[1],"start":[{"id":2}]`,
			`{"id":2,"state":"gone"`, `"start":[{"id":3}]`)
		o.Schedulers, o.WholeCluster = append(o.Schedulers, "priority", "default"), whole
		d := replayed(t, withCheckpoints, gpuPool("gpu", 1), o)
		slack := 0.0
		if whole {
			slack = 12
		}
		for i, r := range d.Runs() {
			took, lost := valueInRun(r, "makespan_seconds"), valueInRun(r, "lost_gpu_hours")*3600/8
			cause, _ := comparison.MainCause(d.JobFigures[i].Waiting)
			if took < 280 || took > 280+slack || lost < 29.99 || lost > 30.01+slack {
				t.Errorf("%s, whole cluster %v: the jobs took %v s, and lost %v s", r.Scheduler, whole, took, lost)
			}
			if len(r.Findings) > 0 || cause != reports.WaitedAfterPreemption {
				t.Errorf("%s, whole cluster %v: the cause of waiting is %v, and the findings are %v", r.Scheduler, whole, cause, r.Findings)
			}
		}
	}
}

func TestNodesFailAndJobsSlowDownAtBothLevels(t *testing.T) {
	const table = "submit,duration,members,gpus,checkpoint_interval,slowdown_across_rack\n0,4h,2,8,10m,1.5\n"
	var restarts, lost []float64
	for _, whole := range []bool{false, true} {
		o := Options{Schedulers: []string{"fcfs"}, WholeCluster: whole}
		o.NodeMTBF, _ = ParseDuration("3h")
		r := replayed(t, table, gpuPool("a", 1)+","+gpuPool("b", 1), o).Runs()[0]
		if len(r.Findings) > 0 {
			t.Fatalf("whole cluster %v: %v", whole, r.Findings)
		}
		restarts, lost = append(restarts, valueInRun(r, "restarts")), append(lost, valueInRun(r, "lost_gpu_hours")/16)
		computed := (valueInRun(r, "completion_seconds_mean")-valueInRun(r, "waiting_seconds_mean"))/3600 - lost[len(lost)-1]
		if computed < 5.9 || computed > 6.1 {
			t.Errorf("whole cluster %v: the job has computed for %v hours, want 6", whole, computed)
		}
	}
	if restarts[0] == 0 || restarts[0] != restarts[1] || max(lost[0], lost[1]) > restarts[0]/6 {
		t.Errorf("restarts %v, lost hours %v", restarts, lost)
	}
}

func TestExpressionsReadTheTimeAndTheirQueuesUse(t *testing.T) {
	// By the time that the first job ends, the second has waited for longer, in proportion, than the last.
	wantStarts(t, Options{Schedulers: []string{ideaFile(t, "a.cel", "(now - job.submit) / job.estimate")}}, 0, 120, 100, 170)
	o := Options{Schedulers: []string{ideaFile(t, "a.cel", "-queue.gpuSeconds"), ideaFile(t, "b.cel", "-queue.gpus")}}
	o.Decides = "waiting_seconds_max{queue=b}"
	d := replayed(t, "submit,duration,gpus,queue\n0,100,8,a\n1,10,8,a\n2,10,8,b\n", gpuPool("gpu", 1), o)
	if got := valuesOf(d, o.Decides); got != "98 108" {
		t.Errorf("the queue b waits for %s", got)
	}
}

func TestAGangThatNeedsAFailedNodePreemptsNothing(t *testing.T) {
	const table = "submit,duration,members,gpus,priority,checkpoint_interval\n0,3h,2,8,5,10m\n1,3h,1,8,0,10m\n"
	for _, whole := range []bool{false, true} {
		o := Options{Schedulers: []string{"fcfs"}, WholeCluster: whole, NodeMTBF: 3 * time.Hour}
		r := replayed(t, table, gpuPool("gpu", 2), o).Runs()[0]
		if len(r.Findings) > 0 || valueInRun(r, "preempted_jobs") > 0 || valueInRun(r, "restarts") == 0 {
			t.Errorf("whole cluster %v: %v, %v", whole, r.Findings, r.Measures)
		}
	}
}

func TestARunWaitsForTheRoundThatAProgramAskedFor(t *testing.T) {
	for _, c := range []struct {
		whole   bool
		seconds string
	}{{whole: false, seconds: "172800"}, {whole: true, seconds: "7200"}} {
		o, _ := scripted(t, `"round":1,`, `"wakeAt":`+c.seconds, `"round":2,`, `"start":[{"id":1}]`)
		o.WholeCluster = c.whole
		if r := replayed(t, "submit,duration,gpus\n0,100,8\n", gpuPool("gpu", 1), o).Runs()[0]; len(r.Findings) > 0 {
			t.Errorf("whole cluster %v: %v", c.whole, r.Findings)
		}
	}
}

// The scheduler packs, so it gives the job the crashed node again before the control plane has noticed the failure.
func TestAJobOnACrashedNodeStillWaits(t *testing.T) {
	o := Options{Schedulers: []string{"fcfs+bestfit"}, WholeCluster: true, NodeMTBF: 2 * time.Hour}
	r := replayed(t, "submit,duration,gpus,checkpoint_interval\n0,5h,1,1m\n", gpuPool("gpu", 2), o).Runs()[0]
	waited, lost := valueInRun(r, "waiting_seconds_mean"), 3600*valueInRun(r, "lost_gpu_hours")
	if rest := valueInRun(r, "completion_seconds_mean") - waited - lost; waited < 60 || rest < 5*3600-60 || rest > 5*3600+60 {
		t.Errorf("the job has waited for %v s, lost %v s and worked for %v s", waited, lost, rest)
	}
}
