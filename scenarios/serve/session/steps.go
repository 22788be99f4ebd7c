package session

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Steps returns what clients have changed as steps of a scenario: a kubectl command for each request that writes, at its time. The notes
// say which requests have no such command. Call it after Repeat.
func (s *Session) Steps(operations []Operation) (decoded []format.Step, notes []string) {
	origin := s.Now().Duration() - s.run.Now()
	// Field managers matter only if somebody uses server-side apply.
	applies := slices.ContainsFunc(operations, func(o Operation) bool {
		return strings.Contains(strings.ToLower(o.Header.Get("Content-Type")), string(types.ApplyYAMLPatchType))
	})
	for i := range operations {
		o := &operations[i]
		at := format.Duration((o.At - origin).Round(time.Millisecond))
		if step, err := format.DecodeStep("step", []byte(o.Do), steps.Kinds()); o.Do != "" && err == nil {
			step.At, step.HasAt = at, true
			decoded = append(decoded, step)
			continue
		}
		r := s.writes[o.Request] // Its kind may no longer be served, so it cannot be read again now.
		if r == nil || r.Resource.IsReview || r.DryRun || r.Resource == api.Events || r.Resource == api.EventsV1 || r.Resource == api.Leases {
			continue
		}
		line, manifest := command(r)
		if line == "" {
			notes = append(notes, fmt.Sprintf("%s %s: kubectl has no command for it", o.Method, o.URL))
			continue
		}
		if flags := actingUser(r.User); flags != nil {
			line += " " + layout.Command(flags...)
		}
		if applies && slices.Contains([]string{"apply", "create", "replace", "patch"}, kubectl.Scan(line).Verb) {
			line += " --field-manager=" + layout.Command(r.FieldManager)
		}
		if r.Namespace != "" {
			line += " -n " + r.Namespace
		}
		decoded = append(decoded, format.Step{
			At: at, HasAt: true, MayFail: true, // The request may have failed, too.
			Do: steps.Kubectl{Commands: format.Commands{line}}, Manifest: manifest,
		})
	}
	for _, name := range answering(operations) {
		notes = append(notes, "the answers of webhook "+name+": describe them in the scenario")
	}
	return decoded, notes
}

// command is what makes a request, and its standard input. It is empty if nothing does.
func command(r *api.Request) (line, manifest string) {
	what := strings.ToLower(r.Resource.String()) + " " + r.Name
	switch {
	case r.Verb == api.VerbCreate && r.Subresource == "":
		return "create -f -", text(r.Object)
	case r.Verb == api.VerbCreate && r.Subresource == "eviction":
		return "evict " + r.Name, ""
	case r.Verb == api.VerbUpdate && r.Subresource == "":
		return "replace -f -", text(r.Object)
	case r.Verb == api.VerbUpdate && r.Subresource == "scale":
		return fmt.Sprintf("scale %s --replicas=%d", what, r.Object.(*autoscalingv1.Scale).Spec.Replicas), ""
	case r.Patch.IsServerSideApply():
		return apply(r, what)
	case r.Verb == api.VerbPatch:
		return patch(r, what), ""
	case r.Verb == api.VerbDelete:
		return "delete " + what + deletion(r.Delete), ""
	case r.Verb == api.VerbDeleteCollection && r.FieldSelector == nil:
		if r.LabelSelector == nil {
			return "delete " + what + "--all" + deletion(r.Delete), ""
		}
		return "delete " + what + "-l " + layout.Command(r.LabelSelector.String()) + deletion(r.Delete), ""
	}
	return "", ""
}

func text(o api.Object) string {
	data, err := api.Encode(o)
	if err == nil {
		data, err = yaml.JSONToYAML(data)
	}
	if err != nil {
		panic(fmt.Sprintf("session: a %T that was decoded cannot be encoded: %v", o, err))
	}
	return string(data)
}

// apply returns the command for a server-side apply, and its standard input.
func apply(r *api.Request, what string) (line, manifest string) {
	var u unstructured.Unstructured
	if err := yaml.Unmarshal(r.Patch.Data, &u); err != nil {
		return "", ""
	}
	if r.Subresource == "scale" { // kubectl cannot apply a Scale.
		if replicas, found, _ := unstructured.NestedInt64(u.Object, "spec", "replicas"); found {
			line = fmt.Sprintf("scale %s --replicas=%d", what, replicas)
		}
		return line, ""
	}
	data, err := yaml.Marshal(u.Object)
	if err == nil && !r.Resource.Custom {
		err = checkManifest(u.Object)
	}
	if err != nil || u.GroupVersionKind() != r.Resource.GroupVersionKind() || u.GetName() != r.Name {
		return "", ""
	}
	line = "apply --server-side -f -"
	if r.Patch.Force {
		line += " --force-conflicts"
	}
	if r.Subresource != "" {
		line += " --subresource=" + r.Subresource
	}
	return line, string(data)
}

// checkManifest decodes an object of a built-in kind. A malformed one would make the whole scenario invalid.
func checkManifest(object map[string]any) error {
	decode := func(data []byte) error {
		_, _, err := api.Decode(data)
		return err
	}
	data, err := json.Marshal(object)
	if err = cmp.Or(err, bounds.Quantities(data, decode)); err != nil {
		return err
	}
	return decode(data)
}

// patchTypes are kubectl's names of them.
var patchTypes = map[types.PatchType]string{types.StrategicMergePatchType: "strategic", types.MergePatchType: "merge", types.JSONPatchType: "json"}

func patch(r *api.Request, what string) string {
	kind := patchTypes[r.Patch.Type]
	if kind == "" {
		return ""
	}
	line := fmt.Sprintf("patch %s --type=%s -p %s", what, kind, layout.Command(string(r.Patch.Data)))
	if r.Subresource != "" {
		line += " --subresource=" + r.Subresource
	}
	return line
}

func deletion(o *metav1.DeleteOptions) string {
	flags := " --wait=false"
	if o != nil && o.PropagationPolicy != nil {
		flags += " --cascade=" + strings.ToLower(string(*o.PropagationPolicy))
	}
	if o != nil && o.GracePeriodSeconds != nil {
		flags += fmt.Sprintf(" --grace-period=%d", *o.GracePeriodSeconds)
	}
	return flags
}
