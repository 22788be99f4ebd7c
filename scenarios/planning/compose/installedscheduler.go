package compose

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/replay"
)

// InstalledScheduler is a built scheduler with its manifests.
type InstalledScheduler struct {
	installation *manifests.Installation
	target       replay.Scheduler
}

// SchedulerFromManifests reads the manifests of the scheduler with a schedulerName. They must run one of manifests.Options.Programs.
func SchedulerFromManifests(name string, files []string, o manifests.Options) (*InstalledScheduler, error) {
	if name == scheduler.DefaultName || len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil, fmt.Errorf("schedulerName %q: want a DNS name other than %s, which the simulated scheduler has", name, scheduler.DefaultName)
	}
	in, err := manifests.Scheduler(files, o, Runner(nil))
	if err != nil {
		return nil, err
	}
	const prefix = "scheduler: "
	for i := range in.Steps {
		step := &in.Steps[i]
		if step.Name, step.Setup = prefix+step.Name, true; step.After.Step != "" {
			step.After.Step = prefix + step.After.Step
		}
	}
	return &InstalledScheduler{in, replay.NewScheduler(name, in.Definitions)}, nil
}

// Programs returns those of manifests.Options.Programs that the scheduler runs.
func (i *InstalledScheduler) Programs() []string { return slices.Clone(i.installation.Programs) }

// Source returns a text that changes with the scheduler's name and manifests.
func (i *InstalledScheduler) Source() string {
	texts := []string{i.target.Name}
	for n := range i.installation.Steps {
		texts = append(texts, i.installation.Steps[n].Manifest)
	}
	return strings.Join(texts, "\n")
}

// WithScheduler returns a copy of a scenario that installs a scheduler before time 0, and gives it the pods of the steps Jobs. They ask
// only for whole GPUs. If the scheduler is nil, the simulated one gets the same pods on the same nodes.
func WithScheduler(s *format.Scenario, i *InstalledScheduler) (*format.Scenario, error) {
	changed, target, found := *s.Complete(), &replay.Scheduler{}, false
	if i != nil {
		target = &i.target
	}
	spec := &changed.Spec
	spec.Steps = slices.Clone(spec.Steps)
	for n := range spec.Steps {
		if j, ok := spec.Steps[n].Do.(steps.Jobs); ok {
			j.Scheduler = target
			spec.Steps[n].Do, found = j, true
		}
	}
	if !found {
		return nil, errors.New("an installed scheduler gets only the jobs of a table, and there is no step `jobs`; see fauxkube help jobs")
	}
	if i != nil {
		spec.Steps[0].HasAt = true
		spec.Steps = slices.Concat(i.installation.Steps, spec.Steps)
		spec.Controllers, spec.AssumeAddOns = slices.Concat(spec.Controllers, i.Programs()), true
	}
	return &changed, nil
}
