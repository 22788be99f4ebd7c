package manifests

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// CodeObjectsRemoved is the code of notes that list the objects which a deployment deletes.
const CodeObjectsRemoved reports.Code = "objects-removed"

// prune finds what kubectl apply --prune -l would delete in the namespaces of the manifests.
func (in *Version) prune(s *format.Scenario, text string, c *Cluster) error {
	if text == "" {
		return nil
	}
	if c == nil || len(in.Plain) == 0 {
		return errors.New("--prune goes with -f or -k, and with a dump for --cluster")
	}
	if skipped := in.Sync.SkippedUnits(); len(skipped) > 0 {
		return skipped[0].Problem("", "it is skipped or suspended, so --prune would delete its objects: map its source with --source SOURCE=FOLDER, or leave out --prune")
	}
	selector, err := labels.Parse(text)
	if err != nil || selector.Empty() {
		return fmt.Errorf("--prune %q: want a label selector, such as app=shop, or the word all", text)
	}
	wanted, namespaces := map[reports.Ref]bool{}, map[string]bool{}
	for _, m := range in.All() {
		wanted[RefOf(m.Object())] = true
	}
	for _, m := range in.Plain {
		namespaces[m.Object().GetNamespace()] = m.Resource().Namespaced
	}
	for _, o := range c.roots() {
		if namespaces[o.GetNamespace()] && !wanted[RefOf(o)] && isPrunable(o) &&
			(text == "all" || selector.Matches(labels.Set(o.GetLabels()))) {
			in.removed = append(in.removed, o)
		}
	}
	if len(in.removed) == 0 {
		s.AddNote(reports.Note{Kind: reports.Remark, Code: CodeObjectsRemoved, Message: "--prune " + text + " removed nothing"})
	}
	s.Source = append(s.Source, "\n# prune "+text...)
	return nil
}

// isPrunable reports whether an object without an owner came from a manifest. Server-side apply leaves no annotation, so that is only
// required for the kinds that controllers create without owning them, often with copied labels.
func isPrunable(o api.Object) bool {
	madeByControllers := []string{"Endpoints", "EndpointSlice", "PersistentVolumeClaim", "Lease", "Secret", "ConfigMap", "ServiceAccount", "Pod"}
	annotations, kind := o.GetAnnotations(), api.ResourceOf(o).Kind
	if annotations[releaseName] != "" || annotations[HelmHook] != "" || kind == "Service" && api.KeyOf(o) == "default/kubernetes" {
		return false
	}
	return annotations[corev1.LastAppliedConfigAnnotation] != "" || !slices.Contains(madeByControllers, kind)
}

// Removed identifies an object by the arguments of the kubectl command that deletes it.
type Removed struct{ resource, namespace, name string }

// RemovedOf returns the Removed that identifies an object.
func RemovedOf(o api.Object) Removed {
	r := api.ResourceOf(o)
	return Removed{resource: strings.TrimSuffix(r.Name+"."+r.Group, "."), namespace: o.GetNamespace(), name: o.GetName()}
}

// RemovedBy returns the object of each command that deletes one by its name.
func RemovedBy(lines format.Commands) (all []Removed) {
	for _, line := range lines {
		c := kubectl.Scan(line)
		if c.Verb != "delete" || len(c.Args) != 2 {
			continue
		}
		o := Removed{resource: c.Args[0].Value, name: c.Args[1].Value}
		for _, flag := range c.Flags("namespace") {
			o.namespace = flag.Value
		}
		all = append(all, o)
	}
	return all
}

// TargetOf returns the arguments with which kubectl names an object.
func TargetOf(o api.Object) string {
	words := []string{RemovedOf(o).resource, o.GetName()}
	if api.ResourceOf(o).Namespaced {
		words = append(words, "-n", o.GetNamespace())
	}
	return layout.Command(words...)
}

// Remove adds a step that deletes objects in the background, and a note that names them.
func (i *Installer) Remove(objects []api.Object) {
	if len(objects) == 0 {
		return
	}
	note := reports.Note{Kind: reports.Remark, Code: CodeObjectsRemoved}
	var lines, names []string
	for _, o := range objects {
		lines = append(lines, "delete "+TargetOf(o)+" --ignore-not-found --wait=false")
		note.Objects, names = append(note.Objects, RefOf(o)), append(names, titleOf(o))
	}
	note.Subject = format.Abridge(names)
	note.Message = "removed, because the manifests no longer have them: " + note.Subject
	i.Scenario.AddNote(note)
	i.AddTask(&Task{Step: stepFor(format.RoleRemove, i.Run.Kubectl(lines...))})
}
