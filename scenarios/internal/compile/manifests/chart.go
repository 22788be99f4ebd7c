package manifests

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/stream"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// A chart is installed as by helm install without --wait (pkg/action/install.go and hooks.go of Helm v4.2): definitions, the hooks
// pre-install, the other objects, the hooks post-install. helm template has already sorted objects and hooks by kind. Upgrades and
// rollbacks run their own hooks, leave the folder crds alone, and remove objects: see release.go.

const (
	beforeCreation = "before-hook-creation"
	hookSucceeded  = "hook-succeeded"

	// hookTimeout is the default of helm install --timeout, which holds for each hook.
	hookTimeout = 5 * time.Minute
)

// chart is a rendered chart.
type chart struct {
	name    string
	objects []kubectl.Manifest
	// before and after are the hooks in the order in which they run.
	before, after []hook
	// earlier are the hooks of earlier steps, which may still exist.
	earlier   []hook
	operation operation
	// release is nil if the chart is only rendered, as by Argo CD.
	release *release
	// lenient says that unknown fields are dropped, as with Helm 3.
	lenient bool
}

func (c *chart) preEvent() string  { return "pre-" + string(c.operation) }
func (c *chart) postEvent() string { return "post-" + string(c.operation) }

type hook struct {
	kubectl.Manifest
	weight         int
	deletePolicies []string
}

// runs reports whether Helm waits for the hook to end.
func (h hook) runs() bool { return h.Resource() == api.Jobs || h.Resource() == api.Pods }

func (h hook) isDeleted(policy string) bool {
	return h.Resource() != api.CustomResourceDefinitions && slices.Contains(h.deletePolicies, policy)
}

func objectsOf(hooks []hook) (objects []kubectl.Manifest) {
	for _, h := range hooks {
		objects = append(objects, h.Manifest)
	}
	return objects
}

// head is what Helm looks at to sort a document.
type head struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   struct {
		Name        string
		Annotations map[string]string
	}
}

// list returns the words of an annotation, and whether the document has it.
func (h *head) list(annotation string) (words []string, ok bool) {
	text, ok := h.Metadata.Annotations[annotation]
	for word := range strings.SplitSeq(text, ",") {
		words = append(words, strings.ToLower(strings.TrimSpace(word)))
	}
	return words, ok
}

// chartDocument is a document of helm's output. Without a comment on its source, it is neither a template nor in the folder crds.
type chartDocument struct {
	text               []byte
	chart              string
	isTemplate, inCRDs bool
}

// chartDocuments splits helm's output. A file in crds is printed as it is, so it can begin with a separator and have several documents.
func chartDocuments(data []byte) (all []chartDocument) {
	var last chartDocument
	text := format.Text(data)
	lines, next := bytes.Split(text, []byte("\n")), 0
	for _, d := range stream.Split(text) {
		// Split drops a document that has only the comment.
		for _, line := range lines[min(next, d.Line-1):min(d.Line, len(lines))] {
			if source, ok := bytes.CutPrefix(line, []byte("# Source: ")); ok {
				last.chart, _, _ = strings.Cut(string(source), "/")
				last.isTemplate = bytes.Contains(source, []byte("/templates/"))
				last.inCRDs = !last.isTemplate
			}
		}
		last.text, next = d.Text, d.Line-1+bytes.Count(d.Text, []byte("\n"))
		all = append(all, last)
	}
	return all
}

// readChart renders the chart, and sorts its documents.
func (r *reader) readChart(o Options) {
	if data, err := r.render(o); err != nil {
		r.problems = append(r.problems, err)
	} else {
		r.decodeChart(o.Chart, data)
		r.noteHashes(o.Chart, data)
	}
}

// decodeChart sorts the documents of a chart. Hooks that do not run are not decoded.
func (r *reader) decodeChart(path string, data []byte) {
	c := &r.chart
	defer func() { c.lenient = false }() // Other inputs are decoded strictly.
	r.scenario.Source = append(r.scenario.Source, format.Text(data)...)
	// A dump without any definitions does not show which ones the installation has created.
	defines := c.operation == installing || c.release.imported && len(r.target.definitions()) == 0
	documents := slices.DeleteFunc(chartDocuments(data), func(d chartDocument) bool { return d.inCRDs && !defines })
	for _, d := range documents {
		kubectl.ExpectDefinitions(d.text, r.resources)
	}
	var notRun, templated []string
	var owned []api.Object
	for _, d := range documents {
		c.name = d.chart
		var h head
		_ = yaml.Unmarshal(d.text, &h) // Decoding the objects reports what is wrong.
		events, isHook := h.list(helmHook)
		if isHook && !slices.Contains(events, c.preEvent()) && !slices.Contains(events, c.postEvent()) {
			notRun = append(notRun, fmt.Sprintf("%s %s (%s)", strings.ToLower(h.Kind), h.Metadata.Name, strings.Join(events, ", ")))
			continue
		}
		r.defineFromDump(&h)
		for _, m := range r.decode(folders.File{Path: path, Data: d.text}, false, true) {
			if c.release != nil && !isHook && !d.inCRDs {
				var err error
				if m, err = c.release.own(m); err != nil {
					r.problems = append(r.problems, err)
					continue
				}
				owned = append(owned, m.Object())
			}
			c.add(m, &h)
			if d.isTemplate && m.Resource() == api.CustomResourceDefinitions && c.operation == installing {
				templated = append(templated, m.Object().GetName())
			}
		}
	}
	if c.release != nil {
		r.replaceObjects(path, owned)
	}
	r.scenario.AddNote(r.chart.lateDefinitions(templated)...)
	for _, hooks := range [][]hook{r.chart.before, r.chart.after} {
		slices.SortStableFunc(hooks, func(a, b hook) int {
			return cmp.Or(cmp.Compare(a.weight, b.weight), strings.Compare(a.Object().GetName(), b.Object().GetName()))
		})
	}
	if len(notRun) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeHooksNotRun, Message: "hooks that are not run by helm " + string(c.operation) + ": " + strings.Join(notRun, ", "),
		})
	}
}

// lateDefinitions returns a note for each definition in a template whose kind the chart uses. Helm looks up all kinds before it
// creates the objects of templates.
func (c *chart) lateDefinitions(templated []string) (notes []reports.Note) {
	objects := slices.Concat(objectsOf(c.before), c.objects)
	for _, name := range templated {
		if slices.ContainsFunc(objects, func(m kubectl.Manifest) bool { return m.Resource().Name+"."+m.Resource().Group == name }) {
			notes = append(notes, reports.Note{
				Kind: reports.Assumed, Code: codeDefinitionFirst, Subject: name, Objects: refs(api.CustomResourceDefinitions, "", name),
				Message: fmt.Sprintf("assumed that customresourcedefinition %s is created first, as by Argo CD; helm install fails on a new cluster, "+
					"because the chart has objects of this kind and the definition is not in its folder crds", name),
			})
		}
	}
	return notes
}

func (c *chart) add(m kubectl.Manifest, h *head) {
	events, isHook := h.list(helmHook)
	if !isHook || m.Resource() == api.CustomResourceDefinitions { // All definitions are created first.
		c.objects = append(c.objects, m)
		return
	}
	weight, err := strconv.Atoi(h.Metadata.Annotations["helm.sh/hook-weight"])
	if err != nil {
		weight = 0
	}
	policies, given := h.list("helm.sh/hook-delete-policy")
	if !given {
		policies = []string{beforeCreation}
	}
	if slices.Contains(events, c.preEvent()) {
		c.before = append(c.before, hook{m, weight, policies})
	}
	if slices.Contains(events, c.postEvent()) {
		c.after = append(c.after, hook{m, weight, policies})
	}
}

// runHooks adds the steps for the hooks of an event. Hooks are deleted only after all of them have succeeded.
func (i *installer) runHooks(event string, hooks []hook) {
	var done []kubectl.Manifest
	names := map[string]int{}
	for _, h := range hooks {
		name := event + " " + identity(h.Manifest)
		if names[name]++; names[name] > 1 {
			name += " " + strconv.Itoa(names[name])
		}
		i.add(name, []kubectl.Manifest{h.Manifest}, i.hookLines(h)...)
		if h.runs() && !tolerates(i.scenario.Spec.AcceptUnready, h.Object()) {
			i.await(name, h)
		}
		if h.isDeleted(hookSucceeded) {
			done = slices.Insert(done, 0, h.Manifest)
		}
	}
	i.add("delete "+event+" hooks", done, "delete --ignore-not-found -f - --timeout="+hookTimeout.String())
}

// hookLines returns the commands that create a hook. Server-side apply also updates one that exists, whereas Helm 3 fails.
func (i *installer) hookLines(h hook) []string {
	create, isImported := "create -f -", slices.Contains(i.run.Cluster.roots(), i.run.Cluster.object(refOf(h.Object())))
	isAssumed := !isImported && i.run.Cluster.object(refOf(h.Object())) != nil
	exists := i.created[identity(h.Manifest)] || isImported
	if i.release != nil && i.release.serverSide {
		if create = applyAsHelm; isImported {
			create += " --force-conflicts" // A dump has no managedFields.
		}
	}
	switch {
	case isAssumed, exists && h.isDeleted(beforeCreation):
		return []string{"delete --ignore-not-found -f -", create}
	case exists && i.release == nil:
		return []string{"apply -f -"}
	}
	return []string{create}
}

func (i *installer) await(name string, h hook) {
	succeeded := fmt.Sprintf("ready(get('Job', '%s'))", api.KeyOf(h.Object()))
	if h.Resource() == api.Pods {
		succeeded = fmt.Sprintf("get('Pod', '%s').status.phase == 'Succeeded'", api.KeyOf(h.Object()))
	}
	spec := &i.scenario.Spec
	spec.Steps = append(spec.Steps, format.Step{Name: name + " succeeds", Do: i.run.Wait(succeeded), Within: format.Duration(hookTimeout)})
	spec.Timeout += format.Duration(hookTimeout)
}

// addSecretSteps adds the result of programSecrets. A hook that creates a Secret may be gone before the next one starts, so with hooks
// these steps run beside the installation. The steps that are added later still follow the installation.
func (in *inputs) addSecretSteps(s *format.Scenario, steps []format.Step) {
	if len(steps) == 0 || len(in.chart.before)+len(in.chart.after) == 0 && in.sync == nil {
		s.Spec.Steps = append(s.Spec.Steps, steps...)
		return
	}
	for n := range steps {
		steps[n].HasAt = steps[n].Manifest == "" // The waits begin at once.
	}
	s.Spec.Steps[0].HasAt = true
	s.Spec.Steps = append(steps, s.Spec.Steps...)
}
