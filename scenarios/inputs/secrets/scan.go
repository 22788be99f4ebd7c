package secrets

import (
	"encoding/base64"
	"encoding/json"
	"math"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Set contains the values of Secrets, and the commands of steps that have free text. The zero value is empty.
type Set struct {
	freetext.Secrets
	commands freetext.Quotes
	// perNode are the commands that forEach repeats with the name of each node.
	perNode []template
}

// HasCommands reports whether a command has free text. Empty is only about Secrets.
func (s *Set) HasCommands() bool { return !s.commands.Empty() }

// HideCommands masks the free text of the commands in a text.
func (s *Set) HideCommands(text string) string {
	for _, t := range s.perNode {
		text = t.pattern.ReplaceAllString(text, t.masked)
	}
	return s.commands.Hide(text)
}

// Redact is HideCommands, and also replaces the values of Secrets.
func (s *Set) Redact(text string) string { return s.Secrets.Redact(s.HideCommands(text)) }

// Scan adds the values of the Secrets in a scenario or a manifest, in YAML or JSON. That includes manifests and kubectl commands
// in the text's strings. It finds values that never reach the store, because their step is refused or does not run.
func (s *Set) Scan(text string) {
	s.scanSteps(text)
	s.scanSecrets(text)
}

func (s *Set) scanSecrets(text string) {
	if !strings.Contains(text, "ecret") {
		return
	}
	if len(text) < longText {
		s.scan(text)
		return
	}
	s.AddAll(&scanned.Get(text).Secrets)
}

// ScanNode is Scan for the text of a node, without encoding and parsing it.
func (s *Set) ScanNode(n *yaml.Node) {
	s.walkSteps(n)
	if mentionsSecret(n) {
		s.walk(n, math.MaxInt)
	}
}

func mentionsSecret(n *yaml.Node) bool {
	return strings.Contains(n.Value, "ecret") || slices.ContainsFunc(n.Content, mentionsSecret)
}

// longText is the length from which the result of a scan is kept for later runs. Such texts are mostly manifests.
const longText = 1 << 10

var scanned *memo.Recent[*Set]

func init() {
	scanned = memo.NewRecent(2*memo.ManifestBytes, func(text string) *Set {
		var s Set
		s.scan(text)
		return &s
	})
}

func (s *Set) scan(text string) {
	for _, d := range stream.Split([]byte(text)) {
		var document yaml.Node
		if yaml.Unmarshal(asYAML(string(d.Text)), &document) == nil {
			s.walk(&document, len(text))
		}
	}
}

// walk scans a node of a text.
func (s *Set) walk(n *yaml.Node, textBytes int) {
	if n.Kind == yaml.ScalarNode && len(n.Value) < textBytes {
		s.scanCommand(n.Value)
		s.scanSecrets(n.Value)
	}
	if field(n, "kind").Value == "Secret" {
		s.addEntries(entriesOf(n))
	}
	for _, key := range []string{"name", "namespace"} {
		if name := field(n, key).Value; name != "" {
			s.AddName(name)
		}
	}
	for _, child := range n.Content {
		s.walk(child, textBytes)
	}
}

// field returns the value of a key of a mapping, or an empty node.
func field(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return resolve(n.Content[i+1])
		}
	}
	return &yaml.Node{}
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// entry is a value of a Secret. field is data or stringData.
type entry struct {
	field, key string
	value      *yaml.Node
}

// entriesOf returns the values of a Secret or of a merge patch for one.
func entriesOf(secret *yaml.Node) []entry {
	return slices.Concat(entriesIn("data", field(secret, "data")), entriesIn("stringData", field(secret, "stringData")))
}

func entriesIn(name string, mapping *yaml.Node) (all []entry) {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		switch key, value := mapping.Content[i], resolve(mapping.Content[i+1]); {
		case key.Tag == "!!merge" && value.Kind == yaml.SequenceNode:
			for _, merged := range value.Content {
				all = append(all, entriesIn(name, resolve(merged))...)
			}
		case key.Tag == "!!merge":
			all = append(all, entriesIn(name, value)...)
		case value.Tag != "!!null":
			all = append(all, entry{name, key.Value, value})
		}
	}
	return all
}

// entriesOfPatch returns the values of a merge patch or a JSON patch.
func entriesOfPatch(patch *yaml.Node) []entry {
	all := entriesOf(patch)
	for _, operation := range patch.Content {
		name, key, _ := strings.Cut(strings.TrimPrefix(field(operation, "path").Value, "/"), "/")
		if name != "data" && name != "stringData" {
			continue
		}
		value := field(operation, "value")
		if key != "" && value.Tag != "!!null" {
			all = append(all, entry{name, "value", value})
		}
		all = append(all, entriesIn(name, value)...)
	}
	return all
}

func (s *Set) addEntries(entries []entry) {
	for _, e := range entries {
		s.Add(e.key, e.value.Value)
		if decoded, err := base64.StdEncoding.DecodeString(e.value.Value); err == nil && e.field == "data" {
			s.Add(e.key, string(decoded))
		}
	}
}

// scanCommand adds the values in a command that creates or patches a Secret.
func (s *Set) scanCommand(line string) {
	if !strings.Contains(line, "secret") {
		return
	}
	words := wordsAboutSecrets.Get(line)
	for i, word := range words {
		flag, value, joined := strings.Cut(word, "=")
		if !joined && i+1 < len(words) {
			value = words[i+1]
		}
		switch flag {
		case "--from-literal":
			key, literal, hasKey := strings.Cut(value, "=")
			if !hasKey {
				key, literal = flag, value
			}
			s.Add(key, literal)
		case "--docker-password":
			s.Add(flag, value)
		case "-p", "--patch":
			s.scanPatch(value)
		}
	}
}

// wordsAboutSecrets has the words of a command that names Secrets, and none for other texts. Each run of a drill scans the same texts.
var wordsAboutSecrets = memo.NewRecent(memo.ManifestBytes, func(line string) []string {
	words, err := kubectl.Split(line)
	if err != nil { // The error about the open quote shows the command.
		words = strings.Fields(strings.NewReplacer(`'`, "", `"`, "").Replace(line))
	}
	if !slices.ContainsFunc(words, namesSecrets) {
		return nil
	}
	return words
})

func namesSecrets(word string) bool {
	resource, _, _ := strings.Cut(word, "/")
	return resource == "secret" || resource == "secrets"
}

func (s *Set) scanPatch(text string) {
	var document yaml.Node
	if yaml.Unmarshal([]byte(text), &document) == nil && len(document.Content) > 0 {
		s.addEntries(entriesOfPatch(document.Content[0]))
	}
}

// asYAML returns a document for the YAML parser, which lacks JSON's escape for a slash.
func asYAML(text string) []byte {
	if strings.Contains(text, `\/`) && json.Valid([]byte(text)) {
		text = strings.NewReplacer(`\\`, `\\`, `\/`, "/").Replace(text)
	}
	return []byte(text)
}
