package configs

import (
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

//go:embed tables/*.txt
var tables embed.FS

// class says what is done with a setting.
type class string

const (
	simulated class = "simulated"
	ignored   class = "ignored"
	assumed   class = "assumed"
	refused   class = "refused"
	alias     class = "alias"
)

// row is a setting that exists upstream.
type row struct {
	name  string
	class class
	// values are those that have no effect, or the other name of an alias.
	values      []string
	explanation string
}

// table has the settings of a program or of a kind of document.
type table struct {
	name string
	rows []row
	// flags are the settings that the simulated component has.
	flags *pflag.FlagSet
}

// tableOf returns a table. c may be nil. Programs that are not part of Kubernetes have no rows.
func tableOf(name string, c settings.Component) *table {
	t := &table{name: name, flags: pflag.NewFlagSet("", pflag.ContinueOnError)}
	if c != nil {
		c.AddFlags(t.flags)
	}
	data, err := tables.ReadFile("tables/" + name + ".txt")
	if err != nil {
		return t
	}
	for line := range strings.Lines(string(data)) {
		line, explanation, _ := strings.Cut(strings.TrimSpace(line), ": ")
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		for _, word := range words[1:] {
			name, values, _ := strings.Cut(word, "=")
			t.rows = append(t.rows, row{name, class(words[0]), strings.Split(values, "|"), explanation})
		}
	}
	return t
}

// find returns the row of a setting.
func (t *table) find(name string) (row, bool) {
	if t.flags.Lookup(name) != nil {
		return row{name: name, class: simulated}, true
	}
	for _, r := range t.rows {
		if group, isGroup := strings.CutSuffix(r.name, ".*"); r.name == name || isGroup && within(name, group) {
			return r, true
		}
	}
	return row{}, false
}

// within reports whether a setting is group, or one of its fields.
func within(name, group string) bool { return name == group || strings.HasPrefix(name, group+".") }

// names lists the settings, those that are simulated first.
func (t *table) names() []string {
	var names []string
	t.flags.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	for _, r := range t.rows {
		names = append(names, strings.TrimSuffix(r.name, ".*"))
	}
	return names
}

// hasFields reports whether name is a group of settings.
func (t *table) hasFields(name string) bool {
	return slices.ContainsFunc(t.names(), func(n string) bool { return strings.HasPrefix(n, name+".") })
}

// misspelt returns the setting that an unknown name probably means, or "".
func (t *table) misspelt(name string) string {
	if near := format.Nearest(name, t.names()); near != "" {
		return near
	}
	for _, r := range t.rows { // A misspelt group, such as extraArg.NAME.
		group, isGroup := strings.CutSuffix(r.name, ".*")
		if parts, depth := strings.Split(name, "."), strings.Count(group, ".")+1; isGroup && len(parts) > depth {
			if near := format.Nearest(strings.Join(parts[:depth], "."), []string{group}); near != "" {
				return near
			}
		}
	}
	return ""
}

// unknown says what is wrong with a name that is not in the table.
func (t *table) unknown(name string) string {
	near := t.misspelt(name)
	switch {
	case t.hasFields(name):
		return "want a mapping of fields"
	case t.rows == nil && near != "":
		return fmt.Sprintf("not a setting of %s that is modelled here; did you mean %s?", t.name, near)
	case t.rows == nil:
		return fmt.Sprintf("not a setting of %s that is modelled here; `fauxkube list settings` lists those that are", t.name)
	case near != "":
		return fmt.Sprintf("%s has no such setting; did you mean %s?", t.name, near)
	}
	return fmt.Sprintf("%s has no such setting in Kubernetes %s; `fauxkube list settings` lists those that are modelled", t.name, format.KubernetesVersion)
}

// Unsupported says why c, the settings of a program or of a kind of document, has no setting of a name.
func Unsupported(kind string, c settings.Component, name string) string {
	t := tableOf(kind, c)
	if _, exists := t.find(name); exists {
		return fmt.Sprintf("%s has this, but it is not modelled here; `fauxkube list settings` lists what is", kind)
	}
	return t.unknown(name)
}

// effective returns the parts of a value that have an effect.
func (r *row) effective(value string) []string {
	return slices.DeleteFunc(elements(value), func(e string) bool {
		return slices.ContainsFunc(r.values, func(v string) bool { return sameValue(e, v) })
	})
}

// elements splits a list, which is in JSON or separated by commas. Any other value is a list of one, or of none if it is empty.
func elements(value string) []string {
	var list []string
	switch {
	case json.Unmarshal([]byte(value), &list) == nil:
		return list
	case strings.HasPrefix(value, "["):
		return []string{value}
	}
	list = nil
	for e := range strings.SplitSeq(value, ",") {
		if e = strings.TrimSpace(e); e != "" {
			list = append(list, e)
		}
	}
	return list
}

// sameValue reports whether a value is the one in a table, in any spelling.
func sameValue(value, listed string) bool {
	if listed == "true" || listed == "false" {
		return boolean(value) == listed
	}
	a, errA := time.ParseDuration(value)
	b, errB := time.ParseDuration(listed)
	return value == listed || errA == nil && errB == nil && a == b
}

// boolean returns true or false for their other spellings in YAML 1.1 and in arguments. Any other value stays as it is.
func boolean(value string) string {
	switch strings.ToLower(value) {
	case "true", "t", "yes", "y", "on", "1":
		return "true"
	case "false", "f", "no", "n", "off", "0":
		return "false"
	}
	return value
}
