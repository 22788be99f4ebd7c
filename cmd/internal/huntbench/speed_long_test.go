//go:build long

package huntbench

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports/statistics"
)

const (
	// missSeeds is the number of seeds whose time counts if a hunt finds nothing.
	missSeeds = 200
	maxRatio  = 0.2
)

// effort is the processor time until the first finding, and its seed. The seed is 0 for a miss.
type effort struct {
	Seconds float64
	Seed    uint64
}

func (e effort) String() string {
	if e.Seed == 0 {
		return fmt.Sprintf("%.2f s (missed)", e.Seconds)
	}
	return fmt.Sprintf("%.2f s (seed %d)", e.Seconds, e.Seed)
}

func measureProgram(t *testing.T, a application) effort {
	o := hunt(t, *program, a.weak(), t.TempDir(), missSeeds, "--stories", "0", "--fail-fast")
	if o.held {
		return effort{Seconds: o.cpu.Seconds()}
	}
	if len(o.seeds) == 0 {
		t.Fatalf("the hunt stopped at another finding:\n%s", o.output)
	}
	return effort{o.cpu.Seconds(), slices.Min(o.seeds)}
}

// measureRelease times a hunt that ends with the first failing seed, because the release has no --fail-fast.
func measureRelease(t *testing.T, a application) effort {
	for last := firstFailingSeed(t, a); ; last++ { // That seed may have failed beyond the budget.
		folder := t.TempDir()
		o := hunt(t, *release, a.weak(), folder, last, "--stories", "0")
		if o.violated {
			after := secondsAfterFinding(t, filepath.Join(folder, filepath.Base(string(a))+".journal"), last)
			return effort{o.cpu.Seconds() * (1 - after/o.elapsed.Seconds()), last}
		}
		if last >= missSeeds {
			return effort{Seconds: o.cpu.Seconds()}
		}
	}
}

// firstFailingSeed returns missSeeds if no earlier seed fails with the release.
func firstFailingSeed(t *testing.T, a application) uint64 {
	const stride = 10
	folder := t.TempDir()
	for last := uint64(stride); last <= missSeeds; last += stride {
		if o := hunt(t, *release, a.weak(), folder, last, "--stories", "0"); len(o.seeds) > 0 {
			// The list includes earlier seeds that failed beyond the budget.
			first := last - stride + 1
			if seeds := slices.DeleteFunc(o.seeds, func(seed uint64) bool { return seed < first }); len(seeds) > 0 {
				return slices.Min(seeds)
			}
			return first
		}
	}
	return missSeeds
}

// secondsAfterFinding returns the elapsed time of the runs that followed the first finding of a seed.
func secondsAfterFinding(t *testing.T, journal string, seed uint64) (seconds float64) {
	found := false
	for line := range bytes.Lines(read(t, journal)) {
		var r struct {
			Seed   uint64
			Result struct {
				Host    float64
				Finding *struct{}
			}
		}
		check(t, json.Unmarshal(line, &r))
		if found {
			seconds += r.Result.Host
		}
		found = found || r.Seed == seed && r.Result.Finding != nil
	}
	return seconds
}

// releaseEffort measures the release, unless -saved has figures for the same scenario.
func releaseEffort(t *testing.T, a application) (e effort) {
	if *saved == "" {
		return measureRelease(t, a)
	}
	path := filepath.Join(*saved, fmt.Sprintf("%s-%.6x.json", filepath.Base(string(a)), sha256.Sum256(read(t, a.weak()))))
	if data, err := os.ReadFile(path); err == nil {
		check(t, json.Unmarshal(data, &e))
		return e
	}
	e = measureRelease(t, a)
	data, err := json.Marshal(e)
	check(t, err)
	check(t, os.MkdirAll(*saved, 0o750))
	check(t, os.WriteFile(path, data, 0o600))
	return e
}

func TestTimeToTheFirstFinding(t *testing.T) {
	if *release == "" {
		t.Skip("needs -release")
	}
	var before, now, ratios []float64
	all := forEach(t, func(t *testing.T, a application) {
		old := releaseEffort(t, a)
		t.Logf("f030d107: %v", old)
		e := measureProgram(t, a)
		t.Logf("now:      %v", e)
		before, now, ratios = append(before, old.Seconds), append(now, e.Seconds), append(ratios, e.Seconds/old.Seconds)
	})
	if len(now) < all {
		t.Logf("the medians need all %d applications", all)
		return
	}
	ratio := statistics.Median(now) / statistics.Median(before)
	t.Logf("medians: %.2f s with f030d107, %.2f s now, ratio %.2f; median of the ratios: %.2f",
		statistics.Median(before), statistics.Median(now), ratio, statistics.Median(ratios))
	if ratio > maxRatio {
		t.Errorf("the ratio of the medians is %.2f, want at most %.2f", ratio, maxRatio)
	}
}
