package gitops

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api/templates"
)

type setSpec struct {
	Generators []struct {
		List *struct {
			Elements     []fields
			ElementsYaml string
		}
		Git *gitGenerator
	}
	Template          fields
	GoTemplate        bool
	GoTemplateOptions []string

	SyncPolicy, PreservedFields, IgnoreApplicationDifferences harmless
}

type gitGenerator struct {
	RepoURL, Revision, PathParamPrefix string
	Directories                        []struct {
		Path    string
		Exclude bool
	}
	Values              fields
	RequeueAfterSeconds harmless
}

// applicationSet returns an Application for each set of parameters.
func (f *follower) applicationSet(u *Unit) (all []Object, err error) {
	spec, err := readSpec[setSpec](f, u.Object)
	if err != nil {
		return nil, err
	}
	var sets []fields
	for _, g := range spec.Generators {
		var more []fields
		switch {
		case g.List != nil && !spec.GoTemplate && slices.ContainsFunc(g.List.Elements, hasNonString):
			err = errors.New("without goTemplate, Argo CD accepts only strings in the elements of a list: quote numbers and booleans")
		case g.List != nil:
			sets, err = append(sets, g.List.Elements...), yaml.Unmarshal([]byte(g.List.ElementsYaml), &more)
		case g.Git != nil && len(g.Git.Directories) > 0:
			more, err = f.directories(u, &spec, g.Git)
		default:
			err = errors.New("the generators that Fauxkube follows are list, and git with directories: give the output of argocd appset generate -o yaml to -f")
		}
		if err != nil && !errors.Is(err, errSkipped) {
			return nil, u.Problem("spec.generators", "%v", err)
		}
		sets, u.Skipped = append(sets, more...), u.Skipped || err != nil
	}
	for _, parameters := range sets {
		content, err := spec.fill(spec.Template, parameters)
		if err != nil {
			return nil, u.Problem("spec.template", "%v", err)
		}
		o := newObject(u.File, content)
		o.SetGroupVersionKind(u.GroupVersionKind().GroupVersion().WithKind(Application))
		o.SetNamespace(u.GetNamespace())
		if slices.ContainsFunc(all, func(other Object) bool { return other.GetName() == o.GetName() }) {
			return nil, u.Problem("spec.template.metadata.name", "two Applications are called %s", o.GetName())
		}
		all = append(all, o)
	}
	return all, nil
}

func hasNonString(element fields) bool {
	rest := maps.Clone(element)
	delete(rest, "values")
	return json.Unmarshal(encode([]any{rest, element["values"]}), new([]map[string]string)) != nil
}

func (f *follower) directories(u *Unit, spec *setSpec, g *gitGenerator) (sets []fields, err error) {
	t, err := f.open(u, source{url: g.RepoURL, revision: g.Revision})
	if err != nil {
		return nil, err
	}
	err = t.walk(t.root, "", func(name string, isFolder bool) (_ bool, err error) {
		base := path.Base(name)
		if !isFolder || strings.HasPrefix(base, ".") {
			return false, nil
		}
		var included, excluded, deeper bool
		for _, d := range g.Directories {
			match, _ := path.Match(d.Path, name) // Argo CD passes over a malformed pattern.
			included, excluded, deeper = included || match, excluded || match && d.Exclude, deeper || strings.Count(d.Path, "/") > strings.Count(name, "/")
		}
		if !included || excluded {
			return deeper, nil
		}
		set := fields{"path": fields{"path": name, "basename": base, "basenameNormalized": normalize(base), "segments": strings.Split(name, "/")}}
		if !spec.GoTemplate {
			set = fields{"path": name, "path.basename": base, "path.basenameNormalized": normalize(base)}
			for i, segment := range strings.Split(name, "/") {
				set[fmt.Sprintf("path[%d]", i)] = segment
			}
		}
		if g.PathParamPrefix != "" {
			set = fields{g.PathParamPrefix: set}
		}
		set["values"], err = spec.fill(g.Values, set)
		sets = append(sets, set)
		return deeper, err
	})
	return sets, err
}

func normalize(name string) string {
	return strings.Trim(regexp.MustCompile(`[^-a-z0-9.]`).ReplaceAllString(strings.ToLower(name), "-"), "-.")
}

// slugify takes [LENGTH [WHOLE-WORDS]] NAME.
func slugify(arguments ...any) string {
	name, length, wholeWords := "", 50, true
	for _, argument := range arguments {
		switch value := argument.(type) {
		case string:
			name = normalize(value)
		case int:
			length = value
		case bool:
			wholeWords = value
		}
	}
	if !wholeWords {
		name = name[:min(len(name), max(length, 0))]
	}
	name = strings.Join(strings.FieldsFunc(name, func(r rune) bool { return r == '-' || r == '.' }), "-")
	if length <= 0 || len(name) <= length {
		return name
	}
	if end := strings.LastIndex(name[:length+1], "-"); end >= 0 {
		length = end
	}
	return name[:length]
}

func toYAML(value any) (string, error) {
	text, err := yaml.Marshal(value)
	return strings.TrimSuffix(string(text), "\n"), err
}

func fromYAML[Value any](text string) (value Value, err error) {
	err = yaml.Unmarshal([]byte(text), &value)
	return value, err
}

// fill expands each key and string of a template.
func (s *setSpec) fill(content, parameters fields) (filled fields, err error) {
	data := regexp.MustCompile(`"(\\.|[^"\\])*"`).ReplaceAllFunc(encode(content), func(quoted []byte) []byte {
		var text string
		if err != nil || json.Unmarshal(quoted, &text) != nil || !strings.Contains(text, "{{") {
			return quoted
		}
		text, err = s.expand(text, parameters)
		return encode(text)
	})
	if err == nil {
		err = utilyaml.Unmarshal(data, &filled)
	}
	return filled, err
}

func (s *setSpec) expand(text string, parameters fields) (string, error) {
	if !s.GoTemplate {
		return regexp.MustCompile(`{{.*?}}`).ReplaceAllStringFunc(text, func(tag string) string {
			name := strings.Trim(tag, "{} ")
			for _, keys := range [][]string{{name}, strings.SplitN(name, ".", 2)} {
				if value, ok, _ := unstructured.NestedFieldNoCopy(parameters, keys...); ok {
					return fmt.Sprint(value)
				}
			}
			return tag
		}), nil
	}
	functions := templates.Sprig(templates.Env{Now: func() time.Time { return time.Unix(0, 0) }, Draw: func(int) int { return 0 }})
	functions["normalize"], functions["slugify"] = normalize, slugify
	functions["toYaml"], functions["fromYaml"], functions["fromYamlArray"] = toYAML, fromYAML[fields], fromYAML[[]any]
	t, err := templates.Parse(functions, !slices.Contains(s.GoTemplateOptions, "missingkey=error"), templates.Source{Name: "template", Text: text})
	if err != nil {
		return "", err
	}
	out, err := t.Render(parameters)
	return string(out), err
}
