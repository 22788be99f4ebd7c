package compose

import (
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// longManifest is the size from which a manifest stays in its file. Such files are mostly the definitions of an operator, and a scenario
// that contains them takes longer to encode and decode than to run.
const longManifest = 512 << 10

// Embed returns the scenario with its manifests and faults in it, so that it can be changed as a whole and be moved to another folder. Steps with
// several commands or -f flags, a file with several faults, and manifests of 512 KiB or more stay as they are: see WithCopies.
func Embed(s *format.Scenario) *format.Scenario {
	if resolved, _, err := planning.WithCluster(s); err == nil { // Compiling the scenario says what is wrong.
		s = resolved
	}
	embedded := *s
	embedded.Spec.Vary = nil // What is saved of it must repeat one run.
	embedded.Spec.Steps = slices.Clone(s.Spec.Steps)
	for i := range embedded.Spec.Steps {
		step := &embedded.Spec.Steps[i]
		if c, ok := step.Do.(steps.Chaos); ok && c.File != "" && c.Kind == "" {
			data, _ := folders.ReadFor(s, c.File) // Compiling the scenario says what is wrong.
			if documents, err := format.DecodeChaos(c.File, data); err == nil && len(documents) == 1 {
				step.Do, embedded.Source = steps.Chaos(*documents[0]), nil
			}
		}
		k, ok := step.Do.(steps.Kubectl)
		if !ok || len(k.Commands) != 1 || step.Manifest != "" {
			continue
		}
		line := k.Commands[0]
		found := sourcesOf(line)
		if len(found) != 1 {
			continue
		}
		// What Read supplies, other processes cannot read.
		if text := manifestAt(&embedded, line, found[0]); text != "" && (len(text) < longManifest || s.Read != nil) {
			step.Do, step.Manifest, embedded.Source = steps.Kubectl{Commands: format.Commands{withManifest(line, found[0], "-")}}, text, nil
		}
	}
	return &embedded
}

// WithCopies returns a scenario whose kubectl commands read copies of their files, folders and kustomizations. save stores the text of
// one, and returns the path that the command is to name.
func WithCopies(s *format.Scenario, save func(text string) (path string, err error)) (*format.Scenario, error) {
	moved := *s
	moved.Spec.Steps = slices.Clone(s.Spec.Steps)
	for i := range moved.Spec.Steps {
		k, ok := moved.Spec.Steps[i].Do.(steps.Kubectl)
		if !ok {
			continue
		}
		k.Commands = slices.Clone(k.Commands)
		for j, line := range k.Commands {
			for _, at := range slices.Backward(sourcesOf(line)) {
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

// sourcesOf returns the flags that name the files, folders and kustomizations of a command.
func sourcesOf(line string) []kubectl.Part { return kubectl.Scan(line).Flags("filename", "kustomize") }

func isKustomize(flag kubectl.Part) bool { return flag.Name == "kustomize" }

// withManifest returns a command that reads a file in place of what one of its flags names.
func withManifest(line string, at kubectl.Part, path string) string {
	if isKustomize(at) {
		at.Prefix = "-f "
	}
	return line[:at.Start] + at.Prefix + path + line[at.End:]
}

// manifestAt returns the text that a flag of the line names. It is empty if that cannot be read; compiling the scenario says what is
// wrong. The scenario gets the notes about files that a folder's reading leaves out.
func manifestAt(s *format.Scenario, line string, at kubectl.Part) (text string) {
	path := at.Value
	readFile := func(path string) ([]byte, error) { return folders.ReadFor(s, path) }
	if path == "-" {
		return ""
	}
	if isKustomize(at) {
		data, _ := kustomize.Build(readFile, path)
		return string(data)
	}
	recursive := false
	for _, flag := range kubectl.Scan(line).Flags("recursive") {
		recursive, _ = strconv.ParseBool(flag.Value) // Compiling the scenario says what is wrong.
	}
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

// WithFile returns a copy of a scenario that finds data at a path, wherever that leads.
func WithFile(s *format.Scenario, path string, data []byte) *format.Scenario {
	changed := *s
	changed.Read = func(name string) ([]byte, error) {
		if name == path {
			return data, nil
		}
		return folders.ReadFor(s, name)
	}
	return &changed
}
