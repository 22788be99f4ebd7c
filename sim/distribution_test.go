package sim

import (
	"fmt"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/sim/exact"
)

// The stored quantiles are the computed ones, to the bit. `make generate` writes them.
func TestNormalTable(t *testing.T) {
	var quantiles, tail [tableSteps + 1]float64
	var text []byte
	for i := range quantiles {
		quantiles[i], tail[i] = exact.NormalQuantile(tablePoint(i)), exact.NormalQuantile(tailPoint(i))
		text = fmt.Appendln(text, quantiles[i], tail[i])
	}
	if os.Getenv("UPDATE_SCRIPTS") != "" {
		if err := os.WriteFile("normal.txt", text, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if stored := standardNormal(); stored.quantiles != quantiles || stored.tail != tail {
		t.Error("normal.txt differs from what exact.NormalQuantile computes")
	}
}
