package main

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// question is a command whose cost depends on how much it chooses to simulate. It writes its inputs to a folder, and returns its
// arguments. The whole command is compared, however many runs it makes.
type question func(folder string) (args []string, err error)

// effort is the content of the file of --workprofile.
type effort struct{ KernelEvents, Writes int64 }

// run does the work, and also reads the program's effort.
func (q question) run(program, folder string) (usage, error) {
	args, err := q(folder)
	if err != nil {
		return usage{}, err
	}
	path := filepath.Join(folder, "effort.json")
	u, err := execute(0, program, append(args, "--workprofile", path)...)
	if err != nil {
		return usage{}, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return usage{}, err
	}
	err = json.Unmarshal(text, &u.effort)
	return u, err
}

func wholeDrill(folder string) ([]string, error) {
	return []string{"drill", "-f", filepath.Join(folder, "old.yaml"), "--jobs", "2"}, shape{name: "workloads"}.write(folder, largeScale)
}

func newImage(folder string) ([]string, error) {
	args := []string{"drill", "-f", filepath.Join(folder, "new.yaml"), "--from", filepath.Join(folder, "old.yaml"), "--jobs", "2"}
	return args, shape{name: "workloads"}.write(folder, largeScale)
}

// wholeCluster is the comparison of the repository's README.
func wholeCluster(string) ([]string, error) {
	return []string{
		"compare", "--trace", "scenarios/examples/jobs.csv", "--cluster", "scenarios/examples/gpu-nodes.json",
		"--scheduler", "fcfs,easy", "--whole-cluster",
	}, nil
}

func twinShard(folder string) ([]string, error) {
	cluster := filepath.Join(folder, "cluster.json.gz")
	return []string{"drill", "--cluster", cluster, "--jobs", "2", "--shard", "20/40"}, writeCluster(cluster, 200, "-sound")
}

// nestedExpectation compares a roll-out of 500 pods with and without an expectation about the pods of each node.
func nestedExpectation(name string, limit float64) row {
	runOf := func(file string) question {
		return func(folder string) ([]string, error) {
			return []string{"run", filepath.Join(folder, file), "--seed", "1"}, shape{name: "nested"}.write(folder, largeScale)
		}
	}
	return row{name: name, work: runOf("expecting.yaml").run, plain: runOf("plain.yaml").run, limit: limit}
}
