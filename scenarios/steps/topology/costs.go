package topology

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Codes of the notes about the speed of the control plane.
const (
	codeCostTable   reports.Code = "cost-table"
	codeCostsDated  reports.Code = "cost-table-dated"
	codeCoresChosen reports.Code = "control-plane-sized"
)

// addCostTable adds the rows of spec.cluster.costTable that spec.cluster.costs does not have.
func (b *Builder) addCostTable(t *cluster.Topology) error {
	table := b.scenario.Spec.Cluster.CostTable
	if table == nil || t.Costs == nil {
		return nil
	}
	if table.File != "" {
		data, err := b.read(table.File)
		if err != nil {
			return b.placed("spec.cluster.costTable.file", err)
		}
		if table, err = format.DecodeCostTable(table.File, data); err != nil {
			return err
		}
	}
	known, rows := cluster.DefaultCosts(), map[string]host.Cost{}
	for _, name := range slices.Sorted(maps.Keys(table.Rows)) {
		if _, ok := known[name]; !ok {
			what := "the cost table has no such operation"
			if meant := format.Nearest(name, slices.Sorted(maps.Keys(known))); meant != "" {
				what += "; did you mean " + meant + "?"
			}
			return table.RowError(b.scenario, name, what)
		}
		row, err := costOf(table.Rows[name], "the table "+table.Name)
		if err != nil {
			return table.RowError(b.scenario, name, err.Error())
		}
		rows[name] = row
	}
	b.costTable, b.tableRows = table.Name, maps.Clone(rows)
	maps.Copy(rows, t.Costs)
	t.Costs = rows
	b.note(reports.Remark, codeCostTable, "", "the cost table is %s", b.CostTable(t))
	if now := cluster.CostFingerprint(nil); table.Base != "" && table.Base != now {
		b.note(reports.Assumed, codeCostsDated, "", "the cost table %s was fitted for the built-in table %s, and is assumed to suit this release's, %s; "+
			"fauxkube calibrate fits it again", table.Name, table.Base, now)
	}
	return nil
}

// CostTable identifies the costs of a topology that the builder has made. Its rows may have been changed since.
func (b *Builder) CostTable(t *cluster.Topology) *reports.CostTable {
	table := &reports.CostTable{Name: reports.BuiltInCosts, Fingerprint: t.CostScale.Fingerprint(t.Costs)}
	if b.costTable != "" {
		table.Name = b.costTable
	}
	if t.CostScale.Changes() {
		table.Name += " times " + t.CostScale.String()
	}
	for name, row := range t.Costs { //sim:unordered counts
		if own, ok := b.tableRows[name]; !ok || own.Source != row.Source {
			table.Replaced++
		}
	}
	return table
}

// sizeControlPlane replaces cpu: auto by the cores for the largest number of nodes that the scenario describes.
func (b *Builder) sizeControlPlane(t *cluster.Topology) {
	if t.ControlPlane.Cores != format.Auto {
		return
	}
	nodes := b.scenario.AddedNodes()
	for i := range t.NodePools {
		p := &t.NodePools[i]
		if nodes += p.Count; p.Scaling != nil {
			nodes += max(p.Scaling.Max-p.Count, 0)
		}
	}
	t.ControlPlane.Cores = cluster.CoresFor(nodes)
	b.note(reports.Remark, codeCoresChosen, "", "cpu: auto has chosen %d cores for each host of the control plane, for %s",
		t.ControlPlane.Cores, units.Count(nodes, "node"))
}
