package patches

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Seconds of a preStop sleep: enough for kube-proxy, and for a load balancer's health checks.
const (
	SleepForProxies   = 5
	SleepForBalancers = 15
)

// Sleep delays the signal to stop for the containers with ports, or else for the first one. It lengthens a hook that only sleeps, and
// leaves other hooks alone. If a program would lose more than a third of its time to stop, the grace period grows so that it loses none.
func Sleep(workload api.Object, seconds int64) []Patch { return sleepIn(newest, workload, seconds) }

func sleepIn(r release, workload api.Object, seconds int64) []Patch {
	if !hasPatchableContainers(workload) {
		return nil
	}
	pod := &api.PodTemplate(workload).Spec
	hasPorts := slices.ContainsFunc(pod.Containers, func(c corev1.Container) bool { return len(c.Ports) > 0 })
	containers, shortest := make([]fields, len(pod.Containers)), seconds
	needsCommand := false
	for i := range pod.Containers {
		c := &pod.Containers[i]
		containers[i] = fields{"name": c.Name}
		if len(c.Ports) == 0 && (hasPorts || i > 0) {
			continue
		}
		old := api.Deref(c.Lifecycle, corev1.Lifecycle{}).PreStop
		if hook, before := sleepHook(old, seconds); hook != nil && before < seconds {
			if old == nil && r < sleepActionSince {
				hook, needsCommand = &corev1.LifecycleHandler{Exec: &corev1.ExecAction{Command: []string{"sleep", strconv.FormatInt(seconds, 10)}}}, true
			}
			containers[i]["lifecycle"], shortest = fields{"preStop": hook}, min(shortest, before)
		}
	}
	if shortest == seconds {
		return nil
	}
	p := Patch{Field: podSpec + ".containers", Text: fmt.Sprintf("add a preStop hook that sleeps for %ds", seconds), action: sleeps, seconds: seconds}
	if shortest > 0 {
		p.Text = fmt.Sprintf("lengthen the sleep of the preStop hook to %ds", seconds)
	}
	if needsCommand {
		p.Text += " (the image needs the command sleep)"
	}
	spec := fields{"containers": containers}
	if left := max(api.Deref(pod.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)-shortest, 0); 3*(seconds-shortest) > left {
		spec["terminationGracePeriodSeconds"] = seconds + left
		p.Text += fmt.Sprintf(", and raise the grace period to %ds", seconds+left)
	}
	return p.of(workload, at(podSpec, spec))
}

// onlySleep matches a command that does nothing but sleep. Its group is the time.
var onlySleep = regexp.MustCompile(`^(?:(?:/usr)?(?:/bin/)?(?:ba|a)?sh -e?c )?(?:/usr)?(?:/bin/)?sleep +([0-9.]+[smh]?);?\s*$`)

// sleepHook returns a hook of the same form as the old one, and for how many seconds that slept. It returns nil if that does more than sleep.
func sleepHook(old *corev1.LifecycleHandler, seconds int64) (hook *corev1.LifecycleHandler, before int64) {
	hook = &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: seconds}}
	switch {
	case old == nil:
		return hook, 0
	case old.Sleep != nil:
		return hook, old.Sleep.Seconds
	case old.Exec == nil:
		return nil, 0
	}
	match := onlySleep.FindStringSubmatch(strings.Join(old.Exec.Command, " "))
	if match == nil {
		return nil, 0
	}
	slept, _ := runtime.SleepTime(match[1])
	hook = old.DeepCopy()
	last := &hook.Exec.Command[len(hook.Exec.Command)-1]
	*last = strings.Replace(*last, match[1], strconv.FormatInt(seconds, 10), 1)
	return hook, int64(slept / time.Second)
}
