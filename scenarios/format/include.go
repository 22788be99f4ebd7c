package format

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/sim"
)

// StepsKind is the kind of a file whose steps scenarios include.
const StepsKind = "Steps"

// stepsFile is such a file.
type stepsFile struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Values     []string `json:"values"`
	Steps      []Step   `json:"steps"`
}

// variable matches $NAME. Only the names that a file lists are replaced, since manifests have variables of their own.
var variable = regexp.MustCompile(`\$[A-Za-z_]\w*`)

// Includer has what Scenario.Include needs from other packages.
type Includer struct {
	Kinds []Action
	// Read reads a path that is relative to the scenario.
	Read func(path string) ([]byte, error)
	// Rebase returns an action whose paths, which were relative to a folder, are relative to the scenario.
	Rebase func(do Action, folder string) Action
}

// Include replaces each step with include by the steps of its file, and validates what Decode could not validate without them.
// Afterwards the scenario no longer needs these files. Errors are *Error; several are joined.
func (s *Scenario) Include(with Includer) error {
	if !hasIncludes(s.Spec.Steps) {
		return nil
	}
	in := &inclusion{Includer: with, scenario: s}
	steps, err := in.flatten(s.Spec.Steps, "spec.steps", []string{filepath.Base(s.File)}, 0)
	if err != nil {
		return err
	}
	s.Spec.Steps = steps
	s.Source = fmt.Appendf(slices.Clip(s.Source), "\n# included %016x", sim.HashString(string(text(NodeOf(steps)))))
	d := newStepDecoder(s, with.Kinds)
	d.validateRun(s)
	return s.Relocate(errors.Join(OncePerRepetition(d.errors)...))
}

func hasIncludes(steps []Step) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return s.Include != "" || s.With != nil || hasIncludes(s.Steps) })
}

// inclusion is one call of Include.
type inclusion struct {
	Includer
	scenario *Scenario
	// steps and bytes count what has been included, since a few files that include each other twice can exhaust memory.
	steps, bytes int
}

// fileAt returns the name by which users can open a path that is relative to the scenario.
func (in *inclusion) fileAt(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(in.scenario.File), path)
}

// flatten returns a list of steps without includes. chain has the paths from the scenario to the file of the list, and line is
// that of the scenario's step which leads to it, or 0.
func (in *inclusion) flatten(steps []Step, field string, chain []string, line int) (all []Step, err error) {
	path, file := chain[len(chain)-1], in.scenario.File
	if len(chain) > 1 {
		file = in.fileAt(path)
	}
	for i, step := range steps {
		in.steps++
		step.Written = Written{File: file, Field: fmt.Sprintf("%s[%d]", field, i), ScenarioLine: cmp.Or(line, step.Line)}
		some := []Step{step}
		if step.Include != "" || step.With != nil {
			some, err = in.include(&step, chain)
		} else {
			some[0].Do = in.Rebase(step.Do, filepath.Dir(path))
			some[0].Steps, err = in.flatten(step.Steps, step.Written.Field+".steps", chain, line)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// include returns the steps that stand for a step with include.
func (in *inclusion) include(step *Step, chain []string) ([]Step, error) {
	path := filepath.Clean(step.Include)
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(chain[len(chain)-1]), path)
	}
	bare := Step{At: step.At, HasAt: step.HasAt, After: step.After, Include: step.Include, With: step.With}
	switch {
	case step.Include == "":
		return nil, step.mistake(".with", "only valid with include")
	case !isWrittenAlike(*step, bare):
		return nil, step.mistake("", "only with, at and after are valid beside include: the included steps have their own names and limits")
	case slices.ContainsFunc(chain, func(outer string) bool { return in.fileAt(outer) == in.fileAt(path) }):
		return nil, step.mistake(".include", "%s includes itself", in.fileAt(path))
	case in.steps > maxRepeated || len(chain) > maxDepth:
		return nil, step.mistake(".include", "too large: want at most %d steps, included at most %d deep", maxRepeated, maxDepth)
	}
	data, err := in.Read(path)
	if err != nil {
		return nil, step.mistake(".include", "%v", err)
	}
	in.bytes += len(data)
	steps, err := in.decode(step, in.fileAt(path), Text(data))
	if err == nil {
		steps, err = in.flatten(steps, "steps", append(slices.Clip(chain), path), step.Written.ScenarioLine)
	}
	if err != nil || !step.HasAt && step.After == (After{}) {
		return steps, err
	}
	first := &steps[0]
	if first.HasAt || first.After != (After{}) {
		return nil, step.mistake("", "the first step of %s says when it begins: remove at and after", in.fileAt(path))
	}
	first.At, first.HasAt, first.After, first.Written.begunBy = step.At, step.HasAt, step.After, step
	return steps, nil
}

// decode returns the steps of a file, with the values of the step that includes it. There is at least one.
func (in *inclusion) decode(step *Step, file string, data []byte) ([]Step, error) {
	d := &decoder{file: file, kinds: in.Kinds}
	var documents []*yaml.Node
	err := eachDocument(file, data, func(n *yaml.Node) error {
		documents = append(documents, d.resolved(n, ""))
		return errors.Join(d.errors...)
	})
	if err != nil {
		return nil, err
	}
	has := func(field, value string) bool { n := child(documents[0], field); return n != nil && n.Value == value }
	if len(documents) != 1 || !has("apiVersion", APIVersion) || !has("kind", StepsKind) {
		return nil, step.mistake(".include", "%s: want one document with apiVersion: %s, kind: %s and steps", file, APIVersion, StepsKind)
	}
	n := documents[0]
	if err := in.fillIn(step, d, n); err != nil {
		return nil, err
	}
	var decoded stepsFile
	if d.decode(n, "", &decoded); len(d.errors) == 0 && len(decoded.Steps) == 0 {
		d.fail(n, "steps", "want at least one step")
	}
	_, hasNode := step.With[NodeVariable[1:]]
	if hasNode && slices.ContainsFunc(decoded.Steps, func(s Step) bool { return s.ForEach != nil }) {
		d.fail(child(n, "values"), "values", "%s is the node of forEach in this file: give the value another name", NodeVariable)
	}
	return decoded.Steps, errors.Join(d.errors...)
}

// fillIn puts the values of a step into the document that it includes. It refuses a value that is missing or unused.
func (in *inclusion) fillIn(step *Step, d *decoder, document *yaml.Node) error {
	var names []string
	list := child(document, "values")
	if list != nil && list.Tag != "!!null" {
		d.decode(list, "values", &names)
	}
	if len(d.errors) > 0 {
		return errors.Join(d.errors...)
	}
	for _, name := range slices.Sorted(maps.Keys(step.With)) {
		if !slices.Contains(names, name) {
			return step.mistake(".with."+name, "%s has no such value; its field values lists %s", d.file, Abridge(names))
		}
	}
	used := map[string]bool{}
	if in.substitute(child(document, "steps"), step.With, used); in.bytes > MaxFileBytes {
		return step.mistake(".include", "too large: want at most %d MiB of included steps", MaxFileBytes>>20)
	}
	for _, name := range names {
		if _, given := step.With[name]; !given {
			return step.mistake(".with", "the value %s is missing, which %s:%d lists", name, d.file, list.Line)
		}
		if !used[name] {
			return &Error{File: d.file, Line: list.Line, Field: "values", What: fmt.Sprintf("no step uses $%s", name)}
		}
	}
	return nil
}

// substitute replaces variables in all texts below a node, which may be nil, and notes their names in used. It works on YAML, so that
// a variable can also stand for a number or a duration.
func (in *inclusion) substitute(n *yaml.Node, values map[string]string, used map[string]bool) {
	if n == nil {
		return
	}
	for _, part := range n.Content {
		in.substitute(part, values, used)
	}
	written := n.Value
	in.bytes += len(written)
	n.Value = variable.ReplaceAllStringFunc(written, func(found string) string {
		value, given := values[found[1:]]
		if in.bytes += len(value); !given || in.bytes > MaxFileBytes {
			return found
		}
		used[found[1:]] = true
		return value
	})
	if tag := plainNode(n.Value).ShortTag(); n.Value != written && n.Style == 0 && tag != "!!null" {
		n.Tag = tag
	}
}
