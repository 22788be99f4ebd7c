package reports

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/units"
)

// BuiltInCosts is the name of the cost table that the program comes with.
const BuiltInCosts = "built-in"

// CostTable identifies the cost table of a run. Latencies that follow from work are comparable only between runs with the same
// fingerprint.
type CostTable struct {
	Name string `json:"name"`
	// Fingerprint is a hash of the numbers in all rows, including the replaced ones.
	Fingerprint string `json:"fingerprint"`
	// Replaced is the number of rows that the scenario or a compared scheduler replaces.
	Replaced int `json:"replacedRows,omitempty"`
}

// String returns the name and the fingerprint. t may be nil, as in reports of older versions.
func (t *CostTable) String() string {
	switch {
	case t == nil:
		return "that of an earlier release, which its reports do not name"
	case t.Replaced > 0:
		return fmt.Sprintf("%s with %s replaced (%s)", t.Name, units.Count(t.Replaced, "row"), t.Fingerprint)
	}
	return fmt.Sprintf("%s (%s)", t.Name, t.Fingerprint)
}

// Same reports whether two tables have the same numbers. An unknown table is only the same as another unknown one.
func (t *CostTable) Same(other *CostTable) bool {
	if t == nil || other == nil {
		return t == other
	}
	return t.Fingerprint == other.Fingerprint
}
