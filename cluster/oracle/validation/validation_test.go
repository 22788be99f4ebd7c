package validation

import (
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/apps"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	appsvalidation "k8s.io/kubernetes/pkg/apis/apps/validation"
	"k8s.io/kubernetes/pkg/apis/autoscaling"
	_ "k8s.io/kubernetes/pkg/apis/autoscaling/install"
	"k8s.io/kubernetes/pkg/apis/batch"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	batchvalidation "k8s.io/kubernetes/pkg/apis/batch/validation"
	"k8s.io/kubernetes/pkg/apis/core"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	"k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/apis/policy"
	_ "k8s.io/kubernetes/pkg/apis/policy/install"
	policyvalidation "k8s.io/kubernetes/pkg/apis/policy/validation"
	"k8s.io/kubernetes/pkg/capabilities"
	"k8s.io/kubernetes/pkg/registry/autoscaling/horizontalpodautoscaler"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/manifests"
)

// rewrite is true under `make generate`.
var rewrite = os.Getenv("UPDATE_SCRIPTS") != ""

// TestManifests compares each case's errors with those of upstream's validation.
func TestManifests(t *testing.T) {
	capabilities.Setup(true, 0) // kube-apiserver --allow-privileged, as kubeadm sets it
	lines := strings.Split(strings.TrimSpace(manifests.Text), "\n")
	var out []string
	cases := manifests.Cases()
	for i, line := range lines {
		if !strings.HasPrefix(line, " ") {
			out = append(out, line)
		}
		if len(cases) == 0 || cases[0].Line != i+1 {
			continue
		}
		errors := validate(t, cases[0])
		if !rewrite && !slices.Equal(errors, cases[0].Errors) {
			t.Errorf("cases.txt:%d: %s\nupstream %q\nhere     %q", i+1, line, errors, cases[0].Errors)
		}
		for _, e := range errors {
			out = append(out, "    "+e)
		}
		cases = cases[1:]
	}
	if rewrite {
		if err := os.WriteFile("../../internal/manifests/cases.txt", []byte(strings.Join(out, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// validate returns the errors of a case, sorted.
func validate(t *testing.T, c manifests.Case) []string {
	data, err := yaml.YAMLToJSONStrict([]byte(c.Manifest))
	if err != nil {
		t.Fatalf("%s: %v", c.Manifest, err)
	}
	var list field.ErrorList
	if c.Subresource != "" {
		list = validatePatch(t, data, c)
	} else {
		list = validateObject(t, decode(t, data))
	}
	var errors []string
	for _, e := range list {
		errors = append(errors, strings.ReplaceAll(e.Error(), "\n", " "))
	}
	slices.Sort(errors)
	return slices.Compact(errors)
}

// decode decodes and defaults a manifest.
func decode(t *testing.T, data []byte) runtime.Object {
	obj, _, err := legacyscheme.Codecs.UniversalDecoder().Decode(data, nil, nil)
	if err != nil {
		t.Fatalf("%s: %v", data, err)
	}
	return obj
}

// validatePatch patches a pod through a subresource. The patches only change what the subresource keeps.
func validatePatch(t *testing.T, manifest []byte, c manifests.Case) field.ErrorList {
	old := decode(t, manifest).(*core.Pod)
	old.Namespace, old.ResourceVersion, old.Spec.ServiceAccountName = "demo", "7", "default"
	old.Spec.DeprecatedServiceAccount = old.Spec.ServiceAccountName
	before, err := runtime.Encode(legacyscheme.Codecs.LegacyCodec(corev1.SchemeGroupVersion), old)
	if err != nil {
		t.Fatal(err)
	}
	patch, err := yaml.YAMLToJSONStrict([]byte(c.Patch))
	if err != nil {
		t.Fatalf("%s: %v", c.Patch, err)
	}
	after, err := strategicpatch.StrategicMergePatch(before, patch, &corev1.Pod{})
	if err != nil {
		t.Fatal(err)
	}
	now := decode(t, after).(*core.Pod)
	options := podutil.GetValidationOptionsFromPodSpecAndMeta(&now.Spec, &old.Spec, &now.ObjectMeta, &old.ObjectMeta)
	options.ResourceIsPod = true
	if c.Subresource == "ephemeralcontainers" {
		return validation.ValidatePodEphemeralContainersUpdate(now, old, options)
	}
	return validation.ValidatePodResize(now, old, options)
}

func validateObject(t *testing.T, obj runtime.Object) field.ErrorList {
	obj.(metav1.Object).SetNamespace("demo")
	switch o := obj.(type) {
	case *core.Pod:
		o.Spec.ServiceAccountName, o.Spec.DeprecatedServiceAccount = "default", "default" // as admission does
		return pod.Strategy.Validate(t.Context(), o)
	case *core.Service:
		allocate(o)
		return validation.ValidateServiceCreate(o)
	case *core.Secret:
		return validation.ValidateSecret(o)
	case *core.LimitRange:
		return validation.ValidateLimitRange(o)
	case *core.PersistentVolumeClaim:
		persistentvolumeclaim.Strategy.PrepareForCreate(t.Context(), o)
		return validation.ValidatePersistentVolumeClaim(o, validation.ValidationOptionsForPersistentVolumeClaimCreate())
	case *autoscaling.HorizontalPodAutoscaler:
		return rest.ValidateCreate((&kind{resource: api.HorizontalPodAutoscalers}).context(write{}), o, horizontalpodautoscaler.Strategy)
	case *policy.PodDisruptionBudget:
		return policyvalidation.ValidatePodDisruptionBudget(o, policyvalidation.PodDisruptionBudgetValidationOptions{})
	case *apps.Deployment:
		return appsvalidation.ValidateDeployment(o, podutil.GetValidationOptionsFromPodTemplate(&o.Spec.Template, nil))
	case *apps.DaemonSet:
		return appsvalidation.ValidateDaemonSet(o, podutil.GetValidationOptionsFromPodTemplate(&o.Spec.Template, nil))
	case *apps.StatefulSet:
		return appsvalidation.ValidateStatefulSet(o, appsvalidation.StatefulSetValidationOptions{},
			podutil.GetValidationOptionsFromPodTemplate(&o.Spec.Template, nil))
	case *batch.Job:
		o.Spec.Selector = &metav1.LabelSelector{MatchLabels: o.Spec.Template.Labels}
		o.Spec.ManualSelector = new(bool)
		*o.Spec.ManualSelector = true
		return batchvalidation.ValidateJobCreate(o,
			batchvalidation.JobValidationOptions{PodValidationOptions: podutil.GetValidationOptionsFromPodTemplate(&o.Spec.Template, nil)})
	case *batch.CronJob:
		return batchvalidation.ValidateCronJobCreate(o, podutil.GetValidationOptionsFromPodTemplate(&o.Spec.JobTemplate.Spec.Template, nil))
	}
	t.Fatalf("no validation for %T", obj)
	return nil
}

// allocate gives a Service the addresses that the registry's storage does.
func allocate(s *core.Service) {
	single := core.IPFamilyPolicySingleStack
	s.Spec.ClusterIP, s.Spec.ClusterIPs = "10.96.0.7", []string{"10.96.0.7"}
	s.Spec.IPFamilies, s.Spec.IPFamilyPolicy = []core.IPFamily{core.IPv4Protocol}, &single
}
