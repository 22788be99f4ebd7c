package units

import (
	"fmt"
	"strings"
)

// SeedRanges names seeds in the form that --seeds takes: seed 3, seeds 1-20, seeds 1-3,7.
func SeedRanges(seeds []uint64) string {
	if len(seeds) == 1 {
		return fmt.Sprint("seed ", seeds[0])
	}
	var parts []string
	for first := 0; first < len(seeds); {
		last := first
		for last+1 < len(seeds) && seeds[last+1] == seeds[last]+1 {
			last++
		}
		part := fmt.Sprint(seeds[first])
		if last > first {
			part += fmt.Sprint("-", seeds[last])
		}
		parts, first = append(parts, part), last+1
	}
	return "seeds " + strings.Join(parts, ",")
}
