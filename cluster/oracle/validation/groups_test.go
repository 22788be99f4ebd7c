package validation

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apiextensionsinstall "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/install"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresourcedefinition"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	_ "k8s.io/kubernetes/pkg/apis/discovery/install"
	_ "k8s.io/kubernetes/pkg/apis/events/install"
	_ "k8s.io/kubernetes/pkg/apis/networking/install"
	_ "k8s.io/kubernetes/pkg/apis/node/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	_ "k8s.io/kubernetes/pkg/apis/resource/install"
	_ "k8s.io/kubernetes/pkg/apis/scheduling/install"
	_ "k8s.io/kubernetes/pkg/apis/storage/install"
	"k8s.io/kubernetes/pkg/registry/apps/controllerrevision"
	"k8s.io/kubernetes/pkg/registry/apps/daemonset"
	"k8s.io/kubernetes/pkg/registry/apps/deployment"
	"k8s.io/kubernetes/pkg/registry/apps/replicaset"
	"k8s.io/kubernetes/pkg/registry/apps/statefulset"
	"k8s.io/kubernetes/pkg/registry/autoscaling/horizontalpodautoscaler"
	"k8s.io/kubernetes/pkg/registry/batch/cronjob"
	"k8s.io/kubernetes/pkg/registry/batch/job"
	"k8s.io/kubernetes/pkg/registry/certificates/certificates"
	"k8s.io/kubernetes/pkg/registry/coordination/lease"
	"k8s.io/kubernetes/pkg/registry/core/event"
	"k8s.io/kubernetes/pkg/registry/discovery/endpointslice"
	"k8s.io/kubernetes/pkg/registry/networking/ingress"
	"k8s.io/kubernetes/pkg/registry/networking/ingressclass"
	"k8s.io/kubernetes/pkg/registry/networking/networkpolicy"
	"k8s.io/kubernetes/pkg/registry/node/runtimeclass"
	"k8s.io/kubernetes/pkg/registry/policy/poddisruptionbudget"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	"k8s.io/kubernetes/pkg/registry/resource/deviceclass"
	"k8s.io/kubernetes/pkg/registry/resource/resourceclaim"
	"k8s.io/kubernetes/pkg/registry/resource/resourceclaimtemplate"
	"k8s.io/kubernetes/pkg/registry/resource/resourceslice"
	"k8s.io/kubernetes/pkg/registry/scheduling/priorityclass"
	"k8s.io/kubernetes/pkg/registry/storage/csidriver"
	"k8s.io/kubernetes/pkg/registry/storage/csinode"
	"k8s.io/kubernetes/pkg/registry/storage/storageclass"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattachment"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func init() {
	registerWorkloads()
	registerNetworkAndAccess()
	registerStorageAndDevices()
	registerDefinitions()
	register(kind{
		resource: api.Events, strategy: event.Strategy, attrs: event.GetAttrs,
	}, kind{
		resource: api.EventsV1, strategy: event.Strategy, attrs: event.GetAttrs, seeds: "events.k8s.io",
	}, kind{
		resource: api.Leases, strategy: lease.Strategy,
	}, kind{
		resource: api.RuntimeClasses, strategy: runtimeclass.Strategy, values: map[string][]string{"Overhead.PodFixed": oddResources},
	}, kind{
		resource: api.PriorityClasses, strategy: priorityclass.Strategy, legacy: true,
	})
}

func registerWorkloads() {
	const dropped = "the whole of spec.scheduling is dropped"
	indexes := []string{"0", "3", "9", "1-3", "3-1", "2,1", "1-2-3", "1-x", "1-9", "x,3"}
	register(kind{
		resource: api.Deployments, sampled: true, strategy: deployment.Strategy, subresources: subresources{"status": deployment.StatusStrategy},
	}, kind{
		resource: api.ReplicaSets, sampled: true, strategy: replicaset.Strategy, subresources: subresources{"status": replicaset.StatusStrategy}, attrs: replicaset.GetAttrs,
	}, kind{
		resource: api.DaemonSets, sampled: true, strategy: daemonset.Strategy, subresources: subresources{"status": daemonset.StatusStrategy},
	}, kind{
		resource: api.StatefulSets, sampled: true, strategy: statefulset.Strategy, subresources: subresources{"status": statefulset.StatusStrategy},
		unreached: map[string]string{"PersistentVolumeClaimSpec": "compared with claims", "PersistentVolumeClaim.Status": "not validated in a template",
			"VolumeResourceRequirements.Limits": "compared with claims"},
	}, kind{
		resource: api.ControllerRevisions, strategy: controllerrevision.Strategy,
	}, kind{
		resource: api.Jobs, sampled: true, strategy: job.Strategy, subresources: subresources{"status": job.StatusStrategy}, attrs: job.GetAttrs,
		unreached: map[string]string{"JobSchedulingConfiguration": dropped, "WorkloadPodGroupSchedulingPolicy": dropped},
		values: map[string][]string{"JobStatus.CompletedIndexes": indexes, "JobStatus.FailedIndexes": indexes,
			"SuccessPolicyRule.SucceededIndexes": indexes},
	}, kind{
		resource: api.CronJobs, sampled: true, strategy: cronjob.Strategy, subresources: subresources{"status": cronjob.StatusStrategy},
		unreached: map[string]string{"JobSpec.Selector": "forbidden in a template", "JobSpec.SuccessPolicy": "compared with jobs",
			"PodFailurePolicyRule.OnExitCodes": "compared with jobs",
			"JobSchedulingConfiguration":       dropped, "WorkloadPodGroupSchedulingPolicy": dropped},
		values: map[string][]string{
			"CronJobSpec.Schedule": {"@hourly", "@every 1x", "61 * * * *", "* * * * * *", "CRON_TZ=UTC 0 * * * *", "TZ=Nowhere 0 * * * *"},
			"CronJobSpec.TimeZone": {"Local", "local", "UTC", "europe/berlin"},
		},
	}, kind{
		resource: api.HorizontalPodAutoscalers, strategy: horizontalpodautoscaler.Strategy, subresources: subresources{"status": horizontalpodautoscaler.StatusStrategy},
		values: map[string][]string{"ContainerResourceMetricSource.Name": oddResources},
	}, kind{
		resource: api.PodDisruptionBudgets, strategy: poddisruptionbudget.Strategy, subresources: subresources{"status": poddisruptionbudget.StatusStrategy}, legacy: true,
	})
}

func registerNetworkAndAccess() {
	subjects := map[string][]string{"RoleRef.Kind": {"Role"}, "Subject.Name": {"a%b"}}
	register(kind{
		resource: api.NetworkPolicies, strategy: networkpolicy.Strategy, legacy: true,
	}, kind{
		resource: api.Ingresses, strategy: ingress.Strategy, subresources: subresources{"status": ingress.StatusStrategy}, legacy: true,
		values: map[string][]string{
			"HTTPIngressPath.Path": {"//", "/./", "/a%2fb", "/a%2Fb", "/..", "/."}, "HTTPIngressPath.PathType": {"Exact"},
			"IngressRule.Host": {"192.0.2.1", "a.*.com"}, "IngressTLS.Hosts": {"*.example.com"}, "IngressLoadBalancerIngress.Hostname": {"192.0.2.1"},
		},
	}, kind{
		resource: api.IngressClasses, strategy: ingressclass.Strategy,
	}, kind{
		resource: api.EndpointSlices, strategy: endpointslice.Strategy,
	}, kind{
		resource: api.Roles, strategy: role.Strategy,
	}, kind{
		resource: api.ClusterRoles, strategy: clusterrole.Strategy,
	}, kind{
		resource: api.RoleBindings, strategy: rolebinding.Strategy, values: subjects,
	}, kind{
		resource: api.ClusterRoleBindings, strategy: clusterrolebinding.Strategy, values: subjects,
	}, kind{
		resource: api.CertificateSigningRequests, sampled: true, strategy: certificates.Strategy, attrs: certificates.GetAttrs,
		subresources: subresources{"status": certificates.StatusStrategy, "approval": certificates.ApprovalStrategy},
		values:       map[string][]string{"CertificateSigningRequestSpec.SignerName": {"kubernetes.io/legacy-unknown", "short/name", "Bad.com/Bad", "a.b/"}},
	})
}

// plainNamespaces is a client for namespaces that have no labels.
type plainNamespaces struct {
	corev1client.NamespaceInterface
}

func (plainNamespaces) Get(context.Context, string, metav1.GetOptions) (*corev1.Namespace, error) {
	return &corev1.Namespace{}, nil
}

func registerStorageAndDevices() {
	claims := resourceclaim.NewStrategy(plainNamespaces{}, authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
		return authorizer.DecisionAllow, "", nil
	}))
	attributes := []string{"/a", "example.com/", "a/b/c"}
	register(kind{
		resource: api.StorageClasses, strategy: storageclass.Strategy,
	}, kind{
		resource: api.CSIDrivers, strategy: csidriver.Strategy,
	}, kind{
		resource: api.CSINodes, strategy: csinode.Strategy, subresources: subresources{"status": csinode.StatusStrategy},
	}, kind{
		resource: api.VolumeAttachments, strategy: volumeattachment.Strategy, subresources: subresources{"status": volumeattachment.StatusStrategy},
		unreached: map[string]string{"PersistentVolumeSpec": "compared with volumes", "PersistentVolumeSource": "compared with volumes", "CSIPersistentVolumeSource": "compared with volumes"},
	}, kind{
		resource: api.DeviceClasses, strategy: deviceclass.Strategy, values: map[string][]string{"DeviceClassSpec.ExtendedResourceName": oddResources},
	}, kind{
		resource: api.ResourceClaims, sampled: true, strategy: claims, subresources: subresources{"status": resourceclaim.NewStatusStrategy(claims)},
		values: map[string][]string{"DeviceConstraint.MatchAttribute": attributes, "DeviceRequestAllocationResult.ShareID": {"00000000-0000-4000-8000-00000000000A"}},
	}, kind{
		resource: api.ResourceClaimTemplates, sampled: true, strategy: resourceclaimtemplate.NewStrategy(plainNamespaces{}),
	}, kind{
		resource: api.ResourceSlices, sampled: true, strategy: resourceslice.Strategy, attrs: resourceslice.GetAttrs,
		values:    map[string][]string{"Device.Attributes": attributes, "DeviceAttribute.VersionValue": {"1.2", "v1.2.3", "1.02.3", "1.2.3-01", "1.2.3+a.b"}},
		unreached: map[string]string{"DeviceAttribute": "lists are dropped, which a seed that is not mutated shows"},
	})
}

func registerDefinitions() {
	scheme := runtime.NewScheme()
	apiextensionsinstall.Install(scheme)
	paths := []string{".", ".spec.a", ".status.a", ".metadata.name"}
	register(kind{
		resource: api.CustomResourceDefinitions, sampled: true, scheme: scheme, strategy: customresourcedefinition.NewStrategy(scheme),
		subresources: subresources{"status": customresourcedefinition.NewStatusStrategy(scheme)},
		unreached: map[string]string{
			"JSONSchemaProps":                    "the keywords that are not supported are in a seed that is not mutated",
			"JSONSchemaPropsOrArray.JSONSchemas": "not supported", "CustomResourceDefinitionSpec.PreserveUnknownFields": "forbidden",
		},
		values: map[string][]string{
			"JSONSchemaProps.Type": {"null", "array", "object"}, "ValidationRule.Rule": {" ", "true\n&& true", "1"}, "ValidationRule.Message": {" ", "a\nb"},
			"ValidationRule.MessageExpression": {" ", "1"}, "ValidationRule.FieldPath": {" ", "a\nb", ".nothing"}, "SelectableField.JSONPath": paths,
			"CustomResourceSubresourceScale.SpecReplicasPath": paths, "CustomResourceSubresourceScale.LabelSelectorPath": paths,
			"CustomResourceDefinitionVersion.DeprecationWarning": {"a\tb"}, "WebhookClientConfig.URL": {"http://a", "https://me@a?b#c"},
		},
	})
}
