package main

import (
	"bytes"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"

	"github.com/fauxkube/fauxkube/sim"
)

//go:embed shapes
var shapeFiles embed.FS

// shape is an ordinary input that exists in two sizes.
type shape struct {
	// The templates named NAME/FILE are its files.
	name string
	// at returns the work for a scale of 1 or 10. The files are in the work's folder.
	at func(scale int) work
}

var shapes = []shape{
	{name: "deployment", at: runScenario},
	{name: "daemonsets", at: runScenario},
	{name: "statefulsets", at: runScenario},
	{name: "jobs", at: runScenario},
	{name: "applications", at: runScenario},
	{name: "affinities", at: runScenario},
	{name: "policies", at: runScenario},
	{name: "traffic", at: runScenario},
	{name: "pod-autoscalers", at: runScenario},
	{name: "cluster-autoscaler", at: runScenario},
	{name: "karpenter", at: runScenario},
	{name: "zone-loss", at: runScenario},
	{name: "drill-manifests", at: drillManifests},
	{name: "drill-twin", at: drillTwin},
	{name: "trace", at: replayTrace},
}

func runScenario(int) work {
	return func(program, folder string) (usage, error) {
		return execute(0, program, "run", filepath.Join(folder, "scenario.yaml"), "--seed", "1")
	}
}

func drillManifests(int) work {
	return func(program, folder string) (usage, error) {
		return execute(0, program, "drill", "-f", filepath.Join(folder, "objects.yaml"), "--no-fixes", "--jobs", "2")
	}
}

// drillTwin is compared by the time for one trial, because a cluster has a trial for each node. It runs shards, which try no fixes.
func drillTwin(scale int) work {
	return drill{nodes: 12 * scale, shard: fmt.Sprint("1/", 2*scale), leastTrials: 5}.run
}

func replayTrace(int) work {
	return func(program, folder string) (usage, error) {
		table, nodes := filepath.Join(folder, "jobs.csv"), filepath.Join(folder, "nodes.yaml")
		return execute(0, program, "compare", "--trace", table, "--cluster", nodes, "--whole-cluster",
			"--scheduler", "default", "--load", "recorded", "--seed", "1")
	}
}

// work writes the shape's files before it runs the program.
func (s shape) work(scale int) work {
	return func(program, folder string) (usage, error) {
		if err := s.write(folder, scale); err != nil {
			return usage{}, err
		}
		return s.at(scale)(program, folder)
	}
}

func (s shape) write(folder string, scale int) error {
	all, err := template.New("").Funcs(templateFunctions(scale)).ParseFS(shapeFiles, "shapes/*.tmpl")
	if err != nil {
		return err
	}
	for _, t := range all.Templates() {
		file, own := strings.CutPrefix(t.Name(), s.name+"/")
		if !own || filepath.Ext(file) == "" {
			continue
		}
		var text bytes.Buffer
		if err := t.Execute(&text, nil); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(folder, file), text.Bytes(), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// workload is the argument of the templates for a Deployment.
type workload struct {
	Name     string
	Replicas int
}

func templateFunctions(scale int) template.FuncMap {
	return template.FuncMap{
		"size":     func(usual int) int { return usual * scale },
		"workload": func(name string, replicas int) workload { return workload{Name: name, Replicas: replicas} },
		"mod":      func(a, b int) int { return a % b },
		"names":    names,
		// spread places the items of a list evenly from 0 to end. scatter gives each a fixed number from least to most.
		"spread":  func(i, count, end int) int { return i * end / count },
		"scatter": func(i int, least, most uint64) uint64 { return least + sim.Mix(uint64(i), most)%(most-least+1) },
	}
}

func names(prefix string, count int) []string {
	all := make([]string, count)
	for i := range all {
		all[i] = fmt.Sprintf("%s-%d", prefix, i)
	}
	return all
}
