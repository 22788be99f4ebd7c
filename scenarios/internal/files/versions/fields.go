package versions

import "reflect"

// newerFields has the fields that k8s.io/api v0.37 adds to the types of v0.36, by the name of the type.
var newerFields = map[string][]string{
	"CSINode":                            {"status"},
	"ClusterTrustBundleProjection":       {"user"},
	"ConfigMapVolumeSource":              {"defaultUser"},
	"Device":                             {"nodeAllocatableResources"},
	"DeviceCounterConsumption":           {"compatibilityGroups"},
	"DeviceRequestAllocationResult":      {"skipNodeOperations"},
	"DeviceSubRequest":                   {"derivedAttributes"},
	"DownwardAPIVolumeFile":              {"user"},
	"DownwardAPIVolumeSource":            {"defaultUser"},
	"EmptyDirVolumeSource":               {"mode"},
	"ExactDeviceRequest":                 {"derivedAttributes"},
	"GRPCAction":                         {"mode"},
	"HTTPGetAction":                      {"protocol"},
	"HorizontalPodAutoscalerCondition":   {"observedGeneration"},
	"JobSpec":                            {"scheduling"},
	"KeyToPath":                          {"user"},
	"NodeAllocatableResourceClaimStatus": {"mapping", "overhead"},
	"NodeSpec":                           {"podPreemptionPolicy"},
	"NodeSystemInfo":                     {"runningInUserNamespace"},
	"PersistentVolumeClaimStatus":        {"healthStatus"},
	"PodCertificateProjection":           {"user"},
	"PodSpec":                            {"evictionResponders"},
	"PodStatus":                          {"volumeHealth"},
	"ProjectedVolumeSource":              {"defaultUser"},
	"ResourceSliceSpec":                  {"partitionTypeAttribute", "skipNodeOperations"},
	"SecretVolumeSource":                 {"defaultUser"},
	"ServiceAccountTokenProjection":      {"user"},
	"VolumeMount":                        {"bindMountOptions"},
}

// DropNewerFields removes the fields of later versions than Default from the document of an object of type t, and returns their paths.
func DropNewerFields(t reflect.Type, document map[string]any) (dropped []string) {
	if t = element(t); t.Kind() != reflect.Struct {
		return nil
	}
	for _, name := range newerFields[t.Name()] {
		if _, has := document[name]; has {
			delete(document, name)
			dropped = append(dropped, name)
		}
	}
	for f := range t.Fields() {
		name := jsonName(f)
		if name == "" && f.Anonymous {
			dropped = append(dropped, DropNewerFields(f.Type, document)...)
		}
		children := objects(document[name])
		if one, ok := document[name].(map[string]any); ok {
			children = append(children, one)
		}
		for _, c := range children {
			for _, path := range DropNewerFields(f.Type, c) {
				dropped = append(dropped, name+"."+path)
			}
		}
	}
	return dropped
}
