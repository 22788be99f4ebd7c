package kubectl

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func asJSON(name string) string {
	return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"` + name + `"}}`
}

func asYAML(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\n"
}

func asList(kind, items string) string {
	return `{"apiVersion":"v1","kind":"` + kind + `","items":` + items + `}`
}

// readNames returns the names of the objects in a text, and the codes of the notes.
func readNames(text string) (names []string, codes []reports.Code, err error) {
	all, err := ParseManifests("f", []byte(text), "default", false, Files{Noted: func(notes ...reports.Note) {
		for _, n := range notes {
			codes = append(codes, n.Code)
		}
	}})
	for _, m := range all {
		names = append(names, m.object.GetName())
	}
	return names, codes, err
}

func TestEveryPartOfAFileIsUsedNamedOrRefused(t *testing.T) {
	a, b, c := asJSON("a"), asJSON("b"), asJSON("c")
	for name, want := range map[string]struct {
		text, names string
		note        reports.Code
		problem     string
	}{
		"JSON stream":           {text: a + "\n" + b + c + "\nnull\n", names: "a b c"},
		"JSON escapes and tabs": {text: "{\n\t\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"a\"},\"data\":{\"k\":\"\\/\\ud83d\\ude00\"}}", names: "a"},
		"YAML after JSON":       {text: a + "\n" + asYAML("b") + "---\n" + c, names: "a b c"},
		"YAML after a stream":   {text: a + b + "\n---\n" + asYAML("c"), names: "a b c", note: codeKubectlRejects},
		"text after dashes":     {text: asYAML("a") + "--- " + b + "\n--- # c\n" + c, names: "a b c", note: codeKubectlRejects},
		"empty documents":       {text: "---\n# none\n---\nnull\n---\n\t\n" + asYAML("a") + "...\n---  \n", names: "a"},
		"null items":            {text: asList("PodList", "null") + a, names: "a"},
		"nested lists":          {text: asList("List", "["+asList("List", "["+a+"]")+","+b+"]"), names: "b a"},
		"typed list":            {text: asList("ConfigMapList", `[{"metadata":{"name":"a"}}]`), names: "a"},
		"field of a list":       {text: asList("List", "["+a+`],"item":[`+b+"]"), names: "a", note: codeFieldsIgnored},
		"repeated key":          {text: asYAML("a") + "data: {k: x, k: z}\n", names: "a", note: codeFieldsIgnored},
		"repeated entry":        {text: asYAML("a") + "data: {k: x, k: x}\n", names: "a"},

		"no separator":        {text: asYAML("a") + asYAML("b"), problem: "f:6: metadata is given twice"},
		"after the end":       {text: asYAML("a") + "...\n" + asYAML("b"), problem: "f:5: kubectl would ignore the rest"},
		"stream in YAML":      {text: "# two\n" + a + "\n" + b, problem: "f:3: kubectl would ignore the rest"},
		"less indented":       {text: "  apiVersion: v1\n  kind: ConfigMap\n" + asYAML("b"), problem: "f:3: kubectl would ignore the rest"},
		"list without items":  {text: "apiVersion: v1\nkind: List\nitem: []\n", problem: "f:1: want the objects"},
		"array":               {text: "[" + a + "]", problem: "f:1: this is not a Kubernetes object"},
		"broken second value": {text: a + "\n\n{\"kind\": ", problem: "this is not YAML"},
		"line in a stream":    {text: a + "\n" + asList("List", "[\n"+b+",\n"+strings.Replace(c, "metadata", "meta", 1)+"]"), problem: `f:4: unknown field "meta"`},
		"tab":                 {text: "kind: Pod\nspec:\n\tx: 1\n", problem: "f:3: this is not YAML: found character that cannot start any token; the line begins with a tab"},
		"binary":              {text: "\x1f\x8b\x08\x00\x00", problem: "f:1: this is not text"},
		"Latin-1":             {text: "{\n\"kind\": \"gr\xfcn\"}", problem: "f:2: this is not text"},
		"template":            {text: "kind: Pod\n{{- if .Values.x }}\nspec: 1\n", problem: "--chart"},
	} {
		names, codes, err := readNames(want.text)
		if want.problem != "" {
			if err == nil || !strings.Contains(err.Error(), want.problem) {
				t.Errorf("%s: got %v, want the error %q", name, err, want.problem)
			}
		} else if err != nil || strings.Join(names, " ") != want.names || fmt.Sprint(codes) != "["+string(want.note)+"]" {
			t.Errorf("%s: got %v, notes %v, error %v; want %s, note %q", name, names, codes, err, want.names, want.note)
		}
	}
}

func TestLastLineEndsLikeTheOthers(t *testing.T) {
	all, err := ParseManifests("f", []byte(asYAML("a")+"data:\r\n  k: |\r\n    x \r\n    y"), "default", false, Files{})
	if err != nil || child(all[0].raw, "data")["k"] != "x \ny\n" {
		t.Errorf("got %v, %v", all, err)
	}
}

func TestAppendedObjectShows(t *testing.T) {
	forms := []func(string) string{
		asJSON, asYAML,
		func(name string) string { return asList("List", "["+asJSON(name)+"]") },
		func(name string) string { return "apiVersion: v1\nkind: List\nitems:\n- " + asJSON(name) + "\n" },
		func(name string) string { return " " + strings.ReplaceAll(asYAML(name), "\n", "  \n ") },
	}
	gaps := []string{"", "\n", "\n---\n", "\n--- ", "\n...\n", "\n...\n---\n", "\n# note\n", "\n--- # note\n", "\nnull\n", "\n\uFEFF", asList("PodList", "null")}
	rapid.Check(t, func(t *rapid.T) {
		var text string
		var want []string
		for i := range rapid.IntRange(1, 6).Draw(t, "objects") {
			name := fmt.Sprint("o", i)
			object := rapid.SampledFrom(forms).Draw(t, "form")(name)
			longer := text + rapid.SampledFrom(gaps).Draw(t, "gap") + object
			if _, _, err := readNames(longer); err != nil { // It may be refused, but not after a separator.
				longer = text + "\n---\n" + object
			}
			text, want = longer, append(want, name)
			if got, _, err := readNames(encodeAs(t, text)); err != nil || !slices.Equal(got, want) {
				t.Fatalf("got %v, %v; want %v from\n%s", got, err, want, text)
			}
		}
	})
}

func encodeAs(t *rapid.T, text string) string {
	if rapid.Bool().Draw(t, "CRLF") {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	if !rapid.Bool().Draw(t, "UTF-16") {
		return text
	}
	var data []byte
	for _, unit := range utf16.Encode([]rune("\uFEFF" + text)) {
		data = binary.LittleEndian.AppendUint16(data, unit)
	}
	return string(data)
}

func TestOnlyObjectsThatRunNothingAreSkippable(t *testing.T) {
	for head, want := range map[string]string{
		"example.com/v1 Gadget":                              "",
		"fauxkube.dev/v1alpha1 Scenario":                     "without -f",
		"chaos-mesh.org/v1alpha1 PodChaos":                   "is a fault",
		"kubelet.config.k8s.io/v1beta1 KubeletConfiguration": "configuration file",
		"apps/v1 Deploymnet":                                 "did you mean Deployment in version apps/v1?",
		"v1 Deployment":                                      "did you mean Deployment in version apps/v1?",
		"apps/v1beta2 Deployment":                            "serves it as apps/v1",
		"helm.toolkit.fluxcd.io/v2 HelmRelease":              "cannot be tested",
		"serving.knative.dev/v1 Service":                     "cannot be tested",
	} {
		version, kind, _ := strings.Cut(head, " ")
		text := "apiVersion: " + version + "\nkind: " + kind + "\n"
		if kind == "Service" {
			text += "spec: {template: {spec: {containers: [{image: web}]}}}\n"
		}
		_, _, err := readNames(text)
		var cause unserved
		if !errors.As(err, &cause) || !errors.As(err, new(*api.ErrNotServed)) || cause.Skippable() != (want == "") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, skippable %v; want %q", head, err, cause.Skippable(), want)
		}
	}
}
