package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/stream"
)

// manifestFlag finds the file, folder or kustomization that a kubectl command reads.
var manifestFlag = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(^|\s)(-f|--filename|-k|--kustomize)[ =]?([^\s"'=]+)`)
})

// longManifest is the size from which a manifest stays in its file. Such files are mostly the definitions of an operator, and a scenario
// that contains them takes longer to encode and decode than to run.
const longManifest = 512 << 10

// Embed returns the scenario with its manifests and faults in it, so that it can be changed as a whole and be moved to another folder. Steps with
// several commands or -f flags, a file with several faults, and manifests of 512 KiB or more stay as they are: see WithCopies.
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
		line := k.Commands[0]
		found := manifestFlag().FindAllStringSubmatchIndex(line, -1)
		if len(found) != 1 {
			continue
		}
		// What Read supplies, other processes cannot read.
		if text := manifestAt(&embedded, line, found[0]); text != "" && (len(text) < longManifest || s.Read != nil) {
			step.Do, step.Manifest, embedded.Source = Kubectl{Commands: format.Commands{withManifest(line, found[0], "-")}}, text, nil
		}
	}
	return &embedded
}

// WithCopies returns a scenario whose kubectl commands read copies of their files, folders and kustomizations. save stores the text of
// one, and returns the path that the command is to name.
func WithCopies(s *Scenario, save func(text string) (path string, err error)) (*Scenario, error) {
	moved := *s
	moved.Spec.Steps = slices.Clone(s.Spec.Steps)
	for i := range moved.Spec.Steps {
		k, ok := moved.Spec.Steps[i].Do.(Kubectl)
		if !ok {
			continue
		}
		k.Commands = slices.Clone(k.Commands)
		for j, line := range k.Commands {
			for _, at := range slices.Backward(manifestFlag().FindAllStringSubmatchIndex(line, -1)) {
				text := manifestAt(&moved, line, at)
				if text == "" {
					continue
				}
				path, err := save(text)
				if err != nil {
					return nil, err
				}
				k.Commands[j], moved.Source = withManifest(k.Commands[j], at, path), nil
			}
		}
		moved.Spec.Steps[i].Do = k
	}
	return &moved, nil
}

func isKustomize(flag string) bool { return flag == "-k" || flag == "--kustomize" }

// withManifest returns a command that reads a file in place of what a match of manifestFlag names.
func withManifest(line string, at []int, path string) string {
	if isKustomize(line[at[4]:at[5]]) {
		return line[:at[4]] + "-f " + path + line[at[7]:]
	}
	return line[:at[6]] + path + line[at[7]:]
}

// manifestAt returns the text that a match of manifestFlag names. It is empty if that cannot be read; compiling the scenario says what is
// wrong. The scenario gets the notes about files that a folder's reading leaves out.
func manifestAt(s *Scenario, line string, at []int) (text string) {
	flag, path := line[at[4]:at[5]], line[at[6]:at[7]]
	readFile := func(path string) ([]byte, error) { return read(s, path) }
	if path == "-" {
		return ""
	}
	if isKustomize(flag) {
		data, _ := kustomize.Build(readFile, path)
		return string(data)
	}
	recursive := slices.ContainsFunc(strings.Fields(line), func(word string) bool { return word == "-R" || word == "--recursive" || word == "--recursive=true" })
	files, notes, err := folders.Expand(readFile, path, recursive)
	if err != nil {
		return ""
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
	return text
}
