package operatortest_test

import (
	"sync"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// digestsOf counts the digests of runs with one seed. The runs that go side by side load the machine for each other.
func digestsOf(t *testing.T, path string, sideBySide, rounds int, digests map[string]int) {
	t.Helper()
	var mutex sync.Mutex
	var all sync.WaitGroup
	for range sideBySide {
		s := load(t, path)
		all.Go(func() {
			for range rounds {
				report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
				if err != nil || !report.Held() {
					t.Errorf("the run has not held: %v", err)
					return
				}
				mutex.Lock()
				digests[report.Digest]++
				mutex.Unlock()
			}
		})
	}
	all.Wait()
}

// The restarted operator finds several objects of each kind, which an informer has in a map.
func TestARestartedOperatorRepeats(t *testing.T) {
	digests := map[string]int{}
	if digestsOf(t, "testdata/restart.yaml", 4, 1, digests); len(digests) != 1 {
		t.Errorf("runs by digest: %v, want one digest", digests)
	}
}
