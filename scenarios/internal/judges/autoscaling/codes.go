package autoscaling

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Codes lists the codes of the findings and notes of this package.
var Codes = []judges.Code{
	{Code: reports.CodeIneffective, Meaning: "KEDA refuses a ScaledObject"},
	{Code: codeMetricUnread, Meaning: "no trigger and no autoscaler reads an external metric"},
	{Code: codeTriggerWithoutLoad, Meaning: "the metric of a trigger is assumed to be 0, because no step sets it"},
	{Code: codeEnoughPartitions, Meaning: "a topic is assumed to have enough partitions"},
	{Code: codeSourcesUnchecked, Meaning: "the addresses, queries and credentials of triggers are not checked"},
	{Code: codeInstanceTypes, Meaning: "Karpenter chooses from the built-in instance types"},
	{Code: codeKarpenterAssumed, Meaning: "something that Karpenter gets from the cloud or from other programs was assumed"},
	{Code: codeKarpenterNotSimulated, Meaning: "a field or an action of Karpenter is not simulated"},
	{Code: codeUnknownInstanceLabel, Meaning: "a requirement names a label that the instance types lack"},
	{Code: codeNoInstanceType, Meaning: "a NodePool cannot launch anything"},
	{Code: codeNodeClassMissing, Meaning: "the node class of a NodePool is not in the input"},
	{Code: codeNodeClassRejected, Meaning: "a real cluster would reject a node class"},
	{Code: codeNodePoolUnused, Meaning: "a NodePool was not used"},
}
