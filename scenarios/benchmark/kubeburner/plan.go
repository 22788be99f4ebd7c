package kubeburner

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	text "text/template"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
)

// plan is a configuration as it was rendered with one source of time and random numbers.
type plan struct {
	*config
	*document
	in          *inputs
	functions   text.FuncMap
	libraries   []templates.Source
	uuid, runID string
	jobs        []*job
	// table has the built-in kinds, and those that the jobs so far define.
	table  *api.Table
	totals limits.Totals
	notes  []reports.Note
	// omitted names what is not measured or run, and unchecked has the checks that are missing for that reason.
	omitted   []string
	unchecked []benchmark.Check
}

// object is one document of a template in a job of type create, or an entry of objects in another job.
type object struct {
	*objectConfig
	file     string
	template *templates.Bounded
	// index is its position in the job, and document that among the documents of its template.
	index, document, documents int
	// kind is that of the first object, and waitKind that of waitOptions or else the same. The run's table has other rows for custom kinds.
	kind, waitKind *api.Resource
	// namespace is the one that the template names for its first object, if any.
	namespace  string
	conditions []condition
	images     []string

	// resources and namespaces say where objects were created: the template may compute their kind and their namespace.
	resources  []*api.Resource
	namespaces orderedSet
	// unawaited has the namespaces that the template has named since the last wait.
	unawaited orderedSet
	awaited   bool // only set with runOnce
}

func newPlan(in *inputs, env templates.Env) (*plan, error) {
	p := &plan{in: in, functions: functions(env, in.Environment), table: api.NewTable()}
	p.uuid, p.runID = p.newUUID(), p.newUUID()
	if err := p.readConfig(); err != nil {
		return nil, err
	}
	for i, name := range p.Global.FunctionTemplates {
		s, err := in.read(name, filepath.Dir(in.file))
		if err != nil {
			return nil, p.errorAt(fmt.Sprint("global.functionTemplates.", i), "%v", err)
		}
		s.Name = filepath.Base(s.Name) // Templates can call it by this name.
		p.libraries = append(p.libraries, s)
	}
	for i := range p.Jobs {
		j := &job{jobConfig: &p.Jobs[i], runID: p.runID}
		if err := p.addJob(fmt.Sprint("jobs.", i), j); err != nil {
			return nil, err
		}
	}
	p.listOmissions()
	return p, nil
}

func (p *plan) newUUID() string { return p.functions["uuidv4"].(func() string)() }

func (p *plan) readConfig() error {
	source, err := p.in.read(p.in.file)
	if err != nil {
		return err
	}
	variables, err := p.in.variables()
	if err != nil {
		return err
	}
	variables["UUID"] = p.uuid
	parsed, err := templates.Parse(p.functions, p.in.AllowMissing, source)
	if err != nil {
		return templateError(source.Name, err)
	}
	rendered, err := parsed.Render(variables)
	if err != nil {
		return templateError(source.Name, fmt.Errorf("%w (variables come from --env and --user-data; see also --allow-missing)", err))
	}
	name := p.in.file
	if countLines(string(rendered)) != countLines(source.Text) {
		name += " (rendered)"
	}
	if p.config, p.document, err = decodeConfig(name, rendered, p.in.Overrides); err != nil {
		return err
	}
	return p.complete(p.document, p.in.Timeout)
}

func (p *plan) addJob(field string, j *job) error {
	p.jobs = append(p.jobs, j)
	if j.Type == kubevirtJob {
		return nil
	}
	for i, w := range j.Watchers {
		if _, err := p.kindAt(fmt.Sprint(field, ".watchers.", i), w.APIVersion, w.Kind); err != nil {
			return err
		}
	}
	for i := range j.Objects {
		if err := p.addObjects(fmt.Sprint(field, ".objects.", i), j, &j.Objects[i]); err != nil {
			return err
		}
	}
	if last := j.namespaceOf(j.mostIterations() - 1); j.needsNamespaces && len(validation.IsDNS1123Label(last)) > 0 {
		return p.errorAt(field+".namespace", "%q is not a valid name of a namespace", last)
	}
	if j.GC || j.Type == deleteJob {
		p.totals.Release()
	}
	return nil
}

// addObjects adds what an entry of objects stands for. It renders the template once, to find its errors before the run.
func (p *plan) addObjects(field string, j *job, c *objectConfig) (err error) {
	if j.Type == createJob && c.Replicas < 1 {
		return nil
	}
	o := &object{objectConfig: c}
	var source templates.Source
	if j.Type == createJob || j.Type == patchJob {
		if source, err = p.in.read(c.Template, filepath.Dir(p.in.file)); err != nil {
			return p.errorAt(field+".objectTemplate", "%v", err)
		}
		o.file = source.Name
		if o.template, err = templates.Parse(p.functions, j.AllowMissing, source, p.libraries...); err != nil {
			return templateError(o.file, err)
		}
	}
	if j.Type == createJob {
		return p.addDocuments(field, j, o, source.Text)
	}
	if j.Type == patchJob {
		if _, err := p.renderPatch(j, o, 0); err != nil {
			return err
		}
	}
	if o.kind, err = p.kindAt(field, c.APIVersion, c.Kind); err != nil {
		return err
	}
	return p.addObject(field, j, o)
}

func (p *plan) addDocuments(field string, j *job, whole *object, source string) error {
	documents, err := p.renderDocuments(j, whole, 0, 1)
	if err != nil {
		return err
	}
	for i, data := range documents {
		sample, kind, err := p.decodeObject(p.table, whole.file, data)
		if err != nil {
			return err
		}
		o := *whole
		o.kind, o.document, o.documents, o.images = kind, i, len(documents), imagesOf(sample)
		if kind.Namespaced {
			o.namespace = sample.GetNamespace()
			j.needsNamespaces = j.needsNamespaces || o.namespace == "" || !hasLiteralNamespace(source, i)
		}
		if d, ok := sample.(*apiextensionsv1.CustomResourceDefinition); ok {
			p.table.Expect(d)
		}
		if err := p.count(j, &o, sample); err != nil {
			return p.errorAt(field, "%v", err)
		}
		if err := p.addObject(field, j, &o); err != nil {
			return err
		}
	}
	return nil
}

// count adds objects like sample to the totals, and returns an error if they are too many.
func (p *plan) count(j *job, o *object, sample api.Object) error {
	objects := int64(o.count(j.mostIterations()))
	pods, _ := limits.Replicas(sample)
	if o.kind == api.Pods {
		pods = 1
	}
	if err := cmp.Or(p.totals.Create(objects), limits.CheckReplicas(pods)); err != nil {
		return err
	}
	return p.totals.Scale(fmt.Sprint(j.Name, " ", len(j.objects)), objects*pods)
}

func (p *plan) addObject(field string, j *job, o *object) (err error) {
	o.index, o.waitKind = len(j.objects), o.kind
	j.objects = append(j.objects, o)
	if w := o.WaitOptions; w.Kind != "" {
		group := cmp.Or(w.APIVersion, o.kind.APIVersion())
		if r := api.ForName(w.Kind); w.APIVersion == "" && r != nil {
			group = r.APIVersion()
		}
		if o.waitKind, err = p.kindAt(field+".waitOptions", group, w.Kind); err != nil {
			return err
		}
	}
	for i, path := range o.WaitOptions.StatusPaths {
		c, err := newCondition(path.Key, path.Value)
		if err != nil {
			return p.errorAt(fmt.Sprint(field, ".waitOptions.customStatusPaths.", i, ".key"), "%v", err)
		}
		o.conditions = append(o.conditions, c)
	}
	return nil
}

// kindAt returns the resource that the fields apiVersion and kind below a field name. As for kube-burner, only the group matters,
// and the kind may be all in lower case (client-go's restmapper/discovery.go).
func (p *plan) kindAt(field, apiVersion, kind string) (*api.Resource, error) {
	meta := metav1.TypeMeta{APIVersion: cmp.Or(apiVersion, "v1"), Kind: kind}
	all := p.table.Resources()
	at := slices.IndexFunc(all, func(r *api.Resource) bool {
		return r.GroupKind().Group == meta.GroupVersionKind().Group && (kind == r.Kind || kind == strings.ToLower(r.Kind)) && !r.Secondary
	})
	if at < 0 {
		return nil, p.errorAt(field+".kind", "%v%s", &api.ErrNotServed{APIVersion: meta.APIVersion, Kind: kind}, notServedAdvice)
	}
	return all[at], nil
}

var actions = regexp.MustCompile(`\{\{.*\}\}`)

// hasLiteralNamespace reports whether a document of a template still names a namespace without its actions. Otherwise kube-burner creates
// the job's namespaces, and templates that compute their namespace rely on that.
func hasLiteralNamespace(source string, document int) bool {
	documents, _ := api.Documents(actions.ReplaceAll([]byte(source), nil))
	var o struct{ Metadata struct{ Namespace string } }
	return document < len(documents) && sigsyaml.Unmarshal(documents[document], &o) == nil && o.Metadata.Namespace != ""
}

// imagesOf returns the images that kube-burner preloads for an object.
func imagesOf(o api.Object) (images []string) {
	var containers []corev1.Container
	switch api.ResourceOf(o) {
	case api.Pods:
		containers = o.(*corev1.Pod).Spec.Containers
	case api.Deployments, api.DaemonSets, api.ReplicaSets, api.StatefulSets, api.Jobs:
		containers = api.PodTemplate(o).Spec.Containers
	}
	for _, c := range containers {
		images = append(images, c.Image)
	}
	return images
}

// orderedSet is a set of names in the order in which they were added. The zero value is empty.
type orderedSet struct {
	names []string
	has   map[string]bool
}

// add reports whether the name is new.
func (s *orderedSet) add(name string) bool {
	if s.has[name] {
		return false
	}
	if s.has == nil {
		s.has = map[string]bool{}
	}
	s.has[name], s.names = true, append(s.names, name)
	return true
}
