package gitops

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/drone/envsubst"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// placeholder stands for a value that is encrypted or not in the manifests. It is valid as a name, a host and base64.
const placeholder = "redacted"

// fluxSpec has the fields that Kustomizations and HelmReleases share.
type fluxSpec struct {
	DependsOn         []Reference
	TargetNamespace   string
	Timeout           metav1.Duration
	CommonMetadata    metadata
	KubeConfig        json.RawMessage
	Interval, Suspend harmless
}

func (s *fluxSpec) configure(u *Unit) {
	u.dependencies, u.Target, u.Timeout, u.server = s.DependsOn, s.TargetNamespace, s.Timeout.Duration, string(s.KubeConfig)
}

type kustomizationSpec struct {
	fluxSpec
	edits
	SourceRef    Reference
	Path         string
	Images       []types.Image
	Wait         bool
	HealthChecks []Reference
	Decryption   fields
	PostBuild    struct {
		Substitute     map[string]string
		SubstituteFrom []dataReference
	}
	RetryInterval, Prune, Force, DeletionPolicy harmless
}

type dataReference struct {
	Kind, Name, ValuesKey, TargetPath string
	Optional                          bool
}

// kustomization follows the package kustomize of github.com/fluxcd/pkg.
func (f *follower) kustomization(u *Unit) ([]Object, error) {
	spec, err := readSpec[kustomizationSpec](f, u.Object)
	if err != nil {
		return nil, err
	}
	spec.configure(u)
	u.Wait, u.HealthChecks = spec.Wait, spec.HealthChecks
	t, err := f.fluxSource(u, spec.SourceRef, "")
	if err != nil {
		return nil, err
	}
	v := variables{values: map[string]string{}, undefined: func(name string) {
		f.warn(CodeNotFollowed, "undefined variables are left empty, but kustomize-controller refuses them since v1.9", "${"+name+"} in "+u.String())
	}}
	for _, ref := range spec.PostBuild.SubstituteFrom {
		data, err := f.data(u, "spec.postBuild.substituteFrom", ref)
		if err != nil {
			return nil, err
		}
		maps.Copy(v.values, data)
		v.incomplete = v.incomplete || data == nil
	}
	maps.Copy(v.values, spec.PostBuild.Substitute)
	folder, err := t.folder(u, "spec.path", spec.Path)
	if err != nil {
		return nil, err
	}
	resources, err := scan(t, folder)
	if err != nil {
		return nil, err
	}
	objects, err := build(&f.ofKustomize, t, folder, types.LoadRestrictionsNone, func(k *types.Kustomization) error {
		k.Resources, k.Namespace = append(k.Resources, resources...), cmp.Or(spec.TargetNamespace, k.Namespace)
		spec.apply(k, t, folder)
		for _, image := range spec.Images {
			mergeImage(k, image)
		}
		return nil
	})
	objects = slices.DeleteFunc(objects, func(o Object) bool { return o.marked("ssa", "ignore") || o.marked("reconcile", "disabled") })
	for _, o := range objects {
		if o.text("sops", "mac") != "" {
			if spec.Decryption == nil {
				f.warn(codeUnknown, "without spec.decryption, Flux refuses the encrypted Secrets of", u.String())
			}
			f.warn(codeUnknown, "values that SOPS has encrypted are replaced by \""+placeholder+"\"", o.String())
			o.redact()
		}
		if err := v.substitute(o); err != nil {
			return nil, u.Problem("spec.postBuild", "%s: %v", o, err)
		}
	}
	spec.CommonMetadata.addTo(objects...)
	return objects, err
}

func (o Object) marked(key, value string) bool {
	key = "kustomize.toolkit.fluxcd.io/" + key
	return strings.EqualFold(o.GetLabels()[key], value) || strings.EqualFold(o.GetAnnotations()[key], value)
}

// scan returns the resources of the kustomization that Flux generates for a folder without one.
func scan(t *tree, folder string) (resources []string, err error) {
	if t.kustomizationIn(folder) != "" {
		return nil, nil
	}
	err = t.walk(folder, "", func(name string, isFolder bool) (bool, error) {
		file := filepath.Join(folder, name)
		if isFolder && t.kustomizationIn(file) != "" || !isFolder && (path.Ext(name) == ".yaml" || path.Ext(name) == ".yml") {
			resources = append(resources, "./"+name)
			return false, nil
		}
		return true, nil
	})
	return resources, err
}

// mergeImage keeps the fields that an override leaves empty. Tag and digest count as one field.
func mergeImage(k *types.Kustomization, image types.Image) {
	if i := slices.IndexFunc(k.Images, func(old types.Image) bool { return old.Name == image.Name }); i >= 0 {
		old := k.Images[i]
		image.NewName, image.TagSuffix = cmp.Or(image.NewName, old.NewName), old.TagSuffix
		if image.NewTag == "" && image.Digest == "" {
			image.NewTag, image.Digest = old.NewTag, old.Digest
		}
	}
	setImage(k, image)
}

func (o Object) redact() {
	delete(o.Object, "sops")
	for _, field := range []string{"data", "stringData"} {
		values, _ := o.Object[field].(fields)
		for key, value := range values { //sim:unordered each by itself
			if text, _ := value.(string); strings.HasPrefix(text, "ENC[") {
				if field == "data" && o.GetKind() == "Secret" {
					values[key] = base64.StdEncoding.EncodeToString([]byte(placeholderFor(key)))
				} else {
					values[key] = placeholderFor(key)
				}
			}
		}
	}
}

func placeholderFor(key string) string {
	if key == ".dockerconfigjson" || key == ".dockercfg" {
		return "{}" // The API server wants JSON.
	}
	return placeholder
}

type variables struct {
	values map[string]string
	// incomplete says that a Secret that is not in the manifests has more.
	incomplete bool
	// undefined is called for a variable that has neither a value nor a default.
	undefined func(name string)
}

func (v variables) substitute(o Object) error {
	if len(v.values) == 0 && !v.incomplete || o.marked("substitute", "disabled") {
		return nil
	}
	data, err := yaml.Marshal(o.Object)
	if err != nil {
		return err
	}
	text, err := envsubst.Eval(string(data), func(name string) string {
		if _, ok := v.values[name]; !ok && usedWithoutDefault(name, data) {
			if v.incomplete {
				return placeholder
			}
			v.undefined(name)
		}
		return strings.ReplaceAll(v.values[name], "\n", "")
	})
	var content fields
	if err == nil {
		err = utilyaml.Unmarshal([]byte(text), &content)
	}
	if err == nil {
		o.SetUnstructuredContent(content)
	}
	return err
}

func usedWithoutDefault(name string, text []byte) bool {
	return regexp.MustCompile(`[^$]\$\{#?` + regexp.QuoteMeta(name) + `([^-+=?:\w]|:[^-+=?])`).Match(text)
}

// data returns the values of a ConfigMap or Secret. They are nil for a Secret that is assumed to exist, as few are kept in git.
func (f *follower) data(u *Unit, field string, d dataReference) (map[string]string, error) {
	ref := Reference{d.Kind, u.GetNamespace(), d.Name}
	o, known := f.known[ref]
	switch {
	case known:
	case f.lastTry && d.Optional:
		return map[string]string{}, nil
	case f.lastTry && d.Kind == "Secret":
		f.warn(codeUnknown, "not in the manifests and assumed to exist; charts get no values from it, and variables are \""+placeholder+"\"", ref.String())
		return nil, nil
	default:
		return nil, missingError{u.Problem(field, "%s is not in the manifests: give it with -f", ref)}
	}
	data, _, _ := unstructured.NestedStringMap(o.Object, "data") // Decoding the object reports what is wrong with it.
	if d.Kind == "Secret" {
		for key, value := range data { //sim:unordered each by itself
			decoded, _ := base64.StdEncoding.DecodeString(value)
			data[key] = string(decoded)
		}
	}
	plain, _, _ := unstructured.NestedStringMap(o.Object, "stringData")
	return labels.Merge(data, plain), nil
}
