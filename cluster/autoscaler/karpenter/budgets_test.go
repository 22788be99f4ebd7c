package karpenter

import (
	"testing"
	"time"
)

func TestTheStrictestActiveBudgetApplies(t *testing.T) {
	const office = `[{nodes: 5}, {nodes: "0", reasons: [Underutilized], schedule: "0 9 * * *", duration: 8h}]`
	for _, c := range []struct {
		budgets, reason   string
		nodes, hour, want int
	}{
		{"10%", empty, 1, 0, 1}, {"10%", empty, 10, 0, 1}, {"10%", empty, 11, 0, 2}, {"0", empty, 9, 0, 0},
		{office, underutilized, 20, 8, 5}, {office, underutilized, 20, 9, 0}, {office, underutilized, 20, 17, 5}, {office, empty, 20, 12, 5},
	} {
		budgets, err := parseBudgets(c.budgets)
		if got := allowed(budgets, c.reason, c.nodes, time.Date(2026, 1, 1, c.hour, 0, 0, 0, time.UTC)); err != nil || got != c.want {
			t.Errorf("%+v: got %d, %v", c, got, err)
		}
	}
}
