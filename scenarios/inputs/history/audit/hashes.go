package audit

import (
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
)

var (
	// hashInText matches both sorts of hashes of package freetext.
	hashInText = regexp.MustCompile(`hash-(text-)?[0-9a-f]{16}`)
	// templateInPatch matches a template as a key of a merge patch, or in a path of a JSON patch.
	templateInPatch = regexp.MustCompile(`["/](template|jobTemplate)["/]`)
)

// revealed returns an object from a hashed dump with the values of its first version in the log in place of the hashes. The key is lost,
// so the values cannot be compared, and they count as unchanged. It returns nil if only a change of such a value explains the write.
func revealed(hashed, logged api.Object, w *Write) api.Object {
	old, errOld := runtime.DefaultUnstructuredConverter.ToUnstructured(hashed)
	present, errPresent := runtime.DefaultUnstructuredConverter.ToUnstructured(logged)
	if errOld != nil || errPresent != nil {
		return nil
	}
	old["spec"] = reveal("", old["spec"], present["spec"])
	// A Deployment also gets a new generation with new annotations, and each kind with its deletion.
	mayChangeTemplate := w.Subresource == "" && (w.Request == nil || templateInPatch.Match(w.Request))
	if logged.GetGeneration() > hashed.GetGeneration() && mayChangeTemplate && logged.GetDeletionTimestamp() == nil &&
		equality.Semantic.DeepEqual(old["spec"], present["spec"]) &&
		slices.Equal(api.SortedKeys(hashed.GetAnnotations()), api.SortedKeys(logged.GetAnnotations())) {
		return nil
	}
	o := api.ResourceOf(hashed).New()
	if runtime.DefaultUnstructuredConverter.FromUnstructured(old, o) != nil {
		return nil
	}
	api.NormaliseTimes(o)
	return o
}

// reveal changes a tree of JSON values. name is the key of its root.
func reveal(name string, hashed, present any) any {
	switch old := hashed.(type) {
	case string:
		if text, ok := present.(string); ok && hashInText.MatchString(old) {
			return text
		}
	case map[string]any:
		fields, _ := present.(map[string]any)
		for name, value := range old {
			old[name] = reveal(name, value, fields[name])
		}
	case []any:
		items, ok := present.([]any)
		if ok && (name == "command" || name == "args") { // Hashing may change the number of their words.
			return items
		}
		for i := range min(len(old), len(items)) {
			old[i] = reveal("", old[i], items[i])
		}
	}
	return hashed
}
