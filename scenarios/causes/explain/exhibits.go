// Package explain collects what helps a reader to understand a report: the objects that steps and findings are about, as they were at
// the time, the commands that show them again, and the causes of findings.
package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
)

// Limits keep reports short.
const (
	// maxStepObjects is how many objects of steps a report has, and maxObjects how many of findings.
	maxStepObjects = 24
	maxObjects     = 6
	// maxCandidates is how many objects of steps are kept until it is known to which of them something happens.
	maxCandidates = 200
	// maxLines is how many lines of an object are kept, and maxRows how many objects of a list.
	maxLines = 250
	maxRows  = 10
)

// Exhibits are the objects that steps and findings are about, as they were then.
type Exhibits struct {
	Store *cluster.Store
	// Now returns the time in the cluster.
	Now func() time.Time
	// GetFlags are the flags with which "fauxkube get" looks into the run. Without them, no commands are shown.
	GetFlags []string
	// Unready is the value of reports.Report.Unready.
	Unready map[string][]string

	ofSteps    []stepObject
	ofFindings []reports.Object
	last       diagnosed
	// workloadOfRemoved has the names of workloads by the keys of pods.
	workloadOfRemoved map[string]string
}

// diagnosed is what was not ready at a moment. Expectations that fail together share it.
type diagnosed struct {
	at       time.Time
	revision int64
	findings []reports.Finding
}

// stepObject is an object at the end of a step. at is the value of --at for that moment.
type stepObject struct {
	namedObject
	step, at string
	time     time.Time
}

// namedObject is an object with its resource.
type namedObject struct {
	resource *api.Resource
	object   api.Object
}

func (o namedObject) String() string {
	return o.resource.ObjectName(o.object.GetNamespace(), o.object.GetName())
}

// existing returns the first objects that exist, at most limit of them.
func (e *Exhibits) existing(objects []reports.Ref, limit int) (all []namedObject) {
	for _, ref := range refs.Distinct(objects) {
		if len(all) >= limit {
			break
		}
		if resource, o, exists := refs.Get(e.Store, ref); exists {
			all = append(all, namedObject{resource, o})
		}
	}
	return all
}

// AddStep keeps the objects that a step has acted on or waited for. at is the value of --at for now.
func (e *Exhibits) AddStep(id, at string, objects []reports.Ref) {
	for _, o := range e.existing(objects, maxCandidates-len(e.ofSteps)) {
		e.ofSteps = append(e.ofSteps, stepObject{o, id, at, e.Now()})
	}
}

// stepObjects returns the objects of steps as kubectl get printed them then. It leaves out those that nothing has happened to: they have
// no state of their own, like a ConfigMap or a Role, and are still as they were after the first step that had to do with them.
func (e *Exhibits) stepObjects() (all []reports.Object) {
	first := map[string]string{}
	for _, o := range e.ofSteps {
		name := o.String()
		if _, known := first[name]; !known {
			first[name] = o.object.GetResourceVersion()
		}
		now, exists := e.Store.Get(o.resource, api.KeyOf(o.object))
		if len(all) < maxStepObjects && (o.resource.ReadyWhen != "" || !exists || now.GetResourceVersion() != first[name]) {
			all = append(all, reports.Object{Name: name, Step: o.step, Text: table(o.resource, []api.Object{o.object}, o.time), Look: e.look(o.namedObject, o.at)})
		}
	}
	return all
}

// AddFailure keeps what the expression of a failed expectation has read.
func (e *Exhibits) AddFailure(expectation string, reads []expressions.Lookup) {
	for _, call := range reads {
		if len(e.ofFindings) == maxObjects {
			return
		}
		row := reports.Object{Name: call.String(), Expectation: expectation}
		if call.Key != "" {
			o, exists := e.Store.Get(call.Resource, call.Key)
			if !exists {
				continue // The finding says so.
			}
			named := namedObject{call.Resource, o}
			row.Name, row.Text, row.Look = named.String(), asYAML(o), e.look(named, expectation, "-o", "yaml")
			e.ofFindings = append(e.ofFindings, row)
			continue
		}
		selector, err := labels.Parse(call.Selector)
		if err != nil {
			continue // The expression could not be evaluated either.
		}
		objects := e.Store.List(call.Resource, call.Namespace, selector)
		if len(objects) == 0 {
			continue
		}
		row.Text = table(call.Resource, objects[:min(len(objects), maxRows)], e.Now())
		if more := len(objects) - maxRows; more > 0 {
			row.Text += fmt.Sprintf("... and %d more\n", more)
		}
		words := []string{call.Resource.Name}
		if call.Selector != "" {
			words = append(words, "-l", call.Selector)
		}
		row.Look = e.lookCommand(words, call.Resource, call.Namespace, expectation)
		e.ofFindings = append(e.ofFindings, row)
	}
}

// JustAfter returns the next whole millisecond. A run that stops there has done all that was due at the given time.
func JustAfter(at time.Duration) time.Duration {
	return at.Truncate(time.Millisecond) + time.Millisecond
}

// AddOutage keeps a workload whose outage begins now, since it may have recovered when the run ends.
func (e *Exhibits) AddOutage(workload reports.Ref, now time.Duration) {
	for _, o := range e.existing([]reports.Ref{workload}, maxObjects-len(e.ofFindings)) {
		e.ofFindings = append(e.ofFindings, reports.Object{Name: o.String(), Text: asYAML(o.object), Look: e.look(o, JustAfter(now).String(), "-o", "yaml")})
	}
}

// AddUnready records which objects are not in their desired state when an expectation fails. They may recover before
// the run ends, and then no finding mentions them. It returns the findings about them.
func (e *Exhibits) AddUnready(expectation string, tracker *desired.Tracker) []reports.Finding {
	if e.Unready == nil {
		e.Unready = map[string][]string{}
	}
	if !e.last.at.Equal(e.Now()) || e.last.revision != e.Store.Revision() {
		findings := diagnosis.Diagnose(tracker, judges.NewTolerated(e.Store, nil), false)
		e.last = diagnosed{e.Now(), e.Store.Revision(), findings}
	}
	if len(e.Unready) == maxObjects {
		return e.last.findings
	}
	for _, f := range e.last.findings[:min(len(e.last.findings), maxObjects)] {
		e.Unready[expectation] = append(e.Unready[expectation], f.String())
	}
	return e.last.findings
}

// Objects returns all that was kept, and the first object of each finding about objects or guarantees, as it is now.
func (e *Exhibits) Objects(findings []reports.Finding) []reports.Object {
	all := slices.Clone(e.ofFindings)
	for _, f := range findings {
		if f.Source != reports.SourceObject && f.Source != reports.SourcePromise {
			continue
		}
		for _, o := range e.existing(f.Objects, 1) {
			name := o.String()
			if len(all) < maxObjects && !slices.ContainsFunc(all, func(o reports.Object) bool { return o.Name == name && o.Expectation == "" }) {
				all = append(all, reports.Object{Name: name, Text: asYAML(o.object), Look: e.look(o, "end", "-o", "yaml")})
			}
		}
	}
	return append(all, e.stepObjects()...)
}

// asYAML begins with the status, which findings are about, and leaves out free text and what repeats the rest.
func asYAML(o api.Object) string {
	o = api.ShallowCopy(o)
	meta := api.Meta(o)
	meta.ManagedFields, meta.Annotations = nil, maps.Clone(meta.Annotations)
	delete(meta.Annotations, corev1.LastAppliedConfigAnnotation)
	text, err := yaml.Marshal(freetext.Masked(o))
	if err != nil {
		panic(fmt.Sprintf("explain: %s cannot be encoded: %v", o.GetName(), err))
	}
	if before, status, found := strings.Cut(string(text), "\nstatus:"); found { // It is the last field.
		text = []byte("status:" + status + before + "\n")
	}
	lines := strings.SplitAfter(string(text), "\n")
	return strings.Join(lines[:min(len(lines), maxLines)], "")
}

func table(resource *api.Resource, objects []api.Object, now time.Time) string {
	var text strings.Builder
	if err := (&show.Table{}).Write(&text, resource, objects, now); err != nil {
		panic(fmt.Sprintf("explain: a table of %s cannot be written: %v", resource.Name, err))
	}
	return text.String()
}

// look returns the command that shows an object at a moment.
func (e *Exhibits) look(o namedObject, at string, flags ...string) string {
	return e.lookCommand([]string{o.resource.Singular, o.object.GetName()}, o.resource, o.object.GetNamespace(), at, flags...)
}

// lookCommand returns a "fauxkube get" command, or "" if that cannot repeat the run.
func (e *Exhibits) lookCommand(what []string, resource *api.Resource, namespace, at string, flags ...string) string {
	if len(e.GetFlags) == 0 {
		return ""
	}
	if resource.Namespaced && namespace != "" && namespace != "default" && !slices.Contains(e.GetFlags, "--namespace") {
		what = append(what, "-n", namespace)
	}
	return layout.Command(slices.Concat([]string{"fauxkube", "get"}, what, e.GetFlags, []string{"--at", at}, flags)...)
}
