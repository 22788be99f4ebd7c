package manifests

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// ChartRequest says what helm is to render.
type ChartRequest struct {
	// Chart and Values are paths. If Files is not nil, they are looked up there instead of on disk.
	Chart  string
	Values []string
	Files  map[string][]byte
	// Release is empty for the name of the chart.
	Release, Namespace string
	// Installed are the releases in the namespace. If Release is among them, the chart is rendered for an upgrade.
	Installed []string
	// Previous has the files of values of these releases, where they are known. An upgrade without values uses them again.
	Previous map[string][][]byte
	// LastRevision has the revisions of these releases. Guessed names those for which that may not be the real one.
	LastRevision map[string]int
	Guessed      []string
	KubeVersion  string
	// APIVersions are those of the cluster. For an installation, Helm also sees those that the chart's folders crds define.
	APIVersions []string
	// Revisions counts those that earlier steps have made. Random values must not be reused between requests that differ in it.
	Revisions int
	// Objects, if not nil, returns what the function lookup finds. Placeholders says that their Secrets and ConfigMaps may lack the real data.
	Objects      Lookup
	Placeholders bool
	// NextVersion asks for a copy of the chart whose version and appVersion are the next ones.
	NextVersion bool
	// Subcharts are the paths of dependencies that replace any in the chart's folder. Without names those that are left out.
	Subcharts, Without []string
	// Replaced has other texts for some templates, by their paths in the chart.
	Replaced map[string]string
	// Further, if not empty, is YAML with values that follow those of the files.
	Further string
}

// RenderedChart is the answer to a ChartRequest.
type RenderedChart struct {
	// Manifests is what helm template --include-crds prints.
	Manifests []byte
	Release   string
	// HelmMajor is the major version of helm, or 0 if that is unknown.
	HelmMajor int
	Notes     []reports.Note
	// NoValues says that the Values of the request set nothing.
	NoValues bool

	values [][]byte
}

// ChartRenderer runs helm.
type ChartRenderer func(ChartRequest) (RenderedChart, error)

// templateError is an error of helm that no values repair.
type templateError struct{ error }

func (e templateError) Unwrap() error { return e.error }

// OfTemplates tells the discovery of a project's targets that other values would not repair the error.
func (templateError) OfTemplates() bool { return true }

// render returns the text of the chart, and decides what is done with it.
func (r *reader) render(o Options) ([]byte, error) {
	r.Chart.operation = installing
	switch {
	case o.RenderChart != nil:
		return renderWith(r.capabilities(), o.RenderChart)
	case o.Helm == nil:
		return nil, fmt.Errorf("%s: the options have a Chart, and neither Helm nor RenderChart", o.Chart)
	case r.releases == nil:
		r.releases = r.target.releases()
	}
	request := r.chartRequest(o)
	if err := r.downloadDependencies(&request, o); err != nil {
		return nil, err
	}
	var rendered RenderedChart
	_, err := renderWith(r.capabilities(), func(apiVersions []string) (_ []byte, err error) {
		request.APIVersions = apiVersions
		rendered, err = o.Helm(request)
		return rendered.Manifests, err
	})
	if r.leavesOutChart(request, o, err) {
		r.Given.IsChartLeftOut = true
		r.Given.LackedLibrary = lackedLibrary(request, err)
		return nil, nil
	}
	if chartfiles.FailsWithAnyValues(err) || chartfiles.UndefinedTemplate(err) != "" && len(request.Without) == 0 {
		return nil, templateError{err}
	}
	if err != nil {
		return nil, explainLackedTemplate(request, err)
	}
	r.Given.Chart = &ChartRendering{
		Request: request, Render: o.Helm, Manifests: rendered.Manifests, Read: r.scenario.Read, Searched: map[string][]int{},
	}
	key := api.Key(request.Namespace, rendered.Release)
	if r.releases[key] != nil {
		r.Chart.operation = upgrading
	} else {
		r.releases[key] = &Release{Name: rendered.Release, Namespace: request.Namespace}
	}
	r.beginRevision(r.releases[key], rendered)
	return rendered.Manifests, nil
}

// renderWith renders a chart without the assumed add-ons that its own templates define. If it succeeds, it returns the result of the
// last call of render.
func renderWith(c gitops.Capabilities, render func(apiVersions []string) ([]byte, error)) ([]byte, error) {
	all := c.Without(nil)
	data, err := render(all)
	if err != nil && len(c.Expected) > 0 { // The chart may refuse to be installed beside its own definitions.
		data, _ = render(gitops.Capabilities{Served: c.Served}.Without(nil)) // If it fails again, the first error counts.
	}
	if fewer := c.Without(gitops.TemplatedGroups(data)); len(fewer) < len(all) {
		return render(fewer)
	}
	return data, err
}

func (r *reader) chartRequest(o Options) ChartRequest {
	request := ChartRequest{
		Chart: o.Chart, Values: o.Values, Release: o.Release, Namespace: cmp.Or(o.Namespace, "default"),
		KubeVersion: r.chartVersion(), Previous: map[string][][]byte{}, LastRevision: map[string]int{},
		Objects: r.lookup, Placeholders: r.target != nil || len(r.variant.Assumed) > 0,
	}
	for _, key := range api.SortedKeys(r.releases) {
		known := r.releases[key]
		request.Revisions += len(known.revisions)
		if known.Namespace != request.Namespace {
			continue
		}
		request.Installed = append(request.Installed, known.Name)
		if n := len(known.revisions); n > 0 {
			request.Previous[known.Name] = known.revisions[n-1].values
		}
		imported, guessed := r.target.lastRevision(key)
		request.LastRevision[known.Name] = imported + len(known.revisions)
		if guessed {
			request.Guessed = append(request.Guessed, known.Name)
		}
	}
	return request
}

// chartVersion returns the version that templates see. That of a dump keeps its suffix, such as -eks-1234, because charts test for it.
func (r *reader) chartVersion() string {
	chosen := r.scenario.Spec.Kubernetes
	minor := versions.Parse(chosen)
	switch {
	case strings.Count(chosen, ".") > 1:
		return "v" + strings.TrimPrefix(chosen, "v")
	case r.target != nil && r.target.Version != "" && (minor == 0 || minor == versions.Parse(r.target.Version)):
		return r.target.Version
	}
	return api.VersionOf(int(minor))
}

// capabilities also has the kinds that are served only once an object needs them: those of the dump, or else of the assumed add-ons.
func (r *reader) capabilities() gitops.Capabilities {
	served := apiVersions(r.resources, versions.Parse(r.chartVersion()))
	c := gitops.Capabilities{Served: append(served, definedVersions(r.target.definitions())...)}
	if r.target == nil && r.scenario.Spec.AssumeAddOns {
		c.Expected = definedVersions(assumedDefinitions(r.resources))
	}
	return c
}

func definedVersions(definitions []*apiextensionsv1.CustomResourceDefinition) (all []string) {
	for _, d := range definitions {
		for _, v := range d.Spec.Versions {
			if version := d.Spec.Group + "/" + v.Name; v.Served {
				all = append(all, version, version+"/"+d.Spec.Names.Kind)
			}
		}
	}
	return all
}

// apiVersions lists what the cluster serves, in the form in which Argo CD gives it to helm: each version, and each kind in it.
func apiVersions(resources *api.Table, minor versions.Minor) (all []string) {
	for _, r := range slices.Concat(resources.Resources(), api.Unlisted()) {
		if r.Served(nil) && r.ExistsIn(int(minor.Simulated())) {
			all = append(all, r.APIVersion(), r.APIVersion()+"/"+r.Kind)
		}
	}
	return all
}

// addOnGroups are the API groups of the add-ons that a cluster is assumed to have. Those of OpenShift and of clouds are left out, because
// charts take them as a sign that they run there.
var addOnGroups = strings.Fields(`
	gateway.networking.k8s.io cert-manager.io external-secrets.io generators.external-secrets.io bitnami.com
	monitoring.coreos.com grafana.integreatly.org operator.victoriametrics.com opentelemetry.io
	keda.sh autoscaling.k8s.io argoproj.io flagger.app snapshot.storage.k8s.io velero.io
	networking.istio.io security.istio.io telemetry.istio.io extensions.istio.io linkerd.io policy.linkerd.io
	cilium.io projectcalico.org crd.projectcalico.org metallb.io externaldns.k8s.io
	traefik.io projectcontour.io configuration.konghq.com gateway.envoyproxy.io
	kyverno.io policies.kyverno.io templates.gatekeeper.sh config.gatekeeper.sh mutations.gatekeeper.sh`)

// assumedDefinitions returns those of the add-ons, except for kinds that the input defines.
func assumedDefinitions(resources *api.Table) (all []*apiextensionsv1.CustomResourceDefinition) {
	for _, group := range addOnGroups {
		for _, name := range addons.KindsOf(group) {
			isDefined := func(r *api.Resource) bool { return r.Group == group && r.Kind == name }
			if !slices.ContainsFunc(resources.Resources(), isDefined) {
				all = append(all, addons.Find(group, name).Definition())
			}
		}
	}
	return all
}

// explainLackedTemplate replaces an error about an undefined template, if the chart lacks a dependency that may define it.
func explainLackedTemplate(request ChartRequest, err error) error {
	name := chartfiles.UndefinedTemplate(err)
	if name == "" || len(request.Without) == 0 {
		return err
	}
	const text = "the template %s is not defined; it may be in the skipped dependency %s, which --download or helm dependency build gets"
	what := fmt.Sprintf(text, name, format.Abridge(request.Without))
	return &format.Error{File: filepath.Join(request.Chart, "Chart.yaml"), Field: "dependencies", What: what, Cause: err}
}

// lackedLibrary names the skipped dependencies if helm misses a template, since any of them may define it. Otherwise it returns "".
func lackedLibrary(request ChartRequest, err error) string {
	if chartfiles.UndefinedTemplate(err) == "" {
		return ""
	}
	return format.Abridge(request.Without)
}

// ChartRendering is the given chart with its request and result, so that package change can render it again with edits.
type ChartRendering struct {
	Request ChartRequest
	Render  ChartRenderer
	// Manifests is the result, and Read reads the files of its version.
	Manifests []byte
	Read      folders.Read
	// Random has the indices of its lines that differ each time. It is nil until they are needed.
	Random map[int]bool
	// Searched caches the lines that package change has found in each file. Branches counts the template branches that it has tried.
	Searched map[string][]int
	Branches int
}
