package diff

import (
	"cmp"
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/api/resource"
)

// The simulation applies some fields, but cannot show whether the user's programs and clients work with their new values.

// untestedField says which changes of some fields may do harm that no run shows.
type untestedField struct {
	// path matches the path of a Field.
	path    *regexp.Regexp
	mayHarm func(old, present string) bool
}

var untestedFields = []untestedField{
	{regexp.MustCompile(`\.resources\.limits\.(cpu|memory|ephemeral-storage)$|\.emptyDir\.sizeLimit$`), isNewOrLower},
	{regexp.MustCompile(`\.(liveness|startup)Probe\.initialDelaySeconds$`), isGoneOrLower},
	{regexp.MustCompile(`Probe\.(periodSeconds|timeoutSeconds|failureThreshold)$`), isNotHigher},
	{regexp.MustCompile(`\.livenessProbe\.(tcpSocket|grpc)\.port$`), isNew},
	{regexp.MustCompile(`\.httpGet\.(scheme|host)$|\.(dnsPolicy|hostNetwork|enableServiceLinks)$`), always},
	{regexp.MustCompile(`\.(hostPath|nfs)\.(path|server)$|\.volumeMounts\[.*\]\.subPath(Expr)?$`), always},
	{regexp.MustCompile(`\.volumeMounts\[.*\]\.mountPath$`), always},
	{regexp.MustCompile(`^spec\.(ingressClassName|loadBalancerIP|tls\[.*\]\.secretName)$`), wasSet},
	{regexp.MustCompile(`^spec\.type$`), func(old, _ string) bool { return old == "LoadBalancer" || old == "NodePort" }},
}

// isUntested reports whether the change of a field may do such harm.
func isUntested(f Field) bool {
	for _, u := range untestedFields {
		if u.path.MatchString(f.Path) {
			return u.mayHarm(f.Old, f.New)
		}
	}
	return foreignKeyOf(f) != ""
}

var (
	// keyOfPods matches the labels and annotations of pods that belong to some product, and labels that ask for sidecars.
	keyOfPods = regexp.MustCompile(`template\.metadata\.\w+\[([\w-]+\.[\w.-]+/[\w.-]+)\]$|metadata\.labels[.\[]([\w./-]*inject[\w-]*)\]?$`)
	isOwnKey  = regexp.MustCompile(`^((app|kubectl)\.kubernetes\.io|helm\.sh)/`).MatchString
)

// foreignKeyOf returns the key of a label or annotation that a webhook or controller outside of Kubernetes may act on, or "".
func foreignKeyOf(f Field) string {
	match := keyOfPods.FindStringSubmatch(f.Path)
	if match == nil || isOwnKey(match[1]) {
		return ""
	}
	return match[1] + match[2]
}

func always(_, _ string) bool   { return true }
func wasSet(old, _ string) bool { return old != "" }

func isNew(old, _ string) bool { return old == "" }

func isNotHigher(old, present string) bool   { return !isLower(present, old) }
func isNewOrLower(old, present string) bool  { return old == "" || isLower(old, present) }
func isGoneOrLower(old, present string) bool { return present == "" || isLower(old, present) }

func isLower(old, present string) bool {
	before, oldErr := resource.ParseQuantity(old)
	after, presentErr := resource.ParseQuantity(present)
	return oldErr == nil && presentErr == nil && after.Cmp(before) < 0
}

var lastKeys = regexp.MustCompile(`((limits|\w+Probe|hostPath|nfs|tcpSocket|grpc)\.)?[\w-]+$`)

// nameOfUntested returns a short name such as "limits.memory", with the new value. It returns "" for other fields.
func nameOfUntested(f Field) string {
	if !isUntested(f) {
		return ""
	}
	name := cmp.Or(foreignKeyOf(f), lastKeys.FindString(f.Path))
	if f.New == "" {
		return name + " " + f.Old + " is removed"
	}
	return fmt.Sprintf("%s: %s", name, f.New)
}
