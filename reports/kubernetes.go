package reports

// KubernetesSetting is the name of the version of Kubernetes in --set and --vary.
const KubernetesSetting = "kubernetes-version"

// Codes of the notes of a run with another version of Kubernetes than the default.
const (
	// CodeKubernetesVersion has the simulated version as its subject.
	CodeKubernetesVersion Code = "kubernetes-version"
	// CodeGateDiffers is about a simulated feature gate that the input uses, and whose default differs in that version.
	CodeGateDiffers Code = "gate-differs"
)
