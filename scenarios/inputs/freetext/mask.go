package freetext

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
)

// Mask takes the place of a value in a report.
const Mask = "(redacted)"

func newMasker() *scrubber {
	s := newScrubber()
	s.mask = func(string) string { return Mask }
	return s
}

// treeOf returns the JSON of a value as maps and lists.
func treeOf(value any) (tree any) {
	data, err := json.Marshal(value)
	if err == nil {
		err = kjson.UnmarshalCaseSensitivePreserveInts(data, &tree)
	}
	if err != nil {
		panic(fmt.Sprintf("freetext: a %T cannot be encoded: %v", value, err))
	}
	return tree
}

// Masked returns what encodes like an object, or like a part of one with a type of Kubernetes' API, with Mask in place of its free text.
// It returns the value itself if that has no free text, or is of another type.
func Masked(value any) any { return newMasker().masked(value) }

func (s *scrubber) masked(value any) any {
	if o, ok := value.(api.Object); ok && api.ResourceOf(o) != nil {
		s.messages.AddHandlers(o)
		r := api.ResourceOf(o)
		return s.maskedAt(value, placeOfKind(r.Group, r.Kind))
	}
	t := reflect.Indirect(reflect.ValueOf(value)).Type()
	if !strings.HasPrefix(t.PkgPath(), "k8s.io/") && t.PkgPath() != reflect.TypeFor[v1alpha2.PodGroup]().PkgPath() {
		return value
	}
	return s.maskedAt(value, place{t: t})
}

// MaskedPart is Masked for the part of a custom object at a path such as .spec.users[].
func MaskedPart(value any, path string) any {
	return newMasker().maskedAt(value, place{path: strings.ReplaceAll(path, "[]", "")})
}

func (s *scrubber) maskedAt(value any, at place) any {
	tree := treeOf(value)
	masked := s.walk(tree, at)
	if reflect.DeepEqual(masked, tree) {
		return value
	}
	return masked
}

// IsFree reports whether a report must not show a value of a field, such as spec.containers[].args[] of a Pod.
func IsFree(group, kind, path, value string) bool {
	s := newMasker()
	at := s.placeOf(group, kind, path)
	isText := at.t != nil && (at.t.Kind() == reflect.String || at.t == reflect.TypeFor[[]byte]())
	isNumber := at.t == nil && isAmount(value) && s.keepsNumber(at)
	if at.t != nil && !isText || isNumber {
		return false
	}
	return s.text(value, at) != value
}

// HasFreeEntries reports whether a field of a struct of the API is a map whose values may be free text, as data is and labels is not.
func HasFreeEntries(owner reflect.Type, name string, field reflect.Type) bool {
	if field != reflect.TypeFor[map[string]string]() && field != reflect.TypeFor[map[string][]byte]() {
		return false
	}
	return !keptFields()[owner.Name()+"."+name]
}
