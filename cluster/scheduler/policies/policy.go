package policies

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Policy selects one of the nodes on which a pod fits.
type Policy interface {
	// Score returns the score of a node on which the pod fits. Higher is better. It must be from 0 to 100, unless the policy is a
	// normaliser: the scheduler's plugin limits scores to that range.
	Score(n *Node, p *Pod) int64
	// GPUs returns the indices of the GPUs to assign to the pod.
	GPUs(n *Node, p *Pod) []int
}

// drawer is a policy that selects a random feasible node.
type drawer interface {
	// draw returns the index of one of count nodes.
	draw(count int) int
}

// normaliser is a policy whose scores are normalised to 0 to 100 over all feasible nodes.
type normaliser interface{ normalise() }

// Draw returns a uniform random number in [0, n).
type Draw func(n int) int

// Env contains the parameters of policies.
type Env struct {
	// Workload is the target workload of FGD.
	Workload *Workload
	Draw     Draw
}

// builders contains the constructors of the policies by name.
var builders = map[string]func(Env) Policy{
	"random":        func(e Env) Policy { return &random{e.Draw} },
	"dotprod":       func(Env) Policy { return dotProd{} },
	"gpuclustering": func(Env) Policy { return gpuClustering{} },
	"gpupacking":    func(Env) Policy { return gpuPacking{} },
	"bestfit":       func(Env) Policy { return bestFit{} },
	"fgd":           func(e Env) Policy { return &fgd{workload: e.Workload} },
	"firstfit":      func(Env) Policy { return firstFit{} },
}

// Names returns the names of all policies.
func Names() []string { return slices.Sorted(maps.Keys(builders)) }

// New returns the policy with a name.
func New(name string, e Env) (Policy, error) {
	build := builders[name]
	if build == nil {
		return nil, fmt.Errorf("unknown policy %q: want one of %s", name, strings.Join(Names(), ", "))
	}
	return build(e), nil
}
