package typedjson

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Parser parses the texts that a template renders. Most differ only in strings, such as names, addresses and times. It replaces those by
// numbered placeholders, and parses each resulting outline once. It knows little of YAML: an outline is used only if the library finds
// each placeholder as a whole value, and gives the same result for the first text.
type Parser struct {
	// ToJSON converts YAML. It must treat all strings alike, except for those that begin with a slash.
	ToJSON func([]byte) ([]byte, error)

	outlines map[string]*Document // nil for an outline that cannot be used
	outline  []byte
	removed  [][]byte
}

const (
	placeholder = "Placeholder_"
	// maxOutlines limits the memory for templates whose outlines never repeat.
	maxOutlines = 256
)

// Document is a parsed text.
type Document struct {
	root *node
	// strings replace the placeholders.
	strings []string
	// outline is the JSON with placeholders, and outlineBytes its length without them.
	outline      []byte
	outlineBytes int
}

type nodeKind int

const (
	nullNode    nodeKind = iota
	literalNode          // a number or a boolean
	stringNode
	placeholderNode
	listNode
	mapNode
)

type node struct {
	kind     nodeKind
	key      string // in the parent, if that is a map
	text     string
	number   int // of a placeholder
	children []*node
	// decoded is the latest value that encoding/json made of this node, and decodedText its text.
	decoded     reflect.Value
	decodedText string
}

// Parse returns the document in a text, or the error of ToJSON.
func (p *Parser) Parse(text []byte) (Document, error) {
	if !bytes.Contains(text, []byte(placeholder)) {
		p.split(text)
		if latest := p.parseOutline(text); latest != nil {
			latest.fill(p.removed)
			return *latest, nil
		}
	}
	return p.parse(text, nil)
}

// parseOutline returns the latest document with the outline of a text, or nil.
func (p *Parser) parseOutline(text []byte) *Document {
	result, known := p.outlines[string(p.outline)]
	if known {
		return result
	}
	found := make([]bool, len(p.removed))
	d, err := p.parse(p.outline, found)
	if err == nil && !slices.Contains(found, false) && bytes.Count(d.outline, []byte(placeholder)) == len(found) {
		d.fill(p.removed)
		if want, err := p.ToJSON(text); err == nil && bytes.Equal(d.JSON(), want) {
			result = &d
		}
	}
	if p.outlines == nil || len(p.outlines) == maxOutlines {
		p.outlines = map[string]*Document{}
	}
	p.outlines[string(p.outline)] = result
	return result
}

// fill sets the strings without changing copies of the document.
func (d *Document) fill(values [][]byte) {
	d.strings = slices.Clone(d.strings)
	for i, s := range values {
		if d.strings[i] != string(s) { // Otherwise objects share the string.
			d.strings[i] = string(s)
		}
	}
}

// parse marks the placeholders that are whole values in found.
func (p *Parser) parse(text []byte, found []bool) (Document, error) {
	data, err := p.ToJSON(text)
	if err != nil {
		return Document{}, err
	}
	value, err := decode(data)
	d := Document{outline: data, outlineBytes: len(data), strings: make([]string, len(found))}
	d.root = d.newNode("", value, found)
	return d, err
}

func (d *Document) newNode(key string, value any, found []bool) *node {
	n := &node{key: key}
	switch v := value.(type) {
	case nil:
	case map[string]any:
		n.kind = mapNode
		for _, key := range slices.Sorted(maps.Keys(v)) {
			n.children = append(n.children, d.newNode(key, v[key], found))
		}
	case []any:
		n.kind = listNode
		for _, item := range v {
			n.children = append(n.children, d.newNode("", item, found))
		}
	case string:
		n.kind, n.text = stringNode, v
		digits, ok := strings.CutPrefix(v, placeholder)
		if i, err := strconv.Atoi(digits); ok && err == nil && 0 <= i && i < len(found) {
			n.kind, n.number, found[i] = placeholderNode, i, true
			d.outlineBytes -= len(v)
		}
	default:
		n.kind, n.text = literalNode, fmt.Sprint(v)
	}
	return n
}

// split divides a text into its outline and the strings that follow colons.
func (p *Parser) split(text []byte) {
	p.outline, p.removed = p.outline[:0], p.removed[:0]
	for {
		afterColon := bytes.IndexByte(text, ':') + 1
		if afterColon == 0 {
			p.outline = append(p.outline, text...)
			return
		}
		start, length := len(text)-len(bytes.TrimLeft(text[afterColon:], " ")), 0
		if start < len(text) && text[start] == '"' {
			start++
			length = quotedLength(text[start:])
		} else if start > afterColon {
			length = plainLength(text[start:])
		}
		p.outline = append(p.outline, text[:start]...)
		if length > 0 {
			p.outline = strconv.AppendInt(append(p.outline, placeholder...), int64(len(p.removed)), 10)
			p.removed = append(p.removed, text[start:start+length])
		}
		text = text[start+length:]
	}
}

// NeedsEscape reports whether a character might not stand for itself between double quotes, in JSON or YAML.
func NeedsEscape(c rune) bool {
	return c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&'
}

// quotedLength returns the length of the string before the next quote, or 0 if it has escapes or begins with a slash.
func quotedLength(text []byte) int {
	if end := bytes.IndexFunc(text, NeedsEscape); end > 0 && text[end] == '"' && text[0] != '/' {
		return end
	}
	return 0
}

// plainLength returns the length of the word that a text begins with, or 0 unless it ends the value and is certainly a string in YAML 1.1.
func plainLength(text []byte) int {
	end := 0
	for end < len(text) && (isLetter(text[end]) || '-' <= text[end] && text[end] <= ':') { // These are - . / : and the digits.
		end++
	}
	word := text[:end]
	switch {
	case end <= len("false"), word[end-1] == ':', end < len(text) && strings.IndexByte("\n,}", text[end]) < 0:
		return 0
	case isLetter(word[0]):
		return end
	case '0' <= word[0] && word[0] <= '9' && (bytes.Count(word, []byte(".")) > 1 || bytes.Count(word, []byte("-")) > 1):
		return end // It is like an address, a time or a UID, and unlike any number.
	}
	return 0
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }

// SizeBytes returns the length of JSON.
func (d *Document) SizeBytes() int {
	size := d.outlineBytes
	for _, s := range d.strings {
		size += len(s)
	}
	return size
}

// JSON returns what ToJSON gives for the text.
func (d *Document) JSON() []byte {
	out, rest := make([]byte, 0, d.SizeBytes()), d.outline
	for range d.strings {
		before, after, _ := bytes.Cut(rest, []byte(placeholder))
		end := bytes.IndexByte(after, '"')
		number, _ := strconv.Atoi(string(after[:end])) // newNode has parsed it.
		out, rest = append(append(out, before...), d.strings[number]...), after[end:]
	}
	return append(out, rest...)
}

// stringOf returns the value of a node, and whether it is a string. The node may be nil.
func (d *Document) stringOf(n *node) (string, bool) {
	switch {
	case n == nil:
		return "", false
	case n.kind == placeholderNode:
		return d.strings[n.number], true
	}
	return n.text, n.kind == stringNode
}

// member returns the value of a key, or nil.
func (n *node) member(key string) *node {
	for _, child := range n.children {
		if child.key == key {
			return child
		}
	}
	return nil
}
