package manifests

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Installer adds steps to a scenario that write or delete objects. Each step contains the text of its objects.
type Installer struct {
	Scenario *format.Scenario
	Run      Runner
	// created are the objects of the steps so far, by kind and key.
	created map[string]bool
	// release is nil unless Helm writes the objects.
	release *Release
	// helmTimeout is 0 for Helm's default.
	helmTimeout time.Duration
	// after delays the next step.
	after format.After
	// lane, if not nil, gets the steps instead of the scenario.
	lane *lane
	err  error
}

// AddTask adds a task to the installer's lane or, if there is none, adds its step to the scenario.
func (i *Installer) AddTask(t *Task) {
	t.Step.After, i.after = i.after, format.After{}
	if i.lane != nil {
		i.lane.add(t)
		return
	}
	spec := &i.Scenario.Spec
	spec.Steps = append(spec.Steps, t.Step)
	spec.Timeout += t.Step.Within
}

// install adds the steps that create the objects. The one for most of them has the role Apply.
func (in *Version) install(s *format.Scenario, o Options, run Runner) error {
	if run.namedChart != nil {
		s.Spec.Steps = append(s.Spec.Steps, stepFor(format.RoleApply, run.namedChart))
		return nil
	}
	run.mayHaveDefinitions = run.mayHaveDefinitions || len(in.platformDefinitions()) > 0
	s.WithoutNamespace = map[reports.Ref]bool{}
	for _, m := range in.All() {
		if m.OmitsNamespace() {
			s.WithoutNamespace[RefOf(m.Object())] = true
		}
	}
	if in.isEmpty() {
		return in.installNothing(s, o, run)
	}
	if in.Sync != nil {
		return in.installSynced(s, o, run)
	}
	s.AddNote(tooLongNotes(in.Plain)...)
	policies := policiesAmong(slices.Concat(in.Plain, in.Chart.Objects))
	if !o.Inline && !o.generates() && in.generatedNames == 0 && !in.rewritten && len(policies)+len(in.removed) == 0 {
		line := applyLine(in.paths, o.Namespace)
		if o.Recursive {
			line += " -R"
		}
		s.Spec.Steps = append(s.Spec.Steps, stepFor(format.RoleApply, run.Kubectl(line)))
		return nil
	}
	if o.Inline {
		s.FromCluster, s.Read = false, nil
	}
	i := &Installer{Scenario: s, Run: run, created: map[string]bool{}}
	i.writeGiven(in.Plain, &in.Chart, o)
	if len(in.Plain)+len(in.Chart.Objects) == 0 { // There are only hooks.
		i.applyNothing(in.Skipped, o)
	} else {
		i.addSkipped(&s.Spec.Steps[len(s.Spec.Steps)-1], in.Skipped, o)
	}
	i.removeLast(in, in.removed)
	i.runHooks(in.Chart.postEvent(), in.Chart.after)
	return i.err
}

// writeGiven adds the steps for the user's files and chart, up to that with the role Apply.
func (i *Installer) writeGiven(plain []kubectl.Manifest, c *chart, o Options) {
	i.release = c.Release
	for _, h := range c.earlier {
		i.created[Identity(h.Manifest)] = true
	}
	policies := policiesAmong(slices.Concat(plain, c.Objects))
	definitions, plain := splitDefinitions(plain)
	ofChart, objects := splitDefinitions(c.Objects)
	definitions = append(definitions, ofChart...)
	i.define(definitions)
	i.addPolicies(policies, c)
	noteUnchecked(i.Scenario, slices.Concat(definitions, policies))
	line := applyLine([]string{"-"}, o.Namespace)
	if o.Chart == "" || len(c.Objects)+len(c.Before) == 0 {
		objects = plain
		i.addFor(format.RoleApply, plain, line)
	} else {
		i.addFor(format.RoleBeforeChart, plain, line)
		i.writeRelease(c, objects)
	}
	if len(objects) == 0 { // There are only definitions.
		i.addFor(format.RoleApply, definitions, "apply -f - --server-side")
	}
}

// retryApplying makes the steps that apply the user's objects try again for a time.
func retryApplying(s *format.Scenario, within time.Duration) {
	for i := range s.Spec.Steps {
		if step := &s.Spec.Steps[i]; step.Role == format.RoleApply || step.Role == format.RoleBeforeChart {
			step.Retry, step.Within = true, format.Duration(within)
			s.Spec.Timeout += step.Within
		}
	}
	s.Source = append(s.Source, "\n# retry"...)
}

func stepFor(role format.Role, do format.Action) format.Step {
	return format.Step{Name: role.Name(), Role: role, Do: do}
}

// indexOf returns the index of the first step with a role, or -1.
func indexOf(steps []format.Step, role format.Role) int {
	return slices.IndexFunc(steps, func(step format.Step) bool { return step.Role == role })
}

// addFor is like add, for the step with a role.
func (i *Installer) addFor(role format.Role, objects []kubectl.Manifest, lines ...string) {
	i.write(stepFor(role, i.Run.Kubectl(lines...)), objects)
}

// add adds a step whose commands read the objects, unless there are none.
func (i *Installer) add(name string, objects []kubectl.Manifest, lines ...string) {
	i.write(format.Step{Name: name, Do: i.Run.Kubectl(lines...)}, objects)
}

func (i *Installer) write(step format.Step, objects []kubectl.Manifest) {
	if len(objects) == 0 {
		return
	}
	text, err := i.encode(objects)
	if err != nil {
		i.err = err
	}
	step.Manifest = text
	i.AddTask(&Task{Step: step, writes: objects})
	for _, m := range objects {
		i.created[Identity(m)] = true
	}
}

// encode returns a step's manifest. Among the many files of a repository, errors must name the right one.
func (i *Installer) encode(objects []kubectl.Manifest) (string, error) {
	if i.lane == nil {
		return kubectl.Encode(objects)
	}
	var documents []string
	for _, m := range objects {
		text, err := kubectl.Encode([]kubectl.Manifest{m})
		if err != nil {
			return "", err
		}
		var place *format.Error
		if m.Place().Line > 0 && errors.As(m.Problem("kind", errors.New("")), &place) && place.Line > 0 {
			text = fmt.Sprintf("# Source: %s:%d\n%s", layout.OneLine(place.File), place.Line, text)
		}
		documents = append(documents, text)
	}
	return strings.Join(documents, "---\n"), nil
}

// define creates definitions of custom resources. Of two with one name the first counts, as in Helm.
func (i *Installer) define(definitions []kubectl.Manifest) {
	var distinct []kubectl.Manifest
	for _, m := range definitions {
		if !i.created[Identity(m)] {
			distinct, i.created[Identity(m)] = append(distinct, m), true
		}
	}
	create := "create -f -"
	if i.Run.Cluster != nil || i.Run.mayHaveDefinitions { // It may have some of them.
		create = applyForced
	}
	i.addFor(format.RoleDefinitions, distinct, create, i.awaitDefinitions(distinct))
}

// awaitDefinitions returns the command that waits until definitions are established. Those of other lanes do not count.
func (i *Installer) awaitDefinitions(definitions []kubectl.Manifest) string {
	names := []string{"--all"}
	if i.lane != nil {
		names = nil
		for _, m := range definitions {
			names = append(names, m.Object().GetName())
		}
	}
	return "wait --for=condition=Established crd " + layout.Command(names...) + " --timeout=60s"
}

// addSkipped puts the objects that were left out into a step, so that the run skips and reports them. Inline scenarios are
// saved without SkipUnknownKinds, so what only that option skips gets a note instead.
func (i *Installer) addSkipped(step *format.Step, skipped []SkippedObject, o Options) {
	var dropped []string
	for _, object := range skipped {
		isNamed := slices.ContainsFunc(o.AcceptInactive, func(kind string) bool { return strings.EqualFold(kind, object.Kind.Kind) })
		text, err := json.Marshal(object.Raw)
		if err != nil || o.Inline && (!isNamed || object.Kind.Served() != nil) {
			dropped = append(dropped, fmt.Sprintf("%v (%s)", object.Kind, object.file))
			continue
		}
		step.Manifest += fmt.Sprintf("---\n# Source: %s\n%s\n", strings.ReplaceAll(object.file, "\n", " "), text)
	}
	if list := strings.Join(dropped, ", "); list != "" {
		i.Scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeKindsSkipped, Subject: list, Message: "skipped, not served: " + list,
		})
	}
}

// splitDefinitions separates the definitions of custom resources, which must be created first, from the other objects.
func splitDefinitions(objects []kubectl.Manifest) (definitions, others []kubectl.Manifest) {
	for _, m := range objects {
		if m.Resource() == api.CustomResourceDefinitions {
			definitions = append(definitions, m)
		} else {
			others = append(others, m)
		}
	}
	return definitions, others
}

func applyLine(files []string, namespace string) string {
	line := "apply"
	if namespace != "" {
		line += " -n " + namespace
	}
	for _, file := range files {
		line += " -f " + quote(file)
	}
	return line
}

// quote keeps a path together in a line of arguments, also where it holds a comma, which separates files in kubectl.
func quote(path string) string {
	if strings.ContainsAny(path, ",\"\n") { // The value of -f is a line of CSV.
		path = `"` + strings.ReplaceAll(path, `"`, `""`) + `"`
	}
	if !strings.ContainsAny(path, " \t'\"") {
		return path // Only a shell needs more quotes.
	}
	return layout.Command(path)
}
