//go:build long

package library_test

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// While DNS is down, hardly any request succeeds, whatever the seed.
func TestOpenAIOutageShowsWithEverySeed(t *testing.T) {
	s, err := library.Load("openai-2024")
	if err != nil {
		t.Fatal(err)
	}
	for seed := uint64(1); seed <= 30; seed++ {
		r, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		if !r.Held() {
			t.Errorf("seed %d: %v", seed, r.Findings())
		}
		var sent, succeeded int64
		for _, traffic := range r.Traffic {
			if traffic.Step == "uncached" || traffic.Step == "expired" {
				sent, succeeded = sent+traffic.Sent, succeeded+traffic.Succeeded
			}
		}
		if sent < 100 || succeeded*10 >= sent {
			t.Errorf("seed %d: %d of %d requests succeeded during the outage, want less than a tenth of at least 100", seed, succeeded, sent)
		}
	}
}
