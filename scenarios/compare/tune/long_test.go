//go:build long

package tune

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// The pods of the cluster are spread over four nodes, and fit on one.
func TestSearchesOnATwin(t *testing.T) {
	twin, err := compose.FromCluster("../testdata/spread.yaml", compose.ClusterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		name  string
		o     Options
		want  reports.Code
		nodes float64
	}{
		{"packing wins", Options{Require: []string{"single_node_workloads<=1", "single_zone_workloads<=1"}}, Improved, 1},
		{"nothing can be better", Options{Today: "bin-packing"}, NothingBetter, 0},
		{"a default constraint excludes the best", Options{}, Improved, 2},
	} {
		t.Run(x.name, func(t *testing.T) {
			x.o.Minimize, x.o.Seed, x.o.Budget = "nodes_used", 1, 100
			r, err := Run(t.Context(), twin, x.o)
			if err != nil {
				t.Fatal(err)
			}
			if r.Outcome != x.want || r.Outcome == Improved && r.verdict("nodes_used").MedianA != x.nodes {
				t.Errorf("%s; want %s with %v nodes", r.Conclusion, x.want, x.nodes)
			}
			if excluded := slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == codeExcluded }); excluded != (x.nodes == 2) {
				t.Errorf("the notes are %v", r.Notes)
			}
		})
	}
}
