package freetext

import (
	"encoding/base64"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// When helm or kustomize fails, there are no objects that show which values end up in Secrets. So every value that could counts as one.

var (
	holdsFreeText = oneOf("data", "stringData", "binaryData", "literals", "value", "args", "command", "annotations")
	holdsName     = oneOf("name", "namespace", "kind", "apiVersion", "image", "repository", "tag")
	holdsPassword = matches(`(?i).*(pass|password|passwd|secret|token)`)
)

// AddValues adds all values of a text in YAML or JSON, except names and images.
func (s *Secrets) AddValues(text []byte) { s.addDocuments(text, true) }

// AddSources adds the free text of manifests, patches and kustomizations, which need not be valid objects.
func (s *Secrets) AddSources(text []byte) { s.addDocuments(text, false) }

func (s *Secrets) addDocuments(text []byte, isFree bool) {
	for _, d := range stream.Split(text) {
		var document yaml.Node
		if yaml.Unmarshal(d.Text, &document) == nil {
			s.addNode(&document, "", isFree)
		}
	}
}

func (s *Secrets) addNode(n *yaml.Node, key string, isFree bool) {
	for i, inner := range n.Content {
		switch {
		case n.Kind != yaml.MappingNode:
			s.addNode(inner, key, isFree)
		case i%2 == 1:
			name := n.Content[i-1].Value
			s.AddName(name)
			s.addNode(inner, name, isFree || holdsFreeText(name))
		}
	}
	if n.Alias != nil {
		n = n.Alias
	}
	switch {
	case n.Kind != yaml.ScalarNode, n.Tag == "!!null", n.Tag == "!!bool":
	case holdsName(key):
		s.AddName(n.Value)
	case isFree:
		s.AddAssignments(key, n.Value)
	case key == "patch":
		s.AddSources([]byte(n.Value))
	}
}

// AddAssignments adds a text, and the value of each of its lines that has the form KEY=VALUE.
func (s *Secrets) AddAssignments(key, text string) {
	s.addCandidate(key, text)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		s.addCandidate(name, strings.Trim(value, `"'`))
	}
}

// addCandidate is Add with the further forms in which helm and kustomize print a value.
func (s *Secrets) addCandidate(key, value string) {
	if len(value) < minQuotedLength {
		return
	}
	s.Add(key, value)
	quoted := strconv.Quote(value)
	quoted = quoted[1 : len(quoted)-1]
	s.Add(key, quoted) // A quotation may be quoted again.
	s.addForm(form{key: key, text: strings.NewReplacer(`\"`, `"`, `'`, `\'`).Replace(quoted)})
	if decoded, err := base64.StdEncoding.DecodeString(value); err == nil && len(value) >= minDistinctLength {
		s.addForm(form{key: key, text: string(decoded)})
	}
	if number, err := strconv.ParseFloat(value, 64); err == nil {
		s.addForm(form{key: key, text: strconv.FormatFloat(number, 'g', -1, 64)})
	}
	if holdsPassword(key) {
		s.addForm(form{key: key, text: value, isPassword: true})
	}
}

// Quotation is a place where another program's message quotes its input. The pattern's first group stays before the mask, and its second
// group after it.
type Quotation string

// commonQuotations are those of the YAML parsers and of package fmt, and the credentials of a URL.
var commonQuotations = []Quotation{
	`(unknown anchor ').*(' referenced)`,
	"(?s)(cannot (?:unmarshal|decode) !\\S* `).*(`)",
	`((?:invalid map key|document separator): ).*`,
	`(unsupported map key of type: ).*`,
	`(?:map\[[\w {}]+\]|\[\])interface \{\}\{.*[^{]\}`,
	`(?s)map\[[^\]\s]+:.*\]`,
	`(https?://)[^/\s]+(@)`,
}

// RedactMessage is Redact for a message of another program. It first masks the quotations, which can have text that could not be parsed.
func (s *Secrets) RedactMessage(message string, own ...Quotation) string {
	for _, quotations := range [][]Quotation{own, commonQuotations} {
		for _, q := range quotations {
			message = regexp.MustCompile(string(q)).ReplaceAllString(message, "${1}"+Mask+"${2}")
		}
	}
	return s.Redact(queryInText.ReplaceAllStringFunc(message, withoutQuery))
}
