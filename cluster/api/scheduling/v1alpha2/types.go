// Package v1alpha2 has the PodGroup of scheduling.k8s.io/v1alpha2, which Kubernetes v1.36 serves. k8s.io/api had it only in v0.36.
// The names of the package, the types and the fields are part of digests, so they are upstream's.
package v1alpha2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// SchemeGroupVersion is the API version of these types.
var SchemeGroupVersion = schema.GroupVersion{Group: "scheduling.k8s.io", Version: "v1alpha2"}

// AddToScheme registers the kinds.
func AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(SchemeGroupVersion, &PodGroup{}, &PodGroupList{})
	metav1.AddToGroupVersion(s, SchemeGroupVersion)
	return nil
}

// The types of a PodGroup's conditions, and the reasons why PodGroupScheduled is false.
const (
	PodGroupScheduled = "PodGroupScheduled"
	DisruptionTarget  = "DisruptionTarget"

	PodGroupReasonUnschedulable  = "Unschedulable"
	PodGroupReasonSchedulerError = "SchedulerError"
)

// DisruptionMode says whether the pods of a group are disrupted one by one or together.
type DisruptionMode string

// The values of DisruptionMode.
const (
	DisruptionModePod      DisruptionMode = "Pod"
	DisruptionModePodGroup DisruptionMode = "PodGroup"
)

// PodGroup is a set of pods that the scheduler handles together. openapi.go describes the fields of this and the other types.
type PodGroup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty" protobuf:"bytes,1"`

	Spec   PodGroupSpec   `json:"spec" protobuf:"bytes,2"`
	Status PodGroupStatus `json:"status,omitempty" protobuf:"bytes,3"`
}

// PodGroupList is a list of PodGroups.
type PodGroupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty" protobuf:"bytes,1"`

	Items []PodGroup `json:"items" protobuf:"bytes,2"`
}

// PodGroupSpec says how a group is scheduled.
type PodGroupSpec struct {
	PodGroupTemplateRef   *PodGroupTemplateReference     `json:"podGroupTemplateRef" protobuf:"bytes,1"`
	SchedulingPolicy      PodGroupSchedulingPolicy       `json:"schedulingPolicy" protobuf:"bytes,2"`
	SchedulingConstraints *PodGroupSchedulingConstraints `json:"schedulingConstraints,omitempty" protobuf:"bytes,3"`

	ResourceClaims []PodGroupResourceClaim `json:"resourceClaims,omitempty" patchStrategy:"merge,retainKeys" patchMergeKey:"name" protobuf:"bytes,4"`

	DisruptionMode    *DisruptionMode `json:"disruptionMode,omitempty" protobuf:"bytes,5"`
	PriorityClassName string          `json:"priorityClassName,omitempty" protobuf:"bytes,6"`
	Priority          *int32          `json:"priority,omitempty" protobuf:"varint,7"`
}

// PodGroupTemplateReference names the template from which a group was made.
type PodGroupTemplateReference struct {
	Workload *WorkloadPodGroupTemplateReference `json:"workload" protobuf:"bytes,1"`
}

// WorkloadPodGroupTemplateReference names a template in a Workload.
type WorkloadPodGroupTemplateReference struct {
	WorkloadName         string `json:"workloadName" protobuf:"bytes,1"`
	PodGroupTemplateName string `json:"podGroupTemplateName" protobuf:"bytes,2"`
}

// PodGroupSchedulingPolicy has exactly one of its fields.
type PodGroupSchedulingPolicy struct {
	Basic *BasicSchedulingPolicy `json:"basic,omitempty" protobuf:"bytes,1"`
	Gang  *GangSchedulingPolicy  `json:"gang,omitempty" protobuf:"bytes,2"`
}

// BasicSchedulingPolicy schedules each pod by itself.
type BasicSchedulingPolicy struct{}

// GangSchedulingPolicy schedules at least MinCount pods, or none.
type GangSchedulingPolicy struct {
	MinCount int32 `json:"minCount" protobuf:"varint,1"`
}

// PodGroupSchedulingConstraints limits where a group runs.
type PodGroupSchedulingConstraints struct {
	Topology []TopologyConstraint `json:"topology,omitempty" protobuf:"bytes,1"`
}

// TopologyConstraint keeps a group on nodes that have the same value of a label.
type TopologyConstraint struct {
	Key string `json:"key" protobuf:"bytes,1"`
}

// PodGroupResourceClaim is a claim that the pods of a group share.
type PodGroupResourceClaim struct {
	Name                      string  `json:"name" protobuf:"bytes,1"`
	ResourceClaimName         *string `json:"resourceClaimName,omitempty" protobuf:"bytes,2"`
	ResourceClaimTemplateName *string `json:"resourceClaimTemplateName,omitempty" protobuf:"bytes,3"`
}

// PodGroupStatus is what has become of a group.
type PodGroupStatus struct {
	Conditions []metav1.Condition `json:"conditions,omitempty" patchStrategy:"merge" patchMergeKey:"type" protobuf:"bytes,1"`

	ResourceClaimStatuses []PodGroupResourceClaimStatus `json:"resourceClaimStatuses,omitempty" patchStrategy:"merge,retainKeys" patchMergeKey:"name" protobuf:"bytes,2"`
}

// PodGroupResourceClaimStatus names the ResourceClaim that was made for a claim of the group.
type PodGroupResourceClaimStatus struct {
	Name              string  `json:"name" protobuf:"bytes,1"`
	ResourceClaimName *string `json:"resourceClaimName,omitempty" protobuf:"bytes,2"`
}
