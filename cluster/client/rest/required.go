package rest

import (
	"path"
	"reflect"
	"slices"
	"strings"
)

// isRequired reports whether OpenAPI lists a field of a struct as required, given the name and options of its JSON tag.
func isRequired(t reflect.Type, name, options string) bool {
	omitted := strings.Contains(options, "omitempty") || strings.Contains(options, "omitzero")
	group := path.Base(path.Dir(t.PkgPath()))
	return omitted == slices.Contains(unlikeTheirTags[group+"."+t.Name()], name)
}

// unlikeTheirTags are the fields that a comment in upstream's source makes required despite omitempty, or optional without it.
// TestOpenAPI in cluster/oracle/kubectl compares the result with upstream's document.
var unlikeTheirTags = map[string][]string{
	"admissionregistration.ValidatingAdmissionPolicyBinding":     {"spec"},
	"admissionregistration.ValidatingAdmissionPolicyBindingSpec": {"policyName", "validationActions"},
	"apiextensions.CustomResourceDefinitionStatus":               {"acceptedNames", "conditions", "storedVersions"},
	"apps.ControllerRevision":                                    {"revision"},
	"apps.DaemonSet":                                             {"spec"},
	"apps.DaemonSetCondition":                                    {"status", "type"},
	"apps.Deployment":                                            {"spec"},
	"apps.DeploymentCondition":                                   {"status", "type"},
	"apps.ReplicaSet":                                            {"spec"},
	"apps.ReplicaSetCondition":                                   {"status", "type"},
	"apps.StatefulSet":                                           {"spec"},
	"apps.StatefulSetCondition":                                  {"status", "type"},
	"apps.StatefulSetOrdinals":                                   {"start"},
	"apps.StatefulSetSpec":                                       {"serviceName"},
	"apps.StatefulSetStatus":                                     {"availableReplicas"},
	"authentication.TokenReviewSpec":                             {"token"},
	"autoscaling.HorizontalPodAutoscaler":                        {"spec"},
	"autoscaling.HorizontalPodAutoscalerStatus":                  {"currentMetrics"},
	"batch.CronJob":                                              {"spec"},
	"batch.PodFailurePolicyOnPodConditionsPattern":               {"status"},
	"core.AzureFilePersistentVolumeSource":                       {"secretNamespace"},
	"core.ContainerImage":                                        {"names"},
	"core.ContainerRestartRule":                                  {"action"},
	"core.ContainerRestartRuleOnExitCodes":                       {"operator"},
	"core.Event":                                                 {"reportingComponent", "reportingInstance"},
	"core.GRPCAction":                                            {"service"},
	"core.ImageVolumeStatus":                                     {"imageRef"},
	"core.NodeRuntimeHandler":                                    {"name"},
	"core.PodCertificateProjection":                              {"keyType", "signerName"},
	"core.ProjectedVolumeSource":                                 {"sources"},
	"core.TypedLocalObjectReference":                             {"apiGroup"},
	"core.TypedObjectReference":                                  {"apiGroup"},
	"discovery.EndpointSlice":                                    {"endpoints", "ports"},
	"events.Event":                                               {"metadata"},
	"flowcontrol.FlowSchema":                                     {"spec"},
	"flowcontrol.FlowSchemaCondition":                            {"type"},
	"flowcontrol.FlowSchemaSpec":                                 {"matchingPrecedence"},
	"flowcontrol.LimitedPriorityLevelConfiguration":              {"limitResponse", "nominalConcurrencyShares"},
	"flowcontrol.PriorityLevelConfiguration":                     {"spec"},
	"flowcontrol.PriorityLevelConfigurationCondition":            {"type"},
	"flowcontrol.QueuingConfiguration":                           {"handSize", "queueLengthLimit", "queues"},
	"flowcontrol.ResourcePolicyRule":                             {"namespaces"},
	"networking.IPAddress":                                       {"spec"},
	"networking.IPAddressSpec":                                   {"parentRef"},
	"networking.IngressClassParametersReference":                 {"scope"},
	"networking.NetworkPolicySpec":                               {"podSelector"},
	"networking.ParentReference":                                 {"name", "resource"},
	"policy.PodDisruptionBudgetStatus":                           {"currentHealthy", "desiredHealthy", "disruptionsAllowed", "expectedPods"},
	"rbac.ClusterRole":                                           {"rules"},
	"rbac.Role":                                                  {"rules"},
	"rbac.RoleRef":                                               {"apiGroup"},
	"resource.AllocatedDeviceStatus":                             {"conditions"},
	"resource.CapacityRequestPolicy":                             {"default"},
	"resource.CapacityRequestPolicyRange":                        {"min"},
	"resource.CounterSet":                                        {"counters"},
	"resource.DeviceClaim":                                       {"requests"},
	"resource.DeviceClass":                                       {"spec"},
	"resource.DeviceCounterConsumption":                          {"counters"},
	"resource.ResourceClaim":                                     {"spec"},
	"resource.ResourceClaimSpec":                                 {"devices"},
	"resource.ResourceClaimTemplate":                             {"spec"},
	"resource.ResourceClaimTemplateSpec":                         {"spec"},
	"scheduling.PriorityClass":                                   {"value"},
	"storage.CSINodeDriver":                                      {"topologyKeys"},
}
