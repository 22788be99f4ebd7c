package gitops

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

//go:embed schemas.yaml
var schemasText []byte

var schemas = sync.OnceValue(func() (byKind map[string]*shape) {
	if err := yaml.Unmarshal(schemasText, &byKind); err != nil {
		panic(err)
	}
	return byKind
})

// toolGroup is an API group of the tools. Its first version is the current one.
type toolGroup struct{ kinds, versions []string }

var toolGroups = map[string]toolGroup{
	"argoproj.io":                 {kinds: []string{Application, applicationSet, "AppProject"}, versions: []string{"v1alpha1"}},
	"kustomize.toolkit.fluxcd.io": {kinds: []string{Kustomization}, versions: []string{"v1", "v1beta2", "v1beta1"}},
	"helm.toolkit.fluxcd.io":      {kinds: []string{HelmRelease}, versions: []string{"v2", "v2beta2", "v2beta1"}},
	"source.toolkit.fluxcd.io": {
		kinds:    []string{"GitRepository", "OCIRepository", "Bucket", "HelmRepository", "HelmChart", "ExternalArtifact"},
		versions: []string{"v1", "v1beta2", "v1beta1"},
	},
}

// validate returns what the API server refuses in an object of the tools. parent applies it, and may be nil.
func (f *follower) validate(o Object, parent *Unit) error {
	gvk := o.GroupVersionKind()
	group, isChecked := toolGroups[gvk.Group]
	switch {
	case !isChecked && schemas()[gvk.Kind] != nil, isChecked && !slices.Contains(group.kinds, gvk.Kind):
		return o.Problem("kind", "%s has no such kind%s", gvk.Group, didYouMean(gvk.Kind, group.kinds))
	case !isChecked:
		return nil
	case !slices.Contains(group.versions, gvk.Version):
		return o.Problem("apiVersion", "%s is not served: want %s/%s", o.GetAPIVersion(), gvk.Group, group.versions[0])
	case o.GetName() == "":
		return o.Problem("metadata.name", "is missing")
	case !isUnknownText(o.GetName()) && validation.IsDNS1123Subdomain(o.GetName()) != nil:
		return o.Problem("metadata.name", "want lower-case letters, digits, - and .")
	case schemas()[gvk.Kind] == nil, parent != nil && parent.GetKind() == applicationSet:
		return nil
	}
	isCurrent := gvk.Version == group.versions[0]
	if !isCurrent {
		f.checkRemoved(o)
	}
	c := &checker{object: o, strict: isCurrent && gvk.Group != "argoproj.io" && f.flux.minor <= newestFlux}
	spec, _ := o.Object["spec"].(fields)
	c.checkObject("spec", spec, schemas()[gvk.Kind])
	return errors.Join(c.problems...)
}

// checkRemoved refuses a beta version if the repository shows a Flux without it.
func (f *follower) checkRemoved(o Object) {
	since := 8
	if strings.HasSuffix(o.GetAPIVersion(), "beta1") {
		since = 7
	}
	f.conditional = append(f.conditional, conditional{
		object: o, applies: func() bool { return f.flux.minor >= since },
		problem: o.Problem("apiVersion", "Flux 2.%d has removed %s, and the repository installs that version or a later one", since,
			o.GetAPIVersion()),
		warning: fmt.Sprintf("in a version of the API that Flux refuses since 2.%d", since), name: o.String(),
	})
}

// isUnknownText reports whether a value stands for one that Flux substitutes from outside of the manifests.
func isUnknownText(text string) bool {
	return strings.Contains(text, freetext.StandIn) || strings.Contains(text, "${")
}

func didYouMean(name string, known []string) string {
	if nearest := format.Nearest(name, known); nearest != "" {
		return "; did you mean " + nearest + "?"
	}
	return ""
}

// shape is a value of schemas.yaml.
type shape struct {
	fields   map[string]*shape
	required []string
	item     *shape
	scalar   string
}

func (s *shape) UnmarshalJSON(data []byte) error {
	switch data[0] {
	case '"':
		return json.Unmarshal(data, &s.scalar)
	case '[':
		return json.Unmarshal(data[1:len(data)-1], &s.item)
	}
	var written map[string]*shape
	err := json.Unmarshal(data, &written)
	s.fields = map[string]*shape{}
	for _, key := range slices.Sorted(maps.Keys(written)) {
		name, isRequired := strings.CutSuffix(key, "!")
		s.fields[name] = written[key]
		if isRequired {
			s.required = append(s.required, name)
		}
	}
	return err
}

// checker compares an object with its schema. strict says that unknown fields are errors, as they are for server-side apply.
type checker struct {
	object   Object
	strict   bool
	problems []error
}

func (c *checker) report(path, text string, arguments ...any) {
	c.problems = append(c.problems, c.object.Problem(path, text, arguments...))
}

func (c *checker) check(path string, value any, s *shape) {
	object, isObject := value.(fields)
	items, isList := value.([]any)
	text, _ := value.(string)
	switch {
	case value == nil, s.scalar == "any", isUnknownText(text):
	case isObject && s.fields != nil:
		c.checkObject(path, object, s)
	case isObject && s.scalar == "strings":
		for _, key := range slices.Sorted(maps.Keys(object)) {
			c.check(path+"."+key, object[key], &shape{scalar: "string"})
		}
	case isList && s.item != nil:
		for _, item := range items {
			c.check(path, item, s.item)
		}
	case s.item != nil:
		c.report(path, "want a list")
	case s.fields != nil, s.scalar == "strings":
		c.report(path, "want a map")
	default:
		c.checkScalar(path, value, s.scalar)
	}
}

func (c *checker) checkObject(path string, object fields, s *shape) {
	for _, key := range slices.Sorted(maps.Keys(object)) {
		if inner := s.fields[key]; inner != nil {
			c.check(path+"."+key, object[key], inner)
		} else if c.strict && object[key] != nil {
			c.report(path+"."+key, "Flux 2.%d has no such field%s", newestFlux, didYouMean(key, slices.Sorted(maps.Keys(s.fields))))
		}
	}
	for _, key := range s.required {
		if object[key] == nil {
			c.report(path+"."+key, "this field is required")
		}
	}
}

var duration = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`) })

func (c *checker) checkScalar(path string, value any, scalar string) {
	text, valid := value.(string)
	want := "a string: put the value in quotes"
	switch {
	case scalar == "boolean":
		_, valid = value.(bool)
		want = "true or false"
	case scalar == "integer":
		valid, want = json.Unmarshal(encode(value), new(int64)) == nil, "an integer"
	case scalar == "duration":
		valid, want = duration().MatchString(text), "a duration in ms, s, m or h, such as 10m"
	case scalar[0] == '/':
		pattern := scalar[1 : len(scalar)-1]
		valid, want = regexp.MustCompile(pattern).MatchString(text), "a match of "+pattern
	case scalar != "string":
		valid, want = slices.Contains(strings.Split(scalar, "|"), text), "one of "+strings.ReplaceAll(scalar, "|", ", ")
	}
	if !valid {
		c.report(path, "want %s", want)
	}
}
