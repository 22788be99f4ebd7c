package manifests

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// Annotations by which Helm and Argo CD order the objects of an application.
const (
	// HelmHook lists the events at which Helm runs a hook.
	HelmHook = "helm.sh/hook"
	// ArgoHook lists the phases in which Argo CD runs a hook.
	ArgoHook = "argocd.argoproj.io/hook"
	argoWave = "argocd.argoproj.io/sync-wave"
)

func hasAnnotation(m kubectl.Manifest, name string) bool {
	_, has := m.Object().GetAnnotations()[name]
	return has
}

// needsName reports whether an object is a hook with generateName. kubectl cannot apply it, and Argo CD makes up a name.
func needsName(m kubectl.Manifest) bool {
	meta := api.Meta(m.Object())
	return meta.Name == "" && meta.GenerateName != "" && (hasAnnotation(m, HelmHook) || hasAnnotation(m, ArgoHook))
}

// named returns the object with a generated name, which is the same in every run.
func (r *reader) named(m kubectl.Manifest, path string) (kubectl.Manifest, error) {
	text, err := kubectl.Encode([]kubectl.Manifest{m})
	var raw map[string]any
	if err == nil {
		err = yaml.Unmarshal([]byte(text), &raw)
	}
	metadata, ok := raw["metadata"].(map[string]any)
	if err != nil || !ok {
		return m, err
	}
	r.generatedNames++
	prefix := api.Meta(m.Object()).GenerateName
	metadata["name"] = fmt.Sprintf("%.58s%05x", prefix, sim.HashString(fmt.Sprint(prefix, r.generatedNames))%(1<<20)) // As long as the API server's.
	data, err := yaml.Marshal(raw)
	if err != nil {
		return m, err
	}
	if again := r.decode(folders.File{Path: path, Data: data}, false, true); len(again) == 1 {
		r.setPlace(m.Place(), again[0])
		m = again[0]
	}
	return m, nil
}

// orderNotes name the objects whose annotations ask for an order that the run does not keep.
func (in *Contents) orderNotes() (notes []reports.Note) {
	add := func(tool, advice string, objects []kubectl.Manifest, annotations ...string) {
		n := reports.Note{Kind: reports.Skipped, Code: codeOrderIgnored, Subject: tool}
		var names []string
		for _, m := range objects {
			if slices.ContainsFunc(annotations, func(name string) bool { return hasAnnotation(m, name) }) {
				names = append(names, Identity(m))
				n.Objects = append(n.Objects, Refs(m.Resource(), m.Object().GetNamespace(), m.Object().GetName())...)
			}
		}
		const most = 3
		list := strings.Join(names[:min(len(names), most)], ", ")
		if len(names) > most {
			list += fmt.Sprintf(" and %d more", len(names)-most)
		}
		if len(names) > 0 {
			n.Message = fmt.Sprintf("%s are ignored, so their order is not tested%s: %s", tool, advice, list)
			notes = append(notes, n)
		}
	}
	plain, all := in.Plain, in.All()
	if p := in.Sync; p != nil {
		if p.annotated {
			return nil
		}
		plain, all = p.given, slices.Concat(p.given, in.Chart.Objects)
	}
	add("Helm's hooks", " (--chart runs them)", plain, HelmHook)
	add("Argo CD's hooks and sync waves", "", all, ArgoHook, argoWave)
	return notes
}
