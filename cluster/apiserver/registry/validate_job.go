package registry

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Limits of jobs (pkg/apis/batch/validation). A job with more than manyIndexes and a backoff limit for each may run and fail only fewIndexes.
const (
	manyIndexes       = 100_000
	fewIndexes        = 10_000
	longestJobManager = 63
)

var (
	jobPolicies     = []corev1.RestartPolicy{corev1.RestartPolicyOnFailure, corev1.RestartPolicyNever}
	completionModes = []batchv1.CompletionMode{batchv1.NonIndexedCompletion, batchv1.IndexedCompletion}
)

func isIndexedJob(s *batchv1.JobSpec) bool {
	return api.Deref(s.CompletionMode, "") == batchv1.IndexedCompletion
}

// validateJob validates a job. old is nil on create.
func validateJob(j, old *batchv1.Job) field.ErrorList {
	s := &j.Spec
	var oldTemplate *corev1.PodTemplateSpec
	if old != nil {
		oldTemplate = &old.Spec.Template
	}
	errs := validateJobSpec(s, oldTemplate, specPath)
	if old == nil {
		errs = append(validateGeneratedSelector(j, nil), errs...)
	}
	if s.Selector == nil {
		errs = append(errs, field.Required(workloadSelectorPath, ""))
	}
	mismatch, _ := matchTemplate(s.Selector, &s.Template)
	errs = slices.Concat(errs, checkSelector(s.Selector, workloadSelectorPath), mismatch)
	if n := api.Deref(s.Completions, 0); isIndexedJob(s) && n > 0 {
		if host := j.Name + "-" + itoa(int(n)-1); !isLabel(host) {
			errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), j.Name, "will not able to create pod with invalid DNS label: "+host))
		}
	}
	if old != nil {
		errs = append(errs, validateJobUpdate(j, old)...)
	}
	return errs
}

// generatedJobLabels are the keys and values of the labels that identify a job's pods. Old jobs have only the first two.
func generatedJobLabels(j *batchv1.Job) [4][2]string {
	uid := string(j.UID)
	return [4][2]string{{legacyControllerUID, uid}, {legacyJobName, j.Name}, {batchv1.ControllerUidLabel, uid}, {batchv1.JobNameLabel, j.Name}}
}

// validateGeneratedSelector keeps a job from selecting the pods of others, unless it has manualSelector.
func validateGeneratedSelector(j *batchv1.Job, old *corev1.PodTemplateSpec) (errs field.ErrorList) {
	if api.Deref(j.Spec.ManualSelector, false) || j.Spec.Selector == nil {
		return nil
	}
	all := generatedJobLabels(j)
	wanted, expected := all[:], labels.Set{}
	if old != nil && (!labels.Set(old.Labels).Has(batchv1.JobNameLabel) || !labels.Set(old.Labels).Has(batchv1.ControllerUidLabel)) {
		wanted = wanted[:2]
	}
	for _, l := range wanted {
		expected[l[0]] = l[1]
		if value, has := j.Spec.Template.Labels[l[0]]; !has {
			errs = append(errs, field.Required(workloadTemplatePath.Child("metadata", "labels").Key(l[0]), "must be '"+l[1]+"'"))
		} else if value != l[1] {
			errs = append(errs, field.Invalid(workloadTemplatePath.Child("metadata", "labels").Key(l[0]), j.Spec.Template.Labels, "must be '"+l[1]+"'"))
		}
	}
	if mismatch, _ := matchTemplate(j.Spec.Selector, &corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: expected}}); len(mismatch) > 0 {
		errs = append(errs, field.Invalid(workloadSelectorPath, j.Spec.Selector, "`selector` not auto-generated"))
	}
	return errs
}

// validateJobSpec validates what a Job and the template of a CronJob have in common.
func validateJobSpec(s *batchv1.JobSpec, old *corev1.PodTemplateSpec, path *field.Path) (errs field.ErrorList) {
	check := func(n int64, child string) {
		if n < 0 {
			errs = append(errs, nonNegative(n, path.Child(child))...)
		}
	}
	check(int64(api.Deref(s.Parallelism, 0)), "parallelism")
	check(int64(api.Deref(s.Completions, 0)), "completions")
	check(api.Deref(s.ActiveDeadlineSeconds, 0), "activeDeadlineSeconds")
	check(int64(api.Deref(s.BackoffLimit, 0)), "backoffLimit")
	check(int64(api.Deref(s.TTLSecondsAfterFinished, 0)), "ttlSecondsAfterFinished")
	check(int64(api.Deref(s.BackoffLimitPerIndex, 0)), "backoffLimitPerIndex")
	check(int64(api.Deref(s.MaxFailedIndexes, 0)), "maxFailedIndexes")
	if s.ManagedBy != nil {
		errs = append(errs, validation.IsDomainPrefixedPath(path.Child("managedBy"), *s.ManagedBy)...)
		if len(*s.ManagedBy) > longestJobManager {
			errs = append(errs, field.TooLong(path.Child("managedBy"), "", longestJobManager))
		}
	}
	errs = append(errs, optionalOneOf(s.CompletionMode, completionModes, path, "completionMode")...)
	if isIndexedJob(s) {
		errs = append(errs, validateIndexedJob(s, path)...)
	}
	errs = slices.Concat(errs, validateJobPolicies(s, path), validatePodTemplate(&s.Template, old, path.Child("template")))
	switch p := s.Template.Spec.RestartPolicy; {
	case p == corev1.RestartPolicyAlways: // The default: most users have not set it.
		errs = append(errs, field.Required(path.Child("template", "spec", "restartPolicy"), `valid values: "OnFailure", "Never"`))
	case !slices.Contains(jobPolicies, p):
		errs = append(errs, field.NotSupported(path.Child("template", "spec", "restartPolicy"), p, jobPolicies))
	case s.PodFailurePolicy != nil && p != corev1.RestartPolicyNever:
		errs = append(errs, field.Invalid(path.Child("template", "spec", "restartPolicy"), p, `only "Never" is supported when podFailurePolicy is specified`))
	}
	return errs
}

func validateIndexedJob(s *batchv1.JobSpec, path *field.Path) (errs field.ErrorList) {
	atMost := func(n *int32, limit int32, child, when string) {
		if n != nil && *n > limit {
			errs = append(errs, field.Invalid(path.Child(child), *n, fmt.Sprintf("must be less than or equal to %d%s", limit, when)))
		}
	}
	atMost(s.Parallelism, manyIndexes, "parallelism", " when completion mode is Indexed")
	atMost(s.MaxFailedIndexes, manyIndexes, "maxFailedIndexes", "")
	if s.Completions == nil {
		return append(errs, field.Required(path.Child("completions"), "when completion mode is Indexed"))
	}
	if n := s.MaxFailedIndexes; n != nil && *n > *s.Completions {
		errs = append(errs, field.Invalid(path.Child("maxFailedIndexes"), *n, "must be less than or equal to completions"))
	}
	if *s.Completions > manyIndexes && s.BackoffLimitPerIndex != nil {
		if s.MaxFailedIndexes == nil {
			errs = append(errs, field.Required(path.Child("maxFailedIndexes"), "must be specified when completions is above "+itoa(manyIndexes)))
		}
		when := " when completions are above " + itoa(manyIndexes) + " and used with backoff limit per index"
		atMost(s.Parallelism, fewIndexes, "parallelism", when)
		atMost(s.MaxFailedIndexes, fewIndexes, "maxFailedIndexes", when)
	}
	return errs
}

// fixedField rejects a change of a field of the spec.
func fixedField[T any](now, old *T, name string) field.ErrorList {
	if now == old || now != nil && old != nil && api.Same(now, old) {
		return nil
	}
	return immutable(false, now, specPath.Child(name))
}

func validateJobUpdate(j, old *batchv1.Job) field.ErrorList {
	s, was := &j.Spec, &old.Spec
	errs := fixedField(s.Completions, was.Completions, "completions")
	if len(errs) > 0 && isIndexedJob(s) {
		if errs = nil; s.Completions != nil && *s.Completions != *s.Parallelism {
			errs = append(errs, field.Invalid(specPath.Child("completions"), s.Completions, "can only be modified in tandem with spec.parallelism"))
		}
	}
	return slices.Concat(errs, sameSelector(s.Selector, was.Selector), validateJobTemplateUpdate(&s.Template, old),
		fixedField(s.CompletionMode, was.CompletionMode, "completionMode"), fixedField(s.PodFailurePolicy, was.PodFailurePolicy, "podFailurePolicy"),
		fixedField(s.BackoffLimitPerIndex, was.BackoffLimitPerIndex, "backoffLimitPerIndex"), fixedField(s.ManagedBy, was.ManagedBy, "managedBy"),
		fixedField(s.SuccessPolicy, was.SuccessPolicy, "successPolicy"))
}

// validateJobTemplateUpdate allows changes only to a suspended job that has never started or that its controller has stopped, and then
// only of the pods' metadata, of where they may run, and of their containers' resources.
func validateJobTemplateUpdate(t *corev1.PodTemplateSpec, old *batchv1.Job) field.ErrorList {
	stopped := old.Status.StartTime == nil || jobIs(old, batchv1.JobSuspended)
	if !api.Deref(old.Spec.Suspend, false) || !stopped || old.Status.Active != 0 {
		return fixedField(t, &old.Spec.Template, "template")
	}
	now, allowed := &t.Spec, &withResourcesOf(&old.Spec.Template, t).Spec
	allowed.NodeSelector, allowed.Tolerations, allowed.SchedulingGates = now.NodeSelector, now.Tolerations, now.SchedulingGates
	affinity := api.Deref(allowed.Affinity, corev1.Affinity{})
	affinity.NodeAffinity = api.Deref(now.Affinity, corev1.Affinity{}).NodeAffinity
	if allowed.Affinity = nil; now.Affinity != nil || affinity != (corev1.Affinity{}) {
		allowed.Affinity = &affinity
	}
	return fixedField(now, allowed, "template.spec")
}

// withResourcesOf returns a deep copy of a template whose containers have the resources of those in another.
func withResourcesOf(t, other *corev1.PodTemplateSpec) *corev1.PodTemplateSpec {
	t = t.DeepCopy()
	resize := func(to, from []corev1.Container) {
		for i := range min(len(to), len(from)) {
			to[i].Resources = from[i].Resources
		}
	}
	resize(t.Spec.Containers, other.Spec.Containers)
	resize(t.Spec.InitContainers, other.Spec.InitContainers)
	return t
}
