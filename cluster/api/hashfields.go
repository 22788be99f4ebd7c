package api

import "strings"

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
		" EvictionResponders:([]v1.EvictionResponder)<nil>", " EvictionResponders:([]v1.EvictionResponder)<nil> PodNetwork:(*v1.PodNetwork)<nil>",
		"} AppArmorProfile:", " OCI:(*v1.SecurityProfileOCI)<nil>} AppArmorProfile:", // The end of a seccomp profile.
		"} Stdin:", " CgroupOptions:(*v1.CgroupOptions)<nil>} HostCgroupNamespace:(*bool)<nil> Stdin:", // The end of a security context.
		" Stdin:", " HostCgroupNamespace:(*bool)<nil> Stdin:",
	)
)

// withFieldsOf returns the dump of a pod template as the types of a minor version give it. Versions before v1.36 get that of v1.36.
func withFieldsOf(minor int, dump string) string {
	switch {
	case minor >= 38:
		return asInV138.Replace(dump)
	case minor != 0 && minor <= 36:
		return asInV136.Replace(dump)
	}
	return dump
}
