package secrets

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// stepField is the field of a step that has commands.
const stepField = "kubectl"

// scanSteps adds the commands of the scenarios in a text.
func (s *Set) scanSteps(text string) {
	has := func(end string) bool { return strings.Contains(text, stepField+end) }
	if !has(": ") && !has(":\n") && !has(`":`) {
		return
	}
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return
		}
		s.walkSteps(&document)
	}
}

func (s *Set) walkSteps(n *yaml.Node) {
	if n.Kind == yaml.MappingNode {
		commands := field(n, stepField)
		s.addCommand(commands.Value)
		for _, command := range commands.Content {
			s.addCommand(resolve(command).Value)
		}
	}
	for _, child := range n.Content {
		s.walkSteps(child)
	}
}

// spellings are the ways in which a text can have a command: as it is, on one line, and in the quotes of YAML or JSON.
var spellings = []func(string) string{
	func(line string) string { return line },
	func(line string) string { return strings.Join(strings.Fields(line), " ") },
	strings.NewReplacer(`'`, `''`).Replace,
	strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\t", `\t`).Replace,
}

func (s *Set) addCommand(line string) {
	line = strings.TrimPrefix(strings.TrimSpace(line), "kubectl ")
	if masked := maskCommand(line); masked != line {
		for _, spell := range spellings {
			s.commands.Add(spell(line), func() string { return spell(masked) })
			if strings.Contains(line, format.NodeVariable) {
				s.perNode = append(s.perNode, templateOf(spell(line), spell(masked)))
			}
		}
	}
	for _, word := range strings.Fields(line) { // An error may repeat one word of its command.
		if word = strings.Trim(word, `'"`); strings.Contains(word, "://") && freetext.PublicAddress(word) != word {
			s.commands.Add(word, func() string { return freetext.PublicAddress(word) })
		} else if value, isLiteral := strings.CutPrefix(word, literalFlag); isLiteral && !strings.Contains(value, "=") {
			s.commands.Add(word, func() string { return literalFlag + freetext.Mask })
		}
	}
}

const literalFlag = "--from-literal="

// template matches a command with the name of any node in place of its variable. masked is the replacement.
type template struct {
	pattern *regexp.Regexp
	masked  string
}

func templateOf(line, masked string) template {
	return template{
		pattern: regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(line), regexp.QuoteMeta(format.NodeVariable), `([\w.-]+)`)),
		masked:  strings.NewReplacer(format.NodeVariable, "${1}", "$", "$$").Replace(masked),
	}
}

// maskCommand masks what becomes the free text of an object. The values of Secrets are hidden wherever they are: see scanCommand.
func maskCommand(line string) string {
	if !strings.ContainsAny(line, "={") && !strings.Contains(" "+line, " -") {
		return line
	}
	for _, missingQuote := range []string{"", `'`, `"`} { // The error about an open quote shows the command.
		syntax := kubectl.Scan(line + missingQuote)
		if syntax.Verb == "" {
			continue
		}
		if syntax.HasUnknownFlag || syntax.HasSplitLiteral() {
			break
		}
		if parts := maskedParts(line+missingQuote, syntax); len(parts) > 0 {
			return replaceParts(line+missingQuote, parts)
		}
		return line
	}
	if at := firstValue.FindStringIndex(line); at != nil { // The command is not understood, so any value may be free text.
		return line[:at[1]] + freetext.Mask
	}
	return line
}

// firstValue matches what may stand before free text in a command.
var firstValue = regexp.MustCompile(`=|(^|\s)--[\w-]*\s+|\s['"]?[{\[]`)

// maskedParts returns the parts of a command that have free text, each with the value to show.
func maskedParts(line string, syntax kubectl.Syntax) (parts []kubectl.Part) {
	var assignments []kubectl.Part
	switch {
	case strings.HasPrefix(syntax.Verb, "create secret"):
	case syntax.Verb == "set env":
		assignments = syntax.Args
	case syntax.Verb == "annotate":
		assignments = slices.DeleteFunc(slices.Clone(syntax.Args), func(p kubectl.Part) bool {
			key, value, _ := strings.Cut(p.Value, "=")
			return !freetext.IsFree("", api.Pods.Kind, "metadata.annotations["+key+"]", value)
		})
	case syntax.Verb == "patch":
		return maskedPatches(syntax)
	default:
		assignments = syntax.Flags("env", "from-literal")
	}
	for _, p := range assignments {
		if key, value, _ := strings.Cut(p.Value, "="); value != "" {
			p.Value = key + "=" + freetext.Mask
			parts = append(parts, p)
		}
	}
	from := 0
	for _, p := range slices.Concat(parts, syntax.Args) {
		from = max(from, p.End)
	}
	if at := containerCommand.FindStringIndex(line[from:]); at != nil {
		parts = append(parts, kubectl.Part{Start: from + at[1], End: len(line), Value: freetext.Mask})
	}
	return parts
}

// containerCommand matches what stands before the command of a container.
var containerCommand = regexp.MustCompile(`\s--\s+`)

func maskedPatches(syntax kubectl.Syntax) (parts []kubectl.Part) {
	var group, kind string // They stay empty for a custom object.
	if len(syntax.Args) > 0 {
		name, _, _ := strings.Cut(syntax.Args[0].Value, "/")
		if r := api.ForName(name); r == api.Secrets {
			return nil
		} else if r != nil {
			group, kind = r.Group, r.Kind
		}
	}
	for _, p := range syntax.Flags("patch") {
		if masked := freetext.MaskPatch(group, kind, p.Value); masked != p.Value {
			p.Value = "'" + masked + "'"
			parts = append(parts, p)
		}
	}
	return parts
}

func replaceParts(line string, parts []kubectl.Part) string {
	slices.SortStableFunc(parts, func(a, b kubectl.Part) int { return cmp.Compare(b.Start, a.Start) })
	for _, p := range parts {
		line = line[:p.Start] + p.Prefix + p.Value + line[p.End:]
	}
	return line
}
