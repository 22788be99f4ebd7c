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
	"github.com/fauxkube/fauxkube/scenarios/internal/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/stream"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// A chart is installed as by helm install without --wait (pkg/action/install.go and hooks.go of Helm v4.2): definitions, the hooks
// pre-install, the other objects, the hooks post-install. helm template has already sorted objects and hooks by kind.

const (
	preInstall  = "pre-install"
	postInstall = "post-install"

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
}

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
	Kind     string
	Metadata struct {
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

// readChart renders the chart, and sorts its documents. Hooks that an installation does not run are not decoded.
func (r *reader) readChart(o Options) {
	if o.RenderChart == nil {
		r.problems = append(r.problems, fmt.Errorf("%s: the options have a Chart and no RenderChart", o.Chart))
		return
	}
	data, err := o.RenderChart(apiVersions(r.resources))
	r.problems, data = append(r.problems, err), format.Text(data)
	r.scenario.Source = append(r.scenario.Source, data...)
	kubectl.ExpectDefinitions(data, r.resources)
	var notRun, templated []string
	isTemplate := false
	for _, d := range stream.Split(data) {
		if source, ok := bytes.CutPrefix(d.Text, []byte("# Source: ")); ok { // Later documents of a file in crds have no such line.
			source, _, _ = bytes.Cut(source, []byte("\n"))
			name, _, _ := bytes.Cut(source, []byte("/"))
			r.chart.name, isTemplate = string(name), bytes.Contains(source, []byte("/templates/"))
		}
		var h head
		_ = yaml.Unmarshal(d.Text, &h) // Decoding the objects reports what is wrong.
		events, isHook := h.list(helmHook)
		if isHook && !slices.Contains(events, preInstall) && !slices.Contains(events, postInstall) {
			notRun = append(notRun, fmt.Sprintf("%s %s (%s)", strings.ToLower(h.Kind), h.Metadata.Name, strings.Join(events, ", ")))
			continue
		}
		for _, m := range r.decode(folders.File{Path: o.Chart, Data: d.Text}, false, true) {
			r.chart.add(m, &h)
			if isTemplate && m.Resource() == api.CustomResourceDefinitions {
				templated = append(templated, m.Object().GetName())
			}
		}
	}
	r.scenario.AddNote(r.chart.lateDefinitions(templated)...)
	for _, hooks := range [][]hook{r.chart.before, r.chart.after} {
		slices.SortStableFunc(hooks, func(a, b hook) int {
			return cmp.Or(cmp.Compare(a.weight, b.weight), strings.Compare(a.Object().GetName(), b.Object().GetName()))
		})
	}
	if len(notRun) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeHooksNotRun, Message: "hooks that are not run, because they are no part of an installation: " + strings.Join(notRun, ", "),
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
	if slices.Contains(events, preInstall) {
		c.before = append(c.before, hook{m, weight, policies})
	}
	if slices.Contains(events, postInstall) {
		c.after = append(c.after, hook{m, weight, policies})
	}
}

// apiVersions lists what the cluster serves, in the form in which Argo CD gives it to helm: each version, and each kind in it.
func apiVersions(resources *api.Table) (all []string) {
	for _, r := range resources.Resources() {
		all = append(all, r.APIVersion(), r.APIVersion()+"/"+r.Kind)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// runHooks adds the steps for the hooks of an event. Hooks are deleted only after all of them have succeeded.
func (i *installer) runHooks(event string, hooks []hook) {
	var done []kubectl.Manifest
	names := map[string]int{}
	for _, h := range hooks {
		name, lines := event+" "+identity(h.Manifest), []string{"create -f -"}
		if names[name]++; names[name] > 1 {
			name += " " + strconv.Itoa(names[name])
		}
		if i.created[identity(h.Manifest)] {
			lines = []string{"apply -f -"} // Helm v4 creates with server-side apply, which also updates.
			if h.isDeleted(beforeCreation) {
				lines = []string{"delete --ignore-not-found -f -", "create -f -"}
			}
		}
		i.add(name, []kubectl.Manifest{h.Manifest}, lines...)
		if h.runs() && !tolerates(i.scenario.Spec.AcceptUnready, h.Object()) {
			i.await(name, h)
		}
		if h.isDeleted(hookSucceeded) {
			done = slices.Insert(done, 0, h.Manifest)
		}
	}
	i.add("delete "+event+" hooks", done, "delete --ignore-not-found -f - --timeout="+hookTimeout.String())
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
