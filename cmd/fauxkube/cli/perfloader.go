package cli

import (
	"os"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios/benchmark/clusterloader"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
)

// clusterLoader is the perfTool for ClusterLoader2.
type clusterLoader struct {
	app       *app
	overrides []string
}

func (*clusterLoader) name() string { return "ClusterLoader2" }

func (c *clusterLoader) addFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&c.overrides, "testoverrides", nil, "`FILE` with variables for ClusterLoader2's templates; can be repeated")
}

func (*clusterLoader) recognizes(text []byte) bool { return clusterloader.Recognizes(text) }

func (c *clusterLoader) load(path string, nodes int) ([]*benchmark.Benchmark, error) {
	return clusterloader.Load(path, clusterloader.Options{Nodes: nodes, Overrides: c.overrides, Environment: os.Environ(), Folders: c.app.folders})
}
