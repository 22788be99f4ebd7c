package secrets

import (
	"encoding/base64"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// StandIns maps the values of Secrets to made-up ones. A stand-in has the length of its value, so that a run takes the same times with it.
// Equal values get equal stand-ins.
type StandIns map[string]string

// Replace returns a scenario or a manifest with stand-ins for the values of its Secrets, also those in its commands.
func (s StandIns) Replace(text string) string {
	if !strings.Contains(text, "ecret") {
		return text
	}
	var documents []string
	changed := false
	for _, d := range stream.Split([]byte(text)) {
		replaced := rewrite(string(d.Text), s.walk)
		changed = changed || replaced != string(d.Text)
		documents = append(documents, strings.TrimSuffix(replaced, "\n")+"\n")
	}
	if !changed {
		return text
	}
	return strings.Join(documents, "---\n")
}

// rewrite returns a document as edit has left it. It returns text itself if that is no YAML, or if edit reports no change.
// Comments are removed, because people note the values of Secrets there.
func rewrite(text string, edit func(*yaml.Node) bool) string {
	var document yaml.Node
	if yaml.Unmarshal(asYAML(text), &document) != nil || len(document.Content) == 0 || !edit(document.Content[0]) {
		return text
	}
	removeComments(&document)
	var b strings.Builder
	encoder := yaml.NewEncoder(&b)
	encoder.SetIndent(2)
	_ = encoder.Encode(&document) // What was decoded can be encoded.
	return b.String()
}

func removeComments(n *yaml.Node) {
	n.HeadComment, n.LineComment, n.FootComment = "", "", ""
	for _, child := range n.Content {
		removeComments(child)
	}
}

func (s StandIns) walk(n *yaml.Node) (changed bool) {
	if field(n, "kind").Value == "Secret" {
		changed = s.replaceEntries(entriesOf(n))
		for _, e := range entriesIn("", field(field(n, "metadata"), "annotations")) {
			if strings.Contains(e.value.Value, "{") { // Tools such as kubectl keep a copy of the object there.
				e.value.Value, changed = s.of(e.value.Value), true
			}
		}
	}
	edit := func(scalar *yaml.Node, replace func(string) string) {
		replaced := replace(scalar.Value)
		scalar.Value, changed = replaced, changed || replaced != scalar.Value
	}
	if commands := field(n, stepField); commands.Kind != 0 {
		edit(field(n, "manifest"), s.Replace)
		edit(commands, s.replaceInCommand)
		for _, command := range commands.Content {
			edit(resolve(command), s.replaceInCommand)
		}
	}
	for _, child := range n.Content {
		changed = s.walk(child) || changed
	}
	return changed
}

func (s StandIns) replaceEntries(entries []entry) bool {
	for _, e := range entries {
		if decoded, err := base64.StdEncoding.DecodeString(e.value.Value); err == nil && e.field == "data" {
			e.value.Value = base64.StdEncoding.EncodeToString([]byte(s.of(string(decoded))))
		} else {
			e.value.Value = s.of(e.value.Value)
		}
		e.value.Style = yaml.DoubleQuotedStyle
	}
	return len(entries) > 0
}

func (s StandIns) replaceInCommand(line string) string {
	if !strings.Contains(line, "secret") || wordsAboutSecrets.Get(line) == nil {
		return line
	}
	parts := kubectl.Scan(line).Flags("from-literal", "patch")
	for i, p := range parts {
		if key, value, _ := strings.Cut(p.Value, "="); p.Name == "from-literal" {
			p.Value = key + "=" + s.of(value)
		} else {
			p.Value = strings.TrimSpace(rewrite(p.Value, func(patch *yaml.Node) bool { return s.replaceEntries(entriesOfPatch(patch)) }))
		}
		parts[i].Value = "'" + strings.ReplaceAll(p.Value, "'", `'"'"'`) + "'"
	}
	return replaceParts(line, parts)
}

// of returns the stand-in for a value. That of a JSON object is one too, because the API server refuses other credentials of a registry.
func (s StandIns) of(value string) string {
	if standIn, has := s[value]; has {
		return standIn
	}
	standIn := strings.Repeat("x", len(value)) + strconv.FormatInt(int64(len(s)), 36)
	standIn = standIn[len(standIn)-len(value):]
	if len(value) > 1 && strings.HasPrefix(strings.TrimSpace(value), "{") {
		standIn = "{" + strings.Repeat(" ", len(value)-2) + "}"
	}
	s[value], s[standIn] = standIn, standIn // An alias leads to a value that is replaced already.
	return standIn
}
