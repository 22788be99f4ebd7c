package cluster

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/sim/disk"
	"github.com/fauxkube/fauxkube/sim/host"
)

// DefaultCosts returns a copy of the built-in cost table, by the name of the operation.
func DefaultCosts() map[string]host.Cost {
	rows := maps.Clone(costTable)
	rows[fsyncRow] = host.Cost{Dist: cloudSSD(), Source: "measured: a cloud SSD"}
	return rows
}

var cloudSSD = sync.OnceValue(disk.CloudSSD)

// CostFingerprint returns a short hash of the built-in cost table with some rows replaced, as by Topology.Costs. It covers the numbers,
// and not their sources.
func CostFingerprint(replaced map[string]host.Cost) string {
	if len(replaced) == 0 {
		return defaultFingerprint()
	}
	return fingerprint(replaced)
}

var defaultFingerprint = sync.OnceValue(func() string { return fingerprint(nil) })

func fingerprint(replaced map[string]host.Cost) string {
	rows, hash := DefaultCosts(), fnv.New32a()
	maps.Copy(rows, replaced)
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		row := rows[name]
		_, _ = fmt.Fprintln(hash, name, int64(row.Fixed), int64(row.PerUnit), row.Dist) // A hash takes everything.
	}
	return fmt.Sprintf("%08x", hash.Sum32())
}
