package assumptions

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Scripts notes the containers whose shell scripts are not plain commands, and whose images are not described. It implements judges.Judge.
type Scripts struct {
	Cluster *cluster.Cluster
	// ofDeleted has the images of such containers in pods that are gone.
	ofDeleted []string
}

// Observe implements judges.Judge.
func (j *Scripts) Observe(commit *cluster.Commit) {
	for i := range commit.Changes {
		if c := &commit.Changes[i]; c.Resource == api.Pods && c.New == nil {
			j.ofDeleted = appendScripted(j.ofDeleted, c.Old.(*corev1.Pod))
		}
	}
}

// Pending implements judges.Judge.
func (j *Scripts) Pending(*judges.Agenda) {}

// Report implements judges.Judge.
func (j *Scripts) Report() ([]reports.Finding, []reports.Note) {
	images := slices.Clone(j.ofDeleted)
	for _, pod := range api.Items[*corev1.Pod](j.Cluster.Store().List(api.Pods, "", nil)) {
		images = appendScripted(images, pod)
	}
	unknown := judges.WithTags(j.Cluster.DefaultImages())
	images = slices.DeleteFunc(judges.WithTags(images), func(image string) bool { return !slices.Contains(unknown, image) })
	if len(images) == 0 {
		return nil, nil
	}
	const text = "scripts with more than plain commands are not judged, and are assumed not to fail; they run in "
	return nil, []reports.Note{judges.ListNote(reports.Skipped, "script-not-judged", text, images)}
}

func appendScripted(images []string, pod *corev1.Pod) []string {
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			if c := &containers[i]; hasScript(c) && !slices.Contains(images, c.Image) && runtime.CommandOf(&pod.Spec, c) == nil {
				images = append(images, c.Image)
			}
		}
	}
	return images
}

// hasScript reports whether a container starts a shell with the option -c.
func hasScript(c *corev1.Container) bool {
	words := slices.Concat(c.Command, c.Args)
	shell := slices.IndexFunc(words, func(w string) bool { return slices.Contains([]string{"sh", "ash", "bash", "dash"}, path.Base(w)) })
	return shell >= 0 && slices.ContainsFunc(words[shell:], func(w string) bool {
		return strings.HasPrefix(w, "-") && !strings.HasPrefix(w, "--") && strings.Contains(w, "c")
	})
}
