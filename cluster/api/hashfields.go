package api

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// The hash of a pod template covers the names of all fields of the Go types, also of those that are not set. So each version of Kubernetes
// that adds a field gives other names to ReplicaSets and pods. Our types are those of v1.37. These replacers turn the dump of a template
// into that of another version.
var (
	asInV136 = strings.NewReplacer(
		" BindMountOptions:([]string)<nil>", "",
		" DefaultUser:(*int64)<nil>", "",
		" EvictionResponders:([]v1.EvictionResponder)<nil>", "",
		" Mode:(*int32)<nil>} GCEPersistentDisk:", "} GCEPersistentDisk:", // Of emptyDir. Other types have a Mode in v1.36 too.
		" Mode:(*v1.GRPCProbeMode)<nil>", "",
		" Protocol:(*v1.HTTPProtocol)<nil>", "",
		" User:(*int64)<nil>", "",
	)
	asInV138 = strings.NewReplacer(
		" EvictionResponders:([]v1.EvictionResponder)<nil>",
		" EvictionResponders:([]v1.EvictionResponder)<nil> PodNetwork:(*v1.PodNetwork)<nil>",
		"} AppArmorProfile:", " OCI:(*v1.SecurityProfileOCI)<nil>} AppArmorProfile:", // The end of a seccomp profile.
		"} Stdin:", " CgroupOptions:(*v1.CgroupOptions)<nil>} HostCgroupNamespace:(*bool)<nil> Stdin:", // The end of a security context.
		" Stdin:", " HostCgroupNamespace:(*bool)<nil> Stdin:",
	)
)

// dumpedQuantity matches the value, the scale, the cached text and the format of a Quantity.
var dumpedQuantity = regexp.MustCompile(
	`value:\(int64\)(\S+) scale:\(resource.Scale\)(\S+)} \S+ (s:\(string\)\S*) Format:\(resource.Format\)(\w+)`)

// quantityInV138 rewrites a match of dumpedQuantity. In v1.38, a parsed Quantity always has its text, with a number for the format.
func quantityInV138(dump string) string {
	parts := dumpedQuantity.FindStringSubmatch(dump)
	value, _ := strconv.ParseInt(parts[1], 10, 64)
	scale, _ := strconv.ParseInt(parts[2], 10, 32)
	q := resource.NewScaledQuantity(value, resource.Scale(scale))
	q.Format = resource.Format(parts[4])
	code := 1 + slices.Index([]resource.Format{resource.DecimalExponent, resource.BinarySI, resource.DecimalSI}, q.Format)
	cached := fmt.Sprintf("s:(resource.cachedString){str:(string)%s format:(resource.formatCode)%d}", q, code)
	return strings.Replace(dump, parts[3], cached, 1)
}

// withFieldsOf returns the dump of a pod template as the types of a minor version give it. Versions before v1.36 get that of v1.36.
func withFieldsOf(minor int, dump string) string {
	switch {
	case minor >= 38:
		return dumpedQuantity.ReplaceAllStringFunc(asInV138.Replace(dump), quantityInV138)
	case minor != 0 && minor <= 36:
		return asInV136.Replace(dump)
	}
	return dump
}
