package judges

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
)

// ScriptsJudge notes the containers whose scripts are files or not plain commands, and whose images do not say how they end. It also notes
// probes that pass only by assumption. It implements Judge.
type ScriptsJudge struct {
	Cluster *cluster.Cluster
	// These have the images of the containers that are noted.
	scripted, probedByScript, probedByFile, silent []string
}

// Observe implements Judge.
func (j *ScriptsJudge) Observe(commit *cluster.Commit) {
	for i := range commit.Changes {
		if c := &commit.Changes[i]; c.Resource == api.Pods && c.New == nil {
			j.read(c.Old.(*corev1.Pod))
		}
	}
}

// Pending implements Judge.
func (j *ScriptsJudge) Pending(*Agenda) {}

// Report implements Judge.
func (j *ScriptsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, pod := range api.Items[*corev1.Pod](j.Cluster.Store().List(api.Pods, "", nil)) {
		j.read(pod)
	}
	note := func(text string, images []string) {
		if len(images) > 0 {
			notes = append(notes, listNote(reports.Skipped, codeScriptAssumed, text, images))
		}
	}
	unknown := WithTags(j.Cluster.UnknownEnds())
	note("scripts in files or with more than plain commands are assumed not to fail, like other programs; they run in ",
		slices.DeleteFunc(WithTags(j.scripted), func(image string) bool { return !slices.Contains(unknown, image) }))
	note("probes with scripts in files or with more than plain commands are assumed to pass, like other probes; they run in ",
		WithTags(j.probedByScript))
	note("probes that look for a file which no ConfigMap or Secret provides are assumed to pass; they run in ",
		WithTags(j.probedByFile))
	note("plain commands such as sleep listen at no port, so a real network probe would fail; it is assumed to pass in ",
		WithTags(j.silent))
	return nil, notes
}

func (j *ScriptsJudge) read(pod *corev1.Pod) {
	spec := &pod.Spec
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			c := &containers[i]
			if runsScript(spec, c) && runtime.CommandOf(spec, c) == nil {
				j.scripted = with(j.scripted, c.Image)
			}
			if pod.Status.StartTime != nil {
				image := j.Cluster.Image(c.Image)
				j.readProbe(spec, c, c.StartupProbe, image.FailStartup)
				j.readProbe(spec, c, c.ReadinessProbe, image.FailReadiness)
				j.readProbe(spec, c, c.LivenessProbe, image.FailLiveness)
			}
		}
	}
}

func (j *ScriptsJudge) readProbe(pod *corev1.PodSpec, c *corev1.Container, p *corev1.Probe, isDescribed bool) {
	switch {
	case p == nil || isDescribed:
	case p.Exec != nil:
		probe := &corev1.Container{Command: p.Exec.Command, WorkingDir: c.WorkingDir, VolumeMounts: c.VolumeMounts}
		mayBeLine := len(probe.Command) > 0 && strings.Contains(probe.Command[0], " ") && !commandLine.MatchString(probe.Command[0])
		if mayBeLine || runsScript(pod, probe) && !isPlain(probe.Command) {
			j.probedByScript = with(j.probedByScript, c.Image)
		} else if seeksUnknownFile(pod, probe) {
			j.probedByFile = with(j.probedByFile, c.Image)
		}
	case isSilent(j.Cluster, pod, c):
		j.silent = with(j.silent, c.Image)
	}
}

// isSilent reports whether nothing in a pod listens at a port, because its container runs only plain commands.
func isSilent(in *cluster.Cluster, pod *corev1.PodSpec, c *corev1.Container) bool {
	return isAlone(pod) && isPlain(slices.Concat(c.Command, c.Args)) && runtime.CommandOf(pod, c) != nil && in.Image(c.Image).Program == nil
}

// fileReaders are programs that fail if a file in their arguments is missing.
var fileReaders = []string{"cat", "test", "[", "ls", "stat", "grep", "head", "tail", "find"}

// seeksUnknownFile reports whether a command is one of fileReaders, and reads no file of a ConfigMap or a Secret.
func seeksUnknownFile(pod *corev1.PodSpec, c *corev1.Container) bool {
	return len(c.Command) > 1 && slices.Contains(fileReaders, path.Base(c.Command[0])) &&
		!slices.ContainsFunc(c.Command[1:], func(word string) bool { return strings.Contains(word, "/") && isMounted(pod, c, word) })
}

// isAlone reports whether only one container can listen at a pod's address.
func isAlone(pod *corev1.PodSpec) bool {
	isSidecar := func(c corev1.Container) bool { return c.RestartPolicy != nil }
	return len(pod.Containers) == 1 && !pod.HostNetwork && !slices.ContainsFunc(pod.InitContainers, isSidecar)
}

func isPlain(command []string) bool {
	_, plain := runtime.ResultOf(command)
	return plain
}

func with(images []string, image string) []string {
	if slices.Contains(images, image) {
		return images
	}
	return append(images, image)
}

func runsScript(pod *corev1.PodSpec, c *corev1.Container) bool {
	return hasScript(c) || runsMountedFile(pod, c)
}

// hasScript reports whether a container starts a shell with the option -c.
func hasScript(c *corev1.Container) bool {
	words := slices.Concat(c.Command, c.Args)
	shell := slices.IndexFunc(words, isShell)
	return shell >= 0 && slices.ContainsFunc(words[shell:], func(w string) bool {
		return strings.HasPrefix(w, "-") && !strings.HasPrefix(w, "--") && strings.Contains(w, "c")
	})
}

func isShell(word string) bool {
	return slices.Contains([]string{"sh", "ash", "bash", "dash"}, path.Base(word))
}

var scriptSuffixes = []string{".sh", ".bash", ".py", ".pl", ".rb", ".js"}

// runsMountedFile reports whether a container's program, an argument of its shell, or an argument that is named like a script, is a file
// of a ConfigMap or a Secret.
func runsMountedFile(pod *corev1.PodSpec, c *corev1.Container) bool {
	words := slices.Concat(c.Command, c.Args)
	for i, w := range words {
		isProgram := i == 0 && len(c.Command) > 0 && strings.Contains(w, "/")
		isScript := isProgram || slices.ContainsFunc(words[:i], isShell) || slices.Contains(scriptSuffixes, path.Ext(w))
		if isScript && isMounted(pod, c, w) {
			return true
		}
	}
	return false
}

func isMounted(pod *corev1.PodSpec, c *corev1.Container, file string) bool {
	if !path.IsAbs(file) {
		file = path.Join("/", c.WorkingDir, file)
	}
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		return strings.HasPrefix(file+"/", path.Clean(m.MountPath)+"/") && slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
			return v.Name == m.Name && (v.ConfigMap != nil || v.Secret != nil || v.Projected != nil)
		})
	})
}
