package steps

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/generators"
	"github.com/fauxkube/fauxkube/workloads/gpu/synthetic"
	"github.com/fauxkube/fauxkube/workloads/objects"
)

// Workload is a step that has objects arrive, each a copy of a template, and leave again. The step is done when the last has been
// created; departures go on.
type Workload struct {
	Duration format.Duration     `json:"duration,omitempty" jsonschema_description:"How long objects keep arriving."`
	Count    int                 `json:"count,omitempty" jsonschema:"minimum=1,maximum=10000000" jsonschema_description:"Stop after this number of objects. At least one of count and duration is required."`
	Arrival  format.Arrival      `json:"arrival" jsonschema_description:"When the objects arrive. Give exactly one of its fields."`
	Lifetime *format.Amounts     `json:"lifetime,omitempty" jsonschema_description:"How long an object lives before it is deleted, together with what it owns. For a pod it counts from when it runs, otherwise from the creation. Default: objects are not deleted."`
	Sizes    format.WorkloadSize `json:"sizes,omitempty" jsonschema_description:"Random values that replace those in the manifest, drawn for each object."`
	Manifest string              `json:"manifest" jsonschema_description:"The template of the objects, as one YAML document. A number is appended to each name. Numbers that are in use are skipped."`

	Line         int `json:"-"`
	ManifestLine int `json:"-"`
}

// Field implements format.Action.
func (Workload) Field() string { return "workload" }

// Description implements format.Action.
func (Workload) Description() string {
	return "Create and delete objects at random times. The step ends when the last one has been created."
}

// Validate implements format.Action. A workload must end, and exactly one process says when objects arrive.
func (w Workload) Validate(report func(field, format string, args ...any)) {
	if w.Duration == 0 && w.Count == 0 {
		report("", "never ends: want duration, count or both")
	}
	if w.Manifest == "" {
		report("manifest", "want the template of what arrives")
	}
	a := &w.Arrival
	given := 0
	for _, is := range []bool{a.Poisson != nil, a.Regular != nil, a.Bursty != nil, a.Diurnal != nil, a.Renewal != nil} {
		if is {
			given++
		}
	}
	if given != 1 {
		report("arrival", "has %d of poisson, regular, bursty, diurnal and renewal: want exactly one", given)
	}
}

func (w Workload) prepare(p *Preparation, step *Planned) (Operation, error) {
	field := step.Field + ".workload"
	c := &objects.Config{Name: step.ID, For: w.Duration.Duration(), Count: w.Count}
	var problems []error
	note := func(line int, at string, err error) {
		if err != nil {
			problems = append(problems, p.Problem(max(line, w.Line), field+at, err))
		}
	}
	var err error
	c.Arrival, err = arrivalOf(&w.Arrival)
	note(w.Arrival.Line, ".arrival", err)
	if w.Lifetime != nil {
		c.Lifetime, err = amounts.Distribution(w.Lifetime, amounts.Durations)
		note(w.Lifetime.Line, ".lifetime", err)
	}
	c.Template, c.Resource, err = templateOf(w.Manifest, p.Resources)
	if err != nil {
		problems = append(problems, p.manifestProblem(w.ManifestLine, field+".manifest", err))
	}
	for _, s := range []struct {
		of       *format.Amounts
		quantity *objects.Quantity
		unit     *amounts.Unit
	}{
		{w.Sizes.CPU, objects.CPU, amounts.CPUs}, {w.Sizes.Memory, objects.Memory, amounts.Memories}, {w.Sizes.GPUs, objects.GPUs, amounts.Numbers},
		{w.Sizes.GPUMilli, objects.GPUMilli, amounts.Numbers}, {w.Sizes.Replicas, objects.Replicas, amounts.Numbers},
	} {
		if s.of == nil {
			continue
		}
		d, err := amounts.Distribution(s.of, s.unit)
		if err == nil && c.Resource != nil && (c.Resource.Custom || !s.quantity.SuitsKind(c.Resource.Kind)) {
			err = fmt.Errorf("a %s has none: these do: %s", c.Resource.Kind, strings.Join(s.quantity.Kinds, ", "))
		}
		note(s.of.Line, ".sizes."+s.quantity.Name, err)
		c.Sizes = append(c.Sizes, objects.Size{Quantity: s.quantity, Of: d})
	}
	if w.Sizes.GPUs != nil && w.Sizes.GPUMilli != nil {
		note(w.Sizes.GPUMilli.Line, ".sizes.gpuMilli", errors.New("beside gpus: want whole GPUs or a part of one"))
	}
	if len(problems) == 0 {
		at, err := p.countArrivals(&w, c)
		note(0, at, err)
	}
	return arrivals{c}, errors.Join(problems...)
}

// manifestProblem is an error in a workload's manifest, found in the scenario's file.
func (p *Preparation) manifestProblem(line int, field string, err error) error {
	var inline *format.Error
	if errors.As(err, &inline) {
		return &format.Error{File: p.Scenario.File, Line: line + inline.Line, Field: field, What: inline.What, Cause: inline.Cause}
	}
	return p.Problem(line, field, err)
}

// templateOf reads the one document of a manifest.
func templateOf(manifest string, resources *api.Table) (api.Object, *api.Resource, error) {
	all, err := kubectl.ParseManifests("-", []byte(manifest), metav1.NamespaceDefault, false, kubectl.Files{Resources: resources})
	if err != nil {
		return nil, nil, err
	}
	if len(all) != 1 {
		return nil, nil, fmt.Errorf("%d objects: want one", len(all))
	}
	if o := all[0].Object(); api.Meta(o).Name != "" {
		return o, all[0].Resource(), nil
	}
	return nil, nil, errors.New("metadata.name: want a name, to which numbers are appended")
}

// arrivalOf makes processes, one for each run.
func arrivalOf(a *format.Arrival) (func() generators.Process, error) {
	switch {
	case a.Poisson != nil:
		every := a.Poisson.Every.Duration()
		return func() generators.Process { return generators.Poisson(every) }, positive("poisson.every", every)
	case a.Regular != nil:
		every := a.Regular.Every.Duration()
		return func() generators.Process { return generators.Regular(every) }, positive("regular.every", every)
	case a.Bursty != nil:
		calm, burst := phaseOf(a.Bursty.Calm), phaseOf(a.Bursty.Burst)
		err := errors.Join(positive("bursty.calm.for", calm.For), positive("bursty.burst.for", burst.For))
		if calm.Mean > 0 {
			err = errors.Join(err, positive("bursty.calm.every", calm.Mean))
		}
		if burst.Mean > 0 {
			err = errors.Join(err, positive("bursty.burst.every", burst.Mean))
		}
		if calm.Mean == 0 && burst.Mean == 0 {
			err = errors.Join(err, errors.New("bursty: nothing ever arrives: want every in calm, in burst or in both"))
		}
		return func() generators.Process { return generators.Bursty(calm, burst) }, err
	case a.Diurnal != nil:
		return diurnalOf(a.Diurnal)
	}
	d, err := amounts.Distribution(&a.Renewal.Gaps, amounts.Durations)
	if err != nil {
		return nil, fmt.Errorf("renewal.gaps: %w", err)
	}
	return func() generators.Process { return generators.Renewal(d) }, positive("renewal.gaps: the mean", time.Duration(generators.Mean(d)))
}

func phaseOf(p format.BurstyPhase) generators.Phase {
	return generators.Phase{Mean: p.Every.Duration(), For: p.For.Duration()}
}

func diurnalOf(d *format.Diurnal) (func() generators.Process, error) {
	every, period := d.Every.Duration(), d.Period.Duration()
	if period == 0 {
		period = 24 * time.Hour
	}
	weights := synthetic.HourWeights()
	if len(d.Weights) > 0 {
		weights = nil
	}
	for _, w := range d.Weights {
		if w < 0 || w > 1_000_000 {
			return nil, fmt.Errorf("diurnal.weights: %d is out of range: 0 to 1000000", w)
		}
		weights = append(weights, int64(w))
	}
	switch {
	case slices.Max(weights) == 0:
		return nil, errors.New("diurnal.weights: all are 0: nothing ever arrives")
	case period < time.Duration(len(weights)):
		return nil, fmt.Errorf("diurnal.period: %v is too short for %d weights", period, len(weights))
	}
	return func() generators.Process { return generators.Diurnal(every, period, weights) }, positive("diurnal.every", every)
}

// shortestGap is the minimum mean time between arrivals. A shorter one is probably a mistake.
const shortestGap = time.Second / format.MaxRate

func positive(what string, d time.Duration) error {
	if d < shortestGap {
		return fmt.Errorf("%s is %v: want %v at least", what, d, shortestGap)
	}
	return nil
}

// arrivals is a workload that is ready to run.
type arrivals struct{ *objects.Config }

func (arrivals) Disturbs() bool { return true }

// Perform creates objects until the last has arrived.
func (a arrivals) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	if template, ok := a.Template.(*api.Custom); ok {
		served, err := awaitKind(r, t, a.Resource)
		if err != nil {
			return "", err
		}
		config := *a.Config
		config.Resource, config.Template = served, template.As(served)
		a = arrivals{&config}
	}
	if r.Work().names == nil {
		r.Work().names = objects.NewNames(r.Cluster().Store())
	}
	var done sim.Signal
	load := objects.Start(a.Config, r.Kubectl(), r.Simulation(), r.Work().names, done.Set)
	r.Work().Loads = append(r.Work().Loads, load)
	t.Wait(sim.Forever, &done)
	if load.Created == 0 && load.Failed > 0 {
		return "", fmt.Errorf("none of %d could be created: %w", load.Failed, load.FirstError)
	}
	if load.Created == 0 {
		return "", errors.New("nothing arrived in that time")
	}
	if load.Lost > 0 {
		s.Notes = append(s.Notes, reports.Note{
			Kind: reports.Remark, Code: "creations-failed", Subject: s.ID,
			Message: fmt.Sprintf("step %s: %d of %d creations failed, so figures may lack these objects; the first: %v",
				s.Title(), load.Lost, load.Lost+load.Created, load.FirstError),
		})
	}
	output := fmt.Sprintf("created %d of kind %s", load.Created, a.Resource.Kind)
	if load.Failed > 0 {
		output += fmt.Sprintf("; %d requests failed, the first: %v", load.Failed, load.FirstError)
	}
	return output, nil
}

func (a arrivals) String() string {
	text := fmt.Sprintf("%ss arrive, %v", a.Resource.Kind, a.Arrival())
	if a.For > 0 {
		text += fmt.Sprintf(", for %v", a.For)
	}
	if a.Count > 0 {
		text += fmt.Sprintf(", at most %d", a.Count)
	}
	return text
}

// HasLifetime reports whether an object belongs to a workload that deletes its objects after some time.
func (w *Work) HasLifetime(o api.Object) bool {
	return slices.ContainsFunc(w.expiring, func(a arrivals) bool {
		if a.Resource != api.ResourceOf(o) {
			return false
		}
		number, named := strings.CutPrefix(api.KeyOf(o), api.KeyOf(a.Template)+"-")
		return named && strings.Trim(number, "0123456789") == ""
	})
}

// CreatesEndingWork reports whether a step creates work that finishes, other than that of manifests.
func (s *Planned) CreatesEndingWork() bool {
	switch o := s.Operation.(type) {
	case *replayedJobs:
		return true
	case Commands:
		return slices.ContainsFunc(o, (*kubectl.Command).CreatesJob)
	case arrivals:
		return o.Lifetime != nil || RunsToCompletion(o.Template)
	}
	return false
}

// awaitKind returns the cluster's resource for one of the plan. It waits for a definition that an earlier step has just created.
func awaitKind(r Run, t *sim.Task, planned *api.Resource) (*api.Resource, error) {
	const patience, pause = time.Minute, 100 * time.Millisecond
	for waited := time.Duration(0); waited < patience; waited += pause {
		served := api.TableOf(r.Simulation()).ForKind(planned.APIVersion(), planned.Kind)
		ready := served != nil && r.IsDefined(planned)
		t.Sleep(pause) // The API servers learn of the definition after the store.
		if ready {
			return served, nil
		}
	}
	return nil, fmt.Errorf("no matches for kind %q in version %q: the definition %s was not established within %v",
		planned.Kind, planned.APIVersion(), judges.DefinitionName(planned), patience)
}

// RunsToCompletion reports whether an object has pods that end, and creates them only once.
func RunsToCompletion(o api.Object) bool {
	spec := api.PodSpecOf(o)
	return spec != nil && api.ResourceOf(o) != api.CronJobs && spec.RestartPolicy != "" && spec.RestartPolicy != corev1.RestartPolicyAlways
}
