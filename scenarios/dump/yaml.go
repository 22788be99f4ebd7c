package dump

import (
	"bytes"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// eachInYAML calls visit for the documents of a YAML text that begins on the given line. A document also ends where its apiVersion, kind
// or items would be repeated, because kubectl's output has no separator when it is appended to a file.
func eachInYAML(file string, text []byte, line int, visit func(document) error) error {
	var converter blockConverter
	var seen []string
	start, startLine, at := -1, 0, 0
	flush := func() error {
		if start < 0 {
			return nil
		}
		part := text[start:at]
		start, seen = -1, nil
		d, err := parseYAML(&converter, file, part, startLine)
		if err != nil || string(d.json) == "null" {
			return err
		}
		return visit(d)
	}
	for l := range bytes.Lines(text) {
		isMark, key := isYAMLMark(l), topKey(l)
		if isMark || key != "" && slices.Contains(seen, key) {
			if err := flush(); err != nil {
				return err
			}
		}
		if key != "" {
			seen = append(seen, key)
		}
		if start < 0 && (isMark && !isBlank(l[3:]) || !isMark && !isBlank(l) && l[0] != '%') {
			start, startLine = at, line
		}
		at, line = at+len(l), line+1
	}
	return flush()
}

// isYAMLMark reports whether a line marks the start or the end of a document.
func isYAMLMark(line []byte) bool {
	return (bytes.HasPrefix(line, []byte("---")) || bytes.HasPrefix(line, []byte("..."))) && (len(line) == 3 || line[3] <= ' ')
}

// isBlank reports whether a line is empty or a comment.
func isBlank(line []byte) bool {
	i := skipSpace(line, 0)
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
func parseYAML(c *blockConverter, file string, text []byte, line int) (document, error) {
	head, items, hasItems := splitItems(text, line)
	d := document{value: value{line: line}, items: items, hasItems: hasItems}
	if hasItems && head != nil {
		d.yamlEnd = line + countLines(bytes.TrimSpace(text))
	}
	failed, err := d.convert(c, head)
	if err == nil {
		return d, nil
	}
	if hasItems && d.yamlEnd > 0 && !bytes.Contains(head, []byte("kind")) {
		return d, truncatedList(file, d.yamlEnd)
	}
	if !hasItems || failed != line && len(text) > format.MaxFileBytes {
		return d, yamlSyntaxError(file, failed, err)
	}
	// An item may use an anchor of another one.
	all, err := yaml.YAMLToJSON(text)
	if err != nil {
		return d, yamlSyntaxError(file, line, err)
	}
	return fromConverted(all, line), nil
}

// convert replaces the YAML in the items by JSON, and sets the rest of the document. failed is the first line of the part with an error.
func (d *document) convert(c *blockConverter, head []byte) (failed int, err error) {
	d.json = []byte("{}")
	if head != nil {
		if d.json, err = c.toJSON(head); err != nil {
			return d.line, err
		}
	}
	if !d.hasItems {
		*d = fromConverted(d.json, d.line)
		return 0, nil
	}
	if d.json[0] != '{' {
		d.json = []byte("{}")
	}
	for i := range d.items {
		item := &d.items[i]
		array, err := c.toJSON(item.json)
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
	d, _ := parseJSON(converted, line)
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
	located := format.SyntaxError(file, line-1, err)
	if located.Line < line {
		located.Line, located.What = line, "this is not valid YAML"
	}
	return located
}
