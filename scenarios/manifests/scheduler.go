package manifests

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Installation has the steps that install a scheduler and wait until its programs are ready.
type Installation struct {
	Steps []format.Step
	// Programs are those of Options.Programs that it runs. Definitions are the names of its custom resources.
	Programs, Definitions []string
}

// Scheduler returns the installation of a scheduler from its manifests. Its pods request no resources, so that they do not compete
// with jobs.
func Scheduler(files []string, o Options, run Runner) (*Installation, error) {
	const within = 10 * time.Minute
	o.Inline, o.CreateNamespaces = true, true
	s := &format.Scenario{}
	in, err := ReadInputs(s, files, o, nil)
	if err != nil {
		return nil, err
	}
	result := &Installation{Programs: in.programsOf(in.All()...)}
	if len(result.Programs) == 0 {
		return nil, fmt.Errorf("no --program IMAGE=FILE names one of its images (%s); `fauxkube build` makes the file",
			strings.Join(imagesOf(in.All()...), ", "))
	}
	for _, objects := range [][]kubectl.Manifest{in.Plain, in.Chart.Objects} {
		for i := range objects {
			err = errors.Join(err, moveAside(&objects[i]))
		}
	}
	for _, hooks := range [][]hook{in.Chart.Before, in.Chart.after} {
		for i := range hooks {
			err = errors.Join(err, moveAside(&hooks[i].Manifest))
		}
	}
	if err != nil {
		return nil, err
	}
	addNamespaces(s, in, o, run)
	if err := in.install(s, o, run); err != nil {
		return nil, err
	}
	retryApplying(s, within)
	steps, _ := programSecrets(in.All(), in.programs, within, run)
	in.addSecretSteps(s, steps)
	s.Spec.Steps = append(s.Spec.Steps, in.awaitPrograms(o, run)...)
	result.Steps = s.Spec.Steps
	definitions, _ := splitDefinitions(in.All())
	for _, d := range definitions {
		result.Definitions = append(result.Definitions, d.Object().GetName())
	}
	return result, nil
}

// moveAside makes the pods of an object request nothing. Except for a DaemonSet's, it puts them on usage.SchedulerNode.
func moveAside(m *kubectl.Manifest) (err error) {
	if api.PodSpecOf(m.Object()) == nil {
		return nil
	}
	*m, err = m.Edited(func(spec map[string]any) {
		for _, field := range []string{"spec", "jobTemplate", "spec", "template", "spec"} {
			if inner, ok := spec[field].(map[string]any); ok {
				spec = inner
			}
		}
		delete(spec, "resources")
		for _, field := range []string{"initContainers", "containers"} {
			containers, _ := spec[field].([]any)
			for _, item := range containers {
				container, _ := item.(map[string]any)
				delete(container, "resources")
			}
		}
		if m.Resource() != api.DaemonSets {
			spec["nodeName"] = usage.SchedulerNode
			delete(spec, "nodeSelector")
			delete(spec, "affinity")
		}
	})
	return err
}
