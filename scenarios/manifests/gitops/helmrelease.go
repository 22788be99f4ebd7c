package gitops

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// HelmAction is spec.install or spec.upgrade of a HelmRelease.
type HelmAction struct {
	DisableWait, DisableWaitForJobs, DisableHooks      bool
	CreateNamespace, SkipCRDs, DisableSchemaValidation bool
	DisableTakeOwnership                               bool
	CRDs                                               string
	Timeout                                            metav1.Duration
	Remediation                                        remediation
	Strategy                                           retryStrategy
	CleanupOnFail, Replace                             harmless
}

// remediation says how often a failed release is undone and tried again. A negative number is no limit.
type remediation struct {
	Retries                                            int
	IgnoreTestFailures, RemediateLastFailure, Strategy harmless
}

type retryStrategy struct {
	Name          string
	RetryInterval harmless
}

// Resumes reports whether Flux tries again without undoing the failed attempt, so that pods get more time than the timeout.
func (a *HelmAction) Resumes() bool { return a.Strategy.Name == "RetryOnFailure" }

// Retries reports whether Flux tries again after a failure.
func (a *HelmAction) Retries() bool { return a.Resumes() || a.Remediation.Retries != 0 }

type releaseSpec struct {
	fluxSpec
	Chart struct {
		Spec     chartSpec
		Metadata harmless
	}
	ChartRef         *Reference
	ReleaseName      string
	StorageNamespace string
	Install          struct {
		HelmAction
		ServerSideApply *bool
	}
	Upgrade struct {
		HelmAction
		ServerSideApply, ChartNameChangeStrategy string
	}
	Values             fields
	ValuesFrom         []dataReference
	PostRenderStrategy string
	PostRenderers      []struct{ Kustomize postRenderer }
	Test               struct{ IgnoreFailures, Timeout harmless }

	MaxHistory, Rollback, Uninstall, DriftDetection, PersistentClient harmless
}

type chartSpec struct {
	Chart, Version           string
	ReconcileStrategy        string
	SourceRef                Reference
	ValuesFiles              []string
	IgnoreMissingValuesFiles bool

	Interval, Verify harmless
}

type postRenderer struct {
	Patches []types.Patch
	Images  []types.Image
}

func (f *follower) helmRelease(u *Unit) ([]Object, error) {
	spec, err := readSpec[releaseSpec](f, u.Object)
	if err != nil {
		return nil, err
	}
	spec.configure(u)
	u.Target, u.Install, u.Upgrade = cmp.Or(u.Target, u.GetNamespace()), spec.Install.HelmAction, spec.Upgrade.HelmAction
	u.ServerSide, u.UpgradeServerSide = spec.Install.ServerSideApply == nil || *spec.Install.ServerSideApply, spec.Upgrade.ServerSideApply
	if spec.Install.CreateNamespace && spec.TargetNamespace != "" {
		u.createNamespace(metadata{})
	}
	c := Chart{Namespace: u.Target, Release: cmp.Or(spec.ReleaseName, strings.TrimPrefix(spec.TargetNamespace+"-"+u.GetName(), "-"))}
	if len(c.Release) > 53 { // Helm's limit.
		sum := sha256.Sum256([]byte(c.Release))
		c.Release = fmt.Sprintf("%.40s-%x", c.Release, sum[:6])
	}
	u.Release = c.Release
	u.StorageNamespace = cmp.Or(spec.StorageNamespace, u.GetNamespace())
	request := chartRequest{skipCRDs: spec.Install.SkipCRDs || spec.Install.CRDs == "Skip"}
	t, err := f.findChart(u, &spec, &c, &request)
	if err != nil && !errors.Is(err, errSkipped) {
		return nil, err
	}
	action, key := u.Install, c.Namespace+"/"+c.Release
	if c.Objects, c.Upgrade = f.Stored, slices.Contains(f.Releases, key) && !u.Among(f.Earlier).IsReinstalledAs(u); c.Upgrade {
		action, u.Upgraded = u.Upgrade, key
	}
	for _, ref := range spec.ValuesFrom { // Mistakes in these count even without the chart.
		if t == nil && (ref.Optional || ref.Kind == "Secret" && f.mistake(Reference{ref.Kind, u.GetNamespace(), ref.Name}) == "") {
			continue
		}
		if err := f.addValuesFrom(u, ref, &c); err != nil {
			return nil, err
		}
	}
	if t == nil {
		return nil, checkSkipped(u, c)
	}
	if c.Values = append(c.Values, encode(spec.Values)); action.DisableSchemaValidation {
		c.Flags = append(c.Flags, "--skip-schema-validation")
	}
	if f.stage == wait && slices.ContainsFunc(f.units, func(other *Unit) bool {
		return !other.expanded && slices.ContainsFunc(spec.DependsOn, func(ref Reference) bool { return ref.Name == other.GetName() })
	}) { // Their definitions are among the chart's capabilities.
		return nil, errWaiting
	}
	objects, err := f.chart(u, t, c, request)
	definitions := slices.DeleteFunc(slices.Clone(objects), func(o Object) bool { return !o.InCRDs }) // Post-renderers do not get them.
	objects = slices.DeleteFunc(objects, func(o Object) bool { return o.InCRDs })
	if err == nil && len(spec.PostRenderers) == 0 && hasTwinHook(objects) { // Flux adds its labels with a post-renderer of its own.
		_, err = f.postRender(u, postRenderer{}, spec.PostRenderStrategy, c.Path, objects)
	}
	for _, p := range spec.PostRenderers {
		if err != nil {
			break
		}
		if objects, err = f.postRender(u, p.Kustomize, spec.PostRenderStrategy, c.Path, objects); err != nil {
			err = refusedError{u.Problem("spec.postRenderers", "%v", err)}
		}
	}
	objects = append(definitions, objects...)
	spec.CommonMetadata.addTo(objects...)
	return objects, err
}

// findChart sets the path of a chart, its first values and the version in the request.
func (f *follower) findChart(u *Unit, spec *releaseSpec, c *Chart, r *chartRequest) (t *tree, err error) {
	chart, field := spec.Chart.Spec, "spec.chart.spec.sourceRef"
	if (chart.Chart == "") == (spec.ChartRef == nil) {
		return nil, u.Problem("spec.chart", "want either chart or chartRef")
	}
	if ref := spec.ChartRef; ref != nil {
		ref.Namespace = cmp.Or(ref.Namespace, u.GetNamespace())
		chart, field = chartSpec{SourceRef: *ref}, "spec.chartRef"
		if o, ok := f.known[*ref]; ok && ref.Kind == "HelmChart" {
			if chart, err = readSpec[chartSpec](f, o); err != nil {
				return nil, err
			}
			chart.SourceRef.Namespace = ref.Namespace
		}
	}
	u.wantedVersion = chart.Version
	if t, err = f.fluxSource(u, field, chart.SourceRef, chart.Chart); err != nil {
		return nil, err
	}
	r.version, r.build = f.chartVersion(u, chart)
	if c.Path = t.root; chart.SourceRef.Kind != "HelmRepository" {
		c.Path = t.path(chart.Chart)
	}
	hasDefaults := len(chart.ValuesFiles) == 0
	for _, name := range chart.ValuesFiles {
		if err := c.addValues(t, t.path(name), chart.IgnoreMissingValuesFiles); err != nil {
			return nil, u.Problem("spec.chart.spec.valuesFiles", "%v", err)
		}
		hasDefaults = hasDefaults || t.path(name) == filepath.Join(c.Path, "values.yaml")
	}
	f.packageChart(u, chart, readChartFile(t, c.Path), c)
	if !hasDefaults {
		f.warnings.add(CodeNotFollowed, "the chart's values.yaml is used, although valuesFiles replace it", u.String())
	}
	return t, nil
}

// chartVersion returns the version that is asked for, and the build metadata that Flux gives the chart (mutateChartWithSourceRevision
// in helm-controller, and the HelmChart's reconciler in source-controller).
func (f *follower) chartVersion(u *Unit, chart chartSpec) (wanted, build string) {
	switch chart.SourceRef.Kind {
	case "OCIRepository":
		_, s := f.describe(u, chart.SourceRef, "")
		if f.flux.has("DisableChartDigestTracking=true") {
			return s.revision, ""
		}
		return s.revision, someDigest
	case "HelmRepository":
		wanted = chart.Version
	case "GitRepository", "Bucket":
		if chart.ReconcileStrategy == "Revision" {
			build = someDigest
		}
	}
	if len(chart.ValuesFiles) > 0 {
		build = strings.TrimPrefix(build+".1", ".") // This is the HelmChart's generation.
	}
	return wanted, build
}

func (f *follower) addValuesFrom(u *Unit, ref dataReference, c *Chart) error {
	data, err := f.data(u, "spec.valuesFrom", ref)
	if err != nil {
		return err
	}
	key := cmp.Or(ref.ValuesKey, "values.yaml")
	value, ok := data[key]
	if data == nil || strings.Contains(value, "ENC[AES256_GCM,") {
		value, ok = freetext.StandIn, true
	}
	switch unquoted := strings.Trim(value, `"'`); {
	case !ok && ref.Optional:
	case !ok:
		return refusedError{u.Problem("spec.valuesFrom", "%s %s has no key %s", ref.Kind, ref.Name, key)}
	case ref.TargetPath != "" && len(unquoted) == len(value)-2:
		c.Flags = append(c.Flags, "--set-string="+ref.TargetPath+"="+unquoted)
	case ref.TargetPath != "":
		c.Flags = append(c.Flags, "--set="+ref.TargetPath+"="+value)
	case value != freetext.StandIn:
		c.Values = append(c.Values, []byte(value))
	case data != nil:
		f.warnings.add(codeUnknown, "rendered without its encrypted values", u.String())
	}
	return nil
}

// postRender patches the objects of a chart. By default that includes its hooks, as in helm-controller v1.6.
func (f *follower) postRender(u *Unit, p postRenderer, strategy, chart string, objects []Object) ([]Object, error) {
	if strategy == "" || strategy == "combined" {
		patched, err := p.run(chart, objects)
		if err == nil || strategy != "" || !slices.ContainsFunc(objects, isHook) {
			return patched, err
		}
		f.conditional = append(f.conditional, conditional{
			object: u.Object, applies: func() bool { return f.flux.minor >= 9 && !f.flux.has("UseHelm3Defaults=true") },
			problem: u.Problem("spec", "Flux fails to post-render its hooks: set postRenderStrategy to nohooks (%v)", err),
			warning: "post-rendered without hooks; with them it fails, so Flux 2.9 needs postRenderStrategy: nohooks", name: u.String(),
		})
	}
	var hooks, others []Object
	for _, o := range objects {
		if isHook(o) {
			hooks = append(hooks, o)
		} else {
			others = append(others, o)
		}
	}
	others, err := p.run(chart, others)
	if err == nil && strategy == "separate" && len(hooks) > 0 {
		hooks, err = p.run(chart, hooks)
	}
	return append(others, hooks...), err
}

func isHook(o Object) bool { return o.GetAnnotations()["helm.sh/hook"] != "" }

// hasTwinHook reports whether a hook has the kind and name of another object, which kustomize may refuse.
func hasTwinHook(objects []Object) bool {
	count := map[[2]string]int{}
	for _, o := range objects {
		count[[2]string{o.GetKind(), o.GetName()}]++
	}
	return slices.ContainsFunc(objects, func(o Object) bool { return isHook(o) && count[[2]string{o.GetKind(), o.GetName()}] > 1 })
}

func (p postRenderer) run(chart string, objects []Object) ([]Object, error) {
	var text []byte
	for _, o := range objects {
		text = fmt.Appendf(text, "---\n%s\n", encode(o.Object))
	}
	const file = "rendered.yaml"
	t := &tree{root: chart, copies: map[string]string{filepath.Join(chart, file): file}, disk: func(string) ([]byte, error) { return text, nil }}
	patched, _, err := new(follower).buildEdited(nil, t, chart, types.LoadRestrictionsRootOnly, func(k *types.Kustomization) error {
		k.Resources, k.Patches, k.Images = []string{file}, p.Patches, p.Images
		return nil
	})
	keepPlaces(patched, objects)
	return patched, err
}
