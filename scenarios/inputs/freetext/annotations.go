package freetext

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

const nginxPrefix = "nginx.ingress.kubernetes.io/"

// restartAnnotation exists only to start a roll-out.
const restartAnnotation = "kubectl.kubernetes.io/restartedAt"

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
	{"fauxkube.dev/", "drill-path", regexp.MustCompile(`^(none|/[\w./-]*)$`).MatchString},
	{"helm.sh/", "resource-policy", oneOf("keep")},
	{"meta.helm.sh/", "release-name release-namespace", isNames},
	{"karpenter.sh/", "do-not-disrupt", isAmount},
	{"kubernetes.io/", "config.hash config.mirror config.source ingress.class service-account.name service-account.uid", isNames},
	{"konghq.com/", "retries", isAmount},
	{"kwok.x-k8s.io/", "node", oneOf("fake")},
	{nginxPrefix, "canary force-ssl-redirect ssl-redirect ssl-passthrough use-regex", oneOf("0", "1", "t", "f")},
	{nginxPrefix, "canary-weight canary-weight-total proxy-next-upstream-tries proxy-read-timeout proxy-connect-timeout", isAmount},
	{nginxPrefix, "proxy-next-upstream", oneOf("off", "error timeout")},
	{nginxPrefix, "backend-protocol", oneOf("HTTP", "HTTPS", "GRPC", "GRPCS")},
	{nginxPrefix, "auth-secret", isNames},
	{"route.openshift.io/", "termination", oneOf("edge", "reencrypt", "passthrough")},
	{"pv.kubernetes.io/", "bind-completed bound-by-controller", oneOf("yes")},
	{"pv.kubernetes.io/", "provisioned-by migrated-to", isNames},
	{"service.beta.kubernetes.io/", "load-balancer-source-ranges", isAddresses},
	{"service.kubernetes.io/", "topology-mode topology-aware-hints", oneOf("auto", "disabled")},
	{"storage.alpha.kubernetes.io/", "migrated-plugins", isNames},
	{"volume.alpha.kubernetes.io/", "pre-resize-capacity", isAmount},
	{"volume.beta.kubernetes.io/", "storage-class storage-provisioner", isNames},
	{"volume.kubernetes.io/", "selected-node storage-provisioner", isNames},
}

// keptForm returns the form of an entry of keptAnnotations, or nil.
func keptForm(key string) func(string) bool {
	for _, kept := range keptAnnotations {
		if name, ok := strings.CutPrefix(key, kept.prefix); ok && slices.Contains(strings.Fields(kept.names), name) {
			return kept.form
		}
	}
	return nil
}

func isKeptAnnotation(key, value string) bool {
	form := keptForm(key)
	return form != nil && form(value) || oneOf("true", "false")(value)
}

// IsEditRead reports whether the simulation may notice that an annotation gets another value. "" stands for an absent annotation.
// keptAnnotations lacks those that only have to exist, so adding or removing any standard annotation counts.
func IsEditRead(key, old, present string) bool {
	isSwitch := oneOf("true", "false")
	return keptForm(key) != nil || isSwitch(old) || isSwitch(present) || isStandardAnnotation(key) && (old == "" || present == "")
}

// isStandardAnnotation reports whether Kubernetes or a common tool defines a key. Others, such as checksum/config, often exist to start roll-outs.
func isStandardAnnotation(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return key != restartAnnotation && slices.ContainsFunc([]string{
		"kubernetes.io", "k8s.io", "x-k8s.io", "karpenter.sh", "keda.sh", "fauxkube.dev", "helm.sh", "prometheus.io", "cert-manager.io", "argocd.argoproj.io",
	}, func(known string) bool { return strings.HasSuffix("."+domain, "."+known) })
}

// matchConditions returns the expressions of all webhooks, with one sort of quotes.
func matchConditions(objects []api.Object) string {
	var all []string
	for _, o := range objects {
		for _, h := range webhook.In(o) {
			for _, c := range h.MatchConditions {
				all = append(all, strings.ReplaceAll(c.Expression, `"`, "'"))
			}
		}
	}
	return strings.Join(all, "\n")
}

func (s *scrubber) annotation(key, value string, within family) string {
	isMatched := strings.Contains(s.conditions, key)
	switch {
	case isKeptAnnotation(key, value), isMatched && strings.Contains(s.conditions, "'"+value+"'"): // The file has that text anyway.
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
			return "localhost/" + s.hashTextAs("HASH", file)
		}
		if oneOf("runtime/default", "docker/default", "unconfined")(value) {
			return value
		}
	case strings.HasPrefix(key, nginxPrefix) && strings.Contains(value, "$"): // A value with a variable is reported as not simulated.
		return "$" + s.hash(value)
	case within == claimTemplate, isStandardAnnotation(key) && keptForm(key) == nil && !isMatched: // A claim template is immutable.
		return s.hashTextAs("HASH", value)
	}
	return s.hash(value)
}

// maxAnnotationBytes leaves room below the 256 KiB that an API server allows for all annotations. A hash may be longer than its value.
const maxAnnotationBytes = 200 << 10

func (s *scrubber) lastApplied(value string) string {
	var fields map[string]any
	if s.mask != nil || kjson.UnmarshalCaseSensitivePreserveInts([]byte(value), &fields) != nil || fields == nil {
		return s.hash(value)
	}
	if data, err := json.Marshal(s.object(fields)); err == nil && len(data) <= max(len(value), maxAnnotationBytes) {
		return string(data) + "\n"
	}
	return "{}\n"
}
