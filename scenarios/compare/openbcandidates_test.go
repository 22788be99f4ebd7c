package compare

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// mixedTrace has nodes of several sizes, and pods that need no GPU, a share, whole GPUs or a model.
func mixedTrace(t *testing.T) string {
	t.Helper()
	dir, models := t.TempDir(), []string{"T4", "V100M16"}
	nodes := "sn,cpu_milli,memory_mib,gpu,model\n"
	for i := range 9 {
		nodes += fmt.Sprintf("n%d,%d,65536,%d,%s\n", i, 16000*(1+i%2), 2<<(i%3), models[i%2])
	}
	requests := []string{"0,0,", "1,250,", "1,470,", "1,810,", "1,1000,", "2,1000,", "1,500,T4"}
	pods := "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\n"
	for i := range 40 {
		pods += fmt.Sprintf("p%02d,%d,%d,%s\n", i, 1000+1500*(i%4), 1024*(1+i%5), requests[i%len(requests)])
	}
	for name, content := range map[string]string{openb.NodeFile: nodes, "pods.csv": pods} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// protocolRuns returns the run of each candidate.
func protocolRuns(t *testing.T, o Options) map[string]comparison.Run {
	t.Helper()
	o.Trace, o.Pods, o.Seeds = mixedTrace(t), []string{"pods.csv"}, []uint64{7}
	s, err := published.Subject(o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	runs := map[string]comparison.Run{}
	for _, r := range d.Runs() {
		r.Measures = slices.DeleteFunc(r.Measures, func(m catalogue.Measure) bool { return find(wholeMetrics, m.Metric) != nil })
		runs[r.Scheduler] = r
	}
	return runs
}

func sameFigures(a, b comparison.Run) bool { return len(a.Measures) > 0 && a.SameMeasures(&b) }

func TestPluginsGiveTheFiguresOfTheirPolicies(t *testing.T) {
	names := slices.DeleteFunc(policies.Names(), func(name string) bool { return name == "random" }) // Its plugin draws other numbers.
	o := Options{Defined: map[string]Scheduler{}}
	for _, name := range names {
		o.Defined["plugin-"+name] = builtIn[name]
		o.Schedulers = append(o.Schedulers, name, "plugin-"+name)
	}
	runs := protocolRuns(t, o)
	for _, name := range names {
		if !sameFigures(runs[name], runs["plugin-"+name]) || value(t, runs[name], "failed") == 0 {
			t.Errorf("%s: the plugin has other figures than the policy, or no pod failed", name)
		}
	}
}

func TestEveryKindOfCandidateRunsTheProtocol(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	packing := ideaFile(t, "Pack.yaml", profile(`
  pluginConfig:
  - name: NodeResourcesFit
    args: {scoringStrategy: {type: MostAllocated, resources: [{name: nvidia.com/gpu, weight: 1}]}}`))
	constant, order := ideaFile(t, "score.cel", "node.cpu * 0.0"), ideaFile(t, "order.cel", "-job.gpus")
	o := Options{Schedulers: []string{"FirstFit", "default", "easy", "drf", packing, constant, order}}
	const declines = `read m; echo '{"version":1}'; n=0; while read m; do n=$((n+1)); echo '{"round":'$n'}'; done`
	if err := o.AddProgram("sh '"+ideaFile(t, "policy.sh", declines)+"'", nil); err != nil {
		t.Fatal(err)
	}
	runs := protocolRuns(t, o)
	for name, want := range map[string]string{"easy": "default", "drf": "default", order: "default", constant: "firstfit"} {
		if !sameFigures(runs[name], runs[want]) {
			t.Errorf("%s has other figures than %s: %+v", name, want, runs[name].Findings)
		}
	}
	if a, b := runs[packing], runs["default"]; value(t, a, "used_gpu_milli") == 0 || sameFigures(a, b) {
		t.Error("the file's scores have no effect")
	}
	if r := runs[o.Schedulers[len(o.Schedulers)-1]]; value(t, r, "failed") != value(t, r, "pods") {
		t.Error("a program that starts nothing has placed pods")
	}
	o.WholeCluster = true
	for name, r := range protocolRuns(t, o) {
		if !sameFigures(r, runs[name]) {
			t.Errorf("%s has other figures in a whole cluster: %+v", name, r.Findings)
		}
	}
}

func TestAnImpossiblePlacementFailsItsCandidate(t *testing.T) {
	blind := ideaFile(t, "blind.yaml", profile(`
  plugins:
    multiPoint: {disabled: [{name: NodeResourcesFit}, {name: NodeResourcesBalancedAllocation}]}`))
	for _, wholeCluster := range []bool{false, true} {
		runs := protocolRuns(t, Options{Schedulers: []string{blind, "fgd"}, WholeCluster: wholeCluster})
		wantSchedulerFailure(t, runs[blind], "impossible placement")
		if value(t, runs["fgd"], "used_gpu_milli") == 0 {
			t.Error("the other candidate has not run")
		}
	}
}

func TestOnlyCandidatesOfTheSchedulerAddToTheHeader(t *testing.T) {
	o := Options{Trace: folder(t), Pods: []string{"pods.csv"}, Seeds: []uint64{1}, Schedulers: []string{"fgd", Bound, "default"}}
	s, err := published.Subject(o)
	if err != nil {
		t.Fatal(err)
	}
	if d := s.Header().Details; len(d) != 1 || d[0].Name != "default" || d[0].Hash == "" {
		t.Errorf("got %+v", d)
	}
}
