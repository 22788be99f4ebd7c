package dump

import (
	"bytes"
	"cmp"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// value is a JSON value without white space, and the line of the file on which it begins.
type value struct {
	json []byte
	line int
	// source is the text in the file. It is nil if that is YAML.
	source []byte
}

// document is a value at the top of a file. If it has an array of items, that is not part of its JSON.
type document struct {
	value
	items    []value
	hasItems bool
	// yamlEnd is the last line of a YAML list, and 0 for other documents.
	yamlEnd int
}

// whole returns the document with its items.
func (d document) whole() value {
	if !d.hasItems {
		return d.value
	}
	all := []byte(`{"items":[`)
	for _, item := range d.items {
		all = append(append(all, item.json...), ',')
	}
	d.json = append(append(bytes.TrimSuffix(all, []byte(",")), "],"...), d.json[1:]...)
	return d.value
}

// The marks around each log in the output of kubectl cluster-info dump.
const logStart, logEnd = "==== START logs for container ", "==== END logs for container "

// eachDocument calls visit for the JSON and YAML documents of a file, and skips the logs between them.
func eachDocument(file string, data []byte, visit func(document) error) error {
	text, line := format.Text(data), 1
	for len(text) > 0 {
		start := 0
		if !bytes.HasPrefix(text, []byte(logStart)) {
			if start = bytes.Index(text, []byte("\n"+logStart)) + 1; start == 0 {
				return eachInPart(file, text, line, visit)
			}
		}
		if err := eachInPart(file, text[:start], line, visit); err != nil {
			return err
		}
		line += countLines(text[:start])
		container, _, _ := bytes.Cut(text[start+len(logStart):], []byte("\n"))
		_, rest, ends := bytes.Cut(text[start:], append([]byte(logEnd), bytes.TrimSpace(container)...))
		if !ends {
			return &format.Error{File: file, Line: line, What: "the file is truncated: the log that begins here has no end"}
		}
		line += countLines(text[start : len(text)-len(rest)])
		if text = bytes.TrimLeft(rest, "\r"); bytes.HasPrefix(text, []byte("\n")) {
			text, line = text[1:], line+1
		}
	}
	return nil
}

// eachInPart is eachDocument for a text without logs that begins on the given line.
func eachInPart(file string, text []byte, line int, visit func(document) error) error {
	if at := bytes.IndexByte(text, 0); at >= 0 {
		return &format.Error{File: file, Line: line + countLines(text[:at]), What: "this is not text: the file is damaged, or is no dump of a cluster"}
	}
	for startsJSON(text) {
		start := skipSpace(text, 0)
		text, line = text[start:], line+countLines(text[:start])
		d, end := parseJSON(text, line)
		if end < 0 {
			return cmp.Or[error](jsonSyntaxError(file, text, line), &format.Error{File: file, Line: line, What: "this is not valid JSON"})
		}
		if err := visit(d); err != nil {
			return err
		}
		text, line = text[end:], line+countLines(text[:end])
	}
	return eachInYAML(file, text, line, visit)
}
