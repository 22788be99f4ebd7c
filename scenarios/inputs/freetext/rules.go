package freetext

import (
	_ "embed"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api/timezones"
)

//go:embed kept.txt
var keptList string

// keptFields has entries such as Container.image.
var keptFields = sync.OnceValue(func() map[string]bool {
	kept := map[string]bool{}
	for line := range strings.Lines(keptList) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			for _, name := range words[1:] {
				kept[words[0]+"."+name] = true
			}
		}
	}
	return kept
})

// isKept reports whether a string is on the allow-list. Anonymizing still replaces its words.
func isKept(text string, at place) bool {
	switch at.t {
	case nil:
		return at.within == karpenterKind && isKarpenterSetting(at.path)
	case reflect.TypeFor[metav1.Time](), reflect.TypeFor[metav1.MicroTime]():
		return isTime(text)
	case reflect.TypeFor[intstr.IntOrString](): // A percentage, or the name of a port.
		return true
	case reflect.TypeFor[corev1.UniqueVolumeName](), reflect.TypeFor[corev1.ResourceID](): // Drivers choose them.
		return false
	case reflect.TypeFor[string]():
		return isKeptString(text, at)
	}
	return at.t.Kind() == reflect.String // An enumeration, a UID or the name of a resource.
}

func isKeptString(text string, at place) bool {
	switch at.field {
	case "PodDNSConfigOption.value":
		return isAmount(text)
	case "MatchCondition.expression":
		return at.within == webhookConfiguration // A twin has no admission policies.
	}
	return keptFields()[at.field] || strings.HasSuffix(at.field, ".reason") && isReason(text)
}

// isValue reports whether a field configures a program, or may have a text in a manifest that the simulation reads. See ValueHashPrefix.
func isValue(at place) bool {
	switch at.field {
	case "EnvVar.value", "HTTPHeader.value", "ExecAction.command", "Container.command", "Container.args", "EphemeralContainerCommon.command",
		"EphemeralContainerCommon.args", "ConfigMap.data", "Secret.stringData", "WebhookClientConfig.url", "GitRepoVolumeSource.repository",
		"FlexVolumeSource.options", "CSIVolumeSource.volumeAttributes", "PodCertificateProjection.userAnnotations", "PodDNSConfigOption.value":
		return true
	}
	return at.t == nil && at.within != karpenterKind || strings.HasSuffix(strings.ToLower(at.field), "expression")
}

// karpenterSettings are the parts of NodePools and node classes with strings that the simulated Karpenter reads.
var karpenterSettings = []string{
	"disruption", "template.spec.requirements", "template.spec.taints", "template.spec.startupTaints", "template.spec.nodeClassRef",
	"template.spec.expireAfter", "template.spec.terminationGracePeriod",
	"kubelet.kubeReserved", "kubelet.systemReserved", "kubelet.evictionHard", "kubelet.evictionSoft", "kubelet.evictionSoftGracePeriod",
	"amiFamily", "amiSelectorTerms.alias", "blockDeviceMappings.deviceName", "blockDeviceMappings.ebs.volumeSize", "instanceStorePolicy",
	"ephemeralStorage.size",
}

func isKarpenterSetting(path string) bool {
	return slices.ContainsFunc(karpenterSettings, func(setting string) bool { return strings.HasPrefix(path+".", ".spec."+setting+".") })
}

const hashedURL = "https://HASH.invalid"

// hashForm returns a text that validation accepts in place of a value. HASH stands for the hash.
func hashForm(text string, at place) string {
	switch at.field {
	case "WebhookClientConfig.url":
		return hashedURL
	case "HTTPGetAction.path", "NFSVolumeSource.path":
		return "/HASH"
	case "NodeSpec.providerID": // Prices depend on the cloud.
		if cloud, _, _ := strings.Cut(text, ":"); oneOf("aws", "azure", "gce", "kwok")(cloud) {
			return cloud + "://HASH"
		}
	case "AzureDiskVolumeSource.diskURI":
		if strings.HasPrefix(text, "https://") {
			return hashedURL
		}
		return "/subscriptions/HASH"
	case "ISCSIVolumeSource.iqn", "ISCSIVolumeSource.initiatorName", "ISCSIPersistentVolumeSource.iqn", "ISCSIPersistentVolumeSource.initiatorName":
		return "iqn.2000-01.invalid:HASH"
	case "Condition.reason":
		return "Hashed"
	case "Secret.data":
		if at.key == corev1.DockerConfigJsonKey || at.key == corev1.DockerConfigKey {
			return `{"redacted":"HASH"}`
		}
	case "QuobyteVolumeSource.registry":
		return "HASH:1"
	case "DeviceAttribute.version", "DeviceAttribute.versions":
		return "0.0.0-HASH"
	case "MatchCondition.expression", "Validation.expression", "CELDeviceSelector.expression":
		return "'HASH' != ''"
	case "Validation.messageExpression", "Variable.expression", "AuditAnnotation.valueExpression":
		return "'HASH'"
	case "ApplyConfiguration.expression":
		return "Object{} // HASH"
	case "JSONPatch.expression":
		return "[JSONPatch{op: 'test', path: '/HASH'}]"
	}
	return "HASH"
}

// isFormula reports whether a key holds a text with blanks that the simulation parses.
func isFormula(key string) bool {
	return key == "schedule" || key == "expression"
}

// The forms of values. An amount is a number, a quantity or a duration.
var (
	isAmount    = matches(`[-+]?\d{1,15}(\.\d{1,9})?[A-Za-z]{0,2}|([\d.]{1,9}[hms]{1,2}){2,4}`)
	isNames     = matches(`[\w./-]+( ?[,|] ?[\w./-]+)*,?`)
	isAddresses = matches(`\s*([\da-fA-F]{0,4}([.:/][\da-fA-F]{0,4})+[\s,]*)*`)
	isReason    = matches(`[A-Z][A-Za-z]*|OutOf[\w./-]+`)
)

func matches(pattern string) func(string) bool {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:` + pattern + `)$`) })
	return func(text string) bool { return compiled().MatchString(text) }
}

func oneOf(words ...string) func(string) bool {
	return func(text string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, text) })
	}
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

func isQuantity(text string) bool {
	_, err := apiresource.ParseQuantity(text)
	return err == nil
}

func isTime(text string) bool {
	if len(text) < len("2006-01-02T15:04:05Z") || text[4] != '-' {
		return false
	}
	_, err := time.Parse(time.RFC3339, text)
	return err == nil
}

func isTimeZone(text string) bool {
	_, err := timezones.Load(text)
	return err == nil
}

// IsKeyword reports whether a text is a default or a switch of Kubernetes. No hash with TextHashPrefix stands for one.
func IsKeyword(text string) bool {
	return slices.Contains([]string{
		"", "true", "false", "/", corev1.TerminationMessagePathDefault, "ext3", "ext4", "xfs", "runtime/default", "docker/default", "unconfined",
	}, strings.ToLower(text))
}
