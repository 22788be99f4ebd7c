// Command write prints a synthetic cluster as `kubectl get -o json` would.
package main

import (
	"flag"
	"log"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/internal/synthetic"
)

func main() {
	var options synthetic.Options
	flag.Uint64Var(&options.Seed, "seed", 1, "the seed")
	flag.IntVar(&options.Nodes, "nodes", 50, "the number of nodes")
	flag.IntVar(&options.Pods, "pods", 1500, "the number of pods")
	flag.BoolVar(&options.Healthy, "healthy", false, "leave out what is broken")
	managedFields := flag.Bool("show-managed-fields", false, "keep the managedFields of objects")
	flag.Parse()
	cluster, err := synthetic.Generate(options)
	if err != nil {
		log.Fatal(err)
	}
	if err := cluster.WriteList(os.Stdout, *managedFields); err != nil {
		log.Fatal(err)
	}
}
