// Package layers checks the import rules: cmd -> scenarios -> {workloads, reports} -> cluster -> sim. Components of
// the cluster share only the API: cluster/client and what lies below it. Only the API server talks to the store.
// The folders of scenarios have an order too.
package layers

import (
	"cmp"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Analyzer reports imports that point upward or sideways.
var Analyzer = &analysis.Analyzer{
	Name: "layers",
	Doc:  "imports point down, and components share only the API",
	Run:  run,
}

const module = "github.com/fauxkube/fauxkube/"

// below lists for each top-level folder what it may import besides itself.
var below = map[string][]string{
	"sim":       {},
	"cluster":   {"sim"},
	"workloads": {"cluster", "sim"},
	"reports":   {"cluster", "sim"},
	"scenarios": {"workloads", "reports", "cluster", "sim"},
	"cmd":       {"scenarios", "workloads", "reports", "cluster", "sim"},
}

// shared are the packages of the cluster that every component may import.
var shared = []string{"cluster/addons", "cluster/api", "cluster/client", "cluster/internal/keyed", "cluster/metrics", "cluster/settings"}

type component struct {
	root string
	also []string
}

// components lists the folders of the cluster, with the other folders that each may import in addition to the shared ones.
var components = []component{
	{"cluster/api", nil},
	{"cluster/internal/keyed", nil},
	{"cluster/metrics", nil},
	{"cluster/settings", nil},
	{"cluster/internal/plainjson", nil},
	{"cluster/internal/addresses", nil},
	{"cluster/internal/labelsets", nil},
	{"cluster/client", []string{"cluster/internal/labelsets", "cluster/internal/plainjson"}},
	{"cluster/addons", nil},
	{"cluster/etcd/check", []string{"cluster/etcd", "cluster/watchcheck"}},
	{"cluster/etcd", nil},
	{"cluster/apiserver", []string{"cluster/etcd", "cluster/internal/addresses", "cluster/internal/plainjson", "cluster/watchcheck"}},
	{"cluster/controller", []string{"cluster/cloud", "cluster/internal/addresses", "cluster/internal/noderules"}},
	{"cluster/internal/noderules", []string{"cluster/cloud"}},
	{"cluster/cloud", nil},
	{"cluster/autoscaler", []string{"cluster/cloud", "cluster/controller"}}, // They are written like controllers.
	{"cluster/scheduler", []string{"cluster/internal/labelsets"}},
	{"cluster/kubelet", []string{"cluster/runtime", "cluster/volume", "cluster/internal/existing"}},
	{"cluster/internal/existing", []string{"cluster/kubelet/podstatus", "cluster/runtime", "cluster/volume"}}, // It is what kubelets begin with.
	{"cluster/runtime", nil},
	{"cluster/kubeproxy", nil},
	{"cluster/dns", nil},
	{"cluster/coredns", []string{"cluster/dns"}},
	{"cluster/podnetwork", []string{"cluster/kubeproxy", "cluster/runtime"}},
	{"cluster/networkpolicy", []string{"cluster/internal/labelsets"}},
	{"cluster/ingress", []string{"cluster/podnetwork", "cluster/runtime"}}, // It runs in pods and sends requests from there.
	{"cluster/keda", []string{"cluster/controller", "cluster/load"}},       // It is written like a controller, and loads feed its triggers.
	{"cluster/rollouts", []string{"cluster/controller"}},
	{"cluster/metricsserver", []string{"cluster/load", "cluster/runtime"}},
	{"cluster/load", []string{"cluster/runtime"}},
	{"cluster/volume", []string{"cluster/controller"}}, // The sidecars of CSI drivers are written like controllers.

	// These connect real controllers.
	{"cluster/hosting/turns", nil},
	{"cluster/hosting/traceback", nil},
	{"cluster/hosting/keypair", nil},
	{"cluster/hosting/strict", nil},
	{"cluster/hosting/recording", []string{"cluster/hosting/turns"}},
	{"cluster/hosting/secondrun", []string{"cluster/hosting/turns"}},
	{"cluster/hosting/guest", []string{
		"cluster/hosting/keypair", "cluster/hosting/strict", "cluster/hosting/traceback",
		"cluster/hosting/turns",
	}},
	{"cluster/hosting/volumes", []string{"cluster/hosting/turns"}},
	{"cluster/hosting/child", []string{
		"cluster/hosting/traceback", "cluster/hosting/turns", "cluster/hosting/volumes",
	}},
	{"cluster/hosting/podsockets", []string{ // It sends packets from pods, as cluster/ingress does.
		"cluster/dns", "cluster/hosting/turns", "cluster/podnetwork", "cluster/runtime",
	}},
	{"cluster/hosting/proxy", nil},
	{"cluster/hosting/gate", []string{"cluster/hosting/proxy", "cluster/hosting/turns"}},
	{"cluster/hosting/containers", []string{ // It connects programs to the nodes, the network and the checks.
		"cluster/apiserver/authorization", "cluster/apiserver/registry", "cluster/apiserver/webhook", "cluster/coredns", "cluster/dns",
		"cluster/foreign", "cluster/hosting", "cluster/invariants", "cluster/kubelet", "cluster/networkpolicy", "cluster/podnetwork",
		"cluster/runtime",
	}},
	{"cluster/hosting/built", []string{"cluster/hosting"}}, // It compiles the sources of the guest.
	{"cluster/hosting", nil},
	{"cluster/foreign", []string{
		"cluster/hosting/built", "cluster/hosting/guest", "cluster/hosting/strict",
		"cluster/hosting/turns",
	}},

	// These observe the components.
	{"cluster/watchcheck", []string{"cluster/apiserver"}},
	{"cluster/invariants", []string{"cluster/controller/manager", "cluster/scheduler"}},
	{"cluster/kinds", []string{"cluster/controller/manager"}},

	// These are for tests only.
	{"cluster/internal", []string{"cluster"}},
	{"cluster/oracle", []string{"cluster"}},
	{"cluster/recordings", nil},
}

func run(pass *analysis.Pass) (any, error) {
	from, ours := strings.CutPrefix(pass.Pkg.Path(), module)
	if !ours || strings.HasSuffix(from, ".test") { // The latter is the main package that go test makes.
		return nil, nil
	}
	from = strings.TrimSuffix(from, "_test")
	for _, file := range pass.Files {
		test := strings.HasSuffix(pass.Fset.Position(file.Pos()).Filename, "_test.go")
		for _, spec := range file.Imports {
			to, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
			judge := verdict
			if !ours {
				judge = outsideVerdict
			}
			if why := judge(from, to, test); why != "" {
				pass.Reportf(spec.Pos(), "%s may not import %s: %s", from, to, why)
			}
		}
	}
	return nil, nil
}

// outsideVerdict says why from may not import a package of another module or of the standard library, or nothing.
func outsideVerdict(from, to string, test bool) string {
	return cmp.Or(placementVerdict(from, to, test), patternVerdict(from, to, test))
}

// verdict says why from may not import to, or nothing. Tests may reach for any part of their own layer, since
// they put several together.
func verdict(from, to string, test bool) string {
	if why := wordingVerdict(from, to, test); why != "" {
		return why
	}
	fromTop, toTop := top(from), top(to)
	if fromTop != toTop {
		for _, allowed := range below[fromTop] {
			if toTop == allowed {
				return ""
			}
		}
		return "imports point down: cmd -> scenarios -> {workloads, reports} -> cluster -> sim"
	}
	if fromTop == "scenarios" && !test {
		return folderVerdict(from, to)
	}
	if fromTop != "cluster" || test {
		return ""
	}
	for _, component := range components {
		if !within(from, component.root) {
			continue
		}
		if within(to, component.root) || allowed(component.also, to) || from != "cluster/api" && allowed(shared, to) {
			return ""
		}
		return "components share only the API (cluster/client), and only the API server talks to the store"
	}
	return ""
}

func allowed(roots []string, path string) bool {
	for _, root := range roots {
		if within(path, root) {
			return true
		}
	}
	return false
}

func within(path, root string) bool { return path == root || strings.HasPrefix(path, root+"/") }

func top(path string) string {
	first, _, _ := strings.Cut(path, "/")
	return first
}
