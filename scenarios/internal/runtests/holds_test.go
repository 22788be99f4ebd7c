package runtests

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/wording"
)

// heldCase is a scenario that fails. The causes of its findings, each followed by its advice, match says and do not match lacks.
type heldCase struct {
	shop
	says, lacks string
}

func checkHolds(t *testing.T, all map[string]*heldCase) {
	t.Parallel()
	for name, c := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var text strings.Builder
			for _, f := range c.run(t, 1).Findings() {
				if f.Cause != nil {
					fmt.Fprintln(&text, f.Cause.Text, "=>", wording.UntriedAdvice(f.Cause))
				}
			}
			t.Log(&text)
			has := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(text.String()) }
			if !has(c.says) || c.lacks != "" && has(c.lacks) {
				t.Errorf("want %s, and not %s", c.says, c.lacks)
			}
		})
	}
}

func TestHeldEvictionsAreNamed(t *testing.T) {
	const external = ", controlPlane: {external: true}"
	lose := func(nodes, within string) shop {
		return shop{
			nodes: 10, replicas: 10, cluster: external, pod: spread, steps: steps("{name: x, nodes: {crash: [" + nodes + "]}}"),
			rest: eventually("serving("+web+") == 10", "x", within),
		}
	}
	checkHolds(t, map[string]*heldCase{
		"most of a small zone": {
			shop: lose("n-0, n-1, n-2, n-3, n-4, n-5", "10m"), lacks: "toleration",
			says: `evictions have stopped, since 6 of the 10 nodes .*unhealthy-zone-threshold: 0.55.* at most 50 nodes.*=> delete the lost`,
		},
		"all nodes": {
			shop: lose("n-0, n-1, n-2, n-3, n-4, n-5, n-6, n-7, n-8, n-9", "10m"), says: "no zone has a ready node", lacks: "toleration",
		},
		"a queue": {
			shop: shop{ // The pod is on the node that is lost last.
				nodes: 10, replicas: 1, cluster: external, pod: ", nodeName: n-4", rest: eventually("serving("+web+") == 1", "y", "63s"),
				steps: steps("{name: x, nodes: {crash: [n-0, n-1, n-2, n-3]}}", "{name: y, after: x+12s, nodes: {crash: [n-4]}}"),
			},
			says: `waits for its NoExecute taint: 0.1 nodes a second.* first`,
		},
		"all have a taint":   {shop: lose("n-0, n-1, n-2, n-3, n-4", "3m"), says: "tolerationSeconds", lacks: "NoExecute"},
		"nobody has noticed": {shop: lose("n-0", "42s"), says: "was on n-0", lacks: "toleration"},
	})
}
