package dump

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// The file of fauxkube import. Its version changes only if a program that knows the previous one would misread the file.
const (
	fileKind    = "ClusterDump"
	fileVersion = 1
)

// header is the file without its items.
type header struct {
	APIVersion    string    `json:"apiVersion"`
	Kind          string    `json:"kind"`
	FormatVersion int       `json:"formatVersion"`
	Time          time.Time `json:"time,omitzero"`
	ServerVersion string    `json:"serverVersion,omitempty"`
	Hashed        bool      `json:"hashed,omitempty"`
	Anonymized    bool      `json:"anonymized,omitempty"`
	Partial       bool      `json:"partial,omitempty"`
	// Listed has entries such as Pod and Deployment.apps.
	Listed []string                       `json:"listed"`
	Gaps   []Gap                          `json:"gaps,omitempty"`
	Usage  map[string]corev1.ResourceList `json:"usage,omitempty"`
	// The rest is what the notes about the original input name.
	SkippedFiles []string `json:"skippedFiles,omitempty"`
	SkippedText  []string `json:"skippedText,omitempty"`
	Ambiguous    []string `json:"ambiguous,omitempty"`
	Redacted     []string `json:"redacted,omitempty"`

	History *history.History `json:"history,omitempty"`
	Guesses []Guess          `json:"guesses,omitempty"`
}

// storedNames returns the names in a note without the folders above the input. Of an anonymized dump, only their number remains.
func (d *Dump) storedNames(names []string) (stored []string) {
	for _, name := range names {
		if d.Anonymized {
			name = "(anonymized)"
		}
		source := d.Source
		if !strings.Contains(name, source) { // The paths of a folder's files are clean.
			source = filepath.Clean(source)
		}
		stored = append(stored, strings.Replace(name, strings.TrimRight(source, `/\`), filepath.Base(source), 1))
	}
	return stored
}

// Write writes the dump in the format of fauxkube import, without compression, and with one object on each line. It hashes nothing.
func (d *Dump) Write(w io.Writer) error {
	h := header{
		APIVersion: format.APIVersion, Kind: fileKind, FormatVersion: fileVersion, Time: d.Time, ServerVersion: d.ServerVersion,
		Hashed: d.Hashed, Anonymized: d.Anonymized, Partial: d.Partial, Listed: []string{}, Gaps: d.Gaps, Usage: d.Usage,
		History:      d.History,
		SkippedFiles: d.storedNames(d.Skipped), SkippedText: d.storedNames(d.skippedText), Ambiguous: d.storedNames(d.ambiguous), Redacted: d.storedNames(d.redacted),
	}
	h.Guesses = d.Guesses
	for _, kind := range d.Listed {
		h.Listed = append(h.Listed, kind.String())
	}
	start, err := json.Marshal(h)
	if err != nil {
		return err
	}
	out, separator := bufio.NewWriter(w), "" // It keeps the first error for Flush.
	_, _ = fmt.Fprintf(out, `%s,"items":[`, start[:len(start)-1])
	for _, o := range d.Objects {
		r := api.ResourceOf(o)
		fields, err := json.Marshal(o)
		if r == nil || err != nil {
			return fmt.Errorf("the object %s of type %T cannot be written", api.KeyOf(o), o)
		}
		if o.GetObjectKind().GroupVersionKind().Empty() {
			fields = fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,%s`, r.APIVersion(), r.Kind, fields[1:])
		}
		_, _ = fmt.Fprintf(out, "%s\n%s", separator, fields)
		separator = ","
	}
	for _, o := range d.Custom {
		fields, err := json.Marshal(o.Object)
		if err != nil {
			return err
		}
		_, _ = fmt.Fprintf(out, "%s\n%s", separator, fields)
		separator = ","
	}
	_, _ = out.WriteString("\n]}\n")
	return out.Flush()
}

func (f *fileReader) addHeader(d document) error {
	var version struct {
		Number json.RawMessage `json:"formatVersion"`
	}
	var h header
	kind := head{}
	kind.Kind = fileKind
	if err := f.decode(d.value, kind, &version); err != nil {
		return err
	}
	if got := string(version.Number); got != fmt.Sprint(fileVersion) {
		what := fmt.Sprintf("this program reads version %d, and the file has version %.20s: use the release of fauxkube that wrote it, or a later one", fileVersion, got)
		if got == "" {
			what = fmt.Sprintf("missing: want %d", fileVersion)
		}
		return &format.Error{File: f.file, Line: d.line, Field: "formatVersion", What: what}
	}
	if err := f.decode(d.value, kind, &h); err != nil {
		return err
	}
	if h.APIVersion != format.APIVersion {
		return &format.Error{File: f.file, Line: d.line, Field: "apiVersion", What: fmt.Sprintf("want %s, got %.40q", format.APIVersion, h.APIVersion)}
	}
	if f.headers++; f.headers > 1 {
		return &format.Error{File: f.file, Line: d.line, What: "this is a second file of fauxkube import: give only one"}
	}
	all := f.dump
	if all.History = h.History; h.History != nil {
		if field, err := h.History.Check(); err != nil {
			return &format.Error{File: f.file, Line: d.line, Field: "history." + field, What: err.Error()}
		}
	}
	all.Time, all.ServerVersion, all.Hashed, all.Anonymized, all.Partial = h.Time.UTC(), h.ServerVersion, h.Hashed, h.Anonymized, h.Partial
	all.Skipped, all.skippedText = append(all.Skipped, h.SkippedFiles...), append(all.skippedText, h.SkippedText...)
	all.ambiguous, all.redacted = append(all.ambiguous, h.Ambiguous...), append(all.redacted, h.Redacted...)
	all.Guesses = h.Guesses
	if h.Usage != nil {
		all.Usage = h.Usage
	}
	for _, kind := range h.Listed {
		f.lists[schema.ParseGroupKind(kind)] += 0
	}
	for _, gap := range h.Gaps {
		f.addGap(gap)
	}
	return nil
}
