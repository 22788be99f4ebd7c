package dump

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// yamlLength returns the length of the YAML document at the start of a text. A document also ends where its apiVersion, kind or items
// would be repeated, or where other output of kubectl begins, because there is no separator when that is appended to a file.
func yamlLength(text []byte) (length int) {
	var seen []string
	for l := range bytes.Lines(text) {
		if l[0] != ' ' {
			key := topKey(l)
			isOther := isRemark(l) || isFailure(l) || hasPrefix(l, lastLine) || len(seen) > 0 && string(l) == "{\n"
			if length > 0 && (isYAMLMark(l) || isOther || slices.Contains(seen, key)) {
				break
			}
			if key != "" {
				seen = append(seen, key)
			}
		}
		length += len(l)
	}
	return length
}

// isYAMLMark reports whether a line marks the start or the end of a document.
func isYAMLMark(line []byte) bool {
	return (bytes.HasPrefix(line, []byte("---")) || bytes.HasPrefix(line, []byte("..."))) && (len(line) == 3 || line[3] <= ' ')
}

// isBlank reports whether a line is empty or a comment.
func isBlank(line []byte) bool {
	i := skipSpace(line)
	return i == len(line) || line[i] == '#'
}

// topKey returns the key at the start of a line if it is one that each document has only once.
func topKey(line []byte) string {
	if line[0] == ' ' {
		return ""
	}
	for _, key := range [...]string{"apiVersion:", "kind:", "items:"} {
		if bytes.HasPrefix(line, []byte(key)) {
			return key
		}
	}
	return ""
}

// parseYAML converts a document. It converts the items of a list one by one, which takes a fraction of the memory.
func parseYAML(file string, text []byte, line int) (document, error) {
	head, items, hasItems := splitItems(text, line)
	d := document{value: value{line: line}, items: items, hasItems: hasItems}
	if hasItems && head != nil {
		d.yamlEnd = line + countLines(bytes.TrimSpace(text))
	}
	failed, err := d.convert(head)
	if err == nil {
		return d, nil
	}
	if hasItems && d.yamlEnd > 0 && !bytes.Contains(head, []byte("kind")) {
		return d, truncatedList(file, d.yamlEnd)
	}
	if !hasItems || len(text) > format.MaxFileBytes || failed != line && errors.As(err, new(*format.Error)) {
		return d, yamlSyntaxError(file, failed, err)
	}
	// An item may use an anchor of another one.
	all, err := toJSON(text, false)
	if err != nil {
		return d, yamlSyntaxError(file, line, err)
	}
	return fromConverted(all, line), nil
}

// convert replaces the YAML in the items by JSON, and sets the rest of the document. failed is the first line of the part with an error.
func (d *document) convert(head []byte) (failed int, err error) {
	d.json = []byte("{}")
	if head != nil {
		if d.json, err = toJSON(head, false); err != nil {
			return d.line, err
		}
	}
	if !d.hasItems {
		*d = fromConverted(d.json, d.line)
		return 0, nil
	}
	if string(d.json) == "null" {
		d.json = []byte("{}")
	} else if d.json[0] != '{' {
		return d.line, &format.Error{Line: 1, What: strayText}
	}
	for i := range d.items {
		item := &d.items[i]
		array, err := toJSON(item.json, true)
		if err != nil {
			return item.line, err
		}
		item.json = array[1 : len(array)-1]
	}
	return 0, nil
}

// fromConverted makes a document of YAML that was converted as a whole.
func fromConverted(converted []byte, line int) document {
	if converted[0] != '{' && converted[0] != '[' {
		return document{value: value{json: converted, line: line}}
	}
	d, _, _ := parseJSON(converted, line)
	d.source = nil
	for i := range d.items {
		d.items[i].source = nil
	}
	return d
}

// splitItems separates the entries of a block sequence, which is the document or its field items, from the rest. The values hold YAML.
// head is nil if the document is the sequence.
func splitItems(text []byte, line int) (head []byte, items []value, found bool) {
	first, at, start, indent := -1, 0, 0, -1
	isSequence := isEntry(text)
	if isSequence {
		first = 0
	}
	for l := range bytes.Lines(text) {
		depth := 0
		if first >= 0 {
			depth = len(l) - len(bytes.TrimLeft(l, " "))
		}
		switch {
		case first < 0:
			if topKey(l) == "items:" && isBlank(l[len("items:"):]) {
				first = at
			}
		case indent >= 0 && depth > indent || isBlank(l):
		case isEntry(l[depth:]) && (indent < 0 || depth == indent):
			indent, start, items = depth, at, append(items, value{line: line})
		case depth > 0 || isSequence:
			return text, nil, false
		default:
			return slices.Concat(text[:first], text[at:]), items, true
		}
		if at, line = at+len(l), line+1; len(items) > 0 {
			items[len(items)-1].json = text[start:at]
		}
	}
	switch {
	case first < 0:
		return text, nil, false
	case isSequence:
		return nil, items, true
	}
	return text[:first], items, true
}

// isEntry reports whether a text begins with the dash of a sequence.
func isEntry(text []byte) bool {
	return len(text) > 0 && text[0] == '-' && (len(text) == 1 || text[1] == ' ' || text[1] == '\n')
}

func truncatedList(file string, line int) error {
	return &format.Error{File: file, Line: line, What: "the file is truncated: kubectl ends a list with its kind, as in \"kind: List\", and this list has none"}
}

// yamlSyntaxError locates an error in a text that begins on the given line. Errors without a line may quote values, so their text is dropped.
func yamlSyntaxError(file string, line int, err error) error {
	if own := new(format.Error); errors.As(err, &own) {
		own.File, own.Line = file, line+own.Line-1
		return own
	}
	located := format.SyntaxError(file, line-1, err)
	if located.Line < line {
		located.Line, located.What = line, "this is not valid YAML"
	}
	return located
}

// toJSON is yaml.YAMLToJSON, but refuses what that would drop: the text after the first value, and the first of two objects that
// have run together. The lines of its own errors count from the start of the text. isItem says that it is an entry of splitItems.
func toJSON(text []byte, isItem bool) ([]byte, error) {
	if len(text) > format.MaxFileBytes { // The library takes many times as much memory.
		return nil, &format.Error{Line: 1, What: fmt.Sprintf("the text that begins here has more than %d MiB, and is neither JSON nor a list as kubectl writes it", format.MaxFileBytes>>20)}
	}
	if err := format.CheckAliases("", text); err != nil {
		return nil, err
	}
	if isItem { // No text can follow it. So if it repeats no key, it need not be parsed again below.
		if converted, err := yaml.YAMLToJSONStrict(text); err == nil {
			return converted, nil
		}
	}
	converted, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	root, err := stream.Document{Text: text, Line: 1}.Node()
	if surplus := new(stream.SurplusError); errors.As(err, &surplus) {
		return nil, &format.Error{Line: surplus.Line, What: "more text follows a complete YAML document: put a line with --- before each object"}
	}
	if err != nil || root == nil {
		return converted, err
	}
	return converted, checkKeys(root)
}

// checkKeys refuses an object, a list or one of its items that repeats a field.
func checkKeys(n *yamlv3.Node) error {
	seen := map[string]bool{}
	for i, child := range n.Content {
		switch {
		case n.Kind != yamlv3.MappingNode, i%2 == 1 && n.Content[i-1].Value == "items":
			if err := checkKeys(child); err != nil {
				return err
			}
		case i%2 == 0 && slices.Contains(topFields[:], child.Value):
			if seen[child.Value] {
				return &format.Error{Line: child.Line, Field: child.Value, What: repeatedField}
			}
			seen[child.Value] = true
		}
	}
	return nil
}
