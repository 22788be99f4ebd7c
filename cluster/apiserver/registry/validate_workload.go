package registry

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The functions of this file validate both new and updated objects. On create, old is nil.

const mismatched = "`selector` does not match template `labels`"

var (
	workloadTemplatePath = specPath.Child("template")
	workloadSelectorPath = specPath.Child("selector")
	onlyAlways           = []corev1.RestartPolicy{corev1.RestartPolicyAlways}
)

// workloadTemplate returns the pod template of a workload, or nil for a nil pointer.
func workloadTemplate[T any](workload *T) *corev1.PodTemplateSpec {
	if workload == nil {
		return nil
	}
	switch w := any(workload).(type) {
	case *appsv1.Deployment:
		return &w.Spec.Template
	case *appsv1.ReplicaSet:
		return &w.Spec.Template
	case *appsv1.DaemonSet:
		return &w.Spec.Template
	}
	return &any(workload).(*appsv1.StatefulSet).Spec.Template
}

// matchTemplate checks that a selector selects the pods of a template. parsed is false if the selector is invalid.
func matchTemplate(s *metav1.LabelSelector, t *corev1.PodTemplateSpec) (errs field.ErrorList, parsed bool) {
	if s != nil && len(s.MatchExpressions) == 0 && quickLabels(s.MatchLabels) && api.MatchesSet(s.MatchLabels, t.Labels) {
		return nil, true
	}
	selector, err := metav1.LabelSelectorAsSelector(s)
	if err == nil && !selector.Matches(labels.Set(t.Labels)) {
		errs = append(errs, field.Invalid(workloadTemplatePath.Child("metadata", "labels"), t.Labels, mismatched))
	}
	return errs, err == nil
}

// validateLasting checks the template of a workload that replaces pods that end.
func validateLasting(t *corev1.PodTemplateSpec, kind string) (errs field.ErrorList) {
	if t.Spec.RestartPolicy != corev1.RestartPolicyAlways {
		errs = append(errs, field.NotSupported(workloadTemplatePath.Child("spec", "restartPolicy"), t.Spec.RestartPolicy, onlyAlways))
	}
	if t.Spec.ActiveDeadlineSeconds != nil {
		errs = append(errs, field.Forbidden(workloadTemplatePath.Child("spec", "activeDeadlineSeconds"), "activeDeadlineSeconds in "+kind+" is not Supported"))
	}
	return errs
}

// validateOwnSelector validates a workload's selector, which is required and must not be empty.
func validateOwnSelector(s *metav1.LabelSelector, kind string) field.ErrorList {
	if s == nil {
		return field.ErrorList{field.Required(workloadSelectorPath, "")}
	}
	errs := checkSelector(s, workloadSelectorPath)
	if len(s.MatchLabels)+len(s.MatchExpressions) == 0 {
		errs = append(errs, field.Invalid(workloadSelectorPath, s, "empty selector is invalid for "+kind))
	}
	return errs
}

// validateReplicated validates the selector and template of a Deployment or ReplicaSet. Upstream's errors name both kinds.
func validateReplicated(s *metav1.LabelSelector, t, old *corev1.PodTemplateSpec) field.ErrorList {
	errs := validateOwnSelector(s, "deployment")
	mismatch, parsed := matchTemplate(s, t)
	if !parsed {
		return append(errs, field.Invalid(workloadSelectorPath, s, "invalid label selector"))
	}
	return slices.Concat(errs, mismatch, validatePodTemplate(t, old, workloadTemplatePath), validateLasting(t, "ReplicaSet"))
}

func sameSelector(s, old *metav1.LabelSelector) field.ErrorList {
	return immutable(s == old || s != nil && old != nil && api.Equal(s, old), s, workloadSelectorPath)
}

func validateDeployment(d, old *appsv1.Deployment) field.ErrorList {
	s, deadline := &d.Spec, specPath.Child("progressDeadlineSeconds")
	errs := slices.Concat(nonNegative(*s.Replicas, specPath.Child("replicas")),
		validateReplicated(s.Selector, &s.Template, workloadTemplate(old)),
		validateDeploymentStrategy(&s.Strategy, specPath.Child("strategy")),
		nonNegative(s.MinReadySeconds, specPath.Child("minReadySeconds")),
		nonNegative(*s.RevisionHistoryLimit, specPath.Child("revisionHistoryLimit")),
		nonNegative(*s.ProgressDeadlineSeconds, deadline))
	if *s.ProgressDeadlineSeconds <= s.MinReadySeconds {
		errs = append(errs, field.Invalid(deadline, *s.ProgressDeadlineSeconds, "must be greater than minReadySeconds"))
	}
	if old != nil {
		errs = append(errs, sameSelector(s.Selector, old.Spec.Selector)...)
	}
	return errs
}

func validateDeploymentStrategy(s *appsv1.DeploymentStrategy, at *field.Path) field.ErrorList {
	switch s.Type {
	case appsv1.RecreateDeploymentStrategyType:
		if s.RollingUpdate != nil {
			return field.ErrorList{field.Forbidden(at.Child("rollingUpdate"), "may not be specified when strategy `type` is 'Recreate'")}
		}
		return nil
	case appsv1.RollingUpdateDeploymentStrategyType:
		return validateRolling(s.RollingUpdate.MaxUnavailable, s.RollingUpdate.MaxSurge, at.Child("rollingUpdate"))
	}
	return field.ErrorList{field.NotSupported(at, strategy{string(s.Type), s.RollingUpdate}, []appsv1.DeploymentStrategyType{appsv1.RecreateDeploymentStrategyType, appsv1.RollingUpdateDeploymentStrategyType})}
}

// strategy formats a strategy as in upstream's errors, with the names of the Go fields.
type strategy struct {
	Type          string
	RollingUpdate any
}

func validateRolling(unavailable, surge *intstr.IntOrString, at *field.Path) field.ErrorList {
	errs := nonNegativeOrPercent(*unavailable, at.Child("maxUnavailable"))
	errs = append(errs, nonNegativeOrPercent(*surge, at.Child("maxSurge"))...)
	if isZero(*unavailable) && isZero(*surge) {
		errs = append(errs, field.Invalid(at.Child("maxUnavailable"), unavailable, "may not be 0 when `maxSurge` is 0"))
	}
	return append(errs, atMostAll(*unavailable, at.Child("maxUnavailable"))...)
}

// isZero reports whether a number or percentage is 0. A string that is neither counts as 0.
func isZero(v intstr.IntOrString) bool {
	if digits, found := strings.CutSuffix(v.StrVal, "%"); found && v.Type == intstr.String {
		n, _ := strconv.ParseUint(digits, 10, 64) // 0 if malformed, and the largest number if too large
		return n == 0
	}
	return v.IntValue() == 0
}

func validateReplicaSet(rs, old *appsv1.ReplicaSet) field.ErrorList {
	s := &rs.Spec
	errs := slices.Concat(nonNegative(*s.Replicas, specPath.Child("replicas")), nonNegative(s.MinReadySeconds, specPath.Child("minReadySeconds")),
		validateReplicated(s.Selector, &s.Template, workloadTemplate(old)))
	if old != nil {
		errs = append(errs, sameSelector(s.Selector, old.Spec.Selector)...)
	}
	return errs
}

func validateDaemonSet(d, old *appsv1.DaemonSet) field.ErrorList {
	s, errs := &d.Spec, validateTemplateGeneration(d)
	if old != nil {
		errs = append(errs, sameSelector(s.Selector, old.Spec.Selector)...)
	}
	if s.Selector != nil { // A missing selector is reported as one that does not match.
		errs = append(errs, validateOwnSelector(s.Selector, "daemonset")...)
	}
	mismatch, _ := matchTemplate(s.Selector, &s.Template)
	errs = slices.Concat(errs, mismatch, validatePodTemplate(&s.Template, workloadTemplate(old), workloadTemplatePath), validateLasting(&s.Template, "DaemonSet"),
		nonNegative(s.MinReadySeconds, specPath.Child("minReadySeconds")), nonNegative(*s.RevisionHistoryLimit, specPath.Child("revisionHistoryLimit")))
	at := specPath.Child("updateStrategy")
	switch s.UpdateStrategy.Type {
	case appsv1.OnDeleteDaemonSetStrategyType:
	case appsv1.RollingUpdateDaemonSetStrategyType:
		errs = append(errs, validateDaemonRolling(s.UpdateStrategy.RollingUpdate, at.Child("rollingUpdate"))...)
	default:
		errs = append(errs, field.NotSupported(at, strategy{string(s.UpdateStrategy.Type), s.UpdateStrategy.RollingUpdate},
			[]appsv1.DaemonSetUpdateStrategyType{appsv1.RollingUpdateDaemonSetStrategyType, appsv1.OnDeleteDaemonSetStrategyType}))
	}
	return errs
}

// validateTemplateGeneration refuses what upstream cannot even decode.
func validateTemplateGeneration(d *appsv1.DaemonSet) field.ErrorList {
	if text, has := d.Annotations[appsv1.DeprecatedTemplateGeneration]; has {
		if _, err := strconv.ParseInt(text, 10, 64); err != nil {
			return field.ErrorList{field.Invalid(field.NewPath("metadata", "annotations").Key(appsv1.DeprecatedTemplateGeneration), text, "must be an integer")}
		}
	}
	return nil
}

func validateDaemonRolling(r *appsv1.RollingUpdateDaemonSet, at *field.Path) field.ErrorList {
	unavailableAt, surgeAt := at.Child("maxUnavailable"), at.Child("maxSurge")
	errs := slices.Concat(nonNegativeOrPercent(*r.MaxUnavailable, unavailableAt), nonNegativeOrPercent(*r.MaxSurge, surgeAt),
		atMostAll(*r.MaxUnavailable, unavailableAt), atMostAll(*r.MaxSurge, surgeAt))
	switch unavailable, surge := !isZero(*r.MaxUnavailable), !isZero(*r.MaxSurge); {
	case unavailable && surge:
		errs = append(errs, field.Invalid(surgeAt, r.MaxSurge, "may not be set when maxUnavailable is non-zero"))
	case !unavailable && !surge:
		errs = append(errs, field.Required(unavailableAt, "cannot be 0 when maxSurge is 0"))
	}
	return errs
}

var retentionPolicies = []appsv1.PersistentVolumeClaimRetentionPolicyType{appsv1.RetainPersistentVolumeClaimRetentionPolicyType, appsv1.DeletePersistentVolumeClaimRetentionPolicyType}

func validateStatefulSet(set, old *appsv1.StatefulSet) (errs field.ErrorList) {
	s := &set.Spec
	if p := s.PodManagementPolicy; p != appsv1.OrderedReadyPodManagement && p != appsv1.ParallelPodManagement {
		errs = append(errs, field.Invalid(specPath.Child("podManagementPolicy"), p, "must be 'OrderedReady' or 'Parallel'"))
	}
	retention, at := s.PersistentVolumeClaimRetentionPolicy, specPath.Child("persistentVolumeClaimRetentionPolicy")
	errs = slices.Concat(errs, validateStatefulStrategy(&s.UpdateStrategy, specPath.Child("updateStrategy")),
		optionalOneOf(&retention.WhenDeleted, retentionPolicies, at, "whenDeleted"), optionalOneOf(&retention.WhenScaled, retentionPolicies, at, "whenScaled"),
		nonNegative(*s.Replicas, specPath.Child("replicas")), nonNegative(s.MinReadySeconds, specPath.Child("minReadySeconds")))
	if s.Ordinals != nil {
		errs = append(errs, nonNegative(s.Ordinals.Start, specPath.Child("ordinals.start"))...)
	}
	errs = slices.Concat(errs, validateOwnSelector(s.Selector, "statefulset"), validateStatefulTemplate(set, old), validateLasting(&s.Template, "StatefulSet"))
	if old != nil {
		return append(errs, validateStatefulSetUpdate(set, old)...)
	}
	// These cannot change, and old versions of Kubernetes did not check them.
	for i := range s.VolumeClaimTemplates {
		errs = append(errs, validateClaimSpec(&s.VolumeClaimTemplates[i].Spec, specPath.Child("volumeClaimTemplates").Index(i).Child("spec"))...)
	}
	if s.ServiceName != "" {
		errs = append(errs, checkDNSLabel(s.ServiceName, specPath.Child("serviceName"))...)
	}
	return errs
}

func validateStatefulStrategy(u *appsv1.StatefulSetUpdateStrategy, path *field.Path) field.ErrorList {
	r, at := u.RollingUpdate, path.Child("rollingUpdate")
	switch {
	case u.Type != appsv1.OnDeleteStatefulSetStrategyType && u.Type != appsv1.RollingUpdateStatefulSetStrategyType:
		return field.ErrorList{field.Invalid(path, strategy{string(u.Type), r}, "must be 'RollingUpdate' or 'OnDelete'")}
	case r == nil:
		return nil
	case u.Type == appsv1.OnDeleteStatefulSetStrategyType:
		return field.ErrorList{field.Invalid(at, r, "only allowed for updateStrategy 'RollingUpdate'")}
	}
	errs := nonNegative(*r.Partition, at.Child("partition"))
	if limit := r.MaxUnavailable; limit != nil {
		at = at.Child("maxUnavailable")
		errs = slices.Concat(errs, nonNegativeOrPercent(*limit, at), atMostAll(*limit, at))
		if isZero(*limit) {
			errs = append(errs, field.Invalid(at, *limit, "cannot be 0"))
		}
	}
	return errs
}

// validateStatefulTemplate validates the template. Old versions of Kubernetes did not, so a set whose template is invalid can be updated.
func validateStatefulTemplate(s, old *appsv1.StatefulSet) field.ErrorList {
	errs, parsed := matchTemplate(s.Spec.Selector, &s.Spec.Template)
	if !parsed {
		return field.ErrorList{field.Invalid(workloadSelectorPath, s.Spec.Selector, "")}
	}
	problems := validatePodTemplate(statefulTemplate(s), workloadTemplate(old), workloadTemplatePath)
	if len(problems) > 0 && old != nil && len(validatePodTemplate(statefulTemplate(old), workloadTemplate(old), workloadTemplatePath)) > 0 {
		problems = checkLabels(s.Spec.Template.Labels, workloadTemplatePath.Child("labels"))
	}
	return append(errs, problems...)
}

// statefulTemplate returns the template as the controller uses it: the controller sets the host name and subdomain, and the claim
// templates replace volumes with the same names.
func statefulTemplate(s *appsv1.StatefulSet) *corev1.PodTemplateSpec {
	t := api.Shallow(&s.Spec.Template)
	t.Spec.Subdomain, t.Spec.Hostname, t.Spec.Volumes = "", "", nil
	claimed := map[string]bool{}
	for i := range s.Spec.VolumeClaimTemplates {
		if name := s.Spec.VolumeClaimTemplates[i].Name; !claimed[name] {
			claimed[name] = true
			t.Spec.Volumes = append(t.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}})
		}
	}
	for _, v := range s.Spec.Template.Spec.Volumes {
		if !claimed[v.Name] {
			t.Spec.Volumes = append(t.Spec.Volumes, v)
		}
	}
	return t
}

// statefulImmutable is the message of versions before v1.37.
const statefulImmutable = "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden"

func validateStatefulSetUpdate(s, old *appsv1.StatefulSet) field.ErrorList {
	now, was := &s.Spec, &old.Spec
	sameClaims := api.Same(&now.VolumeClaimTemplates, &was.VolumeClaimTemplates)
	return slices.Concat(sameSelector(now.Selector, was.Selector),
		immutable(sameClaims, now.VolumeClaimTemplates, specPath.Child("volumeClaimTemplates")),
		fixedField(&now.ServiceName, &was.ServiceName, "serviceName"),
		fixedField(&now.PodManagementPolicy, &was.PodManagementPolicy, "podManagementPolicy"))
}

func validateRevision(r, old *appsv1.ControllerRevision) field.ErrorList {
	errs, at := nonNegative(r.Revision, field.NewPath("revision")), field.NewPath("data")
	if old != nil {
		return append(errs, immutable(bytes.Equal(r.Data.Raw, old.Data.Raw), r.Data, at)...)
	}
	switch data := bytes.TrimSpace(r.Data.Raw); {
	case len(data) == 0 || string(data) == "null":
		errs = append(errs, field.Required(at, "data is mandatory"))
	case !json.Valid(data):
		err := stablejson.Unmarshal(data, new(json.RawMessage))
		errs = append(errs, field.Invalid(at, "<value omitted>", "error parsing data: "+err.Error()))
	case data[0] != '{':
		errs = append(errs, field.Required(at, "data must be a valid JSON object"))
	}
	return errs
}
