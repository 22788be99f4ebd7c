package judges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// A client is a built program that is meant to finish. Its exit code is its verdict, so a retry that succeeds does not make up for one
// that has failed. The Jobs of operators, which work on the API, may rely on their retries.

// failedStarts returns the starts of clients that fail the run.
func (j *ControllersJudge) failedStarts() []containers.ClientStart {
	return slices.DeleteFunc(j.Cluster.Containers().ClientStarts(), func(s containers.ClientStart) bool {
		mayRetry := isRetried(s.Object) && !j.isPlain(s.Controller)
		return !hasQuit(s.ControllerStart) || s.Exit.Code == 0 || mayRetry || j.isTolerated(s.Object)
	})
}

// FailedClients has the image for each pod and Job whose client has a finding about its exit code or its crash.
type FailedClients map[reports.Ref]string

// FailedClients returns those so far.
func (j *ControllersJudge) FailedClients() FailedClients {
	crashed := slices.DeleteFunc(j.Cluster.Containers().ClientStarts(), func(s containers.ClientStart) bool {
		return s.Exit == nil || breakdownCodes[s.Exit.Failure] == "" || !j.isPlain(s.Controller)
	})
	all := FailedClients{}
	for _, s := range append(crashed, j.failedStarts()...) {
		all[refs.To(api.Pods, s.Pod)] = s.Controller
		if owner := api.ControllerOf(&s.Object.ObjectMeta); owner != nil && owner.Kind == api.Jobs.Kind {
			all[refs.To(api.Jobs, api.Key(s.Object.Namespace, owner.Name))] = s.Controller
		}
	}
	return all
}

// AreRepeatedBy reports whether a finding only says that some of these pods or Jobs have not succeeded.
func (c FailedClients) AreRepeatedBy(f *reports.Finding) bool {
	isOther := func(ref reports.Ref) bool { return c[ref] == "" }
	isAboutState := f.Code == reports.CodeNotReady || f.Code == reports.CodeFailedAndRemoved
	return isAboutState && len(f.Objects) > 0 && !slices.ContainsFunc(f.Objects, isOther)
}

func isRetried(pod *corev1.Pod) bool {
	return pod.Spec.RestartPolicy != corev1.RestartPolicyNever || len(pod.OwnerReferences) > 0
}

func (j *ControllersJudge) isTolerated(pod *corev1.Pod) bool {
	return NewTolerated(j.Cluster.Store(), j.Tolerated).Excuses(pod)
}

// withoutFailedClients leaves out the starts that have a finding of their own.
func (j *ControllersJudge) withoutFailedClients(starts []containers.ControllerStart) []containers.ControllerStart {
	failed := map[*turns.Exit]bool{}
	for _, s := range j.failedStarts() {
		failed[s.Exit] = true
	}
	return slices.DeleteFunc(slices.Clone(starts), func(s containers.ControllerStart) bool { return failed[s.Exit] })
}

// finishedClients returns the exits of the clients that have succeeded. A later pod may have the same name.
func (j *ControllersJudge) finishedClients() map[*turns.Exit]bool {
	finished := map[*turns.Exit]bool{}
	for _, s := range j.Cluster.Containers().ClientStarts() {
		finished[s.Exit] = s.Exit != nil && s.Exit.Code == 0
	}
	return finished
}

// failedClients returns a finding for the first failure with each image and exit code.
func (j *ControllersJudge) failedClients() (all []reports.Finding) {
	for _, s := range j.failedStarts() {
		f := reports.Finding{
			Source: reports.SourceController, Code: reports.CodeProgramFailed, Reason: reports.Reason(fmt.Sprint(s.Exit.Code)),
			Subject: s.Controller, Object: "program " + s.Controller, Objects: []reports.Ref{refs.To(api.Pods, s.Pod)},
			Message: strings.TrimSuffix(fmt.Sprintf("exited with code %d: %s", s.Exit.Code, s.Exit.Message), ": "),
			Details: s.LastLines, At: j.Seconds(s.Ended),
		}
		if advice := MissingFile(s.Object, s.Container, s.Exit.Message); advice != "" {
			f.Message += "; " + advice
		}
		i := slices.IndexFunc(all, func(known reports.Finding) bool { return known.Subject == f.Subject && known.Reason == f.Reason })
		if i < 0 {
			all = append(all, refs.RewordFinding(f))
		} else if !slices.Contains(all[i].Objects, f.Objects[0]) {
			all[i].Objects = append(all[i].Objects, f.Objects[0])
		}
	}
	return all
}

// noteUnfinishedClients warns of each image with a client that still runs, or was stopped and not replaced.
func (j *ControllersJudge) noteUnfinishedClients(found *Found) {
	type client struct{ pods, container string }
	replaced, noted := map[client]bool{}, map[string]bool{}
	for _, s := range slices.Backward(j.Cluster.Containers().ClientStarts()) {
		c := client{pods: api.Key(s.Object.Namespace, cmp.Or(s.Object.GenerateName, s.Object.Name)), container: s.Container}
		wasStopped := s.Exit == nil || s.Terminated && s.Exit.Code != 0
		if (s.Running || wasStopped && !replaced[c]) && !noted[s.Controller] && j.isPlain(s.Controller) {
			noted[s.Controller] = true
			found.AddNote(reports.Note{
				Kind: reports.Skipped, Code: reports.CodeProgramUnfinished, Subject: s.Controller,
				Objects: []reports.Ref{refs.To(api.Pods, s.Pod)},
				Message: j.Name(s.Controller) + " was stopped or still ran at the end, so its exit code is not judged",
			})
		}
		replaced[c] = true
	}
}

// noteMissingClients warns of the images that have run to completion without a program, beside a built server or client.
func (j *ControllersJudge) noteMissingClients(found *Found) {
	isPlain := func(a *containers.ControllerActivity) bool { return !a.IsController() }
	if !slices.ContainsFunc(j.Cluster.Containers().ControllerActivities(), isPlain) {
		return
	}
	for _, image := range WithTags(j.Cluster.AssumedExits()) {
		if j.Cluster.Containers().ControllerOf(image) == "" && !j.onlyInitializes(image) {
			found.AddNote(reports.Note{
				Kind: reports.Assumed, Code: reports.CodeProgramMissing, Subject: image,
				Message: fmt.Sprintf("the image %s has no program, so its exit code is assumed; --program %[1]s=FILE gives it one", image),
			})
		}
	}
}

// onlyInitializes reports whether an image is that of init containers, and of no others.
func (j *ControllersJudge) onlyInitializes(image string) (found bool) {
	hasImage := func(c corev1.Container) bool { return slices.Contains(WithTags([]string{c.Image}), image) }
	for _, pod := range api.Items[*corev1.Pod](j.Cluster.Store().List(api.Pods, "", nil)) {
		if slices.ContainsFunc(pod.Spec.Containers, hasImage) {
			return false
		}
		found = found || slices.ContainsFunc(pod.Spec.InitContainers, hasImage)
	}
	return found
}
