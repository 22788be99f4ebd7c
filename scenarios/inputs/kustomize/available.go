package kustomize

import (
	"encoding/json"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// BuildAvailable is BuildSource without what needs a download or a program, which it returns in leftOut. It also omits the patches and
// similar entries that fail for lack of those objects.
func (w *Warnings) BuildAvailable(read folders.Read, folder string, limits types.LoadRestrictions) (
	output []byte, leftOut []string, err error,
) {
	files := newFileSystem(read)
	b, found := partialBuilds.find(request{folder, limits}, files)
	if !found {
		var own Warnings
		b.output, b.leftOut, err = own.buildPruned(files, folder, limits)
		b.warnings = own.all
	}
	if !found && err == nil {
		partialBuilds.add(request{folder, limits}, files, b, len(b.output))
	}
	w.add(b.warnings...)
	return b.output, slices.Clone(b.leftOut), err
}

type partialBuild struct {
	build
	leftOut []string
}

func (w *Warnings) buildPruned(files *fileSystem, folder string, limits types.LoadRestrictions) (
	output []byte, leftOut []string, err error,
) {
	p := &pruner{files: files, drafts: map[string]*draft{}}
	p.visit(inside(folder))
	if p.err != nil {
		return nil, nil, p.err
	}
	try := func() ([]byte, error) { return w.BuildSource(p.read, folder, limits) }
	output, err = try()
	if err == nil || len(p.doubtful) == 0 {
		return output, p.leftOut, err
	}
	omit(p.doubtful, true)
	output, err = try()
	if err != nil {
		return nil, p.leftOut, err
	}
	output = restore(p.doubtful, output, try)
	if i := slices.IndexFunc(p.doubtful, func(e *entry) bool { return e.omitted && e.mustApply }); i >= 0 {
		p.doubtful[i].omitted = false
		output, err = try()
	}
	return output, p.leftOut, err
}

// restore brings back as many of the omitted entries as possible, and returns the last output.
func restore(entries []*entry, output []byte, try func() ([]byte, error)) []byte {
	omit(entries, false)
	if better, err := try(); err == nil {
		return better
	}
	omit(entries, true)
	if len(entries) == 1 {
		return output
	}
	output = restore(entries[:len(entries)/2], output, try)
	return restore(entries[len(entries)/2:], output, try)
}

func omit(entries []*entry, omitted bool) {
	for _, e := range entries {
		e.omitted = omitted
	}
}

// pruner edits, in memory, a kustomization and those that it includes.
type pruner struct {
	files *fileSystem
	// drafts are the kustomizations by the caller's paths.
	drafts  map[string]*draft
	leftOut []string
	// doubtful are the entries that may refer to an object that is left out.
	doubtful []*entry
	err      error
}

// draft is a kustomization whose lists can be shortened.
type draft struct {
	folder, file string
	fields       map[string]json.RawMessage
	lists        map[string][]*entry
	components   []*draft
	// incomplete says that it lacks objects, or is a component of one that does.
	incomplete bool
	// lacksEdits says that its objects may also lack changes.
	lacksEdits bool
}

// entry is an item of a list. It has the fields that matter here from all types of items.
type entry struct {
	raw     json.RawMessage
	omitted bool
	// mustApply says that a failure is a mistake. A patch with a target passes over missing objects, but may need an earlier patch.
	mustApply bool
	// text is set if the item is a string.
	text                              string
	Path, Patch, Behavior, ValuesFile string
	Target                            json.RawMessage
	types.KvPairSources
}

var (
	includes    = []string{"resources", "bases", "components"}
	pluginLists = []string{"generators", "transformers", "validators"}
	charts      = []string{"helmCharts", "helmChartInflationGenerator"}
	generators  = []string{"configMapGenerator", "secretGenerator"}
	// referring are the other lists whose entries fail if the object that they name is missing.
	referring = []string{"patches", "patchesStrategicMerge", "patchesJson6902", "replacements", "replicas", "vars"}
	allLists  = slices.Concat(includes, pluginLists, charts, generators, referring, []string{"crds", "configurations"})
)

// visit returns nil for a path without a valid kustomization, which the build reports.
func (p *pruner) visit(folder string) *draft {
	if !p.files.IsDir(folder) {
		return nil
	}
	folder = p.files.resolve(folder)
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		path := p.files.resolve(filepath.Join(folder, name))
		if d := p.drafts[outside(path)]; d != nil {
			return d
		}
		d := &draft{folder: folder, file: outside(path), lists: map[string][]*entry{}}
		data, err := p.files.ReadFile(path)
		if err == nil && yaml.Unmarshal(data, &d.fields) == nil && d.fields != nil {
			p.drafts[d.file] = d
			p.prune(d)
			return d
		}
	}
	return nil
}

func (p *pruner) prune(d *draft) {
	for _, list := range allLists {
		var items []json.RawMessage
		_ = json.Unmarshal(d.fields[list], &items) // The build reports wrong types.
		for _, raw := range items {
			e := &entry{raw: raw}
			_ = json.Unmarshal(raw, &e.text)
			_ = json.Unmarshal(raw, e)
			d.lists[list] = append(d.lists[list], e)
			p.pruneEntry(d, list, e)
		}
	}
	var schema entry
	_ = json.Unmarshal(d.fields["openapi"], &schema)
	if isRemote(schema.Path) {
		delete(d.fields, "openapi")
		p.leaveOut(d, &schema, schema.Path)
	}
	if d.incomplete {
		p.doubt(d)
	}
}

func (p *pruner) pruneEntry(d *draft, list string, e *entry) {
	paths := append(sourcesOf(e.KvPairSources), e.text, e.Path)
	switch i := slices.IndexFunc(paths, isRemote); {
	case i >= 0 && slices.Contains(generators, list): // Pods may need the object.
		p.leaveOut(d, &entry{}, paths[i])
		e.dropRemoteFiles()
	case i >= 0:
		p.leaveOut(d, e, paths[i])
		d.lacksEdits = d.lacksEdits || list != "resources" && list != "bases"
	case slices.Contains(charts, list):
		p.leaveOut(d, e, HelmCharts)
		if e.ValuesFile != "" && !isRemote(e.ValuesFile) {
			_, err := p.files.ReadFile(filepath.Join(d.folder, e.ValuesFile))
			p.err = errors.Join(p.err, err)
		}
	case slices.Contains(pluginLists, list) && p.isPlugin(d, e):
		p.leaveOut(d, e, "plugins of kustomize")
		d.lacksEdits = d.lacksEdits || list == "transformers"
	case slices.Contains(includes, list):
		inner := p.visit(filepath.Join(d.folder, e.text))
		d.incomplete = d.incomplete || inner != nil && inner.incomplete
		d.lacksEdits = d.lacksEdits || inner != nil && inner.lacksEdits
		if inner != nil && list == "components" {
			d.components = append(d.components, inner)
		}
	}
}

func (p *pruner) leaveOut(d *draft, e *entry, what string) {
	e.omitted, d.incomplete = true, true
	what = freetext.PublicAddress(what)
	if !slices.Contains(p.leftOut, what) {
		p.leftOut = append(p.leftOut, what)
	}
}

func (e *entry) dropRemoteFiles() {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(e.raw, &fields) // It has been decoded before.
	local := func(sources []string) []byte {
		data, _ := json.Marshal(slices.DeleteFunc(sources, func(source string) bool {
			_, path, _ := strings.Cut(source, "=")
			return isRemote(source) || isRemote(path)
		}))
		return data
	}
	fields["files"], fields["envs"] = local(e.FileSources), local(e.EnvSources)
	e.raw, _ = json.Marshal(fields)
}

// isPlugin reports whether the guard refuses an entry for what it is, and not for an error in reading it.
func (p *pruner) isPlugin(d *draft, e *entry) bool {
	g := &guard{files: p.files, seen: map[visit]bool{}}
	err := errors.Join(file{}.checkPlugins([]byte(e.text)), g.checkEntry(visit{d.folder, true}, e.text))
	refusal := new(format.Error)
	return errors.As(err, &refusal) && refusal.Cause == nil
}

// doubt collects the entries of a kustomization and its components that need a certain object or field.
func (p *pruner) doubt(d *draft) {
	p.splitGenerators(d)
	for _, list := range slices.Concat(generators, []string{"generators"}, referring) {
		for _, e := range d.lists[list] {
			if !e.omitted && !slices.Contains(p.doubtful, e) && p.needsObject(d, list, e) {
				p.doubtful, e.mustApply = append(p.doubtful, e), e.Target != nil && !d.lacksEdits
			}
		}
	}
	components := d.components
	d.components, d.incomplete = nil, true // This ends a cycle.
	for _, c := range components {
		c.lacksEdits = c.lacksEdits || d.lacksEdits
		p.doubt(c)
	}
}

// needsObject is false for an entry whose files are missing or no YAML, so that the build reports it.
func (p *pruner) needsObject(d *draft, list string, e *entry) bool {
	if slices.Contains(generators, list) {
		return p.editsObject(d, e)
	}
	path, text := e.Path, []byte(e.Patch+e.text)
	if !strings.Contains(e.text, ":") {
		path += e.text
	}
	var err error
	if path != "" {
		text, err = p.files.ReadFile(filepath.Join(d.folder, path))
	}
	if list == "generators" { // Leaving out a file with further generators would lose their objects.
		generator := new(entry)
		return err == nil && len(stream.Split(text)) == 1 && yaml.Unmarshal(text, generator) == nil && p.editsObject(d, generator)
	}
	return err == nil && yaml.Unmarshal(text, new(json.RawMessage)) == nil
}

// editsObject reports whether a generator changes an existing object, and has all its files.
func (p *pruner) editsObject(d *draft, generator *entry) bool {
	isMissing := func(source string) bool {
		return !p.files.Exists(filepath.Join(d.folder, source[strings.Index(source, "=")+1:]))
	}
	return (generator.Behavior == "merge" || generator.Behavior == "replace") && !slices.ContainsFunc(generator.FileSources, isMissing)
}

// read is a folders.Read with the edits.
func (p *pruner) read(path string) ([]byte, error) {
	d := p.drafts[path]
	if d == nil || !d.incomplete {
		return p.files.read(path)
	}
	fields := maps.Clone(d.fields)
	for _, list := range allLists {
		var kept []json.RawMessage
		for _, e := range d.lists[list] {
			if !e.omitted {
				kept = append(kept, e.raw)
			}
		}
		if d.lists[list] != nil {
			fields[list], _ = json.Marshal(kept) // The items are valid JSON.
		}
	}
	if fields["metadata"] == nil {
		fields["metadata"] = json.RawMessage(`{"name": "edited"}`) // The library refuses an empty kustomization.
	}
	return json.Marshal(fields)
}
