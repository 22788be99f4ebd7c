//go:build long

package operatortest_test

import (
	"runtime"
	"testing"
)

// GOMAXPROCS is that of the simulation. A controller's process always has 1.
func TestTheOperatorGivesOneDigest(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, path := range []string{"wiki/scenario.yaml", "testdata/restart.yaml"} {
		digests := map[string]int{}
		for _, processors := range []int{1, 2} {
			runtime.GOMAXPROCS(processors)
			digestsOf(t, path, 6, 5, digests)
		}
		if t.Logf("%s: runs by digest: %v", path, digests); len(digests) != 1 {
			t.Errorf("%s: %d digests, want 1", path, len(digests))
		}
	}
}
