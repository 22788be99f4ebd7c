package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/limits"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// readyStable is how long what has become ready must stay so: a container that crashes soon after its start is ready
// for a moment after each back-off.
const readyStable = 30 * time.Second

// Options has the fields of scenarios.ManifestOptions, which documents them.
type Options struct {
	Nodes                int
	SkipUnknownKinds     bool
	AcceptInactive       []string
	AcceptUnready        []string
	Namespace            string
	CreateNamespaces     bool
	ExternalControlPlane bool
	Within               time.Duration
	Inline               bool
	Read                 func(path string) ([]byte, error)
}

// Runner is what this package needs from the package that runs scenarios.
type Runner struct {
	// Kubectl and Wait return the actions of steps of these kinds.
	Kubectl func(lines ...string) format.Action
	Wait    func(expression string) format.Action
	// Metrics returns the action of a step that sets external metrics, in thousandths.
	Metrics func(namespace string, labels map[string]string, amounts map[string]int64) format.Action
	// Ending is the longest time that a run continues after its last step.
	Ending time.Duration
}

// Scenario returns a scenario that applies the manifests and expects everything in them to become ready.
func Scenario(files []string, o Options, run Runner) (*format.Scenario, error) {
	if o.Read == nil {
		o.Read = format.ReadFile
	}
	if o.Nodes > format.MaxNodes {
		return nil, fmt.Errorf("%d nodes: want at most %d, which is Fauxkube's limit", o.Nodes, format.MaxNodes)
	}
	s := &format.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, SkipUnknownKinds: o.SkipUnknownKinds, FromCluster: true, Read: o.Read}
	s.Metadata.Name = nameOf(files)
	s.Spec.AcceptInactive, s.Spec.AcceptUnready, s.Spec.AssumeAddOns = o.AcceptInactive, o.AcceptUnready, true
	objects, err := readAll(s, files, o)
	if err != nil {
		return nil, err
	}
	objects, notes, err := kubectl.FromClusterWithNotes(objects)
	if err != nil {
		return nil, err
	}
	if err := kubectl.Count(new(limits.Totals), objects); err != nil {
		return nil, err
	}
	s.AddNote(notes...)
	if len(objects) == 0 {
		return nil, &format.Error{File: strings.Join(files, ", "), What: "there is no object in it that is served"}
	}
	pool := format.DefaultPool
	pool.Count = cmp.Or(o.Nodes, format.DefaultPool.Count)
	s.Spec.Cluster.NodePools = []format.NodePool{pool}
	s.Spec.Cluster.ControlPlane.External = o.ExternalControlPlane
	s.Source = fmt.Appendf(s.Source, "\n# %d nodes", pool.Count)
	addNamespaces(s, objects, o, run)
	activateScaledObjects(s, objects, run)
	apply := format.Step{Name: "apply"}
	if o.Inline {
		definitions, others := splitDefinitions(objects)
		if apply.Manifest, err = kubectl.Encode(others); err != nil {
			return nil, err
		}
		if len(definitions) > 0 {
			first := format.Step{Name: "definitions", Do: run.Kubectl("create -f -", "wait --for=condition=Established crd --all --timeout=60s")}
			if first.Manifest, err = kubectl.Encode(definitions); err != nil {
				return nil, err
			}
			s.Spec.Steps = append(s.Spec.Steps, first)
		}
		s.FromCluster, s.Read, files = false, nil, []string{"-"}
	}
	apply.Do = run.Kubectl(applyLine(files, o.Namespace))
	s.Spec.Steps = append(s.Spec.Steps, apply)
	within := o.Within
	if within == 0 {
		within = 10 * time.Minute
	}
	steps, notes := programSecrets(objects, within, run)
	s.Spec.Steps = append(s.Spec.Steps, steps...)
	s.AddNote(notes...)
	s.Spec.Timeout = format.Duration(within + run.Ending)
	s.Spec.Expect = readiness(objects, within, o.AcceptUnready)
	steps, expect, notes := tryCronJobs(objects, within, o.AcceptUnready, run)
	s.Spec.Steps, s.Spec.Expect = append(s.Spec.Steps, steps...), append(s.Spec.Expect, expect...)
	s.AddNote(notes...)
	return s, nil
}

// addNamespaces adds steps that create the namespaces that no manifest creates, or a note about them.
func addNamespaces(s *format.Scenario, objects []kubectl.Manifest, o Options, run Runner) {
	if missing := missingNamespaces(objects); len(missing) > 0 && o.CreateNamespaces {
		s.Spec.Steps = []format.Step{
			{Name: "namespaces", Do: run.Kubectl(creations(missing)...)},
			// Pods are refused until a controller has made their namespace's service account.
			{Name: "accounts", Do: run.Wait(accounts(missing)), Within: format.Duration(time.Minute)},
		}
	} else if len(missing) > 0 {
		s.AddNote(reports.Note{
			Kind: reports.Remark, Code: codeMissingNamespace, Objects: refs(api.Namespaces, "", missing...),
			Message: fmt.Sprintf("no manifest creates the namespace %s before it is used; --create-namespaces does", strings.Join(missing, ", ")),
		})
	}
}

// splitDefinitions parts the definitions of custom resources, which must be there first, from the other objects.
func splitDefinitions(objects []kubectl.Manifest) (definitions, others []kubectl.Manifest) {
	for _, m := range objects {
		if m.Resource() == api.CustomResourceDefinitions {
			definitions = append(definitions, m)
		} else {
			others = append(others, m)
		}
	}
	return definitions, others
}

// readAll reads the files; the errors name them.
func readAll(s *format.Scenario, files []string, o Options) ([]kubectl.Manifest, error) {
	var skipped []string
	var objects []kubectl.Manifest
	var problems []error
	resources := api.NewTable()
	contents := make([][]byte, len(files))
	for i, file := range files {
		var err error
		contents[i], err = s.Read(file)
		problems = append(problems, err)
		kubectl.ExpectDefinitions(contents[i], resources)
	}
	for i, file := range files {
		found, err := readObjects(s, file, contents[i], o.Namespace, resources, func(file string, kind *api.ErrNotServed, _ map[string]any) {
			skipped = append(skipped, fmt.Sprintf("%v (%s)", kind, file))
		})
		problems = append(problems, err)
		objects = append(objects, found...)
		s.Source = append(s.Source, contents[i]...)
	}
	if list := strings.Join(skipped, ", "); o.Inline && list != "" { // Otherwise the run reads the files and reports this itself.
		s.AddNote(reports.Note{Kind: reports.Skipped, Code: codeKindsSkipped, Subject: list, Message: "skipped, not served: " + list})
	}
	return objects, errors.Join(problems...)
}

func applyLine(files []string, namespace string) string {
	line := "apply"
	if namespace != "" {
		line += " -n " + namespace
	}
	for _, file := range files {
		line += " -f " + quote(file)
	}
	return line
}

// missingNamespaces are those of objects that no object before them is, in order.
func missingNamespaces(objects []kubectl.Manifest) []string {
	known := map[string]bool{"": true, metav1.NamespaceDefault: true, metav1.NamespaceSystem: true, metav1.NamespacePublic: true, corev1.NamespaceNodeLease: true}
	var missing []string
	for _, m := range objects {
		if namespace := m.Object().GetNamespace(); !known[namespace] {
			known[namespace], missing = true, append(missing, namespace)
		}
		if m.Resource() == api.Namespaces {
			known[m.Object().GetName()] = true
		}
	}
	return missing
}

func accounts(namespaces []string) string {
	var all []string
	for _, name := range namespaces {
		all = append(all, fmt.Sprintf("exists('ServiceAccount', '%s/default')", name))
	}
	return strings.Join(all, " && ")
}

func creations(namespaces []string) (lines format.Commands) {
	for _, name := range namespaces {
		lines = append(lines, "create namespace "+name)
	}
	return lines
}

// nameOf makes a scenario's name of its first file's.
func nameOf(files []string) string {
	if len(files) == 0 {
		return "manifests"
	}
	base := filepath.Base(files[0])
	name := strings.ToLower(strings.TrimSuffix(base, filepath.Ext(base)))
	name = strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(name, "-"), "-")
	if name == "" {
		return "manifests"
	}
	return name[:min(len(name), 63)]
}

// quote keeps a path together in a line of arguments, also where it holds a comma, which separates files in kubectl.
func quote(path string) string {
	if strings.ContainsAny(path, ",\"\n") { // The value of -f is a line of CSV.
		path = `"` + strings.ReplaceAll(path, `"`, `""`) + `"`
	}
	if !strings.ContainsAny(path, " \t'\"") {
		return path // Only a shell needs more quotes.
	}
	return layout.Command(path)
}

func readObjects(s *format.Scenario, file string, data []byte, namespace string, resources *api.Table,
	skipped func(string, *api.ErrNotServed, map[string]any),
) ([]kubectl.Manifest, error) {
	files := kubectl.Files{
		SkipUnknownKinds: s.SkipUnknownKinds, SkipKinds: s.Spec.AcceptInactive, Resources: resources,
		Skipped: skipped, Assumed: func(*addons.Kind) {}, // The run installs the definitions.
	}
	explicit := namespace != ""
	if !explicit {
		namespace = metav1.NamespaceDefault
	}
	objects, err := kubectl.ParseManifests(file, data, namespace, explicit, files)
	for _, m := range objects {
		if m.Resource() == api.CustomResourceDefinitions && m.TooLongToApply() {
			s.AddNote(reports.Note{
				Kind: reports.Assumed, Code: codeTooLongToApply, Subject: m.Object().GetName(), Objects: refs(m.Resource(), "", m.Object().GetName()),
				Message: fmt.Sprintf("customresourcedefinition %s is too long for kubectl apply without --server-side: "+
					"a real cluster answers metadata.annotations: Too long", m.Object().GetName()),
			})
		}
		if meta := api.Meta(m.Object()); meta.Name == "" && err == nil {
			what := "a " + m.Resource().Kind + " has no name"
			if meta.GenerateName != "" {
				what = fmt.Sprintf("from %s: cannot use generate name with apply", meta.GenerateName)
			}
			err = &format.Error{File: file, What: what}
		}
	}
	return objects, err
}
