package manifests

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

const codeOperatorIdle reports.Code = "operator-idle"

// origin is a file or a kustomization.
type origin struct {
	path    string
	objects []kubectl.Manifest
}

// imagesOf returns the images in the objects' pods, sorted and each once.
func imagesOf(objects ...kubectl.Manifest) (images []string) {
	for _, m := range objects {
		if pod := api.PodSpecOf(m.Object()); pod != nil {
			containers := slices.Concat(pod.InitContainers, pod.Containers)
			for i := range containers {
				images = append(images, containers[i].Image)
			}
		}
	}
	slices.Sort(images)
	return slices.Compact(images)
}

// programsOf returns those of Options.Programs that the objects run.
func (in *Version) programsOf(objects ...kubectl.Manifest) (names []string) {
	for _, image := range imagesOf(objects...) {
		if name := containers.MatchImage(image, in.programs); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// ofOwnKinds returns the objects whose definitions are among the inputs.
func (in *Contents) ofOwnKinds(objects []kubectl.Manifest) []kubectl.Manifest {
	definitions, _ := splitDefinitions(in.All())
	return slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
		name := m.Resource().Name + "." + m.Resource().Group
		return !slices.ContainsFunc(definitions, func(d kubectl.Manifest) bool { return d.Object().GetName() == name })
	})
}

// idleNotes warns of an operator without any object of its kinds.
func (in *Version) idleNotes() []reports.Note {
	all := in.All()
	definitions, _ := splitDefinitions(all)
	names := strings.Join(in.programsOf(all...), ", ")
	if names == "" || len(definitions) == 0 || len(in.ofOwnKinds(all)) > 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeOperatorIdle, Subject: names, Message: fmt.Sprintf(
		"the operator %s had nothing to do: the manifests have no object of a kind that they define; add one, as with -k config/samples", names)}}
}

// holdBackSamples moves custom objects from Plain to samples if the manifests run a built operator, so that they are applied after
// it is ready. Objects in the same file or kustomization as that operator or a definition stay, because the installation may need
// them.
func (in *Version) holdBackSamples() {
	if len(in.programsOf(in.All()...)) == 0 {
		return
	}
	late := map[reports.Ref]bool{}
	for _, o := range in.origins {
		if own := in.ofOwnKinds(o.objects); len(own) > 0 && !in.defines[o.path] && len(in.programsOf(o.objects...)) == 0 {
			in.samplePaths = append(in.samplePaths, o.path)
			for _, m := range own {
				late[RefOf(m.Object())] = true
			}
		}
	}
	var early []kubectl.Manifest
	for _, m := range in.Plain {
		if late[RefOf(m.Object())] {
			in.samples, in.rewritten = append(in.samples, m), true
		} else {
			early = append(early, m)
		}
	}
	in.Plain = early
}

// awaitPrograms returns the step that waits for the workloads that run programs, if there are any.
func (in *Version) awaitPrograms(o Options, run Runner) []format.Step {
	var ready []string
	for _, m := range in.Lasting() {
		if w := m.Object(); len(in.programsOf(m)) > 0 && serves(w) && !tolerates(o.AcceptUnready, w) {
			ready = append(ready, fmt.Sprintf("ready(get('%s', '%s'))", m.Resource().Kind, api.KeyOf(w)))
		}
	}
	if len(ready) == 0 {
		return nil
	}
	return []format.Step{{Name: "programs", Do: run.Wait(strings.Join(ready, " && "))}}
}

// addSamples adds the steps for what holdBackSamples has held back.
func (in *Version) addSamples(s *format.Scenario, o Options, within time.Duration, run Runner) error {
	if len(in.samples) == 0 {
		return nil
	}
	text, err := kubectl.Encode(in.samples)
	step := stepFor(format.RoleSamples, run.Kubectl(applyLine([]string{"-"}, o.Namespace)))
	step.Manifest, step.Retry, step.Within = text, true, format.Duration(within)
	for _, wait := range in.awaitPrograms(o, run) {
		// The endpoints of a webhook's Service follow a moment after its pod.
		s.Spec.Steps, step.After = append(s.Spec.Steps, wait), format.After{Step: wait.Name, Pause: format.Duration(5 * time.Second)}
	}
	s.Spec.Steps = append(s.Spec.Steps, step)
	s.Spec.Timeout += step.Within
	return err
}

// splitSamplePaths separates the paths below which every file or kustomization has samples (late) from the others (early).
func (in *Version) splitSamplePaths(paths []string) (early, late []string) {
	for _, path := range paths {
		if len(in.samples) == 0 || slices.ContainsFunc(in.origins, func(o origin) bool { return isBelow(o.path, path) && !slices.Contains(in.samplePaths, o.path) }) {
			early = append(early, path)
		} else {
			late = append(late, path)
		}
	}
	return early, late
}
