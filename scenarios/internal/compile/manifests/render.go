package manifests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/versions"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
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
	Previous    map[string][][]byte
	KubeVersion string
	APIVersions []string
	// Revisions counts those that earlier steps have made. Random values must not be reused between requests that differ in it.
	Revisions int
	// Objects, if not nil, returns what the function lookup finds. Placeholders says that their Secrets and ConfigMaps may lack the real data.
	Objects      Lookup
	Placeholders bool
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

// render returns the text of the chart, and decides what is done with it.
func (r *reader) render(o Options) ([]byte, error) {
	r.chart.operation = installing
	switch {
	case o.RenderChart != nil:
		return o.RenderChart(r.capabilities())
	case o.Helm == nil:
		return nil, fmt.Errorf("%s: the options have a Chart, and neither Helm nor RenderChart", o.Chart)
	case r.releases == nil:
		r.releases = r.target.releases()
	}
	request := ChartRequest{
		Chart: o.Chart, Values: o.Values, Release: o.Release, Namespace: cmp.Or(o.Namespace, "default"),
		KubeVersion: r.chartVersion(), APIVersions: r.capabilities(), Previous: map[string][][]byte{},
		Objects: r.lookup, Placeholders: r.target != nil,
	}
	for _, key := range api.SortedKeys(r.releases) {
		request.Revisions += len(r.releases[key].revisions)
		if known := r.releases[key]; known.namespace == request.Namespace {
			request.Installed = append(request.Installed, known.name)
			if n := len(known.revisions); n > 0 {
				request.Previous[known.name] = known.revisions[n-1].values
			}
		}
	}
	rendered, err := o.Helm(request)
	if err != nil {
		return nil, err
	}
	key := api.Key(request.Namespace, rendered.Release)
	if r.releases[key] != nil {
		r.chart.operation = upgrading
	} else {
		r.releases[key] = &release{name: rendered.Release, namespace: request.Namespace}
		for _, d := range chartDocuments(rendered.Manifests) {
			if d.inCRDs {
				kubectl.ExpectDefinitions(d.text, r.resources)
			}
		}
		if served := r.capabilities(); !slices.Equal(served, request.APIVersions) { // Helm installs the folder crds before it renders.
			request.APIVersions = served
			rendered, err = o.Helm(request)
		}
	}
	r.beginRevision(r.releases[key], rendered)
	return rendered.Manifests, err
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

// capabilities also has the kinds of the dump that the twin does not serve.
func (r *reader) capabilities() []string {
	all := apiVersions(r.resources)
	for _, d := range r.target.definitions() {
		for _, v := range d.Spec.Versions {
			if version := d.Spec.Group + "/" + v.Name; v.Served {
				all = append(all, version, version+"/"+d.Spec.Names.Kind)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// apiVersions lists what the cluster serves, in the form in which Argo CD gives it to helm: each version, and each kind in it.
func apiVersions(resources *api.Table) (all []string) {
	for _, r := range resources.Resources() {
		all = append(all, r.APIVersion(), r.APIVersion()+"/"+r.Kind)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
