package registry

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Fields that containers can get through the downward API (k8s.io/kubernetes pkg/apis/core/validation and
// pkg/apis/core/pods).
var (
	// podFields lists all existing field paths. Each use allows a subset.
	podFields = []string{
		"metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.restartPolicy",
		"spec.schedulerName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.phase", "status.podIP", "status.podIPs",
	}
	envFields = []string{
		"metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName",
		"status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs",
	}
	volumeFields   = []string{"metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"}
	resourceFields = []string{"limits.cpu", "limits.ephemeral-storage", "limits.memory", "requests.cpu", "requests.ephemeral-storage", "requests.memory"}
	cpuDivisors    = []string{"1m", "1"}
	byteDivisors   = []string{"1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"}
)

func validateFieldRef(r *corev1.ObjectFieldSelector, allowed []string, at *field.Path) field.ErrorList {
	path := r.FieldPath
	if path == "" {
		return field.ErrorList{field.Required(at.Child("fieldPath"), "")}
	}
	if r.APIVersion != "v1" {
		return field.ErrorList{field.Invalid(at.Child("fieldPath"), path, "error converting fieldPath: unsupported pod version: "+r.APIVersion)}
	}
	wrong := func(why string) field.ErrorList {
		return field.ErrorList{field.Invalid(at.Child("fieldPath"), path, "error converting fieldPath: "+why+": "+path)}
	}
	if of, key, ok := strings.Cut(path, "['"); ok && of != "" && strings.HasSuffix(key, "']") {
		key = strings.TrimSuffix(key, "']")
		switch of {
		case "metadata.annotations":
			return checkQualified(strings.ToLower(key), at)
		case "metadata.labels":
			return checkQualified(key, at)
		}
		return wrong("field label does not support subscript")
	}
	if path == "spec.host" { // The former name of spec.nodeName.
		path = "spec.nodeName"
	}
	switch {
	case !slices.Contains(podFields, path):
		return wrong("field label not supported")
	case !slices.Contains(allowed, path):
		return field.ErrorList{field.NotSupported(at.Child("fieldPath"), path, allowed)}
	}
	return nil
}

func isHugePageField(name string) bool {
	return strings.HasPrefix(name, "limits.hugepages-") || strings.HasPrefix(name, "requests.hugepages-")
}

// validateResourceRef checks a reference to a container's own requests and limits.
func validateResourceRef(r *corev1.ResourceFieldSelector, at *field.Path) field.ErrorList {
	if r.Resource == "" {
		return field.ErrorList{field.Required(at.Child("resource"), "")}
	}
	if !slices.Contains(resourceFields, r.Resource) && !isHugePageField(r.Resource) {
		return field.ErrorList{field.NotSupported(at.Child("resource"), r.Resource, resourceFields)}
	}
	return checkDivisor(r, at)
}

func checkDivisor(r *corev1.ResourceFieldSelector, at *field.Path) field.ErrorList {
	if r.Divisor.IsZero() || !slices.Contains(resourceFields, r.Resource) && !isHugePageField(r.Resource) {
		return nil
	}
	_, resource, _ := strings.Cut(r.Resource, ".")
	divisors := byteDivisors
	switch {
	case resource == "cpu":
		divisors = cpuDivisors
	case resource == "ephemeral-storage":
		resource = "local ephemeral storage"
	case isHugePageField(r.Resource):
		resource = "hugepages"
	}
	if divisor := r.Divisor; slices.Contains(divisors, divisor.String()) { // String modifies its receiver.
		return nil
	}
	list := strings.Join(divisors, ", ")
	if resource == "cpu" {
		list = strings.Join(divisors, " and ")
	}
	return field.ErrorList{field.Invalid(at.Child("divisor"), r.Resource, "only divisor's values "+list+" are supported with the "+resource+" resource")}
}

// validateDownwardFile validates a file of a downward API volume. at is the path of the list, as in upstream's errors.
func validateDownwardFile(f *corev1.DownwardAPIVolumeFile, at *field.Path) field.ErrorList {
	errs := validateFilePath(f.Path, at.Child("path"))
	if f.FieldRef != nil {
		errs = append(errs, validateFieldRef(f.FieldRef, volumeFields, at.Child("fieldRef"))...)
	}
	switch r := f.ResourceFieldRef; {
	case f.FieldRef != nil && r != nil:
		errs = append(errs, field.Invalid(at, "resource", "fieldRef and resourceFieldRef can not be specified simultaneously"))
	case f.FieldRef == nil && r == nil:
		errs = append(errs, field.Required(at, "one of fieldRef and resourceFieldRef is required"))
	case r != nil && r.ContainerName == "":
		errs = append(errs, field.Required(at.Child("resourceFieldRef", "containerName"), ""))
		errs = append(errs, checkDivisor(r, at.Child("resourceFieldRef"))...)
	case r != nil:
		errs = append(errs, validateResourceRef(r, at.Child("resourceFieldRef"))...)
	}
	errs = append(errs, checkID(f.User, at, "user")...)
	return append(errs, validateMode(f.Mode, at.Child("mode"))...)
}
