//go:build unix

package compare

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// mostGrowth is how many times the processor time may grow when one size of the input grows tenfold.
const mostGrowth = 13

// mostGrowthOfBoth is for ten times the jobs on ten times the nodes, which takes 14.3 times as long on an idle machine.
// The scheduler filters the nodes for each pod, so a part of its work grows with both.
const mostGrowthOfBoth = 16.4

// tableSize is an input of BenchmarkGrowth.
type tableSize struct{ jobs, nodes, queues int }

// BenchmarkGrowth measures the process's own processor time for one run with its figures, at a size and at ten times that. The time of a
// program is not counted. The jobs ask for a percentage of the GPUs at every size.
func BenchmarkGrowth(b *testing.B) {
	small := tableSize{jobs: 1500, nodes: 20, queues: 20}
	larger := []struct {
		name string
		size tableSize
		only string  // the candidate to which it applies; "" means all
		most float64 // 0 means mostGrowth
	}{
		{name: "jobs", size: tableSize{jobs: 10 * small.jobs, nodes: small.nodes, queues: small.queues}},
		{name: "nodes", size: tableSize{jobs: small.jobs, nodes: 10 * small.nodes, queues: small.queues}},
		{name: "queues", size: tableSize{jobs: small.jobs, nodes: small.nodes, queues: 10 * small.queues}},
		{
			name: "jobs+nodes", only: "easy", most: mostGrowthOfBoth,
			size: tableSize{jobs: 10 * small.jobs, nodes: 10 * small.nodes, queues: small.queues},
		},
	}
	for _, candidate := range []string{
		"fcfs", "sjf", "easy", "sjf-easy", "fcfs-greedy", "sjf-greedy", "priority", "priority-easy", "drf", "fair-share", "quota",
		"quota-reclaim", "program",
	} {
		for _, percent := range []int{70, 200} {
			b.Run(fmt.Sprintf("%s/load%d", candidate, percent), func(b *testing.B) {
				base := growthSubject(b, candidate, small, percent)
				for _, l := range larger {
					if l.only != "" && l.only != candidate {
						continue
					}
					growth := growthOf(b, base, growthSubject(b, candidate, l.size, percent), l.size.jobs/small.jobs)
					b.ReportMetric(growth, "x/"+l.name)
					if most := cmp.Or(l.most, mostGrowth); growth > most {
						b.Errorf("ten times the %s cost %.1f times as much, want at most %g", l.name, growth, most)
					}
				}
			})
		}
	}
}

// growthOf returns how much more a large run costs than a small one. One measurement varies by about 10 %, so near the limit it returns
// the median of five.
func growthOf(b *testing.B, small, large Subject, times int) float64 {
	b.Helper()
	all := []float64{measureGrowth(b, small, large, times)}
	for all[0] > 0.9*mostGrowth && len(all) < 5 {
		all = append(all, measureGrowth(b, small, large, times))
	}
	slices.Sort(all)
	return all[len(all)/2]
}

// measureGrowth runs the small subject for as many jobs in all, half before and half after, so that the machine's noise meets both alike.
// The large one is timed at its second run. The first gets its memory from the operating system, as a comparison does only once.
func measureGrowth(b *testing.B, small, large Subject, times int) float64 {
	b.Helper()
	half := (times + 1) / 2
	before := timeOf(b, small, half)
	timeOf(b, large, 1)
	took := timeOf(b, large, 1)
	return float64(2*half) * float64(took) / float64(before+timeOf(b, small, half))
}

func timeOf(b *testing.B, s Subject, runs int) time.Duration {
	b.Helper()
	runtime.GC()
	began := ownTime(b)
	for range runs {
		d, err := All(b.Context(), s)
		if err != nil || len(d.Runs()[0].Findings) > 0 {
			b.Fatal(err, d.Runs()[0].Findings)
		}
	}
	return ownTime(b) - began
}

func ownTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func growthSubject(b *testing.B, candidate string, size tableSize, percent int) Subject {
	b.Helper()
	o := Options{Trace: filepath.Join(b.TempDir(), "jobs.csv"), Seeds: []uint64{1}, Loads: []string{fmt.Sprint(percent)}}
	err := os.WriteFile(o.Trace, []byte(growthTable(size)), 0o600)
	if err == nil {
		pools := "cluster:\n  nodePools: [" + gpuPool("gpu", size.nodes) + "]"
		o.Cluster, err = compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(pools)})
	}
	if candidate != "program" {
		o.Schedulers = []string{candidate}
	} else if err == nil {
		b.Setenv(policyVariable, "1")
		err = o.AddProgram(fmt.Sprintf("'%s' -test.run=^TestAsPolicyProgram$", os.Args[0]), nil)
	}
	if err != nil {
		b.Fatal(err)
	}
	s, err := Tables.Subject(o)
	if err != nil {
		b.Fatal(err)
	}
	return s
}

// growthTable has gangs and priorities, and nearly every job asks for its own amounts of CPU and memory.
func growthTable(size tableSize) string {
	r := rand.New(rand.NewPCG(1, 0))
	var b strings.Builder
	b.WriteString("submit,duration,estimate,members,gpus,cpus,memory_mib,queue,priority\n")
	for i := range size.jobs {
		duration, members, gpus := 60+r.IntN(7200), 1, 1<<r.IntN(4)
		if r.IntN(8) == 0 {
			members, gpus = 2+r.IntN(3), 8
		}
		b.WriteString(fmt.Sprintln(60*i, duration, duration*(1+r.IntN(3)), members, gpus, 1+r.IntN(10*gpus), 1024+r.IntN(80_000*gpus),
			r.IntN(size.queues), r.IntN(3)))
	}
	return strings.ReplaceAll(b.String(), " ", ",")
}

const policyVariable = "FAUXKUBE_TEST_POLICY"

// TestAsPolicyProgram is the program of BenchmarkGrowth. It offers the youngest waiting job, so that jobs leave from the end of the queue.
func TestAsPolicyProgram(t *testing.T) {
	if os.Getenv(policyVariable) == "" {
		return
	}
	type job struct {
		ID    int
		State string
	}
	var stack []int
	waits := map[int]bool{}
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<30)
	in.Scan()
	fmt.Println(`{"version":1}`)
	for in.Scan() {
		var round struct {
			Round int
			Jobs  []job
		}
		if err := json.Unmarshal(in.Bytes(), &round); err != nil {
			t.Fatal(err)
		}
		for _, j := range round.Jobs {
			waits[j.ID] = j.State == "waiting"
			stack = append(stack, j.ID)
		}
		for !waits[stack[len(stack)-1]] {
			stack = stack[:len(stack)-1]
		}
		fmt.Printf("{\"round\":%d,\"start\":[{\"id\":%d}]}\n", round.Round, stack[len(stack)-1])
	}
}
