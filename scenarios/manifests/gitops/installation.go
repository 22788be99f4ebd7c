package gitops

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// newestFlux is the minor version of Flux 2 that is imitated.
const newestFlux = 9

const fluxInstance = "FluxInstance"

// installation is what a repository shows of its Flux.
type installation struct {
	// minor is 0 if the version is unknown.
	minor int
	// gates are settings such as UseHelm3Defaults=true.
	gates []string
}

// The minor versions of kustomize-controller are those of Flux.
var installationText = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`kustomize-controller:v1\.(\d+)|"distribution":\{[^{}]*"version":"v?2\.(\d+)|[A-Z]\w+=(?:true|false)`)
})

// observe looks at a text that may install Flux. Of several versions, the oldest counts.
func (i *installation) observe(text []byte) {
	for _, match := range installationText().FindAllStringSubmatch(string(text), -1) {
		if minor, err := strconv.Atoi(match[1] + match[2]); err == nil {
			i.minor = min(minor, cmp.Or(i.minor, minor))
		} else {
			i.gates = append(i.gates, match[0])
		}
	}
}

func (i *installation) observeObject(o Object) {
	mayInstall := strings.Contains(o.GetName(), "flux") || o.GetName() == "kustomize-controller" || o.GetName() == "helm-controller"
	if mayInstall && slices.Contains([]string{fluxInstance, HelmRelease, "Deployment", "ConfigMap"}, o.GetKind()) {
		i.observe(encode(o.Object))
	}
}

func (i *installation) has(gate string) bool { return slices.Contains(i.gates, gate) }

// observeBootstrap reads the files that flux bootstrap has written beside the given units.
func (f *follower) observeBootstrap() {
	var seen []string
	for _, u := range f.units {
		folder := filepath.Join(f.folderOf(u.File), bootstrap)
		if u.GetKind() != Kustomization || slices.Contains(seen, folder) {
			continue
		}
		seen = append(seen, folder)
		names, _ := folders.List(f.Read, folder)
		if !slices.Contains(names, "gotk-components.yaml") {
			continue
		}
		for _, name := range names {
			if strings.HasSuffix(name, ".yaml") {
				text, _ := f.Read(filepath.Join(folder, name)) // Without it, the version stays unknown.
				f.flux.observe(text)
			}
		}
	}
}

// conditional is what only some installations of Flux refuse. It is judged when all has been read, and is otherwise a warning.
type conditional struct {
	object        Object
	applies       func() bool
	problem       error
	warning, name string
}

func (f *follower) judgeConditionals() {
	for _, c := range f.conditional {
		if f.Holds[c.object.Reference()] != nil && Blocks(c.problem) {
			continue
		}
		if c.applies() {
			f.refuse(c.object.Reference(), c.problem)
		} else {
			f.warnings.add(CodeNotFollowed, c.warning, c.name)
		}
	}
}

// syncOf returns the source and the Kustomization that flux-operator creates for a FluxInstance (its internal/builder/templates.go).
func syncOf(o Object) ([]Object, error) {
	kind, name := o.text("spec", "sync", "kind"), cmp.Or(o.text("spec", "sync", "name"), o.GetNamespace())
	if kind == "" {
		return nil, nil
	}
	object := func(group, kind string, spec fields) Object {
		spec["interval"] = "10m"
		return newObject(o.File, fields{
			"apiVersion": group + ".toolkit.fluxcd.io/v1", "kind": kind, "metadata": fields{"name": name, "namespace": o.GetNamespace()},
			"spec": spec,
		})
	}
	url, ref := o.text("spec", "sync", "url"), o.text("spec", "sync", "ref")
	source := fields{"url": url, "ref": fields{"name": ref}}
	switch kind {
	case "OCIRepository":
		source["ref"] = fields{"tag": ref}
	case "Bucket":
		source = fields{"endpoint": url, "bucketName": ref}
	}
	unit := fields{"path": o.text("spec", "sync", "path"), "prune": true, "sourceRef": fields{"kind": kind, "name": name}}
	return patchSync(o, []Object{object("source", kind, source), object("kustomize", Kustomization, unit)})
}

// patchSync applies the patches of a FluxInstance that have a target. The others are usually for the controllers.
func patchSync(o Object, objects []Object) ([]Object, error) {
	var spec struct{ Kustomize postRenderer }
	if err := decode(o.Object["spec"], &spec); err != nil {
		return nil, o.Problem("spec.kustomize", "%v", err)
	}
	p := postRenderer{Patches: slices.DeleteFunc(spec.Kustomize.Patches, func(p types.Patch) bool {
		return p.Target == nil || p.Target.Kind == ""
	})}
	patched, err := p.run(filepath.Dir(o.File), objects)
	for i := range patched {
		patched[i].File = o.File
	}
	return patched, err
}
