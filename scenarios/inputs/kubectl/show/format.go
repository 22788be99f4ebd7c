package show

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Format is a value of "kubectl get --output" other than the tables: json, yaml, name, jsonpath=... or custom-columns=....
type Format struct {
	name    string
	path    *jsonpath.JSONPath
	headers []string
	columns []*jsonpath.JSONPath
}

// ParseFormat reads the value of --output. It returns nil for the tables: "" and "wide".
func ParseFormat(output string) (*Format, error) {
	name, argument, given := strings.Cut(output, "=")
	f := &Format{name: name}
	var err error
	switch name {
	case "", "wide":
		f = nil
	case "json", "yaml", "name":
	case "jsonpath":
		f.path, err = parsePath(argument)
	case "custom-columns":
		err = f.parseColumns(argument)
	default:
		return nil, fmt.Errorf("unable to match a printer suitable for the output format %q, allowed formats are: custom-columns,json,jsonpath,name,wide,yaml", output)
	}
	if wants := name == "jsonpath" || name == "custom-columns"; wants != given || wants && argument == "" {
		return nil, fmt.Errorf("output format %q: want json, yaml, wide, name, jsonpath={...} or custom-columns=HEADER:PATH,...", output)
	}
	return f, err
}

// parsePath reads a path as kubectl's users write it: with or without braces and the leading dot.
func parsePath(text string) (*jsonpath.JSONPath, error) {
	if !strings.Contains(text, "{") {
		text = "{." + strings.TrimPrefix(text, ".") + "}"
	}
	path := jsonpath.New("out").AllowMissingKeys(true)
	if err := path.Parse(text); err != nil {
		return nil, fmt.Errorf("error parsing jsonpath %s, %w", text, err)
	}
	return path, nil
}

func (f *Format) parseColumns(text string) error {
	for column := range strings.SplitSeq(text, ",") {
		header, path, ok := strings.Cut(column, ":")
		if !ok {
			return fmt.Errorf("unexpected custom-columns spec: %s, expected <header>:<json-path-expr>", column)
		}
		parsed, err := parsePath(path)
		if err != nil {
			return err
		}
		f.headers, f.columns = append(f.headers, header), append(f.columns, parsed)
	}
	return nil
}

// Write prints objects. single says that one object was asked for by its name: otherwise json, yaml and jsonpath see a List.
func (f *Format) Write(w io.Writer, objects []api.Object, single, noHeaders bool) error {
	switch f.name {
	case "name":
		for _, o := range objects {
			fmt.Fprintf(w, "%s/%s\n", KindName(api.ResourceOf(o)), o.GetName())
		}
		return nil
	case "custom-columns":
		return f.writeColumns(w, objects, noHeaders)
	}
	data, err := document(objects, single)
	if err != nil {
		return err
	}
	switch f.name {
	case "jsonpath":
		return f.path.Execute(w, data)
	case "yaml":
		text, err := yaml.Marshal(data)
		if err == nil {
			_, err = w.Write(text)
		}
		return err
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "    ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(data)
}

// document is one object, or a List of them, as a tree of maps.
func document(objects []api.Object, single bool) (map[string]any, error) {
	items := make([]any, len(objects))
	for i, o := range objects {
		data, err := api.ToMap(o)
		if err != nil {
			return nil, err
		}
		if single {
			return data, nil
		}
		items[i] = data
	}
	return map[string]any{"apiVersion": "v1", "kind": "List", "items": items, "metadata": map[string]any{"resourceVersion": ""}}, nil
}

func (f *Format) writeColumns(w io.Writer, objects []api.Object, noHeaders bool) error {
	out := newTabWriter(w)
	if !noHeaders {
		writeRow(out, f.headers)
	}
	for _, o := range objects {
		cells := make([]string, len(f.columns))
		for i, path := range f.columns {
			values, err := valuesAt(path, o)
			if err != nil {
				return err
			}
			if len(values) == 0 {
				values = []any{"<none>"}
			}
			var texts []string
			for _, v := range values {
				texts = append(texts, fmt.Sprint(v))
			}
			cells[i] = strings.Join(texts, ",")
		}
		writeRow(out, cells)
	}
	return out.Flush()
}

func valuesAt(path *jsonpath.JSONPath, o api.Object) ([]any, error) {
	data, err := api.ToMap(o)
	if err != nil {
		return nil, err
	}
	groups, err := path.FindResults(data)
	if err != nil {
		return nil, err
	}
	var values []any
	for _, group := range groups {
		for _, v := range group {
			values = append(values, v.Interface())
		}
	}
	return values, nil
}

// SortBy orders objects by the value at a JSON path, as --sort-by does. Objects without one come first.
func SortBy(objects []api.Object, text string) error {
	path, err := parsePath(text)
	if err != nil {
		return err
	}
	keys, found := map[api.Object]any{}, false
	for _, o := range objects {
		values, err := valuesAt(path, o)
		if err != nil {
			return err
		}
		if len(values) > 0 {
			keys[o], found = values[0], true
		}
	}
	if !found && len(objects) > 0 {
		return fmt.Errorf("couldn't find any field with path %q in the list of objects", text)
	}
	slices.SortStableFunc(objects, func(a, b api.Object) int { return compare(keys[a], keys[b]) })
	return nil
}

// compare orders numbers, quantities and text. Nothing comes first.
func compare(a, b any) int {
	switch {
	case a == nil && b == nil:
		return 0
	case a == nil:
		return -1
	case b == nil:
		return 1
	}
	x, err := resource.ParseQuantity(fmt.Sprint(a))
	y, err2 := resource.ParseQuantity(fmt.Sprint(b))
	if err == nil && err2 == nil {
		return x.Cmp(y)
	}
	return natural(fmt.Sprint(a), fmt.Sprint(b))
}

// natural compares text in which numbers count as such: web-9 comes before web-10.
func natural(a, b string) int {
	digits := func(s string) int {
		if i := strings.IndexFunc(s, func(r rune) bool { return r < '0' || r > '9' }); i >= 0 {
			return i
		}
		return len(s)
	}
	for a != "" && b != "" {
		m, n := digits(a), digits(b)
		x, y := strings.TrimLeft(a[:m], "0"), strings.TrimLeft(b[:n], "0")
		if m > 0 && n > 0 {
			if order := cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y)); order != 0 {
				return order
			}
			a, b = a[m:], b[n:]
			continue
		}
		if a[0] != b[0] {
			return cmp.Compare(a[0], b[0])
		}
		a, b = a[1:], b[1:]
	}
	return cmp.Compare(len(a), len(b))
}
