package explain

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// This file reads why Kubernetes refuses pods. The API has no fields for that, only the messages of kube-scheduler and kube-apiserver.

// exceeded is how the API server refuses a pod for which a quota has no room.
var exceeded = regexp.MustCompile(`exceeded quota: ([^,]+),`)

// noAccount is how it refuses a pod whose ServiceAccount does not exist.
var noAccount = regexp.MustCompile(`serviceaccount "([^"]+)" not found`)

// failedCreations returns the messages of the events about pods that controllers could not create.
func failedCreations(store *cluster.Store) map[types.UID][]string {
	all := map[types.UID][]string{}
	for _, event := range store.List(api.Events, "", nil) {
		if e := event.(*corev1.Event); e.Reason == "FailedCreate" {
			all[e.InvolvedObject.UID] = append(all[e.InvolvedObject.UID], e.Message)
		}
	}
	return all
}

// refusedFor returns the name that a pattern finds in the refusals of a workload's pods, or "". events has its failed creations.
func refusedFor(pattern *regexp.Regexp, o api.Object, events []string) string {
	var refusals []string
	switch o := o.(type) {
	case *appsv1.ReplicaSet:
		for _, c := range o.Status.Conditions {
			refusals = append(refusals, c.Message)
		}
	case *appsv1.Deployment:
		for _, c := range o.Status.Conditions {
			refusals = append(refusals, c.Message)
		}
	default: // Other workloads have no condition for it.
		refusals = events
	}
	if name := pattern.FindStringSubmatch(strings.Join(refusals, "\n")); name != nil {
		return name[1]
	}
	return ""
}

// schedulersReasons returns the reasons in the first sentence of the scheduler's message, sorted and without the numbers of nodes.
func schedulersReasons(sentence string) string {
	if _, list, found := strings.Cut(sentence, " are available: "); found {
		sentence = list
	}
	reasons := strings.Split(sentence, ", ")
	for i, reason := range reasons {
		reasons[i] = strings.TrimLeft(reason, "0123456789 ")
	}
	slices.Sort(reasons)
	return strings.Join(reasons, ", ")
}

// RequestsField is the field of the cause of pods that find no room.
const RequestsField = "containers[0].resources.requests"

// fields are parts of the messages of the scheduler, with the field of the pods' spec that leads to them.
var fields = []struct{ text, field string }{
	{"anti-affinity rules", "affinity"},
	{"pod affinity rules", "affinity"},
	{"topology spread constraints", "topologySpreadConstraints"},
	{"Insufficient", RequestsField},
	{"free ports", "containers[0].ports"},
	{"volume", "volumes"},
	{"PersistentVolume", "volumes"},
}

// counted is a part of the scheduler's message: "2 node(s) didn't match pod anti-affinity rules".
var counted = regexp.MustCompile(`(?:(\d+) )?([^,\d]+)`)

// fieldBehind is the field of the pods' spec that rules out most nodes, or "" if the reason names none.
func fieldBehind(reason string) (field string) {
	most := 0
	for _, part := range counted.FindAllStringSubmatch(reason, -1) {
		nodes, _ := strconv.Atoi(part[1]) // Reasons of others than the scheduler count nothing.
		for _, c := range fields {
			if strings.Contains(part[2], c.text) && max(nodes, 1) > most {
				most, field = max(nodes, 1), c.field
			}
		}
	}
	return field
}
