package registry

import (
	"cmp"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ownGates has the first minor version in which each feature gate is on that only this package asks for (pkg/features/kube_features.go).
// A gate that is neither here nor in api.VersionedGates is off in all versions.
var ownGates = map[string]int{
	"ClusterTrustBundleProjection":            37,
	"ExcludeAdmissionWebhookVirtualResources": 37,
	"HPAGeneration":                           37,
	"ManifestBasedAdmissionControlConfig":     37,
	"PodCertificateRequest":                   37,
	"SELinuxMount":                            37,
	"VolumeLimitScaling":                      37,

	"AtomicWriteVolumeUserFields": 38,
	"DRANodeAllocatableResources": 38,
	"DRAOptionalNodeOperations":   38,
	"EmptyDirVolumeMode":          38,
	"GRPCContainerProbeTLS":       38,
	"H2CContainerProbe":           38,
}

func (c *Context) minor() int { return cmp.Or(c.Minor, api.DefaultMinor) }

// enabled reports whether a feature gate is on.
func (c *Context) enabled(gate string) bool {
	_, explicit := c.Gates[gate]
	if from, own := ownGates[gate]; own && !explicit {
		return c.minor() >= from
	}
	return api.Enabled(c.Gates, gate)
}
