package cli

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

// flagPurpose is a heading in the help of a command, with the names of its flags. "COMMAND:NAME" is for a name with another meaning there.
type flagPurpose struct{ title, names string }

func flagPurposes() []flagPurpose {
	return []flagPurpose{
		{"What to do", `anonymize arrivals at at-least autoscaler budget controllers duration examples faults for keep-types label limit list load
			maximize metric minimize name place plant pods policy process require run scheduler scheduler-program surge test ties today topic tries until vary
			project full no-fixes scheduler-manifests whole-cluster window workload compare:trace
			fit:trace meter pool node-mtbf node-repair import:since import:watch`},
		{"Input", `allow-files allow-missing chart columns create-namespaces env file in kustomize namespace override program prune recursive release report restore retry skip-source source
			allow-repository download
			testoverrides user-data values drill:from import:from import:kubeconfig import:context import:history`},
		{"Simulated cluster", `all-heartbeats cluster control-plane cost-table csi-drivers external-control-plane instance-types
			kube-proxies kubernetes-version no-repair nodes operators set skip-stages stages`},
		{"What passes", `accept accept-inactive accept-unchecked accept-unready baseline ignore only ready-when skip-refused
			skip-unknown-kinds strict threshold`},
		{"Seeds and repeating", "gomaxprocs mode no-experiments record replay second-runs seed seeds"},
		{"Server", "port speed webhook-host serve:kubeconfig clock:kubeconfig"},
		{"What to show", `all all-namespaces bodies component controller-output explain field-selector from ignore-not-found label-columns no-headers
			inevitable object order selector show-events show-labels show-managed-fields sort-by stories to view why`},
		{"Output", "format jobs-csv openmetrics out output patches perfetto pods-csv report-dir scenario stubs trace " +
			strings.Join(resultFlagNames(), " ")},
		{"Long runs and shards", "fail-fast fresh jobs journal part shard timeout"},
		{"Shards on a real cluster", strings.Join(kubeFlagNames, " ")},
		{otherPurpose, "help version"},
	}
}

const otherPurpose = "Other flags"

// purposeOf returns the heading of a command's flag, or "" if it has none.
func purposeOf(c *cobra.Command, flag string) string {
	for _, name := range []string{c.Name() + ":" + flag, flag} {
		for _, p := range flagPurposes() {
			if slices.Contains(strings.Fields(p.names), name) {
				return p.title
			}
		}
	}
	return ""
}

// usageText returns what follows the description in a command's help.
func usageText(c *cobra.Command, width int) string {
	var blocks []string
	add := func(title, text string) {
		if text != "" {
			blocks = append(blocks, title+":\n"+strings.TrimRight(text, "\n")+"\n")
		}
	}
	if !c.HasParent() {
		blocks = append(blocks, "Usage: fauxkube COMMAND [flags]\n")
		add("Examples", c.Example)
		return strings.Join(append(blocks, commandOverview(c)), "\n")
	}
	use := "  " + c.UseLine()
	var children [][]string
	for _, child := range c.Commands() {
		if child.IsAvailableCommand() {
			children = append(children, []string{child.Name(), child.Short})
		}
	}
	if len(children) > 0 {
		use += "\n  " + c.CommandPath() + " COMMAND"
	}
	add("Usage", use)
	add("Examples", c.Example)
	add("Commands", columns("  ", children))
	for _, p := range flagPurposes() {
		some := pflag.NewFlagSet("", pflag.ContinueOnError)
		for _, flags := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			flags.VisitAll(func(f *pflag.Flag) {
				if f.Name != "help" && cmp.Or(purposeOf(c, f.Name), otherPurpose) == p.title {
					some.AddFlag(forHelp(f))
				}
			})
		}
		add(p.title, some.FlagUsagesWrapped(width))
	}
	return strings.Join(blocks, "\n")
}

// forHelp returns a copy of a flag that pflag describes by its name alone if it is boolean. Otherwise pflag appends "[=true|false]".
func forHelp(f *pflag.Flag) *pflag.Flag {
	shown := *f
	if f.Value.Type() == "bool" {
		shown.Value = struct{ pflag.Value }{f.Value}
	}
	return &shown
}

// commandOverview describes the commands of the four jobs, and names the others.
func commandOverview(root *cobra.Command) string {
	names := map[helpGroup][]string{groupReference: {"help", "completion"}}
	for _, row := range commandTable() {
		names[row.group] = append(names[row.group], row.path)
	}
	var text strings.Builder
	for _, group := range []helpGroup{groupSuites, groupFaults, groupSchedulers, groupReports} {
		fmt.Fprintf(&text, "%s:\n", group)
		for _, name := range names[group] {
			c, _, _ := root.Find([]string{name})
			fmt.Fprintf(&text, "  %-10s %s\n", name, c.Short)
		}
	}
	var rest [][]string
	for _, group := range []helpGroup{groupCluster, groupOperators, groupInspect, groupReference} {
		rest = append(rest, []string{string(group) + ":", strings.Join(names[group], ", ")})
	}
	return text.String() + "\n" + columns("", rest) + `
"fauxkube COMMAND --help" explains a command, and "fauxkube help" lists the topics of the manual.
`
}

// columns aligns rows without cutting any cell.
func columns(indent string, rows [][]string) string {
	var text strings.Builder
	for _, line := range sheet.Align(rows, nil, math.MaxInt32) {
		text.WriteString(indent + line + "\n")
	}
	return text.String()
}
