package traces

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

func describe(t *jobs.Table) string {
	lines := []string{t.Format}
	for _, j := range t.Jobs {
		e := j.Each
		lines = append(lines, fmt.Sprintf("%s/%s at %v for %v (%v) p%d: %d x %dm %dMi %d*%d%s", j.Queue, j.Name, j.Submit, j.Duration, j.Estimate, j.Priority,
			j.Members, e.MilliCPU, e.MemoryBytes>>20, e.GPUs, e.GPUMilli, e.GPUModels))
	}
	return strings.TrimSpace(strings.Join(append(lines, LeftOut(t)), "\n"))
}

func readText(text, mapping string, nodes ...*corev1.Node) (t *jobs.Table, err error) {
	o := Options{Nodes: nodes}
	if mapping != "" {
		if o.Columns, err = ParseMapping("m", []byte(mapping)); err != nil {
			return nil, err
		}
	}
	return Read("t", strings.NewReader(text), o)
}

func gzipped(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

const (
	swf = "; MaxNodes: 8\n; MaxProcs: 64\n1 10 5 60 4 -1 -1 4 120 1024 1 7 1 1 1 -1 -1 -1\n2 15 -1 -1 -1 -1 -1 4 120 -1 5 7 1 1 1 -1 -1 -1\n" +
		"3 20 -1 30 48 -1 -1 -1 -1 -1 1 -1 -1 -1 0 -1 -1 -1\n"
	plainJobs = "csv\n/a at 0s for 1m30s (0s) p0: 1 x 0m 0Mi 1*500\n/b at 24h0m0s for 1m0s (0s) p0: 1 x 0m 0Mi 2*1000"
)

var samples = []struct{ text, mapping, want string }{
	{swf, "", "swf\nuser-7/1 at 0s for 1m0s (2m0s) p0: 1 x 4000m 0Mi 0*0\nqueue-0/3 at 10s for 30s (0s) p0: 1 x 48000m 0Mi 0*0\n1 row (no duration; first in line 4)"},
	{`JobID|JobName|Account|Submit|Start|End|Timelimit|AllocTRES
7|a "b"|lab|2024-03-01T10:00:00|2024-03-01T11:00:00|2024-03-01T11:30:00|1-02:00:00|cpu=8,gres/gpu:a100=4,gres/gpu=4,gres/gpumem=0,mem=1.50G,node=2
7.batch|batch|lab|2024-03-01T11:00:00|2024-03-01T11:00:00|2024-03-01T11:30:00||cpu=4,node=1
8|c|lab|2024-03-01T10:00:00|None|2024-03-01T11:30:00|UNLIMITED|
9|d|lab|2024-03-01T10:00:00|2024-03-01T11:30:00|Unknown|UNLIMITED|cpu=1`, "", "sacct\nlab/7 at 0s for 30m0s (26h0m0s) p0: 2 x 4000m 768Mi 2*1000\n" +
		"1 row (a step or part of another job; first in line 3), 1 row (never started; first in line 4), 1 row (had not ended; first in line 5)"},
	{"job_id,user,vc,gpu_num,cpu_num,node_num,submit_time,duration,queue\n1,u,v,16,32,2,2020-06-01 08:00:00,60,5", "",
		"helios\nv/1 at 0s for 1m0s (0s) p0: 2 x 16000m 0Mi 8*1000"},
	{"job_id,user,node_num,gpu_num,cpu_num,mem_per_pod_GB,submit_time,start_time,end_time,duration,queue,gpu_time\n" +
		"d,u,2,16,8,1,2023-05-01 11:00:00+08:00,2023-05-01 11:00:10+08:00,2023-05-01 03:00:30+00:00,30,10.0,480.0", "",
		"acme\nu/d at 0s for 20s (0s) p0: 2 x 4000m 1024Mi 8*1000"},
	{"ab,worker,3.0,Terminated,100.0,160.0,600.0,0.5,25.0,MISC\ncd,ps,1.0,Running,100.0,,600.0,2.0,,\n", "",
		"alibaba-2020\n/ab at 0s for 1m0s (0s) p0: 3 x 6000m 512Mi 1*250\n1 row (had not ended; first in line 2)"},
	{"job_id,num_inst,submit_time,num_cpu,num_gpu,gpu_type,duration\n0,2.0,5,6.0,0.5,T4,9", "", "alibaba-2020-simulator\n/0 at 0s for 9s (0s) p0: 2 x 6000m 0Mi 1*500"},
	{"name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,creation_time,deletion_time\np,1500,64,1,460,T4|A10,5,9", "",
		"openb\n/p at 0s for 4s (0s) p0: 1 x 1500m 64Mi 1*460T4|A10"},
	{"name,submit,duration,gpus,cpus,memory,members,queue,priority,estimate\na,0,1h30m,1,500m,2Gi,3,q,-1,2h", "",
		"csv\nq/a at 0s for 1h30m0s (2h0m0s) p-1: 3 x 500m 2048Mi 1*1000"},
	{"name,submit,duration,gpus\nb,86400,60,2\na,0,90,0.5", "", plainJobs},
	{"\ufeffMarch;;;\r\n;;;\r\nName;Submit time;Duration (min);GPUs\r\na;01.03.2024 10:00;1,5;0,5\r\n;;;\r\nb;02.03.2024 10:00;1;2\r\n", "", plainJobs},
	{"name\tsubmit\tduration\tgpus\na\t3/31/2024 1:00 PM\t0:01:30\t50%\nb\t4/1/2024 1:00 PM\t0:01:00\t2", "", plainJobs},
	{"a,01/03/2024,90000,0.5\nb,02/03/2024,60000,2", "header: [name, At, took, gpus]\nsubmit: At\nduration: {column: took, unit: ms}\ndates: day-first", plainJobs},
}

func TestDatesWithOneReadingAreAccepted(t *testing.T) {
	for dates, days := range map[string]int{
		"05/05/2024 06/06/2024": 32, "05/05/2024 05/13/2024": 8, "05/05/2024 13/05/2024": 8,
		"01/02/2024 13/02/2024": 12, "01/02/2024 01/13/2024": 11,
	} {
		table, err := readText("submit,duration,gpus\n"+strings.ReplaceAll(dates, " ", ",5,1\n")+",5,1", "")
		if err != nil {
			t.Errorf("%s: %v", dates, err)
		} else if got := table.Jobs[1].Submit - table.Jobs[0].Submit; got != time.Duration(days)*24*time.Hour {
			t.Errorf("%s are %v apart, want %d days", dates, got, days)
		}
	}
}

func TestFormatsAreRecognised(t *testing.T) {
	for _, test := range samples {
		for _, text := range []string{test.text, gzipped(test.text)} {
			if table, err := readText(text, test.mapping); err != nil {
				t.Errorf("%s: %v", test.text, err)
			} else if got := describe(table); got != test.want {
				t.Errorf("got\n%s\nwant\n%s", got, test.want)
			}
		}
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	const header = "submit,duration,gpus\n"
	for _, test := range []struct{ text, mapping, want string }{
		{"", "", "t: the file is empty"},
		{header, "", "only a header"},
		{"when,duration,gpus\n", "", "t: line 1: no column for submit"},
		{header + "0,soon,1", "", "t: line 2: duration: want a duration"},
		{header + "0,01:30,1", "", "duration: want a duration"},
		{header + "0,-5,1", "", "duration: want a number that is not negative"},
		{header + "0,\"1,200\",1", "", "may be a fraction or 1200"},
		{header + "01/02/2024,5,1", "", "may begin with the day or the month"},
		{header + "05/05/2024,5,1\n05/06/2024,5,1", "", "line 3: submit: \"05/06/2024\" may begin with the day or the month"},
		{header + "01/02/2024,5,1\n13/02/2024,5,1\n02/13/2024,5,1", "", "may begin with the day or the month"},
		{header + "13/02/2024,5,1\n02/13/2024,5,1", "", "another order than expected: want all dates day-first"},
		{header + "45352.25,5,1", "", "a spreadsheet's date"},
		{header + "1700000000000,5,1", "", "if it has another unit"},
		{header + "2024-01-01,5,1\n7,5,1", "", "line 3: submit: \"7\" is not written like"},
		{header + "0,5,0", "", "no row is a job: 1 row (requests nothing"},
		{"submit,duration,memory\n0,5,16", "", "memory: 16 has no unit"},
		{"JobID    JobName  AllocCPUS  State\n", "", sacctCommand},
		{swf + "4 5 6", "", "line 6: a row of SWF has 18 fields, got 3"},
		{gzipped(swf)[:60], "", "unexpected EOF"},
		{"PK\x03\x04\x00", "", "save a workbook as CSV"},
		{header, "submit: at", "missing column at (for submit)"},
		{header, "name: a\nsumbit: at", "m: line 2: sumbit: unknown field"},
		{header, "submit: {column: at, unit: GiB}", "unknown unit"},
	} {
		if _, err := readText(test.text, test.mapping); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%q: %v, want %s", test.text, err, test.want)
		}
	}
}

func TestWideJobsAreSplitWithoutChangingTheirWork(t *testing.T) {
	table, err := readText("submit,duration,gpus,cpus\n2,1,12,8\n0,1,9,3\n1,1,0,96\n2,1,1,64", "", Node("n", jobs.Resources{MilliCPU: 32000, GPUs: 8}))
	if err != nil {
		t.Fatal(err)
	}
	want := "csv\n/job-2 at 0s for 1s (0s) p0: 3 x 1000m 0Mi 3*1000\n/job-3 at 1s for 1s (0s) p0: 3 x 32000m 0Mi 0*0\n" +
		"/job-1 at 2s for 1s (0s) p0: 2 x 4000m 0Mi 6*1000\n/job-4 at 2s for 1s (0s) p0: 1 x 64000m 0Mi 1*1000"
	if got := describe(table); got != want || !strings.Contains(fmt.Sprint(table.Assumptions), "split into equal members: 3 jobs") {
		t.Errorf("got\n%s\n%s\nwant\n%s", got, table.Assumptions, want)
	}
}

func FuzzRead(f *testing.F) {
	for _, s := range samples {
		f.Add(s.text, s.mapping)
	}
	f.Fuzz(func(t *testing.T, text, mapping string) {
		table, err := readText(text, mapping, Node("n", jobs.Resources{MilliCPU: 4000, GPUs: 2}))
		if err == nil && slices.ContainsFunc(table.Jobs, func(j jobs.Job) bool { return j.Submit < 0 || j.Duration < 0 || j.Members < 1 || j.Each.GPUs < 0 }) {
			t.Error(describe(table))
		}
	})
}

func BenchmarkMillionRows(b *testing.B) {
	text := []byte("name,submit,duration,gpus,cpus,memory,queue\n")
	for i := range 1_000_000 {
		text = fmt.Appendf(text, "j%d,%d,600,2,8,16Gi,team-%d\n", i, i*30, i%7)
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Read("t", bytes.NewReader(text), Options{}); err != nil {
			b.Fatal(err)
		}
	}
}

func TestDoubtfulCells(t *testing.T) {
	for text, refused := range map[string]bool{
		"submit,duration,gpus\n20240131,1,1\n20240201,1,1": true,
		"submit,duration,gpus\n20240131,1,1\n20240132,1,1": false,
		"submit_seconds,duration,gpus\n20240131,1,1":       false,
	} {
		if _, err := readText(text, ""); (err != nil) != refused {
			t.Errorf("%q: %v", text, err)
		}
	}
	table, err := readText("submit,duration,gpus,cpus\n0,1,,1\n0,1,n/a,1", "")
	if err != nil || !slices.Contains(table.Assumptions, `unknown requests count as 0: 1 cell, first "n/a" for gpus in line 3`) {
		t.Errorf("got %v, %v", table, err)
	}
}
