package kustomize

import (
	"io"
	"log"
	"os"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const codeWarns reports.Code = "kustomize-warns"

// Warnings collects what the library would print, over any number of builds. A nil pointer discards it.
type Warnings struct{ all []warning }

type warning struct{ file, what string }

func (w *Warnings) add(found ...warning) {
	for _, one := range found {
		if w != nil && !slices.Contains(w.all, one) {
			w.all = append(w.all, one)
		}
	}
}

// Notes returns one note for all warnings, or none.
func (w *Warnings) Notes() []reports.Note {
	var order, parts []string
	files := map[string][]string{}
	for _, one := range w.all {
		if files[one.what] == nil {
			order = append(order, one.what)
		}
		files[one.what] = append(files[one.what], one.file)
	}
	for _, what := range order {
		parts = append(parts, what+" ("+format.Abridge(files[what])+")")
	}
	if len(parts) == 0 {
		return nil
	}
	text := strings.Join(parts, "; ")
	return []reports.Note{{Kind: reports.Remark, Code: codeWarns, Subject: text, Message: "kustomize warns that " + text}}
}

// addDeprecated adds the fields about which the library warns when it loads a kustomization.
//
//wording:allow The library names them only in its messages, between quotes. This shortens those for display.
func (w *Warnings) addDeprecated(file string, k *types.Kustomization) {
	for _, message := range *k.CheckDeprecatedFields() {
		if quoted := strings.Split(message, "'"); len(quoted) > 1 {
			message = quoted[1] + " is deprecated"
		}
		w.add(warning{file, message})
	}
}

// capture keeps the library from printing until restore is called. The library has no option for that: it writes deprecated fields to
// os.Stderr, and problems of vars, which are deprecated too, to the standard logger. Other builds therefore leave both alone.
func (w *Warnings) capture(folder string) (restore func()) {
	if len(w.all) == 0 {
		return func() {}
	}
	stderr, others := os.Stderr, log.Writer()
	os.Stderr = nil // Writes to it fail.
	log.SetOutput(&logFilter{warnings: w, folder: folder, others: others})
	return func() {
		log.SetOutput(others)
		os.Stderr = stderr
	}
}

// logFilter turns the library's lines of the standard logger into warnings, and passes on the rest.
type logFilter struct {
	warnings *Warnings
	folder   string
	others   io.Writer
}

//wording:allow The library says this only in its log.
func (f *logFilter) Write(line []byte) (int, error) {
	_, list, isUnused := strings.Cut(string(line), "vars that were never replaced: ")
	switch {
	case isUnused:
		for _, name := range slices.Sorted(strings.SplitSeq(strings.TrimSpace(list), ",")) {
			f.warnings.add(warning{f.folder, "the var " + name + " is not used"})
		}
	case strings.Contains(string(line), "MakePrimitiveReplacer"): // The line has the value, which may be a secret.
		f.warnings.add(warning{f.folder, "a var is a list or an object, so it is not replaced"})
	default:
		return f.others.Write(line)
	}
	return len(line), nil
}
