package kubectl

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/eviction"
)

func (e *execution) nodes() ([]target, error) {
	if len(e.args) == 0 {
		return e.selected(api.Nodes)
	}
	var nodes []target
	for _, name := range e.args {
		nodes = append(nodes, target{resource: api.Nodes, name: strings.TrimPrefix(name, "node/")})
	}
	return nodes, nil
}

func runCordon(e *execution, unschedulable bool) error {
	nodes, err := e.nodes()
	if err != nil {
		return err
	}
	for _, t := range nodes {
		if err := e.cordon(t, unschedulable); err != nil {
			return err
		}
	}
	return nil
}

func (e *execution) cordon(t target, unschedulable bool) error {
	e.touch(t.resource, "", t.name)
	word := map[bool]string{true: "cordoned", false: "uncordoned"}[unschedulable]
	return e.change(t, func(o api.Object) error {
		node := o.(*corev1.Node)
		if node.Spec.Unschedulable == unschedulable {
			e.printf("%s already %s", t.title(), word)
			return nil
		}
		node.Spec.Unschedulable = unschedulable
		e.printf("%s %s", t.title(), word)
		return nil
	})
}

func runEvict(e *execution) error {
	for _, name := range e.args {
		name = strings.TrimPrefix(strings.TrimPrefix(name, "pods/"), "pod/")
		e.touch(api.Pods, e.options.namespace, name)
		if err := e.evict(e.options.namespace, name); err != nil {
			return err
		}
		e.printf("pod/%s evicted", name)
	}
	return nil
}

// evict asks for one eviction.
func (e *execution) evict(namespace, name string) error {
	return client.Evict(e.task, e.client, namespace, name, e.withGracePeriod())
}

// withGracePeriod returns the options with which drain evicts or deletes a pod.
func (e *execution) withGracePeriod() *metav1.DeleteOptions {
	if e.options.gracePeriod < 0 {
		return &metav1.DeleteOptions{}
	}
	return &metav1.DeleteOptions{GracePeriodSeconds: &e.options.gracePeriod}
}

// runDrain cordons all nodes before it empties the first; one that cannot be emptied does not keep it from the next.
func runDrain(e *execution) error {
	nodes, err := e.nodes()
	if err != nil {
		return err
	}
	for _, t := range nodes {
		if err := e.cordon(t, true); err != nil {
			return err
		}
	}
	var problems []error
	var pending []string
	for _, t := range nodes {
		if err := e.drain(t.name); err != nil {
			problems = append(problems, err)
			if e.task.Err() != nil {
				break
			}
			e.printf("error: unable to drain node %q due to error: %v, continuing command...", t.name, err)
			pending = append(pending, t.name)
			continue
		}
		e.printf("%s drained", t.title())
	}
	if len(pending) > 0 {
		e.printf("There are pending nodes to be drained:\n %s", strings.Join(pending, "\n "))
	}
	return errors.Join(problems...)
}

// drain evicts all pods that may go, and waits until they are gone.
func (e *execution) drain(node string) error {
	pods, err := e.podsToEvict(node)
	if err != nil {
		return err
	}
	e.pending = func() *waitError { return undrained(node, pods) }
	loop := eviction.Loop{HasLeft: e.hasLeft, Send: e.sendOff, GoesOn: func(waited time.Duration) bool {
		return e.options.timeout <= 0 || waited < e.options.timeout
	}}
	switch done, err := loop.Run(e.task, pods); {
	case err != nil:
		return err
	case !done:
		return fmt.Errorf("global timeout reached: %v: %w", e.options.timeout, e.pending())
	}
	e.pending = nil
	var failures []error
	for _, l := range pods {
		failures = append(failures, l.Failed)
	}
	return errors.Join(failures...)
}

// remaining says which pods are left and what keeps them, each reason once.
func remaining(pods []*eviction.Leaving) string {
	kept := map[string][]string{}
	for _, l := range pods {
		if l.Gone {
			continue
		}
		why := "evicted, but has not ended"
		switch {
		case l.Evicted:
		case l.Refused != nil:
			why = refusal(l.Refused)
		default:
			why = "not evicted yet"
		}
		kept[why] = append(kept[why], l.Pod.Namespace+"/"+l.Pod.Name)
	}
	var reasons []string
	for _, why := range slices.Sorted(maps.Keys(kept)) {
		names, rest := kept[why], ""
		if len(names) > 1 {
			rest = fmt.Sprintf(" and %d more", len(names)-1)
		}
		reasons = append(reasons, fmt.Sprintf("pod %s%s: %s", names[0], rest, why))
	}
	return strings.Join(reasons, "; ")
}

// refusal is the API server's message with its cause, which names the disruption budget and its numbers.
func refusal(err error) string {
	cause, ok := apierrors.StatusCause(err, policyv1.DisruptionBudgetCause)
	if !ok {
		return err.Error()
	}
	return fmt.Sprintf("%v %s, so it allows no disruption", err, strings.TrimSuffix(cause.Message, "."))
}

// hasLeft reports whether an evicted pod is gone.
func (e *execution) hasLeft(l *eviction.Leaving) (bool, error) {
	if !l.Evicted {
		return false, nil
	}
	pod, err := client.Get[*corev1.Pod](e.task, e.client, api.Pods, l.Pod.Namespace, l.Pod.Name)
	if apierrors.IsNotFound(err) || err == nil && pod.UID != l.Pod.UID {
		e.printf("pod/%s %s", l.Pod.Name, map[bool]string{true: "deleted", false: "evicted"}[e.options.disableEviction])
		return true, nil
	}
	return false, err
}

func (e *execution) sendOff(l *eviction.Leaving) error {
	var err error
	if e.options.disableEviction {
		err = client.Delete(e.task, e.client, api.Pods, l.Pod.Namespace, l.Pod.Name, e.withGracePeriod())
	} else {
		e.printf("evicting pod %s/%s", l.Pod.Namespace, l.Pod.Name)
		err = e.evict(l.Pod.Namespace, l.Pod.Name)
	}
	switch {
	case err == nil:
		l.Evicted = true
	case apierrors.IsNotFound(err):
		l.Gone = true
	case apierrors.IsTooManyRequests(err):
		e.printf("error when evicting pods/%q -n %q (will retry after 5s): %v", l.Pod.Name, l.Pod.Namespace, err)
		l.Refused = err
	case apierrors.IsInternalError(err) && apierrors.ReasonForError(err) == metav1.StatusReasonUnknown: // The pod has several budgets.
		l.Refused, l.Failed = err, fmt.Errorf("error when evicting pods/%q -n %q: %w", l.Pod.Name, l.Pod.Namespace, err)
	default:
		return fmt.Errorf("error when evicting pods/%q -n %q: %w", l.Pod.Name, l.Pod.Namespace, err)
	}
	return nil
}

// podsToEvict lists a node's pods that drain evicts; pods that keep it from draining are an error.
func (e *execution) podsToEvict(node string) ([]*eviction.Leaving, error) {
	response, err := e.client.Do(e.task, &api.Request{Verb: api.VerbList, Resource: api.Pods, FieldSelector: api.ByField("spec.nodeName", node)})
	if err != nil {
		return nil, err
	}
	var pods []*eviction.Leaving
	refused, warned := podsByReason{}, podsByReason{}
	for _, o := range response.List.Items {
		pod := o.(*corev1.Pod)
		evict, warning, problem := e.evictable(pod)
		warned.add(warning, pod)
		refused.add(problem, pod)
		if evict {
			pods = append(pods, &eviction.Leaving{Pod: pod})
		}
	}
	var problems []error
	for _, line := range refused.lines() {
		problems = append(problems, refusedPods(line))
	}
	if len(problems) == 0 && len(warned) > 0 {
		e.printf("Warning: %s", strings.Join(warned.lines(), "; "))
	}
	return pods, errors.Join(problems...)
}

// refusedPods names pods that keep a node from being drained. kubectl prints this error without a prefix.
type refusedPods string

func (r refusedPods) Error() string { return "cannot delete " + string(r) }

// podsByReason groups the names of pods by what drain says about them.
type podsByReason map[string][]string

func (p podsByReason) add(reason string, pod *corev1.Pod) {
	if reason != "" {
		p[reason] = append(p[reason], pod.Namespace+"/"+pod.Name)
	}
}

func (p podsByReason) lines() (lines []string) {
	for _, reason := range api.SortedKeys(p) {
		lines = append(lines, reason+": "+strings.Join(p[reason], ", "))
	}
	return lines
}

// evictable decides about one pod: evict it, leave it, or refuse to drain.
func (e *execution) evictable(pod *corev1.Pod) (evict bool, warning, problem string) {
	owner := api.ControllerOf(&pod.ObjectMeta)
	switch {
	case pod.Annotations[corev1.MirrorPodAnnotationKey] != "":
		return false, "", ""
	case pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed:
		return true, "", ""
	case owner != nil && owner.Kind == "DaemonSet":
		_, err := e.get(target{resource: api.DaemonSets, namespace: pod.Namespace, name: owner.Name})
		switch {
		case apierrors.IsNotFound(err) && e.options.force:
			return true, "", ""
		case apierrors.IsNotFound(err):
			return false, "", err.Error()
		case e.options.ignoreDaemonSet:
			return false, "ignoring DaemonSet-managed Pods", ""
		}
		return false, "", "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)"
	case hasEmptyDir(pod) && !e.options.deleteEmptyDir:
		return false, "", "Pods with local storage (use --delete-emptydir-data to override)"
	case owner == nil && !e.options.force:
		return false, "", "Pods that declare no controller (use --force to override)"
	case owner == nil:
		return true, "deleting Pods that declare no controller", ""
	}
	return true, "", ""
}

func hasEmptyDir(pod *corev1.Pod) bool {
	for _, v := range pod.Spec.Volumes {
		if v.EmptyDir != nil {
			return true
		}
	}
	return false
}
