package cli

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/rogpeppe/go-internal/txtar"
	"github.com/spf13/pflag"
)

// checkout returns a new folder with the inputs of the tests of shards.
func checkout(t *testing.T) string {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/shards.txtar")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	if err := txtar.Write(archive, folder); err != nil {
		t.Fatal(err)
	}
	return folder
}

func commandIn(folder string, args ...string) *exec.Cmd {
	command := exec.Command("fauxkube", args...)
	command.Dir, command.Env = folder, append(os.Environ(), "GITHUB_STEP_SUMMARY=", "PWD="+folder)
	return command
}

// outputsOf runs a command in a new checkout, and returns its exit status, its standard output and the files below out.
func outputsOf(t *testing.T, args ...string) map[string]string {
	t.Helper()
	folder := checkout(t)
	if err := os.Mkdir(filepath.Join(folder, "out"), 0o777); err != nil {
		t.Fatal(err)
	}
	var stderr bytes.Buffer
	command := commandIn(folder, args...)
	command.Stderr = &stderr
	stdout, err := command.Output()
	all := map[string]string{"status": exitStatus(err), "stdout": string(stdout)}
	if all["status"] != "0" && all["status"] != "1" {
		t.Fatalf("%v: %v\n%s", args, err, &stderr)
	}
	files := os.DirFS(folder)
	err = fs.WalkDir(files, "out", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) == ".journal" { // A journal has the order in which runs ended.
			return err
		}
		data, err := fs.ReadFile(files, path)
		all[path] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// shardArgs returns the command line of a shard.
func shardArgs(args []string, number, of int, part string) []string {
	return append(slices.Clone(args), "--shard", fmt.Sprintf("%d/%d", number, of), "--part", part)
}

// runShard runs a shard in a checkout of its own, and returns the path of its part.
func runShard(t *testing.T, args []string, number, of int) string {
	t.Helper()
	folder := checkout(t)
	if output, err := commandIn(folder, shardArgs(args, number, of, "part")...).CombinedOutput(); err != nil {
		t.Fatalf("shard %d/%d: %v\n%s", number, of, err, output)
	}
	return filepath.Join(folder, "part")
}

// hostTimes matches what outputs say about the host's time, and what a merge says instead.
var hostTimes = regexp.MustCompile(strings.Join([]string{
	`(runs?|simulated) in (\d+ shards?|[\d.hm]+ ?m?s)`,
	`[\d,]+ events a second`,
	`"(host_ns|\w+_ns_per_decision)": ?[\d.]+`,
	`(default|bin-packing)(( | \| |</td><td[^>]*>)[\d,]+(\.\d+)?){2}( | \| |</td><td[^>]*>)2[ <]`, // A row of the host's CPU time per decision.
	`"host": \{[^}]*\}`,
	` time="[\d.]+"`,
}, "|"))

func requireSameOutputs(t *testing.T, whole, merged map[string]string) {
	t.Helper()
	names := slices.Sorted(maps.Keys(whole))
	if others := slices.Sorted(maps.Keys(merged)); !slices.Equal(names, others) {
		t.Fatalf("the whole command has written %v, and the merge %v", names, others)
	}
	for _, name := range names {
		if a, b := withoutHostTimes(name, whole[name]), withoutHostTimes(name, merged[name]); !bytes.Equal(a, b) {
			t.Errorf("%.3000s", diff.Diff("whole "+name, a, "merged "+name, b))
		}
	}
}

// withoutHostTimes returns what must be equal. In the terminal, the length of a time also decides where lines break.
func withoutHostTimes(name, text string) []byte {
	if name == "stdout" {
		text = hostTimes.ReplaceAllString(strings.Join(strings.Fields(text), " "), "HOST")
		return []byte(strings.ReplaceAll(text, " ", "\n"))
	}
	return []byte(hostTimes.ReplaceAllString(text, "HOST"))
}

// sharedFlags are the flags that a part records, and that the merge takes from it. None may name a file to write.
var sharedFlags = strings.Fields(`accept accept-inactive accept-unready all-heartbeats arrivals autoscaler budget chart cluster cost-table kubernetes-version
	create-namespaces csi-drivers duration explain external-control-plane faults file for ignore instance-types kustomize skip-source source load metric mode namespace
	no-experiments allow-repository download full
	no-fixes no-repair nodes only operators place plant pods policy process prune recursive release restore retry run scheduler second-runs seed seeds set
	skip-unknown-kinds strict surge ties today trace values vary whole-cluster columns window scheduler-manifests scheduler-program
	from node-mtbf node-repair ready-when`)

func TestEachFlagOfASplitCommandHasASide(t *testing.T) {
	a := newApp(nil, os.Stdout, os.Stderr)
	refused := []string{"fail-fast", "jobs-csv", "openmetrics", "pods-csv", "record", "replay"} // See checkShardable.
	for _, c := range a.rootCommand().Commands() {
		if takesPart := c.Flags().Lookup("part") != nil; takesPart != (splitCommand(a, c.Name()) != nil) {
			t.Errorf("splitCommand does not agree with the flags of %s", c.Name())
		} else if takesPart {
			c.Flags().VisitAll(func(f *pflag.Flag) {
				if !isMergeFlag(f.Name) && !slices.Contains(slices.Concat(localFlags, sharedFlags, refused), f.Name) {
					t.Errorf("%s --%s: add it to mergeFlags if it is about outputs, to localFlags, or to sharedFlags", c.Name(), f.Name)
				}
			})
		}
	}
}

// Each shard and the merge have a folder of their own, as the machines of a CI have.
func TestMergedShardsEqualTheWholeCommand(t *testing.T) {
	const common = "--json out/json --junit out/junit --findings out/findings --html out/html"
	for _, c := range []struct {
		name, command, outputs string
		// shows is in the standard output if the case has what it is there for.
		shows string
		// shards are the numbers of shards. The last is larger than the number of runs.
		shards []int
		cheap  bool
	}{
		{"test", "test suite --seeds 1-2", "--markdown out/md --csv out/csv", "1 of 2 scenarios failed", []int{3, 1, 2, 5}, true},
		{"run", "run suite/fails.yaml --seeds 1-3", "--markdown out/md --csv out/csv", "3 of 3 runs failed", []int{2, 4}, false},
		{"sweep", "run small.yaml --vary nodes=1,2 --seeds 1-2", "--markdown out/md --csv out/csv", "nodes", []int{3, 5}, false},
		{"compare", "compare small.yaml --scheduler default,bin-packing --seeds 2", "--markdown out/md", "2 schedulers, seeds 1-2", []int{3, 2, 5}, false},
		{"drill", "drill -f web.yaml --nodes 2 --external-control-plane", "", "drain", []int{2, 3, 7}, false},
		{"drill of a cluster", "drill --cluster dump.yaml", "-v", "only node", []int{2, 5}, false},
		{"drill of a change", "drill --cluster dump.yaml -f budget.yaml", "", "worse", []int{2, 9}, false},
		{"hunt", "hunt small.yaml --seeds 4 --plant replicaset/creates-twice", "--out out/found -v", "shrunk to", []int{5}, false},
		{"hunt in manifests", "hunt -f web.yaml --nodes 2 --external-control-plane --seeds 2", "--out out/found --stories 1", "details and fixes: fauxkube drill", []int{3}, false},
		{"hunt in a cluster", "hunt --cluster dump.yaml --seeds 2", "--out out/found --stories 0", "a drill of", []int{2}, false},
	} {
		if !longScripts && !c.cheap {
			continue
		} else if !longScripts {
			c.shards = c.shards[:1]
		}
		t.Run(c.name, func(t *testing.T) {
			args, outputs := strings.Fields(c.command), strings.Fields(common+" "+c.outputs)
			whole := outputsOf(t, slices.Concat(args, outputs)...)
			if !strings.Contains(whole["stdout"], c.shows) {
				t.Fatalf("the output lacks %q:\n%s", c.shows, whole["stdout"])
			}
			for _, of := range c.shards {
				merge := []string{"merge"}
				for number := of; number > 0; number-- {
					merge = append(merge, runShard(t, args, number, of))
				}
				requireSameOutputs(t, whole, outputsOf(t, slices.Concat(merge, outputs)...))
			}
		})
	}
}
