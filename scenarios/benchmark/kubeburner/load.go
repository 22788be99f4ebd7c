package kubeburner

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// DefaultTimeout is that of kube-burner's flag --timeout.
const DefaultTimeout = 4 * time.Hour

// Options are what kube-burner takes from its flags and its environment.
type Options struct {
	// Environment is all that templates see of the environment.
	Environment map[string]string
	// UserData is the path of a file with variables for the configuration, or empty.
	UserData string
	// Overrides replace fields of the rendered configuration, as kube-burner's --set does: jobs.0.qps=50.
	Overrides []string
	// AllowMissing lets the configuration use variables that are not set.
	AllowMissing bool
	// Timeout limits the simulated time. It is DefaultTimeout if it is 0.
	Timeout time.Duration
	// Read reads a file. It is format.ReadFile if it is nil.
	Read func(path string) ([]byte, error)
}

var jobsLine = regexp.MustCompile(`(?m)^(jobs\s*:|\s*\{?\s*"jobs"\s*:)`)

// Recognizes reports whether a text looks like a configuration. It is a template, so that it may not be YAML yet.
func Recognizes(text []byte) bool { return jobsLine.Match(text) }

// inputs is everything that the user has given. It does not change after Load.
type inputs struct {
	Options
	file string
	// files has the contents of the files by the names under which they were asked for.
	files map[string]templates.Source
	// loading is true while files may be read.
	loading bool
}

// Load reads a configuration and its templates, and checks them. Errors are *format.Error.
func Load(file string, o Options) (*benchmark.Benchmark, error) {
	in := &inputs{Options: o, file: file, files: map[string]templates.Source{}, loading: true}
	if in.Timeout = cmp.Or(o.Timeout, DefaultTimeout); in.Timeout < 0 || in.Timeout > maxDuration {
		return nil, &format.Error{File: file, What: fmt.Sprintf("want a timeout from 0 to %v", maxDuration)}
	}
	if in.Read == nil {
		in.Read = format.ReadFile
	}
	var draws uint64
	p, err := newPlan(in, templates.Env{
		Now: func() time.Time { return time.Unix(0, 0) },
		Draw: func(n int) int {
			draws++
			return int(sim.Mix(1, draws) % uint64(n))
		},
	})
	if err != nil {
		return nil, err
	}
	in.loading = false
	return &benchmark.Benchmark{
		Name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), File: file, Inputs: in.hash(),
		Steps: p.steps(), Notes: p.notes, Unchecked: p.unchecked, Timeout: in.Timeout + time.Hour, // The driver ends the run, with kube-burner's results.
		Start: func(r *benchmark.Run) benchmark.Driver { return newDriver(r, in, p) },
	}, nil
}

// read returns a file. Its name is relative to each of the folders in turn, and then to the working directory.
func (in *inputs) read(name string, folders ...string) (templates.Source, error) {
	key := strings.Join(append(folders, name), "\x00")
	if s, ok := in.files[key]; ok {
		return s, nil
	}
	if !in.loading {
		return templates.Source{}, fmt.Errorf("%s: the names of files must not depend on time or random numbers", name)
	}
	var first error
	for _, folder := range append(folders, "") {
		path := name
		if !filepath.IsAbs(name) {
			path = filepath.Join(folder, name)
		}
		data, err := in.Read(path)
		if err == nil {
			in.files[key] = templates.Source{Name: path, Text: string(data)}
			return in.files[key], nil
		}
		first = cmp.Or(first, err)
	}
	return templates.Source{}, first
}

// variables returns the data of the configuration's template.
func (in *inputs) variables() (map[string]any, error) {
	all := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(in.Environment)) {
		all[name] = in.Environment[name]
	}
	if in.UserData == "" {
		return all, nil
	}
	if strings.Contains(in.UserData, "://") {
		return nil, &format.Error{File: in.file, What: "the user data is a URL, and URLs are not fetched: download the file, and give its path"}
	}
	s, err := in.read(in.UserData)
	if err != nil {
		return nil, err
	}
	var user map[string]any
	if err = bounds.Aliases([]byte(s.Text)); err == nil {
		err = yaml.Unmarshal([]byte(s.Text), &user)
	}
	if err != nil {
		return nil, &format.Error{File: s.Name, What: "want a map of variables: " + err.Error()}
	}
	maps.Copy(all, user)
	return all, nil
}

func (in *inputs) hash() uint64 {
	var texts []string
	for _, s := range in.files { //sim:unordered sorted below
		texts = append(texts, s.Text)
	}
	slices.Sort(texts)
	return sim.HashString(fmt.Sprintf("%q %q %q %v %v", texts, in.Environment, in.Overrides, in.AllowMissing, in.Timeout))
}

// steps returns a step for each job, and one before and after them.
func (p *plan) steps() []benchmark.Step {
	steps := []benchmark.Step{{Name: "prepare", What: "preload images, and clean up after earlier runs"}}
	for _, j := range p.jobs {
		steps = append(steps, benchmark.Step{Name: "job-" + j.Name, What: j.describe(), Changes: j.Type != readJob && j.Type != kubevirtJob})
	}
	last := benchmark.Step{Name: "finish", What: "end the benchmark", Changes: p.Global.GC}
	if p.Global.GC {
		last.What = "delete what the jobs have created"
	}
	return append(steps, last)
}

func (j *job) describe() string {
	if j.Type == kubevirtJob {
		return "a job for KubeVirt, which is not run"
	}
	var kinds []string
	for _, o := range j.objects {
		if !slices.Contains(kinds, o.kind.Kind) {
			kinds = append(kinds, o.kind.Kind)
		}
	}
	text := fmt.Sprintf("%s %s at %v a second", j.Type, cmp.Or(strings.Join(kinds, ", "), "nothing"), j.QPS)
	if j.churns() {
		text += ", then churn"
	}
	return text
}

// Codes of notes.
const (
	codeIgnored         reports.Code = "burner-field-ignored"
	codeRequestsFailed  reports.Code = "burner-requests-failed"
	codeNothingSelected reports.Code = "burner-nothing-selected"
	codeTolerated       reports.Code = "burner-failure-tolerated"
	codeServiceCheck    reports.Code = "burner-service-check"
	codeLeftOut         reports.Code = "burner-objects-not-measured"
)

// listOmissions notes everything in the configuration that is not measured, sent or run.
func (p *plan) listOmissions() {
	for _, e := range p.Endpoints {
		for _, name := range e.Metrics {
			p.omit("metrics profile "+name, "Prometheus is not queried")
		}
		for _, name := range e.Alerts {
			p.omit("alert profile "+name, "Prometheus is not queried, so that no alert was checked", "alerts")
		}
		switch kind := e.Indexer.Type; kind {
		case "":
		case "local":
			p.note(codeIgnored, "local indexer", "the local indexer's folder and tarball are ignored: its files are written to --report-dir")
		default:
			p.omit(kind+" indexer", "nothing is sent to it; --report-dir gets the files of the local indexer")
		}
	}
	if p.Global.Timeout > 0 {
		p.note(codeIgnored, "global.timeout", "global.timeout is ignored, as by kube-burner: --timeout sets the limit")
	}
	for _, j := range p.jobs {
		for _, m := range p.measurementsOf(j.jobConfig) {
			if measurementKinds[m.Name] == nil {
				p.omit(m.Name, "the simulated measurements are "+strings.Join(slices.Sorted(maps.Keys(measurementKinds)), ", "), m.checks()...)
			}
		}
		if j.Type == kubevirtJob {
			p.omit("job "+j.Name, "it is not run, because KubeVirt is not simulated", "kubevirt")
		}
		for _, h := range j.Hooks {
			p.omit("hook "+h.When+" of job "+j.Name, "commands are not run", "hooks")
		}
		if j.Incremental != nil && j.Incremental.HealthCheckScript != "" {
			p.omit("healthCheckScript of job "+j.Name, "commands are not run", "healthCheckScript")
		}
	}
}

// checks returns the check that is missing if a measurement is not made.
func (m *measurementConfig) checks() []benchmark.Check {
	if len(m.LatencyThresholds) == 0 {
		return nil
	}
	return []benchmark.Check{benchmark.Check(m.Name)}
}

// omit lists something as not measured, with the checks by which it could have failed the benchmark.
func (p *plan) omit(name, why string, checks ...benchmark.Check) {
	p.unchecked = append(p.unchecked, checks...)
	if !slices.Contains(p.omitted, name) {
		p.omitted, p.notes = append(p.omitted, name), append(p.notes, benchmark.NotMeasured(name, why))
	}
}

func (p *plan) note(code reports.Code, subject, message string) {
	if !slices.ContainsFunc(p.notes, func(n reports.Note) bool { return n.Code == code && n.Subject == subject }) {
		p.notes = append(p.notes, reports.Note{Kind: reports.Skipped, Code: code, Subject: subject, Message: message})
	}
}
