package clusterloader

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
)

// Options are what ClusterLoader2 gets from its flags and its environment.
type Options struct {
	// Nodes is the value of .Nodes in templates.
	Nodes int
	// Overrides are the files of --testoverrides. Later ones take precedence.
	Overrides []string
	// Environment has entries of the form NAME=VALUE. Those whose name begins with CL2_ are variables of the templates.
	Environment []string
	// Folders may be read besides that of the configuration and the current one.
	Folders []string
}

// Codes of notes.
const (
	codeIgnored   reports.Code = "field-ignored"
	codeVariables reports.Code = "benchmark-variables"
	codePreloaded reports.Code = "image-preloaded"
)

// Limits on what modules can expand to. SIG Scalability's load test has about 40 steps, two levels deep.
const (
	maxSteps = 10_000
	maxDepth = 20
)

var (
	hasSteps = regexp.MustCompile(`(?mi)^(steps|tuningSets):`)
	isSuite  = regexp.MustCompile(`(?mi)^[- ] +configPath:`)
)

// Recognizes reports whether a file looks like a test or a suite of ClusterLoader2.
func Recognizes(text []byte) bool { return hasSteps.Match(text) || isSuite.Match(text) }

// Load reads a test, or the tests of a suite. Errors are *format.Error.
func Load(file string, o Options) (all []*benchmark.Benchmark, err error) {
	text, err := format.ReadFile(file)
	if err != nil {
		return nil, err
	}
	entries, suite := []suiteEntry{{ConfigPath: file}}, &document{file: file, text: text}
	var d decoder
	if !hasSteps.Match(text) {
		if err := d.document(suite, &entries); err != nil {
			return nil, err
		}
		for i := range entries {
			if o.Folders, err = entries[i].resolve(place{in: suite}.index(i), o.Folders); err != nil {
				return nil, err
			}
		}
	}
	for _, entry := range entries {
		l := &loader{test: &test{suiteEntry: entry, nodes: o.Nodes, files: map[string][]byte{}}, decoder: decoder{slices.Clone(d.ignored)}, kinds: api.NewTable()}
		if err := l.load(o); err != nil {
			return nil, err
		}
		all = append(all, l.benchmark())
	}
	return all, nil
}

// resolve finds the folder from which ClusterLoader2 is meant to be started: the current one, or else the nearest above the suite in which
// the entry's configuration exists. That folder may be read if it is the suite's own, or an ancestor named clusterloader2.
func (e *suiteEntry) resolve(at place, folders []string) ([]string, error) {
	if strings.Contains(e.Identifier, "_") {
		return nil, at.field("identifier").errorf("%q: must not contain _, which separates the parts of file names", e.Identifier)
	}
	own, err := filepath.Abs(filepath.Dir(at.in.file))
	if err != nil {
		return nil, at.errorf("%v", err)
	}
	candidates := []string{"."}
	for folder := own; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		candidates = append(candidates, folder)
	}
	for _, base := range candidates {
		from := func(path string) string {
			if filepath.IsAbs(path) {
				return path
			}
			return filepath.Join(base, path)
		}
		if info, err := os.Stat(from(e.ConfigPath)); err != nil || info.IsDir() {
			continue
		}
		e.ConfigPath = from(e.ConfigPath)
		for i := range e.OverridePaths {
			e.OverridePaths[i] = from(e.OverridePaths[i])
		}
		if base == own || filepath.Base(base) == "clusterloader2" {
			folders = append(slices.Clip(folders), base)
		}
		return folders, nil
	}
	return nil, at.field("configPath").errorf("%q: no such file in the current folder, that of the suite or those above it", e.ConfigPath)
}

// test is a configuration that is ready to run. It does not change.
type test struct {
	config
	suiteEntry
	nodes     int
	variables variables
	// files has the content of everything that was read, by path.
	files map[string][]byte
	// preloaded are the images of containers with imagePullPolicy: Never.
	preloaded []string
}

// loader reads one test.
type loader struct {
	*test
	decoder
	templates templates
	// kinds are those that are served, with those that the test has defined so far.
	kinds  *api.Table
	totals limits.Totals
	notes  []reports.Note
	images map[string]format.Image
	// unchecked are the checks that the test asks for and that are not simulated.
	unchecked []benchmark.Check
	// started has the measurements that earlier steps have begun.
	started map[instanceKey]bool
	modules int
	// startThresholds has the thresholds that each measurement was started with.
	startThresholds map[instanceKey]map[string]place
}

func (l *loader) load(o Options) error {
	draws := uint64(0)
	l.templates = templates{folder: filepath.Dir(l.ConfigPath), read: l.reader(o.Folders), random: func(n int64) int64 {
		draws++ // The steps must be the same for all seeds.
		return int64(sim.Mix(draws, 0) % uint64(n))
	}}
	l.started, l.images = map[instanceKey]bool{}, map[string]format.Image{imageRegistry + "/pause": pauseImage}
	if err := l.readVariables(o); err != nil {
		return err
	}
	doc, err := l.templates.render(filepath.Base(l.ConfigPath), l.variables)
	if err != nil {
		return err
	}
	if err := l.document(doc, &l.config); err != nil {
		return err
	}
	root, steps := place{in: doc}, l.Steps
	if err := l.checkConfig(root); err != nil {
		return err
	}
	l.Steps = nil
	if err := l.addSteps(root, steps, 0); err != nil {
		return err
	}
	if len(l.Steps) == 0 {
		return root.field("steps").errorf("want at least one step")
	}
	return nil
}

// reader returns a function that reads the files that a scenario in the place of the configuration could read, and keeps them.
func (l *loader) reader(folders []string) func(string) ([]byte, error) {
	read := planning.Remember(&scenarios.Scenario{File: l.ConfigPath, Folders: folders}, map[string][]byte{}).Read
	return func(file string) ([]byte, error) {
		whole, err := filepath.Abs(file)
		if err != nil {
			return nil, &format.Error{File: file, What: err.Error(), Cause: err}
		}
		data, err := read(whole)
		if err == nil {
			l.files[file] = format.Text(data)
		}
		return l.files[file], err
	}
}

// imageRegistry is the default of ClusterLoader2's --registry-k8s-repo.
const imageRegistry = "registry.k8s.io"

func (l *loader) readVariables(o Options) error {
	l.variables = variables{}
	for i, file := range slices.Concat(o.Overrides, l.OverridePaths) {
		read := l.templates.read
		if i < len(o.Overrides) {
			read = format.ReadFile // The user has named this path, so it may be anywhere.
		}
		text, err := read(file)
		if err != nil {
			return err
		}
		var given variables
		if err := l.document(&document{file: file, text: text}, &given); err != nil {
			return err
		}
		maps.Copy(l.variables, given)
	}
	l.variables["Nodes"], l.variables["ImageRegistry"] = o.Nodes, imageRegistry
	var used []string
	for _, entry := range slices.Sorted(slices.Values(o.Environment)) {
		name, text, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "CL2_") {
			continue
		}
		value := parseVariable(text)
		if old, given := l.variables[name]; given && fmt.Sprint(old) != fmt.Sprint(value) {
			return &format.Error{Field: name, What: fmt.Sprintf("the environment says %v, and a file of overrides says %v: remove one of them", value, old)}
		}
		l.variables[name], used = value, append(used, name)
	}
	if len(used) > 0 {
		l.note(reports.Note{Kind: reports.Remark, Code: codeVariables, Message: "variables from the environment: " + strings.Join(used, ", ")})
	}
	return nil
}

// parseVariable gives the value of an environment variable the first type that fits.
func parseVariable(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n
	}
	if b, err := strconv.ParseBool(text); err == nil {
		return b
	}
	return text
}

// addSteps checks the steps of a file and adds them to the test, with the steps of modules in their place.
func (l *loader) addSteps(file place, steps []*step, depth int) error {
	for i, s := range steps {
		at := file.field("steps").index(i)
		if len(l.Steps)+l.modules >= maxSteps || depth > maxDepth {
			return at.errorf("want at most %d steps and modules, nested at most %d deep", maxSteps, maxDepth)
		}
		if s.Module.Path == "" {
			if err := l.checkStep(at, s); err != nil {
				return err
			}
			l.Steps = append(l.Steps, s)
			continue
		}
		if len(s.Phases)+len(s.Measurements) > 0 {
			return at.errorf("want exactly one of phases, measurements and module")
		}
		l.modules++
		doc, err := l.templates.render(s.Module.Path, l.variables, s.Module.Params)
		if err != nil {
			return located(at.field("module").field("path"), err)
		}
		var module struct{ Steps []*step }
		if err := l.document(doc, &module); err != nil {
			return err
		}
		if err := l.addSteps(place{in: doc}, module.Steps, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// located gives an error about a file as a whole the place that names the file.
func located(at place, err error) error {
	if e := new(format.Error); errors.As(err, &e) && e.Line > 0 {
		return err
	}
	return at.errorf("%v", err)
}

func (l *loader) note(n reports.Note) {
	if !slices.ContainsFunc(l.notes, func(old reports.Note) bool { return old.Code == n.Code && old.Subject == n.Subject }) {
		l.notes = append(l.notes, n)
	}
}

func (l *loader) benchmark() *benchmark.Benchmark {
	t := l.test
	b := &benchmark.Benchmark{Name: cmp.Or(t.Name, "clusterloader2"), File: t.ConfigPath, Images: l.images, Unchecked: l.unchecked}
	b.Start = func(r *benchmark.Run) benchmark.Driver { return newDriver(t, r) }
	if t.Identifier != "" {
		b.Name += "-" + t.Identifier
	}
	b.Inputs = sim.HashString(fmt.Sprint(t.variables))
	for _, file := range slices.Sorted(maps.Keys(t.files)) {
		b.Inputs = sim.Mix(b.Inputs, sim.HashString(string(t.files[file])))
	}
	b.Steps = append(b.Steps, benchmark.Step{Name: "namespaces", What: "create the test's namespaces", Changes: true})
	for i, s := range t.Steps {
		b.Steps = append(b.Steps, benchmark.Step{Name: strings.TrimSpace(fmt.Sprintf("%02d %s", i+1, s.Name)), What: s.describe(), Changes: len(s.Phases) > 0})
	}
	if t.deletesNamespaces() {
		b.Steps = append(b.Steps, benchmark.Step{Name: "cleanup", What: "delete the test's namespaces", Changes: true})
	}
	for _, err := range l.ignored {
		if e := new(format.Error); errors.As(err, &e) {
			l.note(reports.Note{Kind: reports.Skipped, Code: codeIgnored, Subject: fmt.Sprintf("%s:%d", filepath.Base(e.File), e.Line), Message: "ignored: " + err.Error()})
		}
	}
	b.Notes = l.notes
	return b
}

func (t *test) deletesNamespaces() bool {
	return api.Deref(t.Namespace.DeleteAutomanagedNamespaces, true)
}

// describe lists the objects or the measurements of a step.
func (s *step) describe() string {
	var parts []string
	for _, p := range s.Phases {
		for _, o := range p.ObjectBundle {
			parts = append(parts, fmt.Sprintf("%d of %s", p.ReplicasPerNamespace, o.Basename))
		}
	}
	for _, m := range s.Measurements {
		parts = append(parts, m.Method)
	}
	return strings.Join(slices.Compact(parts), ", ")
}
