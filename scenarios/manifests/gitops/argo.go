package gitops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// ServerSideOption is the sync option of Argo CD for server-side apply.
const ServerSideOption = "ServerSideApply=true"

type applicationSpec struct {
	Source      *argoSource
	Sources     []argoSource
	Destination destination
	// The objects of a hydrator are those of its dry source.
	SourceHydrator struct {
		DrySource             *argoSource
		SyncSource, HydrateTo harmless
	}
	SyncPolicy struct {
		SyncOptions              []string
		ManagedNamespaceMetadata metadata
		Automated                struct{ Enabled, Prune, SelfHeal, AllowEmpty harmless }
		Retry                    harmless
	}
	Project                                       string
	Info, RevisionHistoryLimit, IgnoreDifferences harmless
}

func (s *applicationSpec) sources() []argoSource {
	if len(s.Sources) > 0 {
		return s.Sources
	}
	return []argoSource{*cmp.Or(s.SourceHydrator.DrySource, s.Source, &argoSource{})}
}

// check follows ValidatePermissions in util/argo of Argo CD.
func (s *applicationSpec) check(u *Unit) error {
	if (s.Destination.Server == "") == (s.Destination.Name == "") {
		return u.Problem("spec.destination", "want either a server or a name")
	}
	for i, source := range s.sources() {
		switch {
		case source.RepoURL == "":
			return u.atSource(i, u.Problem("spec.source", "want a source with a repoURL"))
		case source.Path == "" && source.Chart == "" && (source.Ref == "" || len(s.Sources) == 0):
			return u.atSource(i, u.Problem("spec.source", "want a path or a chart; the top folder of a repository is ."))
		case source.Chart != "" && source.TargetRevision == "":
			return u.atSource(i, u.Problem("spec.source.targetRevision", "this field is required for a chart"))
		}
	}
	return nil
}

// atSource moves an error about spec.source to an element of spec.sources, if an Application has that list.
func (u *Unit) atSource(i int, err error) error {
	problem, isPlaced := errors.AsType[*format.Error](err)
	sources, _, _ := unstructured.NestedSlice(u.UnstructuredContent(), "spec", "sources") // Its type has been checked.
	if !isPlaced || len(sources) == 0 || !strings.HasPrefix(problem.Field+".", "spec.source.") {
		return err
	}
	problem.Field = fmt.Sprintf("spec.sources[%d]", i) + strings.TrimPrefix(problem.Field, "spec.source")
	if u.document.Text != nil {
		problem.Line = u.lineOf(problem.Field)
	}
	return err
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
	Jsonnet          harmless // Its files are left out.
}

// application follows GenerateManifests in reposerver/repository of Argo CD v3. Of two objects with one name, the later counts.
func (f *follower) application(u *Unit) (all []Object, err error) {
	spec, err := readSpec[applicationSpec](f, u.Object)
	if err != nil {
		return nil, err
	}
	u.Target, u.ServerSide = spec.Destination.Namespace, slices.Contains(spec.SyncPolicy.SyncOptions, ServerSideOption)
	u.SyncOptions, u.server = spec.SyncPolicy.SyncOptions, spec.Destination.cluster()
	if err := spec.check(u); err != nil {
		return nil, err
	}
	if slices.Contains(spec.SyncPolicy.SyncOptions, "CreateNamespace=true") && u.Target != "" {
		u.createNamespace(spec.SyncPolicy.ManagedNamespaceMetadata)
	}
	spec.Sources = spec.sources()
	trees, refs := make([]*tree, len(spec.Sources)), map[string]*tree{}
	for i, s := range spec.Sources {
		trees[i], err = f.open(u, source{url: s.RepoURL, chart: s.Chart, revision: s.TargetRevision, path: s.Path, remote: s.remote()})
		if err != nil && !errors.Is(err, errSkipped) {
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
			return nil, u.atSource(i, err)
		}
		all, u.Skipped = append(all, objects...), u.Skipped || err != nil
	}
	return all, nil
}

func (f *follower) generate(u *Unit, s argoSource, t *tree, refs map[string]*tree) ([]Object, error) {
	s, err := s.withOverrides(u, t)
	if err != nil {
		return nil, err
	}
	d := cmp.Or(s.Directory, &argoDirectory{})
	helm, kustomize, plain := isSet(s.Helm), isSet(s.Kustomize), d.Recurse || d.Include != "" || d.Exclude != ""
	if helm && kustomize || plain && (helm || kustomize) {
		return nil, u.Problem("spec.source", "Argo CD accepts only one of helm, kustomize and directory")
	}
	if t == nil {
		var c Chart
		if err := f.addValueFiles(u, s, &c, nil, refs); err != nil && !errors.Is(err, errSkipped) {
			return nil, err
		}
		if s.Helm != nil && s.Helm.ValuesObject == nil {
			c.Values = append(c.Values, []byte(s.Helm.Values))
		}
		return nil, checkSkipped(u, c)
	}
	if s.Chart != "" && s.Plugin != nil {
		return nil, f.leaveOut(u, "plugins of Argo CD", false)
	}
	if s.Chart != "" {
		return f.argoChart(u, s, t, t.root, refs)
	}
	folder, err := t.folder(u, "spec.source.path", s.Path)
	if err != nil {
		return nil, err
	}
	switch {
	case s.Plugin != nil:
		return f.plugin(u, s, t, folder)
	case helm, !plain && !kustomize && t.kustomizationIn(folder) == "" && t.find(folder, "Chart.yaml") != "":
		return f.argoChart(u, s, t, folder, refs)
	case !plain && t.kustomizationIn(folder) != "":
		return f.argoKustomization(u, s, t, folder)
	case kustomize:
		return nil, u.Problem("spec.source.kustomize", "%s is not read as a kustomization", folder)
	}
	return d.read(t, folder, f.Flaws, func() { _ = f.leaveOut(u, "Jsonnet", false) })
}

// argoKustomization allows files outside of a kustomization's folder, unless the manifests have an argocd-cm that does not.
func (f *follower) argoKustomization(u *Unit, s argoSource, t *tree, folder string) ([]Object, error) {
	a := cmp.Or(s.Kustomize, &argoKustomize{})
	a.substitute(f.buildEnvironment(u, s))
	edit := func(k *types.Kustomization) error {
		a.edit(k, t, folder)
		return a.addMetadata(u, k)
	}
	settings, known := f.known[Reference{"ConfigMap", u.GetNamespace(), "argocd-cm"}]
	if known && strings.Contains(settings.text("data", "kustomize.buildOptions"), "LoadRestrictionsNone") {
		return f.build(u, t, folder, types.LoadRestrictionsNone, edit)
	}
	objects, err := f.build(u, t, folder, types.LoadRestrictionsRootOnly, edit)
	if err == nil || known {
		return objects, err
	}
	objects, err = f.build(u, t, folder, types.LoadRestrictionsNone, edit)
	if err == nil {
		const text = "reads files outside of its folder, which Argo CD refuses unless kustomize.buildOptions has LoadRestrictionsNone"
		f.warnings.add(CodeNotFollowed, text, u.String())
	}
	return objects, err
}

// plugin leaves out a plugin. If its name says that it runs kustomize, and nothing says that it substitutes values, the kustomization
// of its folder stands for it.
func (f *follower) plugin(u *Unit, s argoSource, t *tree, folder string) ([]Object, error) {
	skipped := f.leaveOut(u, "plugins of Argo CD", false)
	name, _ := s.Plugin["name"].(string)
	substitutes := slices.ContainsFunc([]string{"subst", "vault", "avp", "replace", "secret"}, func(word string) bool {
		return strings.Contains(name, word)
	})
	isPlain := t.kustomizationIn(folder) != "" && t.find(folder, "Chart.yaml") == ""
	if !strings.Contains(name, "kustomiz") || substitutes || len(s.Plugin) > 1 || !isPlain {
		return nil, skipped
	}
	f.warnings.add(CodeNotFollowed, "built with kustomize in place of the plugin "+name, u.String())
	return f.build(u, t, folder, types.LoadRestrictionsNone, func(*types.Kustomization) error { return nil })
}

// buildEnvironment returns the variables that Argo CD substitutes in the options of a source.
func (f *follower) buildEnvironment(u *Unit, s argoSource) func(string) string {
	variables := map[string]string{
		"$": "$", "ARGOCD_APP_NAME": u.GetName(), "ARGOCD_APP_NAMESPACE": u.Target, "ARGOCD_APP_PROJECT_NAME": u.text("spec", "project"),
		"ARGOCD_APP_SOURCE_PATH": s.Path, "ARGOCD_APP_SOURCE_REPO_URL": s.RepoURL, "ARGOCD_APP_SOURCE_TARGET_REVISION": s.TargetRevision,
	}
	return func(name string) string {
		if _, ok := variables[name]; !ok && (strings.HasPrefix(name, "ARGOCD_") || strings.HasPrefix(name, "KUBE_")) {
			f.warnings.notFollowed(u.Object, "$"+name)
			return freetext.StandIn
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
	if err := f.addValueFiles(u, s, &c, t, refs); err != nil {
		return nil, err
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
	request := chartRequest{skipCRDs: h.SkipCrds}
	if s.Chart != "" {
		request.version = s.TargetRevision
	}
	return f.chart(u, t, c, request)
}

// addValueFiles reads all valueFiles that are available, so that a wrong path counts even if the chart is skipped, and t is nil.
func (f *follower) addValueFiles(u *Unit, s argoSource, c *Chart, t *tree, refs map[string]*tree) (skipped error) {
	h, variable := cmp.Or(s.Helm, &argoHelm{}), f.buildEnvironment(u, s)
	sources, _, _ := unstructured.NestedSlice(u.UnstructuredContent(), "spec", "sources") // Its type has been checked.
	for _, name := range h.ValueFiles {
		first, rest, _ := strings.Cut(name, "/")
		from, isRef := refs[first]
		switch {
		case isRef:
			name = "/" + rest
		case !strings.HasPrefix(first, "$") || os.Expand(first, variable) != "":
			from = t
		case len(sources) > 0:
			return u.Problem("spec.sources", "no source has the ref of %s", name)
		default: // With spec.source it is an empty variable, so the path begins at the root of the repository.
			from, name = t, "/"+rest
		}
		switch {
		case from == nil:
			skipped = errSkipped
		case strings.Contains(name, "://") || strings.Contains(name, "*"):
			skipped = f.leaveOut(u, "valueFiles that are URLs or patterns", false)
		default:
			path := filepath.Join(c.Path, os.Expand(name, variable))
			if strings.HasPrefix(name, "/") {
				path = from.path(os.Expand(name, variable))
			}
			known := len(c.Values)
			if err := c.addValues(from, path, h.IgnoreMissingValueFiles); err != nil {
				return u.Problem("spec.source.helm.valueFiles", "%v", err)
			}
			if _, err := yaml.YAMLToJSON(format.Text(slices.Concat(c.Values[known:]...))); err != nil {
				return format.SyntaxError(path, 0, err)
			}
		}
	}
	return skipped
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
func (d *argoDirectory) read(t *tree, folder string, ledger *flaws.Ledger, skipJsonnet func()) (all []Object, err error) {
	err = t.walk(folder, "", func(name string, isFolder bool) (bool, error) {
		file := filepath.Join(folder, name)
		switch {
		case isFolder, !slices.Contains([]string{".yaml", ".yml", ".json", ".jsonnet"}, path.Ext(name)),
			d.Exclude != "" && matches(d.Exclude, name), d.Include != "" && !matches(d.Include, name):
			return d.Recurse, nil
		case path.Ext(name) == ".jsonnet":
			skipJsonnet()
			return false, nil
		}
		data, err := t.read(file)
		has := func(word string) bool { return bytes.Contains(format.Text(data), []byte(word)) }
		if err != nil || has("+argocd:skip-file-rendering") {
			return false, err
		}
		objects, err := Parse(folders.File{Path: file, Data: data}, false)
		if has("apiVersion") && has("kind") && has("metadata") || slices.ContainsFunc(objects, func(o Object) bool { return o.GetKind() != "" }) {
			if err != nil {
				data = ledger.Readable(folders.File{Path: file, Data: data}, CheckDocument)
				objects, err = Parse(folders.File{Path: file, Data: data}, false)
			}
			all = append(all, objects...)
			return false, err
		}
		return false, nil
	})
	return all, err
}
