package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// builtProgram is a value of --program. The image has no tag.
type builtProgram struct{ image, file string }

func (p builtProgram) words() []string { return []string{"--program", p.image + "=" + p.file} }

// isNamedBy reports whether a scenario has the image in spec.controllers, or needs it as its autoscaler.
func (p builtProgram) isNamedBy(s *scenarios.Scenario) bool {
	if planning.IsKarpenterImage(p.image) && s.Spec.Cluster.Autoscaler == cluster.RealKarpenter {
		return true
	}
	return slices.ContainsFunc(s.Spec.Controllers, func(image string) bool { return containers.MatchImage(image, []string{p.image}) != "" })
}

// builtPrograms are the programs of a command. In a replay without --program, they have no files.
type builtPrograms []builtProgram

// registerPrograms registers the values of --program.
func registerPrograms(c *cobra.Command) (all builtPrograms, _ error) {
	if !rowOf(c).runsClusters() {
		return nil, nil
	}
	values, err := c.Flags().GetStringArray("program")
	if err != nil {
		return nil, err
	}
	if replay := c.Flag("replay"); !c.Flag("program").Changed {
		if replay != nil && replay.Changed {
			all = recordedPrograms(replay.Value.String())
		}
		return all, nil
	}
	if len(values) == 0 { // pflag drops a single empty value.
		values = []string{""}
	}
	if all, err = parsePrograms(values); err != nil {
		return nil, err
	}
	for _, p := range all {
		if _, err := os.Stat(p.file); err != nil {
			return nil, fmt.Errorf("--program %s: %s cannot be read: %w; `fauxkube build` makes such a file",
				p.image, p.file, outfile.Reason(err))
		}
		if err := inputs.CurrentGuard().Read(p.file); err != nil {
			return nil, err
		}
		if err := foreign.RegisterProgram(p.image, p.file); err != nil {
			return nil, fmt.Errorf("--program %s: %w", p.image, err)
		}
	}
	return all, nil
}

func parsePrograms(values []string) (all builtPrograms, _ error) {
	for _, value := range values {
		image, file, _ := strings.Cut(value, "=")
		switch image = runtime.Plain(runtime.Repository(image)); {
		case image == "" || file == "":
			return nil, fmt.Errorf("--program %q: want IMAGE=FILE, such as controller=manager", value)
		case slices.Contains(all.images(), image):
			return nil, fmt.Errorf("--program: the image %s is given twice; all its tags run one program. "+
				"To compare two programs, run test with one and --json FILE, and then with the other and --baseline FILE", image)
		}
		all = append(all, builtProgram{image, file})
	}
	slices.SortFunc(all, func(a, b builtProgram) int { return strings.Compare(a.image, b.image) })
	return all, nil
}

// recordedPrograms returns the images that the command of a recording gave to --program, because they shape its scenario.
func recordedPrograms(path string) (all builtPrograms) {
	r, err := recording.Open(path)
	if err != nil {
		return nil // The run reports it.
	}
	defer r.Close()
	words, _ := kubectl.Split(r.Command) // A recording of a Go test has no command.
	for i, word := range words {
		if image, _, _ := strings.Cut(word, "="); i > 0 && words[i-1] == "--program" {
			all = append(all, builtProgram{image: image})
		}
	}
	return all
}

func (all builtPrograms) images() (images []string) {
	for _, p := range all {
		images = append(images, p.image)
	}
	return images
}

func (all builtPrograms) words() (words []string) {
	for _, p := range all {
		words = append(words, p.words()...)
	}
	return words
}

// requireIn makes the runs of a scenario fail unless each program starts.
func (all builtPrograms) requireIn(s *scenarios.Scenario) {
	for _, p := range all {
		if !p.isNamedBy(s) {
			s.Spec.Controllers = append(slices.Clip(s.Spec.Controllers), p.image)
		}
	}
}

// requireInSuite is requireIn for all jobs, except that a program which some scenarios name is meant only for those.
func (all builtPrograms) requireInSuite(jobs []job) {
	for _, p := range all {
		isNamed := slices.ContainsFunc(jobs, func(j job) bool { return p.isNamedBy(j.scenario) })
		for i := range jobs {
			if j := &jobs[i]; !isNamed {
				builtPrograms{p}.requireIn(j.scenario)
			} else if !p.isNamedBy(j.scenario) { // Alone, the run would require it.
				j.options.Repeat = strings.Replace(j.options.Repeat, " "+layout.Command(p.words()...), "", 1)
			}
		}
	}
}

// checkPrograms returns an error if a job lacks a program, so that a suite does not find that out after it has run the others.
func checkPrograms(jobs []job) error {
	images := foreign.Images()
	for i := range jobs {
		if j := &jobs[i]; j.options.Replay == "" {
			if err := planning.RequireControllers(j.scenario, images); err != nil {
				return err
			}
		}
	}
	return nil
}
