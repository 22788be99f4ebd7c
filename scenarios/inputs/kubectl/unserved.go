package kubectl

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// unserved is the cause of an error about an object whose kind is not served.
type unserved struct {
	*api.ErrNotServed
	skippable, looksIntended bool
}

func (u unserved) Unwrap() error { return u.ErrNotServed }

// Skippable reports whether the run still tests what the user means if the object is left out. Only then may a command
// recommend a flag that does so.
func (u unserved) Skippable() bool { return u.skippable }

// LooksIntended reports whether nothing suggests a wrong name or version, so that a real cluster may define the kind.
func (u unserved) LooksIntended() bool { return u.looksIntended }

// unservedError explains an object whose kind is not served.
func (e entry) unservedError(kind *api.ErrNotServed, resources *api.Table) error {
	problem := e.origin.fieldError("kind", kind.Error())
	group, _, _ := strings.Cut(kind.APIVersion, "/")
	cause := unserved{ErrNotServed: kind}
	added := versions.KindAddedIn(kind.APIVersion, kind.Kind)
	switch meant := meantKind(kind, resources); {
	case kind.APIVersion == format.APIVersion && kind.Kind == format.Kind:
		problem.What = "this is a scenario, not a manifest: name it without -f, as in fauxkube run " + e.origin.path
	case group == "chaos-mesh.org" || kind.APIVersion == format.APIVersion:
		problem.What = kind.Kind + " is a fault, not an object of the cluster: give its file to a step of its own, as in chaos: {file: faults.yaml}"
	case strings.HasSuffix(group, ".config.k8s.io") || group == "kubeadm.k8s.io" || group == "kind.x-k8s.io":
		problem.What = kind.Kind + " is a configuration file, not an object of the cluster: a scenario names such files in spec.cluster"
	case added != 0:
		problem.What += fmt.Sprintf("; it requires Kubernetes %s or later: see --kubernetes-version", added)
	case kind.Served() != nil:
	case addons.Find(group, kind.Kind) != nil && !slices.Contains(addons.Find(group, kind.Kind).Versions, strings.TrimPrefix(kind.APIVersion, group+"/")):
		problem.What += fmt.Sprintf(": convert it to %s/%s", group, addons.Find(group, kind.Kind).Versions[0])
	case meant != nil && meant.Kind == kind.Kind && meant.APIVersion() == kind.APIVersion && meant.Definition != nil:
		if meant.Definition.Version.Served { // It is the kind of a twin's stand-ins.
			problem.What = "changes to a " + kind.Kind + " cannot be tested, because its controller is not simulated: leave it out of the manifests"
		} else {
			problem.What += ": its CustomResourceDefinition does not serve this version"
		}
	case meant != nil:
		problem.What += fmt.Sprintf("; did you mean %s in version %s?", meant.Kind, meant.APIVersion())
	case operators.CreatesPods(group, kind.Kind, e.raw):
		problem.What += ": its controller is not simulated, so " + operators.Advice
		cause.looksIntended = isOfOtherGroup(kind, resources)
	case addons.Find(group, kind.Kind) == nil && format.Nearest(kind.Kind, addons.KindsOf(group)) != "":
		problem.What += "; did you mean " + format.Nearest(kind.Kind, addons.KindsOf(group)) + "?"
	default:
		cause.skippable = true
		cause.looksIntended = isOfOtherGroup(kind, resources)
	}
	problem.Cause = cause
	return problem
}

// isOfOtherGroup is false if the manifests define the group of a kind, or if a served kind of that name has nearly that group.
func isOfOtherGroup(kind *api.ErrNotServed, resources *api.Table) bool {
	group, _, _ := strings.Cut(kind.APIVersion, "/")
	return !slices.ContainsFunc(resources.Resources(), func(r *api.Resource) bool {
		isDefined := r.Group == group && addons.Find(r.Group, r.Kind) == nil
		return isDefined || r.Kind == kind.Kind && format.Nearest(group, []string{r.Group}) != ""
	})
}

// meantKind returns the served kind of which another is probably a misspelling, or nil.
func meantKind(kind *api.ErrNotServed, resources *api.Table) *api.Resource {
	group, _, _ := strings.Cut(kind.APIVersion, "/")
	isCustom := strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io")
	var candidates []*api.Resource
	var names []string
	for _, r := range resources.Resources() {
		if r.Group == group || !isCustom && !r.Custom && (r.Kind == kind.Kind || !strings.Contains(group, ".")) {
			candidates, names = append(candidates, r), append(names, r.Kind)
		}
	}
	if i := slices.Index(names, format.Nearest(kind.Kind, names)); i >= 0 {
		return candidates[i]
	}
	return nil
}

// misplaced returns an error if the entry is the input of kustomize or helm. No flag skips these: the files beside them are not
// what reaches the cluster.
func (e entry) misplaced() error {
	version, _ := e.raw["apiVersion"].(string)
	folder, name := filepath.Dir(e.origin.path), filepath.Base(e.origin.path)
	if e.origin.generated {
		return nil
	}
	if e.origin.path == "-" || strings.HasPrefix(e.origin.path, "/dev/") {
		folder = "FOLDER"
	}
	isNamed := slices.Contains([]string{"kustomization.yaml", "kustomization.yml", "Kustomization"}, name)
	switch {
	case strings.HasPrefix(version, "kustomize.config.k8s.io/"), isNamed && version == "":
		return &format.Error{File: e.origin.path, What: folders.UseKustomize(folder)}
	case name == "Chart.yaml" && e.raw["kind"] == nil:
		return &format.Error{File: e.origin.path, What: "this describes a Helm chart: use --chart " + folder}
	}
	return nil
}
