package traces

import (
	"fmt"
	"strings"
	"testing"
)

func swfLine(number, submit, run, processors, status int) string {
	return fmt.Sprintf("%d %d 0 %d %d -1 -1 -1 -1 -1 %d -1 -1 -1 -1 -1 -1 -1\n", number, submit, run, processors, status)
}

// inBrief lists the jobs with their times and resources, the rows that were left out, and the assumptions.
func inBrief(text string) string {
	table, err := readText(text, "")
	if err != nil {
		return err.Error()
	}
	var all []string
	for _, j := range table.Jobs {
		all = append(all, fmt.Sprintf("%s %v+%v %dx%dm/%d", j.Name, j.Submit, j.Duration, j.Members, j.Each.MilliCPU, j.Each.GPUs))
	}
	if rows := LeftOut(table); rows != "" {
		all = append(all, rows)
	}
	return strings.Join(append(all, table.Assumptions...), "; ")
}

func TestRowsOfSWF(t *testing.T) {
	first, last, other, sum := swfLine(2, 0, 20, 4, 2), swfLine(2, -1, 30, 8, 3), swfLine(3, 0, 5, 1, 1), swfLine(2, 0, 55, 8, 1)
	const (
		joined  = "; the parts of a preempted job run as one, with the processors of the largest: "
		third   = "3 0s+5s 1x1000m/0; "
		further = third + "the fields after the 18 of SWF are ignored"
		part    = "2 0s+55s 1x8000m/0; 2 rows (a step or part of another job; first in line "
	)
	for _, test := range []struct{ name, text, want string }{
		{name: "only parts", text: first + last + other, want: "2 0s+50s 1x8000m/0; 3 0s+5s 1x1000m/0" + joined + "1 job"},
		{name: "parts apart", text: first + other + last, want: "2 0s+50s 1x8000m/0; 3 0s+5s 1x1000m/0" + joined + "1 job"},
		{name: "number used again", text: first + last + first, want: "2 0s+50s 1x8000m/0; 2 0s+20s 1x4000m/0" + joined + "2 jobs"},
		{name: "sum before", text: sum + first + last, want: part + "2)"},
		{name: "sum after", text: first + last + sum, want: part + "1)"},
		{name: "unknown part", text: other + first + swfLine(2, -1, -1, 4, 4), want: third + "2 rows (no duration; first in line 2)"},
		{name: "further fields", text: strings.TrimSpace(other) + " {7,7} short 1:ppn=2", want: further},
		{name: "comment", text: strings.TrimSpace(other) + " ; a comment", want: "3 0s+5s 1x1000m/0"},
		{name: "negative run time", text: other + swfLine(4, 0, -14e8, 1, 1), want: third + "1 row (no duration; first in line 2)"},
		{name: "negative processors", text: other + swfLine(4, 0, 1, -2e9, 1), want: third + "1 row (requests nothing; first in line 2)"},
		{
			name: "parts too long", text: swfLine(2, 0, 3e8, 1, 2) + swfLine(2, -1, 3e8, 1, 3),
			want: "t: line 2: field 4 (run time): the parts of job 2 take more than ten years together",
		},
	} {
		if got := inBrief(test.text); got != test.want {
			t.Errorf("%s:\ngot  %s\nwant %s", test.name, got, test.want)
		}
	}
}

func TestEmptyAllocTRESLeavesTheOtherColumns(t *testing.T) {
	const (
		assumed  = "jobs whose AllocTRES is empty request neither GPUs nor memory"
		neverRan = "1 row (never started; first in line 3); "
		at       = "2025-01-01T00:00:00|"
		later    = "2025-01-01T00:01:00|"
	)
	for _, test := range []struct{ text, want string }{
		{
			text: "JobID|Submit|Start|End|NNodes|NCPUS|AllocTRES\n1|" + at + at + later + "2|4|\n2|" + at + later + later + "1|4|",
			want: "1 0s+1m0s 2x2000m/0; " + neverRan + assumed,
		},
		{
			text: "JobID|Submit|Elapsed|NCPUS|AllocTRES\n1|" + at + "00:01:00|4|\n2|" + at + "00:00:00|4|\n3|" + at + "00:00:00|4|cpu=2",
			want: "1 0s+1m0s 1x4000m/0; 3 0s+0s 1x2000m/0; " + neverRan + assumed,
		},
		{text: "JobID|Submit|Elapsed|AllocTRES|ReqTRES\n1|" + at + "00:01:00||cpu=4,gres/gpu=2,node=2", want: "1 0s+1m0s 2x2000m/1"},
	} {
		if got := inBrief(test.text); got != test.want {
			t.Errorf("%s:\ngot  %s\nwant %s", test.text, got, test.want)
		}
	}
}

func TestAdviceExportsMoreThanToday(t *testing.T) {
	if got := inBrief("JobID    JobName  AllocCPUS  State\n"); !strings.Contains(got, " -S now-30days ") {
		t.Error(got)
	}
}
