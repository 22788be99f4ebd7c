package gitops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// ServerSideOption is the sync option of Argo CD for server-side apply.
const ServerSideOption = "ServerSideApply=true"

type applicationSpec struct {
	Source      *argoSource
	Sources     []argoSource
	Destination struct{ Server, Name, Namespace string }
	SyncPolicy  struct {
		SyncOptions              []string
		ManagedNamespaceMetadata metadata
		Automated, Retry         harmless
	}
	Project                                       string
	Info, RevisionHistoryLimit, IgnoreDifferences harmless
}

type argoSource struct {
	RepoURL, Path, TargetRevision, Chart, Ref, Name string

	Helm      *argoHelm
	Kustomize *argoKustomize
	Directory *argoDirectory
	Plugin    fields
}

type argoHelm struct {
	ReleaseName, Namespace, Values string
	KubeVersion                    string
	ValueFiles, APIVersions        []string
	ValuesObject                   fields
	Parameters                     []struct {
		Name, Value string
		ForceString bool
	}
	IgnoreMissingValueFiles, SkipCrds, SkipSchemaValidation bool
	PassCredentials, Version, SkipTests                     harmless
}

type argoKustomize struct {
	edits
	Namespace                       string
	Images                          []string
	CommonLabels, CommonAnnotations map[string]string
	Replicas                        []struct {
		Name  string
		Count intstr.IntOrString
	}
	LabelWithoutSelector, LabelIncludeTemplates bool
	ForceCommonLabels, ForceCommonAnnotations   bool
	CommonAnnotationsEnvsubst                   bool
}

type argoDirectory struct {
	Recurse          bool
	Include, Exclude string
	Jsonnet          harmless // Its files are refused.
}

// application follows GenerateManifests in reposerver/repository of Argo CD v3. Of two objects with one name, the later counts.
func (f *follower) application(u *Unit) (all []Object, err error) {
	spec, err := readSpec[applicationSpec](f, u.Object)
	if err != nil {
		return nil, err
	}
	u.Target, u.ServerSide = spec.Destination.Namespace, slices.Contains(spec.SyncPolicy.SyncOptions, ServerSideOption)
	u.SyncOptions = spec.SyncPolicy.SyncOptions
	if server := cmp.Or(spec.Destination.Server, spec.Destination.Name); server != "in-cluster" && !strings.HasPrefix(server, "https://kubernetes.default") {
		u.server = server
	}
	if slices.Contains(spec.SyncPolicy.SyncOptions, "CreateNamespace=true") && u.Target != "" {
		u.createNamespace(spec.SyncPolicy.ManagedNamespaceMetadata)
	}
	if len(spec.Sources) == 0 {
		spec.Sources = []argoSource{*cmp.Or(spec.Source, &argoSource{})}
	}
	trees, refs := make([]*tree, len(spec.Sources)), map[string]*tree{}
	for i, s := range spec.Sources {
		if s.RepoURL == "" {
			return nil, u.Problem("spec.source", "want a source with a repoURL")
		}
		if trees[i], err = f.open(u, source{url: s.RepoURL, chart: s.Chart, revision: s.TargetRevision}); err != nil && !errors.Is(err, errSkipped) {
			return nil, err
		}
		refs["$"+s.Ref] = trees[i]
	}
	for i, s := range spec.Sources {
		if s.Ref != "" && s.Path == "" && s.Chart == "" {
			continue
		}
		objects, err := f.generate(u, s, trees[i], refs)
		if err != nil && !errors.Is(err, errSkipped) {
			return nil, err
		}
		all, u.Skipped = append(all, objects...), u.Skipped || err != nil
	}
	return all, nil
}

func (f *follower) generate(u *Unit, s argoSource, t *tree, refs map[string]*tree) ([]Object, error) {
	if t == nil {
		return nil, errSkipped
	}
	if s.Plugin != nil {
		return nil, u.Problem("spec.source.plugin", "Fauxkube runs no plugins: give their output to -f")
	}
	d := cmp.Or(s.Directory, &argoDirectory{})
	helm, kustomize, plain := isSet(s.Helm), isSet(s.Kustomize), d.Recurse || d.Include != "" || d.Exclude != ""
	if helm && kustomize || plain && (helm || kustomize) {
		return nil, u.Problem("spec.source", "Argo CD accepts only one of helm, kustomize and directory")
	}
	if s.Chart != "" {
		return f.argoChart(u, s, t, t.root, refs)
	}
	folder, err := t.folder(u, "spec.source.path", s.Path)
	if err != nil {
		return nil, err
	}
	if file := t.find(folder, ".argocd-source.yaml", ".argocd-source-"+u.GetName()+".yaml"); file != "" {
		f.notFollowed(u.Object, file)
	}
	switch {
	case helm, !plain && !kustomize && t.kustomizationIn(folder) == "" && t.find(folder, "Chart.yaml") != "":
		return f.argoChart(u, s, t, folder, refs)
	case !plain && t.kustomizationIn(folder) != "":
		restrictions := types.LoadRestrictionsRootOnly
		if o, ok := f.known[Reference{"ConfigMap", u.GetNamespace(), "argocd-cm"}]; ok && strings.Contains(o.text("data", "kustomize.buildOptions"), "LoadRestrictionsNone") {
			restrictions = types.LoadRestrictionsNone
		}
		return build(&f.ofKustomize, t, folder, restrictions, func(k *types.Kustomization) error {
			a := cmp.Or(s.Kustomize, &argoKustomize{})
			a.substitute(f.buildEnvironment(u, s))
			a.edit(k, t, folder)
			return a.addMetadata(u, k)
		})
	case kustomize:
		return nil, u.Problem("spec.source.kustomize", "%s is not read as a kustomization", folder)
	}
	return d.read(t, folder)
}

// buildEnvironment returns the variables that Argo CD substitutes in the options of a source.
func (f *follower) buildEnvironment(u *Unit, s argoSource) func(string) string {
	variables := map[string]string{
		"$": "$", "ARGOCD_APP_NAME": u.GetName(), "ARGOCD_APP_NAMESPACE": u.Target, "ARGOCD_APP_PROJECT_NAME": u.text("spec", "project"),
		"ARGOCD_APP_SOURCE_PATH": s.Path, "ARGOCD_APP_SOURCE_REPO_URL": s.RepoURL, "ARGOCD_APP_SOURCE_TARGET_REVISION": s.TargetRevision,
	}
	return func(name string) string {
		if _, ok := variables[name]; !ok && (strings.HasPrefix(name, "ARGOCD_") || strings.HasPrefix(name, "KUBE_")) {
			f.notFollowed(u.Object, "$"+name)
			return placeholder
		}
		return variables[name]
	}
}

// isSet reports whether options have any value. Argo CD drops those that have none (NormalizeSource).
func isSet[Options any](options *Options) bool {
	var values map[string]json.RawMessage
	_ = json.Unmarshal(encode(options), &values) // It is an object or null.
	return slices.ContainsFunc(slices.Sorted(maps.Keys(values)), func(name string) bool {
		return !slices.Contains([]string{"null", "false", `""`, "[]", "{}"}, string(values[name]))
	})
}

func (f *follower) argoChart(u *Unit, s argoSource, t *tree, folder string, refs map[string]*tree) ([]Object, error) {
	h := cmp.Or(s.Helm, &argoHelm{})
	c := Chart{Path: folder, Release: cmp.Or(h.ReleaseName, u.GetName()), Namespace: cmp.Or(h.Namespace, u.Target, "default"), APIVersions: h.APIVersions}
	c.KubeVersion = h.KubeVersion
	variable := f.buildEnvironment(u, s)
	for _, name := range h.ValueFiles {
		from, base := t, folder
		first, rest, _ := strings.Cut(name, "/")
		switch other, isRef := refs[first]; {
		case isRef && other == nil:
			return nil, errSkipped
		case isRef:
			from, base, name = other, other.root, rest
		case strings.HasPrefix(first, "$") && os.Expand(first, variable) == "":
			return nil, u.Problem("spec.sources", "no source has the ref of %s", name)
		case strings.Contains(name, "://") || strings.Contains(name, "*"):
			return nil, u.Problem("spec.source.helm.valueFiles", "Fauxkube reads no URLs or patterns here")
		case first == "":
			base = t.root
		}
		if err := c.addValues(from, filepath.Join(base, os.Expand(name, variable)), h.IgnoreMissingValueFiles); err != nil {
			return nil, u.Problem("spec.source.helm.valueFiles", "%v", err)
		}
	}
	if h.ValuesObject != nil {
		h.Values = string(encode(h.ValuesObject))
	}
	c.Values = append(c.Values, []byte(h.Values))
	for _, p := range h.Parameters {
		flag, value := "--set=", os.Expand(p.Value, variable)
		if p.ForceString {
			flag = "--set-string="
		}
		if !strings.HasPrefix(value, "{") || !strings.HasSuffix(value, "}") {
			value = strings.NewReplacer(`\,`, `\,`, ",", `\,`).Replace(value)
		}
		c.Flags = append(c.Flags, flag+p.Name+"="+value)
	}
	if h.SkipSchemaValidation {
		c.Flags = append(c.Flags, "--skip-schema-validation")
	}
	return f.render(u, t, c, h.SkipCrds)
}

func (a *argoKustomize) substitute(variable func(string) string) {
	for i, image := range a.Images {
		a.Images[i] = os.Expand(image, variable)
	}
	expand := func(values map[string]string) {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			values[key] = os.Expand(values[key], variable)
		}
	}
	if expand(a.CommonLabels); a.CommonAnnotationsEnvsubst {
		expand(a.CommonAnnotations)
	}
}

// addMetadata follows kustomize edit add label and annotation.
func (a *argoKustomize) addMetadata(u *Unit, k *types.Kustomization) error {
	add := func(to *map[string]string, values map[string]string, what string, force bool) error {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			if _, ok := (*to)[key]; ok && !force {
				return u.Problem("spec.source.kustomize.common"+what, "the kustomization already has %s, which Argo CD refuses without forceCommon%s", key, what)
			}
		}
		if len(values) > 0 {
			*to = labels.Merge(*to, values)
		}
		return nil
	}
	// Labels with selectors mean the same as commonLabels, about which the library prints a warning.
	k.Labels, k.CommonLabels = append(k.Labels, types.Label{Pairs: k.CommonLabels, IncludeSelectors: true}), nil //nolint:staticcheck // Files still have it.
	i := len(k.Labels) - 1
	if a.LabelWithoutSelector {
		k.Labels = slices.Insert(k.Labels, i, types.Label{IncludeTemplates: a.LabelIncludeTemplates})
	}
	return cmp.Or(add(&k.Labels[i].Pairs, a.CommonLabels, "Labels", a.ForceCommonLabels), add(&k.CommonAnnotations, a.CommonAnnotations, "Annotations", a.ForceCommonAnnotations))
}

func (a *argoKustomize) edit(k *types.Kustomization, t *tree, folder string) {
	a.apply(k, t, folder)
	k.Namespace = cmp.Or(a.Namespace, k.Namespace)
	for _, r := range a.Replicas {
		k.Replicas = append(k.Replicas, types.Replica{Name: r.Name, Count: int64(r.Count.IntValue())})
	}
	for _, text := range a.Images { // [OLD=]NAME[:TAG][@DIGEST]
		var image types.Image
		if old, rest, ok := strings.Cut(text, "="); ok {
			image.Name, text = old, rest
		}
		text, image.Digest, _ = strings.Cut(text, "@")
		if i := strings.LastIndex(text, ":"); i > strings.LastIndex(text, "/") {
			text, image.NewTag = text[:i], text[i+1:]
		}
		image.Name, image.NewName = cmp.Or(image.Name, text), text
		setImage(k, image)
	}
}

// read returns the objects of a folder. Like Argo CD, it passes over files that do not look like manifests.
func (d *argoDirectory) read(t *tree, folder string) (all []Object, err error) {
	err = t.walk(folder, "", func(name string, isFolder bool) (bool, error) {
		file := filepath.Join(folder, name)
		switch {
		case isFolder, !slices.Contains([]string{".yaml", ".yml", ".json", ".jsonnet"}, path.Ext(name)),
			d.Exclude != "" && matches(d.Exclude, name), d.Include != "" && !matches(d.Include, name):
			return d.Recurse, nil
		case path.Ext(name) == ".jsonnet":
			return false, &format.Error{File: file, What: "Fauxkube does not evaluate Jsonnet: give its output to -f"}
		}
		data, err := t.read(file)
		has := func(word string) bool { return bytes.Contains(format.Text(data), []byte(word)) }
		if err != nil || has("+argocd:skip-file-rendering") {
			return false, err
		}
		objects, err := Parse(folders.File{Path: file, Data: data}, false)
		if has("apiVersion") && has("kind") && has("metadata") || slices.ContainsFunc(objects, func(o Object) bool { return o.GetKind() != "" }) {
			all = append(all, objects...)
			return false, err
		}
		return false, nil
	})
	return all, err
}
