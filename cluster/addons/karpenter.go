package addons

import apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

// Karpenter launches nodes for pending pods. Each cloud has its own kind of node class.
const Karpenter Name = "Karpenter"

var karpenterKinds = []Kind{
	{
		AddOn: Karpenter, Group: "karpenter.sh", Kind: "NodePool", Plural: "nodepools", Versions: []string{"v1"}, ClusterScoped: true,
		Columns: []apiextensionsv1.CustomResourceColumnDefinition{
			{Name: "NodeClass", Type: "string", JSONPath: ".spec.template.spec.nodeClassRef.name"},
			{Name: "Nodes", Type: "string", JSONPath: ".status.resources.nodes"},
			{Name: "Ready", Type: "string", JSONPath: `.status.conditions[?(@.type=="Ready")].status`},
			{Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp"},
		},
	},
	{AddOn: Karpenter, Group: "karpenter.k8s.aws", Kind: "EC2NodeClass", Plural: "ec2nodeclasses", Versions: []string{"v1"}, ShortNames: []string{"ec2nc", "ec2ncs"}, ClusterScoped: true},
	{AddOn: Karpenter, Group: "eks.amazonaws.com", Kind: "NodeClass", Plural: "nodeclasses", Versions: []string{"v1"}, ClusterScoped: true},
	{AddOn: Karpenter, Group: "karpenter.azure.com", Kind: "AKSNodeClass", Plural: "aksnodeclasses", Versions: []string{"v1beta1", "v1alpha2"}, ShortNames: []string{"aksnc", "aksncs"}, ClusterScoped: true},
	{AddOn: Karpenter, Group: "karpenter.kwok.sh", Kind: "KWOKNodeClass", Plural: "kwoknodeclasses", Versions: []string{"v1alpha1"}, ClusterScoped: true},
}
