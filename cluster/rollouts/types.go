package rollouts

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The names of the kind, and of the label that tells its ReplicaSets apart.
const (
	Group      = "argoproj.io"
	APIVersion = Group + "/v1alpha1"
	Kind       = "Rollout"
	HashLabel  = "rollouts-pod-template-hash"
)

// Name is a name, a label or a keyword. Unlike a plain string, it is not hashed in an imported dump.
type Name string

// ignored is an object whose content is not simulated.
type ignored map[string]json.RawMessage

// Rollout has the fields of pkg/apis/rollouts/v1alpha1/types.go.
type Rollout struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`
	Spec              spec   `json:"spec"`
	Status            status `json:"status"`
}

type spec struct {
	Replicas    *int32                 `json:"replicas,omitzero"`
	Selector    *metav1.LabelSelector  `json:"selector,omitzero"`
	Template    corev1.PodTemplateSpec `json:"template,omitzero"`
	WorkloadRef *struct {
		APIVersion Name `json:"apiVersion,omitzero"`
		Kind       Name `json:"kind"`
		Name       Name `json:"name"`
		ScaleDown  Name `json:"scaleDown,omitzero"`
	} `json:"workloadRef,omitzero"`
	Strategy struct {
		Canary    *canary    `json:"canary,omitzero"`
		BlueGreen *blueGreen `json:"blueGreen,omitzero"`
	} `json:"strategy"`
	MinReadySeconds         int32        `json:"minReadySeconds,omitzero"`
	RevisionHistoryLimit    *int32       `json:"revisionHistoryLimit,omitzero"`
	Paused                  bool         `json:"paused,omitzero"`
	ProgressDeadlineSeconds int32        `json:"progressDeadlineSeconds,omitzero"`
	ProgressDeadlineAbort   bool         `json:"progressDeadlineAbort,omitzero"`
	RestartAt               *metav1.Time `json:"restartAt,omitzero"`
	RollbackWindow          ignored      `json:"rollbackWindow,omitzero"`
	Analysis                ignored      `json:"analysis,omitzero"`

	// hasDeadline tells a progressDeadlineSeconds of 0 from none.
	hasDeadline bool
}

// shared has the fields of both strategies.
type shared struct {
	MaxUnavailable              *intstr.IntOrString `json:"maxUnavailable,omitzero"`
	ScaleDownDelaySeconds       *int32              `json:"scaleDownDelaySeconds,omitzero"`
	ScaleDownDelayRevisionLimit *int32              `json:"scaleDownDelayRevisionLimit,omitzero"`
	AbortScaleDownDelaySeconds  *int32              `json:"abortScaleDownDelaySeconds,omitzero"`
	AntiAffinity                *struct {
		Required  *struct{} `json:"requiredDuringSchedulingIgnoredDuringExecution,omitzero"`
		Preferred *struct {
			Weight int32 `json:"weight"`
		} `json:"preferredDuringSchedulingIgnoredDuringExecution,omitzero"`
	} `json:"antiAffinity,omitzero"`
}

type canary struct {
	shared
	CanaryService            Name                `json:"canaryService,omitzero"`
	StableService            Name                `json:"stableService,omitzero"`
	Steps                    []step              `json:"steps,omitzero"`
	MaxSurge                 *intstr.IntOrString `json:"maxSurge,omitzero"`
	CanaryMetadata           metav1.ObjectMeta   `json:"canaryMetadata,omitzero"`
	StableMetadata           metav1.ObjectMeta   `json:"stableMetadata,omitzero"`
	DynamicStableScale       bool                `json:"dynamicStableScale,omitzero"`
	MinPodsPerReplicaSet     int32               `json:"minPodsPerReplicaSet,omitzero"`
	TrafficRouting           ignored             `json:"trafficRouting,omitzero"`
	Analysis                 ignored             `json:"analysis,omitzero"`
	PingPong                 ignored             `json:"pingPong,omitzero"`
	ReplicaProgressThreshold ignored             `json:"replicaProgressThreshold,omitzero"`
}

type step struct {
	SetWeight      *int32       `json:"setWeight,omitzero"`
	Pause          *pause       `json:"pause,omitzero"`
	SetCanaryScale *canaryScale `json:"setCanaryScale,omitzero"`
	Analysis       ignored      `json:"analysis,omitzero"`
	Experiment     ignored      `json:"experiment,omitzero"`
	SetHeaderRoute ignored      `json:"setHeaderRoute,omitzero"`
	SetMirrorRoute ignored      `json:"setMirrorRoute,omitzero"`
	Plugin         ignored      `json:"plugin,omitzero"`
}

type canaryScale struct {
	Weight             *int32 `json:"weight,omitzero"`
	Replicas           *int32 `json:"replicas,omitzero"`
	MatchTrafficWeight bool   `json:"matchTrafficWeight,omitzero"`
}

type pause struct {
	Duration *intstr.IntOrString `json:"duration,omitzero"`
}

// promotionDelay is after how long a pause without an end is assumed to be promoted. It is a choice, long enough for endpoints to follow.
const promotionDelay = 30 * time.Second

// length is negative if the duration is invalid.
func (p *pause) length() time.Duration {
	if p.Duration == nil {
		return promotionDelay
	}
	if n, err := strconv.ParseInt(p.Duration.String(), 10, 32); err == nil {
		return time.Duration(n) * time.Second
	}
	if d, err := time.ParseDuration(p.Duration.StrVal); err == nil {
		return d
	}
	return -1
}

type blueGreen struct {
	shared
	ActiveService         Name              `json:"activeService,omitzero"`
	PreviewService        Name              `json:"previewService,omitzero"`
	PreviewReplicaCount   *int32            `json:"previewReplicaCount,omitzero"`
	AutoPromotionEnabled  *bool             `json:"autoPromotionEnabled,omitzero"`
	AutoPromotionSeconds  int32             `json:"autoPromotionSeconds,omitzero"`
	PreviewMetadata       metav1.ObjectMeta `json:"previewMetadata,omitzero"`
	ActiveMetadata        metav1.ObjectMeta `json:"activeMetadata,omitzero"`
	PrePromotionAnalysis  ignored           `json:"prePromotionAnalysis,omitzero"`
	PostPromotionAnalysis ignored           `json:"postPromotionAnalysis,omitzero"`
}

type status struct {
	ObservedGeneration string           `json:"observedGeneration,omitzero"`
	Phase              Name             `json:"phase,omitzero"`
	Message            string           `json:"message,omitzero"`
	CurrentPodHash     Name             `json:"currentPodHash,omitzero"`
	StableRS           Name             `json:"stableRS,omitzero"`
	CurrentStepIndex   int              `json:"currentStepIndex"`
	PauseConditions    []pauseCondition `json:"pauseConditions,omitzero"`
	Replicas           int32            `json:"replicas"`
	UpdatedReplicas    int32            `json:"updatedReplicas"`
	ReadyReplicas      int32            `json:"readyReplicas"`
	AvailableReplicas  int32            `json:"availableReplicas"`
	HPAReplicas        int32            `json:"HPAReplicas"`
	Selector           string           `json:"selector,omitzero"`
	BlueGreen          struct {
		ActiveSelector           Name `json:"activeSelector,omitzero"`
		PreviewSelector          Name `json:"previewSelector,omitzero"`
		ScaleUpPreviewCheckPoint bool `json:"scaleUpPreviewCheckPoint,omitzero"`
	} `json:"blueGreen,omitzero"`
	// HeldReplicas is not Argo's. It keeps an update where a dump has found it, until the template or this number of replicas changes.
	HeldReplicas *int32 `json:"heldReplicas,omitzero"`
}

type pauseCondition struct {
	Reason    Name        `json:"reason"`
	StartTime metav1.Time `json:"startTime"`
}

// decode returns as much of a Rollout's spec and status as is valid, and the first problem of the spec.
func decode(fields map[string]any) (*Rollout, error) {
	r := &Rollout{}
	_ = json.Unmarshal(encode(fields["status"]), &r.Status) // The controller replaces an invalid status.
	unknown, err := kjson.UnmarshalStrict(encode(fields["spec"]), &r.Spec)
	if err == nil && len(unknown) > 0 {
		err = unknown[0]
	}
	given, _ := fields["spec"].(map[string]any)
	r.Spec.hasDeadline = given["progressDeadlineSeconds"] != nil
	return r, err
}

// View decodes a Rollout for those who leave its problems to the controller. Other objects look like an empty one.
func View(o api.Object) *Rollout {
	if !api.IsRollout(api.ResourceOf(o)) {
		return &Rollout{}
	}
	r, _ := decode(o.(*api.Custom).Fields)
	return r
}

func encode[T any](value T) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("rollouts: %v", err))
	}
	return data
}

func tree[T any](value T) (fields map[string]any) {
	_ = kjson.UnmarshalCaseSensitivePreserveInts(encode(value), &fields) // It is a struct.
	return fields
}

func (s *spec) replicas() int32 { return api.Deref(s.Replicas, 1) }

// role is what a strategy says about the stable pods, or about the new ones.
type role struct {
	service  Name
	metadata metav1.ObjectMeta
}

func (s *spec) roles() (stable, next role) {
	if b := s.Strategy.BlueGreen; b != nil {
		return role{b.ActiveService, b.ActiveMetadata}, role{b.PreviewService, b.PreviewMetadata}
	}
	c := api.Deref(s.Strategy.Canary, canary{})
	return role{c.StableService, c.StableMetadata}, role{c.CanaryService, c.CanaryMetadata}
}

func (s *spec) shared() shared {
	if b := s.Strategy.BlueGreen; b != nil {
		return b.shared
	}
	return api.Deref(s.Strategy.Canary, canary{}).shared
}
