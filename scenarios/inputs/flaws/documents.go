package flaws

import (
	"bytes"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Readable returns the text of a file without the documents whose flaws are excused. The others keep their lines. A document is flawed
// if it is no YAML, or if check returns an error for it.
func (l *Ledger) Readable(file folders.File, check func(document []byte) error) []byte {
	if l == nil {
		return file.Data
	}
	documents := stream.Split(format.Text(file.Data))
	isExcused := func(d stream.Document) bool { return l.Excuses(flawOf(file, d, check)) }
	kept := slices.DeleteFunc(slices.Clone(documents), isExcused)
	if len(kept) == len(documents) {
		return file.Data
	}
	return Join(kept...)
}

func flawOf(file folders.File, d stream.Document, check func([]byte) error) Flaw {
	f := Flaw{File: file.Path, LeftOut: d.Text, Unreadable: d.Text}
	if err := d.Check(); err != nil {
		f.Err, f.Unreadable = format.SyntaxError(file.Path, d.Line-1, err), format.Text(file.Data)
	} else if err := check(d.Text); err != nil { // Its message may quote a secret.
		f.Err = &format.Error{File: file.Path, Line: d.FirstLine(), What: "this is not a valid Kubernetes object"}
	}
	return f
}

// Join returns a text in which documents are on their lines.
func Join(documents ...stream.Document) []byte {
	text, newline := []byte{}, []byte("\n")
	for i, d := range documents {
		if i > 0 {
			text = append(bytes.TrimSuffix(text, newline), "\n---\n"...)
		}
		gap := max(d.Line-1-bytes.Count(text, newline), 0)
		text = append(text, bytes.Repeat(newline, gap)...)
		text = append(text, d.Text...)
	}
	return text
}
