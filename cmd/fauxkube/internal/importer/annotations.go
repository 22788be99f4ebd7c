package importer

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kjson "sigs.k8s.io/json"
)

const nginxPrefix = "nginx.ingress.kubernetes.io/"

// keptAnnotations are those whose values the simulation reads. A value of another form is hashed. Annotations that only have to exist,
// or that are true or false, need no entry.
var keptAnnotations = []struct {
	prefix, names string
	form          func(string) bool
}{
	{"", "deprecated.daemonset.template.generation", isAmount},
	{"alibabacloud.com/", "gpu-count gpu-milli gpu-index gpu-card-model", isNames},
	{"alpha.kubernetes.io/", "provided-node-ip", isAddresses},
	{"batch.kubernetes.io/", "job-completion-index job-index-failure-count job-index-ignored-failure-count", isAmount},
	{"batch.kubernetes.io/", "cronjob-scheduled-timestamp", isTime},
	{"cert-manager.io/", "issuer cluster-issuer", isNames},
	{"cluster-autoscaler.kubernetes.io/", "safe-to-evict", oneOf("on-completion")},
	{"cluster-autoscaler.kubernetes.io/", "safe-to-evict-local-volumes", isNames},
	{"cluster-autoscaler.kubernetes.io/", "pod-scale-up-delay", isAmount},
	{"controller.kubernetes.io/", "pod-deletion-cost", isAmount},
	{"deployment.kubernetes.io/", "revision desired-replicas max-replicas", isAmount},
	{"deployment.kubernetes.io/", "revision-history", isNames},
	{"endpoints.kubernetes.io/", "last-change-trigger-time", isTime},
	{"fauxkube.dev/", "provisioning-time", isAmount},
	{"karpenter.sh/", "do-not-disrupt", isAmount},
	{"kubernetes.io/", "config.hash config.mirror config.source ingress.class service-account.name service-account.uid", isNames},
	{"kwok.x-k8s.io/", "node", oneOf("fake")},
	{nginxPrefix, "canary force-ssl-redirect ssl-redirect ssl-passthrough use-regex", oneOf("0", "1", "t", "f")},
	{nginxPrefix, "canary-weight canary-weight-total proxy-next-upstream-tries proxy-read-timeout proxy-connect-timeout", isAmount},
	{nginxPrefix, "proxy-next-upstream", oneOf("off", "error timeout")},
	{nginxPrefix, "backend-protocol", oneOf("HTTP", "HTTPS", "GRPC", "GRPCS")},
	{nginxPrefix, "auth-secret", isNames},
	{"pv.kubernetes.io/", "bind-completed bound-by-controller", oneOf("yes")},
	{"pv.kubernetes.io/", "provisioned-by migrated-to", isNames},
	{"service.beta.kubernetes.io/", "load-balancer-source-ranges", isAddresses},
	{"service.kubernetes.io/", "topology-mode topology-aware-hints", oneOf("auto", "disabled")},
	{"storage.alpha.kubernetes.io/", "migrated-plugins", isNames},
	{"volume.alpha.kubernetes.io/", "pre-resize-capacity", isAmount},
	{"volume.beta.kubernetes.io/", "storage-class storage-provisioner", isNames},
	{"volume.kubernetes.io/", "selected-node storage-provisioner", isNames},
}

func isKeptAnnotation(key, value string) bool {
	for _, kept := range keptAnnotations {
		if name, ok := strings.CutPrefix(key, kept.prefix); ok && slices.Contains(strings.Fields(kept.names), name) && kept.form(value) {
			return true
		}
	}
	return oneOf("true", "false")(value)
}

func (s *scrubber) annotation(key, value string) string {
	switch {
	case isKeptAnnotation(key, value):
		return s.name(value)
	case key == corev1.LastAppliedConfigAnnotation:
		return s.lastApplied(value)
	case key == corev1.TolerationsAnnotationKey, key == corev1.TaintsAnnotationKey, key == corev1.PreferAvoidPodsAnnotationKey:
		return "" // They have no effect, but validation requires JSON unless they are empty.
	case key == "api-approved.kubernetes.io": // Validation requires a URL.
		return s.hashAs(hashedURL, value)
	case key == corev1.SeccompPodAnnotationKey, strings.HasPrefix(key, corev1.SeccompContainerAnnotationKeyPrefix),
		strings.HasPrefix(key, corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix):
		if file, ok := strings.CutPrefix(value, "localhost/"); ok { // It must equal the field localhostProfile.
			return "localhost/" + s.hash(file)
		}
		if oneOf("runtime/default", "docker/default", "unconfined")(value) {
			return value
		}
	case strings.HasPrefix(key, nginxPrefix) && strings.Contains(value, "$"): // A value with a variable is reported as not simulated.
		return "$" + s.hash(value)
	}
	return s.hash(value)
}

// maxAnnotationBytes leaves room below the 256 KiB that an API server allows for all annotations. A hash may be longer than its value.
const maxAnnotationBytes = 200 << 10

func (s *scrubber) lastApplied(value string) string {
	var fields map[string]any
	if kjson.UnmarshalCaseSensitivePreserveInts([]byte(value), &fields) != nil || fields == nil {
		return s.hash(value)
	}
	if data, err := json.Marshal(s.object(fields)); err == nil && len(data) <= max(len(value), maxAnnotationBytes) {
		return string(data) + "\n"
	}
	return "{}\n"
}
