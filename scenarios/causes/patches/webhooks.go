package patches

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// ExemptOwnPods adds a match condition with which the named webhook skips pods that have the namespace and the labels of its server. An
// objectSelector would let pods of any namespace opt out, and a namespaceSelector would exempt all other objects next to the server.
func ExemptOwnPods(configuration api.Object, name string, server *corev1.Pod) []Patch {
	const condition = "not-its-own-pods"
	tests := []string{"request.kind.kind == 'Pod'", "request.operation == 'CREATE'", "request.namespace == '" + server.Namespace + "'", "has(object.metadata.labels)"}
	own := lastingLabels(server)
	for _, key := range api.SortedKeys(own) {
		tests = append(tests, fmt.Sprintf("'%s' in object.metadata.labels && object.metadata.labels['%[1]s'] == '%s'", key, own[key]))
	}
	var hooks []fields
	for _, h := range webhook.In(configuration) {
		hook := fields{"name": h.Name}
		if h.Name == name && !slices.ContainsFunc(h.MatchConditions, func(c admissionv1.MatchCondition) bool { return c.Name == condition }) {
			hook["matchConditions"] = api.Append(h.MatchConditions, admissionv1.MatchCondition{Name: condition, Expression: "!(" + strings.Join(tests, " && ") + ")"})
		}
		hooks = append(hooks, hook)
	}
	if len(own) == 0 || len(hooks) == 0 {
		return nil
	}
	return Patch{
		Field: "webhooks", Text: fmt.Sprintf("add a match condition that exempts new pods with %s in the namespace %s", own, server.Namespace), action: exempts,
		Caveat: "whoever can create pods with these labels in that namespace bypasses the webhook",
	}.of(configuration, fields{"webhooks": hooks})
}

// lastingLabels returns the labels of a pod that its siblings and their later versions are likely to have too.
func lastingLabels(pod *corev1.Pod) labels.Set {
	lasting := maps.Clone(pod.Labels)
	maps.DeleteFunc(lasting, func(key, _ string) bool { return varyingLabel.MatchString(key) })
	usual := maps.Clone(lasting) // Others may be added only after the pod's creation.
	maps.DeleteFunc(usual, func(key, _ string) bool { return !namingLabel.MatchString(key) })
	if len(usual) > 0 {
		return usual
	}
	return lasting
}

var (
	varyingLabel = regexp.MustCompile(`(hash|generation|revision|version|chart|pod-name|pod-index)$|^topology\.`)
	namingLabel  = regexp.MustCompile(`^(app\.kubernetes\.io/)?(app|k8s-app|name|instance|component|control-plane)$`)
)
