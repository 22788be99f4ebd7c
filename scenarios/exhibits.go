package scenarios

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
	"github.com/fauxkube/fauxkube/scenarios/kubectl/show"
)

// Limits keep reports short.
const (
	// maxStepObjects is how many objects of steps a report has, and maxObjects how many of findings.
	maxStepObjects = 24
	maxObjects     = 6
	// maxLines is how many lines of an object are kept, and maxRows how many objects of a list.
	maxLines = 250
	maxRows  = 10
)

// exhibits are the objects that steps and findings are about, as they were then.
type exhibits struct {
	ofSteps, ofFindings []reports.Object
	unready             map[string][]string // see reports.Report.Unready
}

// namedObject is an object that a text names.
type namedObject struct {
	resource *api.Resource
	object   api.Object
}

func (o namedObject) String() string {
	return o.resource.ObjectName(o.object.GetNamespace(), o.object.GetName())
}

// objectsIn finds the objects that are named in a text, as in "deployment.apps/web created", "node node-1 crashed" and
// "pod default/web-1 and 2 more". Without a namespace, the first object of that name is meant.
func (r *run) objectsIn(text string) (all []namedObject) {
	words := strings.Fields(text)
	for i, word := range words {
		kind, name, together := strings.Cut(strings.Trim(word, ",;:"), "/")
		resource := api.ForName(kind)
		if !together && i+1 < len(words) {
			name = strings.Trim(words[i+1], ",;:")
		}
		if resource == nil || name == "" {
			continue
		}
		o := r.objectNamed(resource, name)
		if o != nil && !slices.ContainsFunc(all, func(known namedObject) bool { return known.object == o }) {
			all = append(all, namedObject{resource, o})
		}
	}
	return all
}

func (r *run) objectNamed(resource *api.Resource, name string) api.Object {
	if o, exists := r.cluster.Store().Get(resource, name); exists {
		return o
	}
	if !resource.Namespaced || strings.Contains(name, "/") {
		return nil
	}
	for _, o := range r.cluster.Store().List(resource, "", nil) {
		if o.GetName() == name {
			return o
		}
	}
	return nil
}

// showStep keeps what a step was about, as kubectl get prints it.
func (r *run) showStep(s *step) {
	if r.store != nil || len(r.exhibits.ofSteps) >= maxStepObjects {
		return
	}
	objects := r.objectsIn(s.output)
	if c, waits := s.operation.(condition); waits {
		for _, call := range c.Found.Calls() {
			if o, exists := r.cluster.Store().Get(call.Resource, call.Key); exists {
				objects = append(objects, namedObject{call.Resource, o})
			}
		}
	}
	for _, o := range objects[:min(len(objects), maxStepObjects-len(r.exhibits.ofSteps))] {
		r.exhibits.ofSteps = append(r.exhibits.ofSteps, reports.Object{
			Name: o.String(), Step: s.ID, Text: r.table(o.resource, []api.Object{o.object}), Look: r.look(o, s.ID),
		})
	}
}

// showFailure keeps what the expression of a failed expectation has read.
func (r *run) showFailure(expectation string, reads []expressions.Lookup) {
	r.recordUnready(expectation)
	for _, call := range reads {
		if len(r.exhibits.ofFindings) == maxObjects {
			return
		}
		row := reports.Object{Name: call.String(), Expectation: expectation}
		if call.Key != "" {
			o, exists := r.cluster.Store().Get(call.Resource, call.Key)
			if !exists {
				continue // The finding says so.
			}
			named := namedObject{call.Resource, o}
			row.Name, row.Text, row.Look = named.String(), asYAML(o), r.look(named, expectation)+" -o yaml"
			r.exhibits.ofFindings = append(r.exhibits.ofFindings, row)
			continue
		}
		selector, err := labels.Parse(call.Selector)
		if err != nil {
			continue // The expression could not be evaluated either.
		}
		objects := r.cluster.Store().List(call.Resource, call.Namespace, selector)
		if len(objects) == 0 {
			continue
		}
		row.Text = r.table(call.Resource, objects[:min(len(objects), maxRows)])
		if more := len(objects) - maxRows; more > 0 {
			row.Text += fmt.Sprintf("... and %d more\n", more)
		}
		words := []string{"get", call.Resource.Name}
		if call.Selector != "" {
			words = append(words, "-l", quoted(call.Selector))
		}
		row.Look = r.lookCommand(words, call.Resource, call.Namespace, expectation)
		r.exhibits.ofFindings = append(r.exhibits.ofFindings, row)
	}
}

// recordUnready records which objects are not in their desired state when an expectation fails. They may recover before
// the run ends, and then no finding mentions them.
func (r *run) recordUnready(expectation string) {
	if r.store != nil || len(r.exhibits.unready) == maxObjects {
		return
	}
	if r.exhibits.unready == nil {
		r.exhibits.unready = map[string][]string{}
	}
	findings := r.settling.Diagnose(convergence.NewTolerated(r.cluster.Store(), nil), false)
	for _, f := range findings[:min(len(findings), maxObjects)] {
		r.exhibits.unready[expectation] = append(r.exhibits.unready[expectation], f.String())
	}
}

// showFindings adds the objects that other findings name, as they are at the end.
func (r *run) showFindings(report *reports.Report) []reports.Object {
	all := r.exhibits.ofFindings
	for _, f := range report.Findings() {
		if f.Source != reports.SourceObject && f.Source != reports.SourcePromise {
			continue
		}
		for _, o := range r.objectsIn(f.Object) {
			name := o.String()
			if len(all) < maxObjects && !slices.ContainsFunc(all, func(o reports.Object) bool { return o.Name == name && o.Expectation == "" }) {
				all = append(all, reports.Object{Name: name, Text: asYAML(o.object), Look: r.look(o, "end") + " -o yaml"})
			}
		}
	}
	return append(all, r.exhibits.ofSteps...)
}

// asYAML begins with the status, which findings are about, and leaves out what repeats the rest.
func asYAML(o api.Object) string {
	o = api.ShallowCopy(o)
	meta := api.Meta(o)
	meta.ManagedFields, meta.Annotations = nil, maps.Clone(meta.Annotations)
	delete(meta.Annotations, corev1.LastAppliedConfigAnnotation)
	text, err := yaml.Marshal(o)
	if err != nil {
		panic(fmt.Sprintf("scenarios: %s cannot be encoded: %v", o.GetName(), err))
	}
	if before, status, found := strings.Cut(string(text), "\nstatus:"); found { // It is the last field.
		text = []byte("status:" + status + before + "\n")
	}
	lines := strings.SplitAfter(string(text), "\n")
	return strings.Join(lines[:min(len(lines), maxLines)], "")
}

func (r *run) table(resource *api.Resource, objects []api.Object) string {
	var text strings.Builder
	if err := (&show.Table{}).Write(&text, resource, objects, r.clusterTime()); err != nil {
		panic(fmt.Sprintf("scenarios: a table of %s cannot be written: %v", resource.Name, err))
	}
	return text.String()
}

// look is the command that shows an object at a moment.
func (r *run) look(o namedObject, at string) string {
	return r.lookCommand([]string{"get", o.resource.Singular, o.object.GetName()}, o.resource, o.object.GetNamespace(), at)
}

// onlyRun matches the flags of run that get does not have.
var onlyRun = regexp.MustCompile(` --(duration|restore|explain) \S+`)

// lookCommand names the run as the command that repeats it does.
func (r *run) lookCommand(words []string, resource *api.Resource, namespace, at string) string {
	same, _ := strings.CutPrefix(onlyRun.ReplaceAllString(r.options.repeat(r.plan.scenario), ""), "fauxkube run ")
	if !strings.HasPrefix(same, "-") {
		same = "--in " + same
	}
	if resource.Namespaced && namespace != "" && namespace != "default" && !strings.Contains(same, " --namespace ") {
		words = append(words, "-n", namespace)
	}
	return fmt.Sprintf("fauxkube %s %s --at %s", strings.Join(words, " "), same, quoted(at))
}

var isPlain = regexp.MustCompile(`^[\w./=+-]+$`)

// quoted keeps a shell from taking a word apart.
func quoted(word string) string {
	if isPlain.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
