// Package prices contains the cost and power consumption of the parts of nodes. Package meter adds them up.
//
// The figures are estimates based on public prices and data sheets. They are only meaningful for comparing schedulers
// under equal assumptions, so reports mention "assumed prices". In a scenario, labels on nodes can override them.
package prices
