package controllers

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// concerns reports whether an object belongs to the case. Others are equal on both sides, or change all the time.
func concerns(r *api.Resource, key string) bool {
	switch r {
	case api.Events, api.Nodes, api.Leases:
		return false
	case api.PersistentVolumes, api.VolumeAttachments:
		return true
	}
	return strings.HasPrefix(key, "default/app") || strings.HasPrefix(key, "app")
}

func (r *recorder) outcome() *outcome {
	o := &outcome{changes: r.changes, failures: r.failures, slack: r.scenario.slack}
	if slices.ContainsFunc(r.scenario.objects, func(o object) bool { return strings.Contains(o.manifest, `"storage"`) }) {
		o.slack = slowDisk
	}
	if !r.done {
		o.failures = append(o.failures, fmt.Sprintf("the case did not get past step %d", r.step))
	}
	for _, resource := range api.Resources() {
		for _, obj := range r.cluster.Store().List(resource, "", nil) {
			if concerns(resource, api.KeyOf(obj)) {
				o.objects = append(o.objects, shape(resource, obj)...)
			}
		}
	}
	if r.scenario.cloud {
		o.objects = append(o.objects, cloudShape(r.cluster)...)
	}
	slices.Sort(o.objects)
	for _, obj := range r.cluster.Store().List(api.Events, "", nil) {
		e := obj.(*corev1.Event)
		if component := e.Source.Component; strings.HasSuffix(component, "-controller") || component == "controllermanager" || component == "route_controller" || component == "horizontal-pod-autoscaler" {
			o.events = append(o.events, fmt.Sprintf("%s: %s %s %s", e.Source.Component, e.InvolvedObject.Kind, e.Type, e.Reason))
		}
	}
	slices.Sort(o.events)
	o.events = slices.Compact(o.events)
	return o
}

// What two runs of one cluster do not have in common either.
var (
	// ignored are fields that depend on the scheduler, the network or chance, and what kubelets say about containers: a pull
	// that fails is ErrImagePull at one moment and ImagePullBackOff at the next.
	ignored = map[string]bool{
		"uid": true, "resourceVersion": true, "nodeName": true, "hostIP": true, "hostIPs": true, "podIP": true, "podIPs": true,
		"containerStatuses": true, "clusterIP": true, "clusterIPs": true, "nodePort": true,
	}
	// unordered are lists of which the order is that of pods with random names.
	unordered = map[string]bool{"endpoints": true, "addresses": true, "notReadyAddresses": true}
	random    = []*regexp.Regexp{
		regexp.MustCompile(`[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z`),                         // times
		regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`), // uids
		regexp.MustCompile(`\b10\.[0-9]+\.[0-9]+\.[0-9]+\b`),                               // addresses of pods
		regexp.MustCompile(`\bdisk-[0-9a-f]{16}\b`),
		regexp.MustCompile(`\bcsi-[0-9a-f]{64}\b`), // a VolumeAttachment is called after its node
		// Names that the API server generates, also for the pods of an indexed Job.
		regexp.MustCompile(`\b(?:app-|app-[0-9]+-|app-[0-9a-z]{6,10}-|kube-api-access-)[` + letters + `]{5}\b`),
	}
)

// letters are those of generated names.
const letters = "bcdfghjklmnpqrstvwxz2456789"

// shape lists the fields of an object, one a line, without what is random.
func shape(r *api.Resource, o api.Object) []string {
	tree, err := api.ToMap(o)
	if err != nil {
		panic(err)
	}
	name := o.GetName()
	if o.GetGenerateName() != "" {
		name = o.GetGenerateName() + "*"
	}
	if r == api.ReplicaSets || r == api.EndpointSlices {
		// Whether two changes of a Deployment reach a ReplicaSet in one update or in two is a race, and so it is with pods and slices.
		delete(tree["metadata"].(map[string]any), "generation")
		if status, ok := tree["status"].(map[string]any); ok {
			delete(status, "observedGeneration")
		}
	}
	lines := fields("", tree)
	for i, line := range lines {
		line = r.Singular + "/" + name + " " + strings.ReplaceAll(line, o.GetName(), name)
		for _, r := range random {
			line = r.ReplaceAllString(line, "#")
		}
		lines[i] = line
	}
	return lines
}

// fields lists the fields below a path. An item of an unordered list is a single line.
func fields(path string, value any) []string {
	var lines []string
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if items, ok := v[key].([]any); ok && unordered[key] {
				for _, item := range items {
					lines = append(lines, fmt.Sprintf("%s.%s[]: %s", path, key, strings.Join(fields("", item), ", ")))
				}
			} else if !ignored[key] {
				lines = append(lines, fields(path+"."+key, v[key])...)
			}
		}
	case []any:
		for i, item := range v {
			lines = append(lines, fields(fmt.Sprintf("%s[%d]", path, i), item)...)
		}
	default:
		lines = append(lines, fmt.Sprintf("%s: %v", path, v))
	}
	return lines
}

// slowDisk is the 99th percentile of the time that a disk takes to be detached (package volume).
const slowDisk = 20 * time.Second

// tolerance is how far apart corresponding changes may be: requests take a while, and retries wait at random. d is the time since
// the last step.
func tolerance(d time.Duration) time.Duration { return 1500*time.Millisecond + d/10 }

// lonely describes the first of some changes without a counterpart on the other side; "" if each has one.
func lonely(changes, others []change, slack time.Duration) string {
	for _, c := range changes {
		nearest := slices.MinFunc(append([]change{{}}, others...), func(a, b change) int {
			return cmp.Compare(a.at.Sub(c.at).Abs(), b.at.Sub(c.at).Abs())
		})
		if c.at.Sub(nearest.at).Abs() > slack+tolerance(max(c.after, nearest.after)) {
			return fmt.Sprintf("a change at %v; the nearest on the other side is at %v", c, nearest)
		}
	}
	return ""
}

// differences says how the outcomes with our controllers and with upstream's differ, a line each.
func differences(ours, theirs *outcome) []string {
	if len(ours.failures)+len(theirs.failures) > 0 {
		return append(prefixed("with our controllers: ", ours.failures), prefixed("with upstream's controllers: ", theirs.failures)...)
	}
	found := append(lineDifferences(ours.objects, theirs.objects), lineDifferences(ours.events, theirs.events)...)
	if c := lonely(ours.changes, theirs.changes, ours.slack); c != "" {
		found = append(found, "only ours:     "+c)
	}
	if c := lonely(theirs.changes, ours.changes, ours.slack); c != "" {
		found = append(found, "only upstream: "+c)
	}
	return found
}

// lineDifferences lists lines that one side has more often than the other. Both are sorted.
func lineDifferences(ours, theirs []string) []string {
	var found []string
	for len(ours) > 0 || len(theirs) > 0 {
		order := 0
		switch {
		case len(ours) == 0:
			order = 1
		case len(theirs) == 0:
			order = -1
		default:
			order = cmp.Compare(ours[0], theirs[0])
		}
		if order < 0 {
			found = append(found, "only ours:     "+ours[0])
		}
		if order > 0 {
			found = append(found, "only upstream: "+theirs[0])
		}
		if order <= 0 {
			ours = ours[1:]
		}
		if order >= 0 {
			theirs = theirs[1:]
		}
	}
	return found
}

func prefixed(prefix string, lines []string) []string {
	var all []string
	for _, line := range lines {
		all = append(all, prefix+line)
	}
	return all
}
