package scenarios

import (
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// manifestFlag finds the file that a kubectl command reads.
var manifestFlag = regexp.MustCompile(`(^|\s)(-f|--filename)[ =]?([^\s"'=]+)`)

// Embed returns the scenario with its manifests and faults in it, so that it can be changed as a whole and be moved to another folder. Steps that
// read several files, or a file with several faults, stay as they are.
func Embed(s *Scenario) *Scenario {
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
		files := manifestFlag.FindAllStringSubmatchIndex(k.Commands[0], -1)
		if len(files) != 1 {
			continue
		}
		line, from, to := k.Commands[0], files[0][6], files[0][7]
		data, err := read(s, line[from:to])
		if err != nil || len(data) == 0 {
			continue // Compiling the scenario says what is wrong.
		}
		step.Do, step.Manifest = Kubectl{Commands: format.Commands{line[:from] + "-" + line[to:]}}, string(format.Text(data))
		embedded.Source = nil
	}
	return &embedded
}
