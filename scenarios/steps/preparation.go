package steps

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
	"github.com/fauxkube/fauxkube/sim"
)

// Preparation has what the steps of a scenario are checked against before a run, and collects what they ask of the cluster. Steps are
// prepared in order, so each one sees the files, kinds and objects of those before it.
type Preparation struct {
	Scenario *format.Scenario
	// variation changes the manifests for an experiment.
	variation variation.Variation
	// Dump is nil unless the cluster begins with one.
	Dump    *topology.Imported
	Builder *topology.Builder
	Cluster cluster.Topology
	Steps   []*Planned
	// ByID finds steps by ID, and the last step of a repetition by the repetition's name.
	ByID map[string]*Planned

	// Resources are those that the cluster will serve, with what the manifests define.
	Resources *api.Table
	AddOns    usedAddOns
	// totals are the replicas and objects that the steps so far ask for.
	totals limits.Totals
	// Skipped are the objects that were left out because their kind is not served, and SkippedKinds are their kinds.
	Skipped      []string
	SkippedKinds []*api.ErrNotServed
	// undefined are the skipped kinds that the latest deployment has used. It must not define them afterwards.
	undefined []*api.ErrNotServed
	// CustomKinds are the skipped kinds that are not built into Kubernetes.
	CustomKinds []string
	// Accepted lists the kinds whose objects may be inactive.
	Accepted []*api.Resource
	// managedFields says that some command depends on managedFields, so that all commands must name their field manager.
	managedFields bool

	// Judged are the steps with requests that expectations are about.
	Judged map[string]bool
	// CountedSince are the steps since which expressions count requests.
	CountedSince []string
	// CountsRequests says that an expression reads a metric for which every request must be simulated.
	CountsRequests bool
	// ReadsHeartbeats says that an expression would notice if heartbeats were left out.
	ReadsHeartbeats bool
	// CustomReads are the custom resources that expressions read.
	CustomReads []*api.Resource
	// DefaultReads are the kinds with default objects that expressions read. They are in use from the start.
	DefaultReads []*api.Resource
	// AsksPermissions says that an expression calls can.
	AsksPermissions bool

	// FileHashes has a hash of each file that was read.
	FileHashes []uint64
	// Secrets has the values of the Secrets in these files. The run adds those that it sees.
	Secrets secrets.Set
}

// NewPreparation returns one without steps. The caller sets its Cluster, and then calls PrepareSteps.
func NewPreparation(s *format.Scenario, v variation.Variation) *Preparation {
	p := &Preparation{Scenario: s, variation: v, ByID: map[string]*Planned{}, Judged: map[string]bool{}, Resources: api.NewTable()}
	p.Builder = topology.NewBuilder(s, p.read, p.Resources)
	return p
}

// Problem is an error with its place in the file.
func (p *Preparation) Problem(line int, field string, err error) error {
	return &format.Error{File: p.Scenario.File, Line: line, Field: field, What: err.Error(), Cause: err}
}

// PrepareSteps prepares every step, in order: a step may refer to earlier ones.
func (p *Preparation) PrepareSteps() error {
	steps, err := p.Scenario.ExpandSteps(kinds)
	if err != nil {
		return err
	}
	var problems []error
	for i := range steps {
		if i == 0 || steps[i].Role == format.RoleRest {
			p.undefined = nil
			p.expectDefinitions(steps[i:])
		}
		step := &Planned{Step: &steps[i]}
		switch {
		case step.After.Step != "":
			step.Previous = p.ByID[step.After.Step]
		case !step.HasAt && i > 0:
			step.Previous = p.Steps[i-1]
		}
		if _, ok := step.Do.(Kubectl); step.Retry && !ok {
			problems = append(problems, p.Problem(step.Line, step.Field+".retry", errors.New("only valid with kubectl")))
		}
		if do, ok := step.Do.(action); !ok {
			problems = append(problems, p.Problem(step.Line, step.Field,
				fmt.Errorf("%T is not a kind of step: want one of the types in steps.Kinds", step.Do)))
		} else if step.Operation, err = do.prepare(p, step); err != nil {
			problems = append(problems, err)
		}
		p.Steps = append(p.Steps, step)
		p.ByID[step.ID] = step
		if step.EndsGroup != "" {
			p.ByID[step.EndsGroup] = step
		}
	}
	return errors.Join(format.OncePerRepetition(problems)...)
}

// expectDefinitions adds the kinds that the units of the first deployment among some steps define. Whether they come in time for other
// units shows in the run. Those of a later deployment do not count yet.
func (p *Preparation) expectDefinitions(steps []format.Step) {
	for i, step := range steps {
		if i > 0 && step.Role == format.RoleRest {
			return
		}
		if step.Unit != "" {
			kubectl.ExpectDefinitions([]byte(step.Manifest), p.Resources)
		}
	}
}

// read reads a text file that the scenario names, decodes it with format.Text, and records it as an input of the run.
func (p *Preparation) read(path string) ([]byte, error) {
	data, err := p.ReadBinary(path)
	return format.Text(data), err
}

// ReadBinary is read for a file whose bytes must stay as they are.
func (p *Preparation) ReadBinary(path string) ([]byte, error) {
	data, err := folders.ReadFor(p.Scenario, path)
	if err == nil {
		text := string(format.Text(data))
		p.FileHashes = append(p.FileHashes, sim.HashString(text))
		p.Secrets.Scan(text)
	}
	return data, err
}

// NoteOnce adds notes about the files that were read, unless the scenario has them already.
func (p *Preparation) NoteOnce(notes ...reports.Note) {
	for _, n := range notes {
		if !slices.ContainsFunc(p.Scenario.AllNotes(),
			func(old reports.Note) bool { return old.Code == n.Code && old.Subject == n.Subject }) {
			p.Scenario.AddNote(n)
		}
	}
}

// AddStep prepares a step for a cluster that is already running. The other kinds of steps need components that must be there from the
// start.
func (p *Preparation) AddStep(text string) (*Planned, error) {
	const file = "step"
	decoded, err := format.DecodeStep(file, []byte(text), kinds)
	if err != nil {
		return nil, err
	}
	switch decoded.Do.(type) {
	case Chaos, Nodes, Kubectl, Wait:
	default:
		return nil, &format.Error{File: file, Line: decoded.Line, What: "only chaos, nodes, kubectl and wait steps can be added to a running cluster"}
	}
	if decoded.HasAt || decoded.At > 0 || decoded.After != (format.After{}) {
		return nil, &format.Error{File: file, Line: decoded.Line, What: "the step begins at once: remove at and after"}
	}
	return p.AppendStep(file, decoded)
}

// AppendStep prepares a step, and adds it to the plan. Errors name file.
func (p *Preparation) AppendStep(file string, decoded format.Step) (*Planned, error) {
	original, extended := p.Scenario, *p.Scenario
	extended.Spec.Steps = slices.Concat(original.Spec.Steps, []format.Step{decoded})
	extended.File, extended.Read = file, func(path string) ([]byte, error) { return folders.ReadFor(original, path) }
	all, err := extended.ExpandSteps(kinds)
	if err != nil {
		return nil, err
	}
	p.Scenario = &extended // Errors then name the step instead of the scenario's file.
	defer func() { p.Scenario = original }()
	planned := &Planned{Step: &all[len(all)-1]}
	if planned.Operation, err = planned.Do.(action).prepare(p, planned); err != nil {
		return nil, p.Redacted(err)
	}
	original.Spec.Steps = extended.Spec.Steps // The plan has its own copy of the scenario.
	p.Steps, p.ByID[planned.ID] = append(p.Steps, planned), planned
	return planned, nil
}

// Redacted removes the values of Secrets from the errors of a scenario, which quote its commands.
func (p *Preparation) Redacted(err error) error {
	if err != nil {
		p.Secrets.Scan(string(format.Encode(p.Scenario)))
		redactErrors(err, p.Secrets.Redact)
	}
	return err
}

func redactErrors(err error, redact func(string) string) {
	var joined interface{ Unwrap() []error }
	var problem *format.Error
	if errors.As(err, &problem) {
		problem.What = redact(problem.What)
	}
	if errors.As(err, &joined) {
		for _, part := range joined.Unwrap() {
			redactErrors(part, redact)
		}
	}
}
