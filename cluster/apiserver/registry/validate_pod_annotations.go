package registry

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// The annotations that stood for the fields seccompProfile and appArmorProfile. The name of a container follows the prefixes.
const (
	seccompOfPod     = corev1.SeccompPodAnnotationKey
	seccompPrefix    = corev1.SeccompContainerAnnotationKeyPrefix
	appArmorPrefix   = corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix
	localhostProfile = "localhost/"
)

// validatePodAnnotations validates the annotations of a pod or template that have a meaning for Kubernetes.
func validatePodAnnotations(annotations map[string]string, s *corev1.PodSpec, at *field.Path) (errs field.ErrorList) {
	for _, key := range ownAnnotations(annotations) {
		value := annotations[key]
		switch container, isAppArmor := strings.CutPrefix(key, appArmorPrefix); {
		case key == corev1.MirrorPodAnnotationKey:
			errs = append(errs, invalidIf(s.NodeName == "", at.Key(key), value, "must set spec.nodeName if mirror pod annotation is set")...)
		case key == corev1.TolerationsAnnotationKey && value != "":
			var tolerations []corev1.Toleration
			if err := stablejson.Unmarshal([]byte(value), &tolerations); err != nil {
				errs = append(errs, field.Invalid(at, key, jsonProblem(err)))
			} else {
				errs = append(errs, validateTolerations(tolerations, at.Child(key))...)
			}
		case key == corev1.PodDeletionCost:
			_, err := strconv.ParseInt(value, 10, 32)
			bad := err != nil || value[0] == '+' || value[0] == '0' && value != "0"
			errs = append(errs, legacy("deletion cost", invalidIf(bad, at.Key(key), value, "must be a 32bit integer"))...)
		case key == seccompOfPod || strings.HasPrefix(key, seccompPrefix):
			if file, local := strings.CutPrefix(value, localhostProfile); local {
				errs = append(errs, relativeInside(file, at.Child(key))...)
			} else {
				errs = append(errs, invalidIf(seccompType(value) == "", at.Child(key), value, "must be a valid seccomp profile")...)
			}
		case isAppArmor:
			found := anyContainer(s, func(c *corev1.Container) bool { return c.Name == container })
			errs = append(errs, invalidIf(!found, at.Key(key), container, "container not found")...)
			errs = append(errs, invalidIf(value != "" && appArmorType(value) == "", at.Key(key), value, fmt.Sprintf("invalid AppArmor profile name: %q", value))...)
		}
	}
	return errs
}

// jsonProblem describes an error in JSON with the name of upstream's internal package.
func jsonProblem(err error) string {
	var mismatch *json.UnmarshalTypeError
	if errors.As(err, &mismatch) && mismatch.Field == "" {
		return fmt.Sprintf("json: cannot unmarshal %s into Go value of type %s", mismatch.Value, strings.Replace(mismatch.Type.String(), "v1.", "core.", 1))
	}
	return err.Error()
}

// ownAnnotations returns the sorted keys for which pods have rules. It rarely allocates.
func ownAnnotations(annotations map[string]string) (keys []string) {
	for key := range annotations { //sim:unordered sorted below
		if key == corev1.MirrorPodAnnotationKey || key == corev1.TolerationsAnnotationKey || key == corev1.PodDeletionCost || key == seccompOfPod ||
			strings.HasPrefix(key, seccompPrefix) || strings.HasPrefix(key, appArmorPrefix) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// appArmorType returns the type of profile that an annotation stands for, or "".
func appArmorType(annotation string) corev1.AppArmorProfileType {
	switch {
	case annotation == corev1.DeprecatedAppArmorBetaProfileNameUnconfined:
		return corev1.AppArmorProfileTypeUnconfined
	case annotation == corev1.DeprecatedAppArmorBetaProfileRuntimeDefault:
		return corev1.AppArmorProfileTypeRuntimeDefault
	case strings.HasPrefix(annotation, localhostProfile):
		return corev1.AppArmorProfileTypeLocalhost
	}
	return ""
}

// seccompType is the same for seccomp, whose types have the same names.
func seccompType(annotation string) corev1.SeccompProfileType {
	if annotation == corev1.DeprecatedSeccompProfileDockerDefault {
		return corev1.SeccompProfileTypeRuntimeDefault
	}
	return corev1.SeccompProfileType(appArmorType(annotation))
}

// validateAnnotationChanges rejects changes of the annotations that are fixed when a pod is created.
func validateAnnotationChanges(pod, old *corev1.Pod) (errs field.ErrorList) {
	forbid := func(key, verb string) {
		if strings.HasPrefix(key, appArmorPrefix) {
			errs = append(errs, field.Forbidden(annotationsPath.Key(key), "may not "+verb+" AppArmor annotations"))
		} else if key == corev1.MirrorPodAnnotationKey {
			errs = append(errs, field.Forbidden(annotationsPath.Key(key), "may not "+verb+" mirror pod annotation"))
		}
	}
	for _, key := range ownAnnotations(old.Annotations) {
		if value, has := pod.Annotations[key]; !has || value != old.Annotations[key] {
			forbid(key, "remove or update")
		}
	}
	for _, key := range ownAnnotations(pod.Annotations) {
		if _, had := old.Annotations[key]; !had {
			forbid(key, "add")
		}
	}
	return append(errs, validateAnnotationsUpdate(pod, old)...)
}

func validateAnnotationsUpdate(pod, old *corev1.Pod) field.ErrorList {
	return forgive(func(p *corev1.Pod) field.ErrorList {
		return validatePodAnnotations(p.Annotations, &p.Spec, annotationsPath)
	}, pod, old)
}

// validateProfileAnnotations rejects annotations for seccomp and AppArmor that contradict the fields.
func validateProfileAnnotations(annotations map[string]string, s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	if len(annotations) == 0 || len(ownAnnotations(annotations)) == 0 {
		return nil
	}
	compare := func(what, annotation string, sameType bool, local *string, at *field.Path) {
		file, isLocal := strings.CutPrefix(annotation, localhostProfile)
		if !sameType {
			errs = append(errs, field.Forbidden(at.Child("type"), what+" type in annotation and field must match"))
		} else if isLocal && (local == nil || *local != file) {
			errs = append(errs, field.Forbidden(at.Child("localhostProfile"), what+" profile in annotation and field must match"))
		}
	}
	seccomp := func(key string, p *corev1.SeccompProfile, at *field.Path) {
		if value, has := annotations[key]; has && p != nil && slices.Contains(seccompTypes, p.Type) {
			compare("seccomp", value, seccompType(value) == p.Type, p.LocalhostProfile, at.Child("securityContext", "seccompProfile"))
		}
	}
	ofPod := cmp.Or(s.SecurityContext, emptySecurity)
	seccomp(seccompOfPod, ofPod.SeccompProfile, path)
	eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
		own := cmp.Or(c.SecurityContext, &corev1.SecurityContext{})
		seccomp(seccompPrefix+c.Name, own.SeccompProfile, at)
		p := cmp.Or(own.AppArmorProfile, ofPod.AppArmorProfile)
		if value, has := annotations[appArmorPrefix+c.Name]; has && p != nil && slices.Contains(appArmorTypes, p.Type) && !isWindows(s) {
			compare("apparmor", value, appArmorType(value) == p.Type, p.LocalhostProfile, at.Child("securityContext", "appArmorProfile"))
		}
	})
	return errs
}

// unmatchedAppArmor reports whether a container has an annotation for AppArmor that says something else than the fields. It returns the
// profile of the annotation, or nil if that has none.
func unmatchedAppArmor(annotations map[string]string, s *corev1.PodSpec, c *corev1.Container) (p *corev1.AppArmorProfile, unmatched bool) {
	value, has := annotations[appArmorPrefix+c.Name]
	if !has || c.SecurityContext != nil && c.SecurityContext.AppArmorProfile != nil {
		return nil, false
	}
	p = &corev1.AppArmorProfile{Type: appArmorType(value)}
	if file, local := strings.CutPrefix(value, localhostProfile); local {
		p.LocalhostProfile = &file
	}
	if len(validateAppArmor(p, nil)) > 0 {
		return nil, true
	}
	ofPod := cmp.Or(s.SecurityContext, emptySecurity).AppArmorProfile
	return p, ofPod == nil || !api.Equal(p, ofPod)
}

func appArmorWarning(container string, annotations *field.Path) string {
	return annotations.Key(appArmorPrefix+container).String() + `: deprecated since v1.30; use the "appArmorProfile" field instead`
}

// applyAppArmorAnnotations sets the fields of a new pod from its annotations. It modifies the containers, which defaultPod has copied.
func applyAppArmorAnnotations(ctx *Context, pod *corev1.Pod) {
	if len(pod.Annotations) == 0 || len(ownAnnotations(pod.Annotations)) == 0 || isWindows(&pod.Spec) {
		return
	}
	eachContainer(&pod.Spec, nil, func(c *corev1.Container, _ *field.Path) {
		p, unmatched := unmatchedAppArmor(pod.Annotations, &pod.Spec, c)
		if unmatched && ctx.WantsWarnings {
			ctx.warn([]string{appArmorWarning(c.Name, annotationsPath)})
		}
		if unmatched && p != nil {
			own := api.Deref(c.SecurityContext, corev1.SecurityContext{})
			own.AppArmorProfile = p
			c.SecurityContext = &own
		}
	})
}
