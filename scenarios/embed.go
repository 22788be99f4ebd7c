package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/internal/stream"
)

// manifestFlag finds the file, folder or kustomization that a kubectl command reads.
var manifestFlag = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(^|\s)(-f|--filename|-k|--kustomize)[ =]?([^\s"'=]+)`)
})

// Embed returns the scenario with its manifests and faults in it, so that it can be changed as a whole and be moved to another folder. Steps with
// several commands or -f flags, or a file with several faults, stay as they are.
func Embed(s *Scenario) *Scenario {
	if resolved, _, err := withCluster(s); err == nil { // Compiling the scenario says what is wrong.
		s = resolved
	}
	embedded := *s
	embedded.Spec.Steps = slices.Clone(s.Spec.Steps)
	for i := range embedded.Spec.Steps {
		step := &embedded.Spec.Steps[i]
		if c, ok := step.Do.(Chaos); ok && c.File != "" && c.Kind == "" {
			data, _ := read(s, c.File) // Compiling the scenario says what is wrong.
			if documents, err := format.DecodeChaos(c.File, data); err == nil && len(documents) == 1 {
				step.Do, embedded.Source = Chaos(*documents[0]), nil
			}
		}
		k, ok := step.Do.(Kubectl)
		if !ok || len(k.Commands) != 1 || step.Manifest != "" {
			continue
		}
		if line, text := embedManifests(&embedded, k.Commands[0]); text != "" {
			step.Do, step.Manifest, embedded.Source = Kubectl{Commands: format.Commands{line}}, text, nil
		}
	}
	return &embedded
}

// embedManifests returns the text that a command reads, and the command that reads it from its step. The text is empty if that is not
// possible; compiling the scenario says what is wrong. The scenario gets the notes about files that a folder's reading leaves out.
func embedManifests(s *Scenario, line string) (embedded, text string) {
	found := manifestFlag().FindAllStringSubmatchIndex(line, -1)
	if len(found) != 1 {
		return "", ""
	}
	at := found[0]
	flag, path := line[at[4]:at[5]], line[at[6]:at[7]]
	readFile := func(path string) ([]byte, error) { return read(s, path) }
	if flag == "-k" || flag == "--kustomize" {
		data, _ := kustomize.Build(readFile, path)
		return line[:at[4]] + "-f -" + line[at[7]:], string(data)
	}
	recursive := slices.ContainsFunc(strings.Fields(line), func(word string) bool { return word == "-R" || word == "--recursive" || word == "--recursive=true" })
	files, notes, err := folders.Expand(readFile, path, recursive)
	if err != nil {
		return "", ""
	}
	s.AddNote(notes...)
	if len(files) == 1 {
		text = string(format.Text(files[0].Data))
	} else {
		for _, file := range files {
			for _, document := range stream.Split(format.Text(file.Data)) {
				text += "---\n" + strings.TrimSuffix(string(document.Text), "\n") + "\n"
			}
		}
	}
	return line[:at[6]] + "-" + line[at[7]:], text
}
