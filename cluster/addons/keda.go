package addons

import apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

// KEDA scales workloads by the metrics of queues and other sources.
const KEDA Name = "KEDA"

var kedaKinds = []Kind{
	{
		AddOn: KEDA, Group: "keda.sh", Kind: "ScaledObject", Plural: "scaledobjects", Versions: []string{"v1alpha1"}, ShortNames: []string{"so"},
		Columns: []apiextensionsv1.CustomResourceColumnDefinition{
			{Name: "ScaleTargetName", Type: "string", JSONPath: ".spec.scaleTargetRef.name"},
			{Name: "Min", Type: "integer", JSONPath: ".spec.minReplicaCount"},
			{Name: "Max", Type: "integer", JSONPath: ".spec.maxReplicaCount"},
			{Name: "Ready", Type: "string", JSONPath: `.status.conditions[?(@.type=="Ready")].status`},
			{Name: "Active", Type: "string", JSONPath: `.status.conditions[?(@.type=="Active")].status`},
			{Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp"},
		},
	},
	{AddOn: KEDA, Group: "keda.sh", Kind: "TriggerAuthentication", Plural: "triggerauthentications", Versions: []string{"v1alpha1"}, ShortNames: []string{"ta", "triggerauth"}},
	{
		AddOn: KEDA, Group: "keda.sh", Kind: "ClusterTriggerAuthentication", Plural: "clustertriggerauthentications", Versions: []string{"v1alpha1"},
		ShortNames: []string{"cta", "clustertriggerauth"}, ClusterScoped: true,
	},
}
