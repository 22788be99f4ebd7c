package manifests

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// ChartStep has the fields of steps.Helm, which documents them.
type ChartStep struct {
	Chart     string
	Values    []string
	Release   string
	Namespace string
	Rollback  bool
}

// Charts turns the helm steps of a scenario into the steps that --chart would have, one after the other.
type Charts struct {
	// Scenario gets the notes.
	Scenario *format.Scenario
	Read     folders.Read
	Helm     ChartRenderer
	Run      Runner
	// HasEarlierSteps says that steps may have created objects.
	HasEarlierSteps bool

	releases       Releases
	hooks          []hook
	generatedNames int
}

// Steps returns the steps for a helm step, and those that run beside all others. resources and earlier are the kinds and objects
// of the steps before it.
func (c *Charts) Steps(step ChartStep, resources *api.Table, earlier []kubectl.Manifest, lookup Lookup) (steps, beside []format.Step, err error) {
	if c.releases == nil {
		c.releases = c.Run.Cluster.releases()
	}
	s := &format.Scenario{Spec: c.Scenario.Spec, SkipUnknownKinds: c.Scenario.SkipUnknownKinds, Read: c.Read}
	s.Spec.Steps = nil
	if s.Spec.Kubernetes == "" && c.Run.Minor != 0 {
		s.Spec.Kubernetes = c.Run.Minor.String()
	}
	o := Options{Chart: cmp.Or(step.Chart, step.Release), Namespace: cmp.Or(step.Namespace, "default")}
	o.Helm = func(request ChartRequest) (RenderedChart, error) { return c.render(step, request) }
	r := &reader{scenario: s, resources: resources, namespace: o.Namespace, target: c.Run.Cluster, releases: c.releases, lookup: lookup}
	r.generatedNames, r.Chart.earlier = c.generatedNames, c.hooks
	if step.Rollback {
		r.rollBack(api.Key(o.Namespace, step.Release))
	} else {
		r.readChart(o)
	}
	if !step.Rollback && errors.Join(r.problems...) == nil {
		r.refuseTakeover(o.Chart, c.existing(earlier, lookup), false)
	}
	if err := errors.Join(r.problems...); err != nil {
		return nil, nil, err
	}
	if len(r.Chart.Objects) == 0 {
		return nil, nil, errors.New("the chart has no object that is served")
	}
	c.generatedNames, c.hooks = r.generatedNames, slices.Concat(c.hooks, r.Chart.Before, r.Chart.after)
	if err := r.prepareCluster(s, c.Run); err != nil {
		return nil, nil, err
	}
	if len(r.Chart.Release.revisions) > 1 {
		s.Spec.Steps = nil // The objects of the dump have been adopted.
	}
	secrets := slices.DeleteFunc(slices.Clone(earlier), func(m kubectl.Manifest) bool { return m.Resource() != api.Secrets })
	beside, notes := programSecrets(append(secrets, r.All()...), s.Spec.Controllers, 0, c.Run)
	s.AddNote(notes...)
	c.addPlaces(s.Places)
	c.Run.mayHaveDefinitions = true
	err = r.install(s, o, c.Run)
	for _, note := range s.AllNotes() {
		if !slices.Contains(c.Scenario.Notes, note.Message) {
			c.Scenario.AddNote(note)
		}
	}
	return s.Spec.Steps, beside, err
}

// existing returns the objects that earlier steps have left.
func (c *Charts) existing(earlier []kubectl.Manifest, lookup Lookup) []api.Object {
	if !c.HasEarlierSteps {
		return nil
	}
	objects, _ := lookup(context.Background()) // If an earlier step fails, the run says so.
	for _, m := range earlier {                // lookup hides claims.
		if m.Resource() == api.PersistentVolumeClaims && !hasAnnotation(m, releaseName) && !hasAnnotation(m, HelmHook) {
			objects = append(objects, m.Object())
		}
	}
	return objects
}

// rollBack reads the previous revision of a release. Helm does not render it again.
func (r *reader) rollBack(key string) {
	of := r.releases[key]
	if of == nil || len(of.revisions) < 2 {
		r.problems = append(r.problems, fmt.Errorf("the release %s has no revision to roll back to: two earlier steps must install or upgrade it", key))
		return
	}
	previous := of.revisions[len(of.revisions)-2]
	r.Chart.operation = rollingBack
	r.beginRevision(of, previous)
	r.decodeChart(key, previous.Manifests)
}

// render gives helm copies of the files, so that it reads only what the scenario may read.
func (c *Charts) render(step ChartStep, request ChartRequest) (RenderedChart, error) {
	copies := chartFiles{read: c.Read, files: map[string][]byte{}}
	request.Chart, request.Release, request.Files = "chart", step.Release, copies.files
	err := copies.add(step.Chart, request.Chart)
	for i, file := range step.Values {
		request.Values = append(request.Values, fmt.Sprintf("values[%d]", i))
		err = errors.Join(err, copies.add(file, request.Values[i]))
	}
	if err != nil {
		return RenderedChart{}, err
	}
	rendered, err := c.Helm(request)
	for _, name := range request.Values {
		rendered.values = append(rendered.values, copies.files[name])
	}
	if rendered.NoValues {
		rendered.values = request.Previous[rendered.Release]
	}
	return rendered, err
}

// These limits end a walk through symbolic links that form a loop. The size is MaxDecompressedChartSize of Helm.
const (
	maxChartBytes   = 100 << 20
	maxChartEntries = 20_000
)

type chartFiles struct {
	read           folders.Read
	files          map[string][]byte
	bytes, entries int
}

// add copies a file or a folder to a name.
func (c *chartFiles) add(from, name string) (err error) {
	if c.entries++; c.entries > maxChartEntries || c.bytes > maxChartBytes {
		return fmt.Errorf("the chart has more than %d files or %d MiB, which is the most that is read", maxChartEntries, maxChartBytes>>20)
	}
	entries, isFolder := folders.List(c.read, from)
	if !isFolder {
		c.files[name], err = c.read(from)
		c.bytes += len(c.files[name])
	}
	for _, entry := range entries {
		if entry = strings.TrimSuffix(entry, "/"); entry != ".git" && err == nil {
			err = c.add(filepath.Join(from, entry), path.Join(name, entry))
		}
	}
	return err
}

// chartStarters is Starters for a chart.
func chartStarters(o Options, run Runner, folder string) ([]*format.Scenario, error) {
	paths := append([]string{o.Chart}, o.Values...)
	folder, err := filepath.Abs(folder)
	for i := 0; i < len(paths) && err == nil; i++ {
		if paths[i], err = filepath.Abs(paths[i]); err == nil {
			paths[i], err = filepath.Rel(folder, paths[i])
		}
		paths[i] = filepath.ToSlash(paths[i])
	}
	if err != nil {
		return nil, err
	}
	run.namedChart = run.Helm(ChartStep{Chart: paths[0], Values: paths[1:], Release: o.Release, Namespace: o.Namespace})
	s, in, err := Build(nil, o, run)
	if err != nil {
		return nil, err
	}
	return in.starters(s, o, run), nil
}
