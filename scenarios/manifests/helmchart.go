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
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// A chart is installed as by helm install without --wait (pkg/action/install.go and hooks.go of Helm v4.2): definitions, the hooks
// pre-install, the other objects, the hooks post-install. helm template has already sorted objects and hooks by kind. Upgrades and
// rollbacks run their own hooks, leave the folder crds alone, and remove objects: see helmupgrade.go.

const (
	beforeCreation = "before-hook-creation"
	hookSucceeded  = "hook-succeeded"

	// hookTimeout is the default of helm install --timeout, which holds for each hook.
	hookTimeout = 5 * time.Minute
)

// chart is a rendered chart.
type chart struct {
	name    string
	Objects []kubectl.Manifest
	// Before and after are the hooks in the order in which they run.
	Before, after []hook
	// earlier are the hooks of earlier steps, which may still exist.
	earlier   []hook
	operation operation
	// Release is nil if the chart is only rendered, as by Argo CD.
	Release *Release
	// lenient says that unknown fields are dropped, as with Helm 3.
	lenient bool
	// withoutHooks and withDefinitions are options of Flux. The second has an upgrade write the folder crds.
	withoutHooks, withDefinitions bool
	// definitionPolicy is Flux's field crds.
	definitionPolicy string
	// defined has the names of the definitions that exist without the chart, and InCRDs those in its folder crds.
	defined, InCRDs map[string]bool
	// added are the objects that the release did not have before, and removed those that it loses.
	added   []kubectl.Manifest
	removed []api.Object
	// notRun names the hooks for other events.
	notRun []string
	// otherHooks are their kinds and names.
	otherHooks []reports.Ref
	// files is nil until the first template is read.
	files *chartfiles.Chart
}

func (c *chart) preEvent() string  { return "pre-" + string(c.operation) }
func (c *chart) postEvent() string { return "post-" + string(c.operation) }

type hook struct {
	kubectl.Manifest
	weight         int
	deletePolicies []string
}

// runs reports whether the hook is a Job or a Pod, which Helm waits for.
func (h hook) runs() bool { return h.Resource() == api.Jobs || h.Resource() == api.Pods }

func (h hook) isDeleted(policy string) bool {
	return h.Resource() != api.CustomResourceDefinitions && slices.Contains(h.deletePolicies, policy)
}

// ObjectsOf returns the manifest of each hook.
func ObjectsOf(hooks []hook) (objects []kubectl.Manifest) {
	for _, h := range hooks {
		objects = append(objects, h.Manifest)
	}
	return objects
}

// head has the fields that Helm reads to decide whether a document is a hook, and when it runs.
type head struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   struct {
		Name         string
		GenerateName string `yaml:"generateName"`
		Annotations  map[string]string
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

func (h *head) deletePolicies() []string {
	if policies, given := h.list("helm.sh/hook-delete-policy"); given {
		return policies
	}
	return []string{beforeCreation}
}

// chartDocument is a document of helm's output. Without a comment on its source, it is neither a template nor in the folder crds.
type chartDocument struct {
	text []byte
	// chart is the name of the chart. file is empty unless the text lacks the comment.
	chart, file        string
	isTemplate, inCRDs bool
	// template is the path in the chart that the comment names. Without the comment, place may be known.
	template string
	place    reports.Place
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
				last.inCRDs, last.template = !last.isTemplate, templateOf(source)
			}
		}
		last.text, next = d.Text, d.Line-1+bytes.Count(d.Text, []byte("\n"))
		all = append(all, last)
	}
	return all
}

// readChart renders the chart, and decodes its objects and hooks.
func (r *reader) readChart(o Options) {
	if data, err := r.render(o); err != nil {
		r.problems = append(r.problems, r.unlessSetAside(err, append([]string{o.Chart}, o.Values...)...))
	} else {
		r.Given.Generated = append(r.Given.Generated, folders.File{Path: o.Chart, Data: data})
		r.decodeChart(o.Chart, data)
		r.noteHashes(o.Chart, data)
	}
}

// decodeChart decodes what helm has printed.
func (r *reader) decodeChart(path string, data []byte) {
	c := &r.Chart
	r.scenario.Source = append(r.scenario.Source, format.Text(data)...)
	c.defined = r.definedSoFar()
	defer r.placeMistakesInChart(len(r.problems), path)
	r.decodeDocuments(path, chartDocuments(data))
	r.removed = append(r.removed, c.removed...)
	if len(c.notRun) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeHooksNotRun,
			Message: "hooks that are not run by helm " + string(c.operation) + ": " + strings.Join(c.notRun, ", "),
		})
	}
}

// decodeDocuments decodes the documents of a chart into objects and hooks, and checks them as Helm does. Hooks that do not run are
// not decoded.
func (r *reader) decodeDocuments(path string, documents []chartDocument) {
	c := &r.Chart
	defer func() { c.lenient = false }() // Other inputs are decoded strictly.
	// A dump without any definitions does not show which ones the installation has created.
	definitionsUnknown := c.Release != nil && c.Release.imported && len(r.target.definitions()) == 0
	defines := c.operation == installing || c.withDefinitions || definitionsUnknown
	documents = slices.DeleteFunc(documents, func(d chartDocument) bool { return d.inCRDs && r.skipsDefinition(d, defines) })
	for _, d := range documents {
		kubectl.ExpectDefinitions(d.text, r.resources)
	}
	var owned, templated []kubectl.Manifest
	c.InCRDs = map[string]bool{}
	for _, d := range documents {
		objects, isHook := r.decodeDocument(path, d)
		if !d.inCRDs {
			templated = append(templated, objects...)
		}
		if !d.inCRDs && !isHook {
			owned = append(owned, objects...)
		}
		for _, m := range objects {
			c.InCRDs[m.Object().GetName()] = c.InCRDs[m.Object().GetName()] || d.inCRDs
		}
	}
	for _, hooks := range [][]hook{c.Before, c.after} {
		slices.SortStableFunc(hooks, func(a, b hook) int {
			return cmp.Or(cmp.Compare(a.weight, b.weight), strings.Compare(a.Object().GetName(), b.Object().GetName()))
		})
	}
	if c.Release == nil {
		return
	}
	r.replaceObjects(path, owned)
	r.problems = append(r.problems, c.checkRepeats(owned))
	if !definitionsUnknown {
		r.problems = append(r.problems, c.checkDefinitions(templated))
	}
}

// decodeDocument adds the objects of a document to the chart, and returns them.
func (r *reader) decodeDocument(path string, d chartDocument) (objects []kubectl.Manifest, isHook bool) {
	c := &r.Chart
	c.name = d.chart
	defer r.placeMistakesAt(len(r.problems), d.place)
	var h head
	_ = yaml.Unmarshal(d.text, &h) // Decoding the objects reports what is wrong.
	events, isHook := h.list(HelmHook)
	if isHook && (c.withoutHooks || !slices.Contains(events, c.preEvent()) && !slices.Contains(events, c.postEvent())) {
		c.notRun = append(c.notRun, fmt.Sprintf("%s %s (%s)", strings.ToLower(h.Kind), h.Metadata.Name, strings.Join(events, ", ")))
		c.otherHooks = append(c.otherHooks, reports.Ref{Kind: h.Kind, Name: h.Metadata.Name})
		return nil, true
	}
	r.defineFromDump(&h)
	for _, m := range r.decode(folders.File{Path: cmp.Or(d.file, path), Data: d.text}, false, true) {
		var err error
		switch {
		case c.Release == nil, d.inCRDs:
		case isHook:
			err = c.checkName(m, &h)
		default:
			m, err = c.Release.own(m)
		}
		if err != nil {
			r.problems = append(r.problems, err)
			continue
		}
		c.add(m, &h)
		r.placeInChart(path, d, m)
		objects = append(objects, m)
	}
	return objects, isHook
}

func (c *chart) add(m kubectl.Manifest, h *head) {
	events, isHook := h.list(HelmHook)
	if !isHook || m.Resource() == api.CustomResourceDefinitions { // All definitions are created first.
		c.Objects = append(c.Objects, m)
		return
	}
	weight, err := strconv.Atoi(h.Metadata.Annotations["helm.sh/hook-weight"])
	if err != nil {
		weight = 0
	}
	policies := h.deletePolicies()
	if slices.Contains(events, c.preEvent()) {
		c.Before = append(c.Before, hook{m, weight, policies})
	}
	if slices.Contains(events, c.postEvent()) {
		c.after = append(c.after, hook{m, weight, policies})
	}
}
