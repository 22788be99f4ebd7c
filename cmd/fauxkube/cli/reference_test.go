package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/invopop/jsonschema"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// This file writes docs/fields.md from the schema of scenarios, and docs/flags.md from the flags of the commands. After you
// have added or changed a field or a flag, run `make generate`.

// The manual describes every field of a scenario.
func TestReferenceOfFields(t *testing.T) {
	var schema jsonschema.Schema
	if err := json.Unmarshal(scenarios.Schema(), &schema); err != nil {
		t.Fatal(err)
	}
	r := &fieldReference{t: t, definitions: schema.Definitions}
	r.sections = []*fieldSection{{name: "Scenario", schema: &schema}}
	for i := 0; i < len(r.sections); i++ { // Describing a section adds those that it refers to.
		r.describe(r.sections[i], r.sections[i].schema, "")
	}
	var text strings.Builder
	for _, s := range r.sections {
		fmt.Fprintf(&text, "\n## %s\n\n", s.name)
		if len(s.paths) > 0 {
			fmt.Fprintf(&text, "Used in `%s`.\n\n", strings.Join(s.paths, "`, `"))
		}
		text.WriteString("| field | type | meaning |\n| --- | --- | --- |\n" + strings.Join(s.rows, ""))
	}
	checkGenerated(t, "fields.md", text.String()+"\n")
}

// fieldReference collects a table for each large type of the schema. The fields of small types are rows of the tables that use them.
type fieldReference struct {
	t           *testing.T
	definitions jsonschema.Definitions
	sections    []*fieldSection
}

type fieldSection struct {
	name   string
	schema *jsonschema.Schema
	// paths are the places in a file that have this type.
	paths []string
	rows  []string
}

// largeType is the number of fields from which a type has its own table.
const largeType = 4

// describe adds a row for each field of an object. prefix is the object's path within the section.
func (r *fieldReference) describe(section *fieldSection, object *jsonschema.Schema, prefix string) {
	for field := object.Properties.Oldest(); field != nil; field = field.Next() {
		name, row := prefix+field.Key, len(section.rows)
		if len(strings.Fields(field.Value.Description)) < 2 {
			r.t.Errorf("the field %s of %s needs a jsonschema_description", name, section.name)
		}
		section.rows = append(section.rows, "") // The rows of its own fields follow it.
		kind := r.typeOf(section, field.Value, name)
		if slices.Contains(object.Required, field.Key) {
			kind += "; required"
		}
		section.rows[row] = fmt.Sprintf("| `%s` | %s | %s |\n", name, kind, tableCell(field.Value.Description))
	}
}

// scalarTypes names the definitions whose JSON type would say too little.
var scalarTypes = map[string]string{
	"Duration": "duration", "Timestamp": "timestamp", "Quantity": "quantity", "Bound": "duration or number", "After": "step",
	"Arguments": "map, or list of mapping", "Course": "series",
}

// typeOf names the type of the value at a path, and describes the fields that it has.
func (r *fieldReference) typeOf(section *fieldSection, s *jsonschema.Schema, path string) string {
	switch {
	case s.Ref != "":
		name := strings.TrimPrefix(s.Ref, "#/$defs/")
		definition := r.definitions[name]
		if definition.Properties.Len() >= largeType {
			return r.link(name, definition, strings.TrimPrefix(strings.Join(section.paths[:min(1, len(section.paths))], "")+"."+path, "."))
		}
		generic, _, _ := strings.Cut(name, "[")
		return cmp.Or(scalarTypes[generic], r.typeOf(section, definition, path))
	case len(s.OneOf) > 0:
		var kinds []string
		for _, one := range s.OneOf {
			kinds = append(kinds, r.typeOf(section, one, path))
		}
		return strings.Join(kinds, " or ")
	case s.Const != nil:
		return fmt.Sprintf("`%v`", s.Const)
	case len(s.Enum) > 0:
		return "`" + strings.Join(strings.Fields(strings.Trim(fmt.Sprint(s.Enum), "[]")), "`, `") + "`"
	case s.Type == "array" && s.Items == nil:
		return "list"
	case s.Type == "array":
		return "list of " + r.typeOf(section, s.Items, path+"[]")
	case s.Properties.Len() > 0:
		r.describe(section, s, path+".")
		return "mapping"
	case s.Type == "object" && s.AdditionalProperties != nil:
		return "map of " + r.typeOf(section, s.AdditionalProperties, path+".KEY")
	case s.Type == "object":
		return "mapping"
	}
	return s.Type
}

// link returns a link to the section of a type, and records a place that has the type.
func (r *fieldReference) link(name string, definition *jsonschema.Schema, path string) string {
	i := slices.IndexFunc(r.sections, func(s *fieldSection) bool { return s.name == name })
	if i < 0 {
		i, r.sections = len(r.sections), append(r.sections, &fieldSection{name: name, schema: definition})
	}
	r.sections[i].paths = append(r.sections[i].paths, path)
	return fmt.Sprintf("[%s](#%s)", name, strings.ToLower(name))
}

func tableCell(text string) string { return strings.ReplaceAll(text, "|", `\|`) }

// The manual describes every command and every flag.
func TestReferenceOfFlags(t *testing.T) {
	type meaning struct{ purpose, name, spelling, usage string }
	users := map[meaning][]string{}
	text := "\n## Commands\n\n| command | purpose |\n| --- | --- |\n"
	root := newApp(nil, os.Stdout, os.Stderr).rootCommand()
	for _, c := range visibleCommands(root) {
		command := strings.TrimPrefix(c.CommandPath(), "fauxkube ")
		if c != root {
			text += fmt.Sprintf("| `%s` | %s |\n", command, tableCell(c.Short))
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden {
				return
			}
			if len(strings.Fields(f.Usage)) < 3 {
				t.Errorf("%s --%s needs a usage that explains it, has %q", command, f.Name, f.Usage)
			}
			spelling, usage := describeFlag(f)
			usage, _, _ = strings.Cut(usage, " (default") // It differs between the commands that share a flag.
			if verb, own, _ := strings.Cut(usage, ": "); isMergeFlag(f.Name) && rowAt(verb).build != nil {
				usage = own
			}
			m, user := meaning{purposeOf(c, f.Name), f.Name, spelling, usage}, command
			if c == root && root.PersistentFlags().Lookup(f.Name) != nil {
				user = "all"
			} else if c == root {
				user = "none"
			}
			users[m] = append(users[m], user)
		})
	}
	sorted := slices.SortedFunc(maps.Keys(users), func(a, b meaning) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(users[a][0], users[b][0]))
	})
	text += "\n## Flags\n\nThe help of each command shows its defaults.\n"
	for _, p := range flagPurposes() {
		text += "\n### " + p.title + "\n\n| flag | commands | meaning |\n| --- | --- | --- |\n"
		for _, m := range sorted {
			if m.purpose == p.title {
				text += fmt.Sprintf("| `%s` | %s | %s |\n", m.spelling, strings.Join(users[m], ", "), tableCell(m.usage))
			}
		}
	}
	checkGenerated(t, "flags.md", text+"\n")
}

func visibleCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, child := range c.Commands() {
		if child.IsAvailableCommand() {
			all = append(all, visibleCommands(child)...)
		}
	}
	return all
}

// describeFlag returns how a flag is written, and its usage with the default, as --help shows them.
func describeFlag(f *pflag.Flag) (spelling, usage string) {
	alone := pflag.NewFlagSet("", pflag.ContinueOnError)
	alone.AddFlag(forHelp(f))
	spelling, usage, _ = strings.Cut(strings.TrimSpace(alone.FlagUsages()), "  ")
	return spelling, strings.Join(strings.Fields(usage), " ")
}

// A row in the reference is not enough for the fields that most users need. The page of their topic explains them too.
func TestFieldsAreExplainedInTheirTopic(t *testing.T) {
	for page, values := range map[string][]any{
		"expectations.md": {format.Expectation{}, format.Measure{}},
		"scenarios.md":    {format.Image{}, format.Hook{}, format.Lists{}},
		"traffic.md":      {format.Application{}, format.Call{}, steps.Requests{}},
		"autoscaling.md":  {format.Autoscaling{}},
		"faults-reference.md": {
			fault.Selector{}, fault.NodeChaos{}, fault.ControlPlaneChaos{}, fault.EtcdChaos{}, fault.WatchChaos{}, fault.RuntimeChaos{}, fault.VolumeChaos{},
		},
	} {
		text := string(read(t, repository+"/cmd/fauxkube/docs/"+page))
		for _, value := range values {
			for _, field := range reflect.VisibleFields(reflect.TypeOf(value)) {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				inCode := regexp.MustCompile("`" + name + "`|`([^`\\n]*[ {])?" + name + ": [^`\\n]*`") // As `name`, or as a key in `YAML`.
				if name != "" && name != "-" && !inCode.MatchString(text) {
					t.Errorf("%s does not explain `%s` of %T", page, name, value)
				}
			}
		}
	}
}
