package addons

import apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

// ArgoRollouts replaces the pods of a workload in canary or blue-green steps.
const ArgoRollouts Name = "Argo Rollouts"

var rolloutKinds = []Kind{
	{
		AddOn: ArgoRollouts, Group: "argoproj.io", Kind: "Rollout", Plural: "rollouts", Versions: []string{"v1alpha1"}, ShortNames: []string{"ro"},
		Scale: &apiextensionsv1.CustomResourceSubresourceScale{SpecReplicasPath: ".spec.replicas", StatusReplicasPath: ".status.HPAReplicas", LabelSelectorPath: new(".status.selector")},
		Columns: []apiextensionsv1.CustomResourceColumnDefinition{
			{Name: "Desired", Type: "integer", JSONPath: ".spec.replicas"},
			{Name: "Current", Type: "integer", JSONPath: ".status.replicas"},
			{Name: "Up-to-date", Type: "integer", JSONPath: ".status.updatedReplicas"},
			{Name: "Available", Type: "integer", JSONPath: ".status.availableReplicas"},
			{Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp"},
		},
	},
	{AddOn: ArgoRollouts, Group: "argoproj.io", Kind: "AnalysisTemplate", Plural: "analysistemplates", Versions: []string{"v1alpha1"}},
	{AddOn: ArgoRollouts, Group: "argoproj.io", Kind: "ClusterAnalysisTemplate", Plural: "clusteranalysistemplates", Versions: []string{"v1alpha1"}, ClusterScoped: true},
	{AddOn: ArgoRollouts, Group: "argoproj.io", Kind: "AnalysisRun", Plural: "analysisruns", Versions: []string{"v1alpha1"}},
}
