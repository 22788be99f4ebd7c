package format

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/workloads/inputs/strict"
)

// Error is a mistake in a file: where it is, and what is allowed instead.
type Error struct {
	File  string
	Line  int
	Field string
	What  string
	// Cause is the underlying error, or nil.
	Cause error
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString(e.File)
	if e.Line > 0 {
		fmt.Fprintf(&b, ":%d", e.Line)
	}
	if b.Len() > 0 {
		b.WriteString(": ")
	}
	if e.Field != "" {
		b.WriteString(e.Field + ": ")
	}
	b.WriteString(e.What)
	return b.String()
}

// Load reads the scenarios in a file. kinds lists the supported kinds of steps. Errors are *Error; several are joined.
func Load(file string, kinds []Action) ([]*Scenario, error) {
	data, err := ReadFile(file)
	if err != nil {
		return nil, err
	}
	return Decode(file, data, kinds)
}

func fileError(file string, err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return &Error{File: file, What: "no such file", Cause: os.ErrNotExist}
	}
	if pathError := new(os.PathError); errors.As(err, &pathError) {
		err = pathError.Err
	}
	return &Error{File: file, What: err.Error(), Cause: err}
}

// Decode reads the scenarios in data. file is the file name for error messages, and kinds lists the supported kinds of
// steps.
func Decode(file string, data []byte, kinds []Action) ([]*Scenario, error) {
	data = Text(data)
	if err := CheckAliases(file, data); err != nil {
		return nil, err
	}
	var scenarios []*Scenario
	err := eachDocument(file, data, func(n *yaml.Node) error {
		s, err := decodeOne(file, n, kinds)
		if err != nil {
			return err
		}
		s.Source = data
		if s.Spec.Cluster.From != "" {
			s.Cache = new(memo.Cache)
		}
		scenarios = append(scenarios, s)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(scenarios) == 0 {
		return nil, &Error{File: file, What: "the file is empty: a scenario begins with apiVersion: " + APIVersion}
	}
	return scenarios, nil
}

// eachDocument calls f for each YAML document in data that is not empty, until there is an error.
func eachDocument(file string, data []byte, f func(n *yaml.Node) error) error {
	if err := CheckText(file, data, 1); err != nil {
		return err
	}
	documents := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var document yaml.Node
		err := documents.Decode(&document)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return SyntaxError(file, 0, err).WithUnseenCause(data, 1)
		}
		if len(document.Content) == 0 || document.Content[0].Tag == "!!null" {
			continue
		}
		if err := f(document.Content[0]); err != nil {
			return err
		}
	}
}

var yamlLine = regexp.MustCompile(`line (\d+): `)

// SyntaxError converts an error of the YAML parser. offset is the number of lines in the file before the parsed text.
func SyntaxError(file string, offset int, err error) *Error {
	text := strings.TrimPrefix(strings.TrimPrefix(err.Error(), "error converting YAML to JSON: "), "yaml: ")
	if strings.HasPrefix(text, "unknown anchor ") { //wording:allow The parser has no type for this error, and its text may be a password.
		text = "a value that begins with * refers to an anchor, and there is none of that name: put the value in quotes"
	}
	e := &Error{File: file, Line: offset, What: "this is not YAML: " + text}
	if m := yamlLine.FindStringSubmatch(text); m != nil {
		line, _ := strconv.Atoi(m[1])
		e.Line += line
		e.What = "this is not YAML: " + strings.Replace(text, m[0], "", 1)
	}
	return e
}

// WithUnseenCause adds a cause that editors do not show to a SyntaxError, and corrects its line: the parser is often one off.
// first is the number of the text's first line.
func (e *Error) WithUnseenCause(text []byte, first int) *Error {
	n := first
	for line := range bytes.Lines(text) {
		switch {
		case n < e.Line-1 || n > e.Line+1:
		case bytes.HasPrefix(bytes.TrimLeft(line, " "), []byte("\t")):
			e.Line, e.What = n, e.What+"; the line begins with a tab, which YAML does not allow"
			return e
		case bytes.Contains(line, []byte(":\u00a0")):
			e.Line, e.What = n, e.What+"; a no-break space follows the colon, where YAML wants a plain one"
			return e
		}
		n++
	}
	return e
}

func decodeOne(file string, n *yaml.Node, kinds []Action) (*Scenario, error) {
	d := &decoder{file: file, kinds: kinds}
	if version := child(n, "apiVersion"); version != nil && strings.HasPrefix(version.Value, "chaos-mesh.org/") {
		d.fail(version, "apiVersion", "this is a fault, not a scenario: name it in a step of a scenario, as chaos: {file: %s}", filepath.Base(file))
	} else if version == nil || version.Value != APIVersion {
		d.fail(orNode(version, n), "apiVersion", "want %s", APIVersion)
	} else if kind := child(n, "kind"); kind != nil && kind.Value == StepsKind {
		d.fail(kind, "kind", "these are steps, not a scenario: name them in a step of a scenario, as include: %s", filepath.Base(file))
	} else if kind == nil || kind.Value != Kind {
		d.fail(orNode(kind, n), "kind", "want %s", Kind)
	}
	s := &Scenario{File: file}
	if len(d.errors) == 0 {
		d.decode(n, "", s)
	}
	if len(d.errors) == 0 {
		d.validate(s, n)
	}
	if len(d.errors) > 0 {
		return nil, errors.Join(OncePerRepetition(d.errors)...)
	}
	return s, nil
}

func orNode(n, otherwise *yaml.Node) *yaml.Node {
	if n != nil {
		return n
	}
	return otherwise
}

// decoder decodes YAML nodes into Go values and collects the errors.
type decoder struct {
	file string
	// unknownNodes says that the nodes are in a file that has not been read.
	unknownNodes bool
	// kinds holds one value of each supported kind of step.
	kinds  []Action
	errors []error
	rules  *strict.Decoder
	// values is the number of values decoded so far, and depth the nesting depth of the current one.
	values, depth int
	tooLarge      bool
	// nodes is the number of cluster nodes, including those that the steps validated so far add.
	nodes int
	// steps holds the IDs of all steps.
	steps map[string]bool
}

// DecodeStrict decodes a part of a file into out, a pointer to a struct with json tags. Unknown fields are errors.
func DecodeStrict(file, path string, n *yaml.Node, out any) error {
	d := &decoder{file: file}
	d.decode(n, path, out)
	return errors.Join(d.errors...)
}

func (d *decoder) fail(n *yaml.Node, path, format string, args ...any) {
	if d.hopeless() {
		return
	}
	d.errors = append(d.errors, &Error{File: d.file, Line: n.Line, Field: path, What: fmt.Sprintf(format, args...)})
}

// scalar is implemented by types that are written as a single value.
type scalar interface{ scan(text string) error }

// custom is implemented by types that decode themselves, for example because they have a short form.
type custom interface {
	decodeNode(d *decoder, n *yaml.Node, path string)
}

func (d *decoder) decode(n *yaml.Node, path string, out any) {
	d.value(n, path, reflect.ValueOf(out).Elem())
}

// hopeless reports whether there are so many errors that further ones are not worth reporting.
func (d *decoder) hopeless() bool { return len(d.errors) >= maxErrors }

func (d *decoder) value(n *yaml.Node, path string, v reflect.Value) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if !d.enter(n, path) {
		return
	}
	defer d.leave()
	switch out := v.Addr().Interface().(type) {
	case custom:
		out.decodeNode(d, n, path)
		return
	case scalar:
		if n.Kind != yaml.ScalarNode {
			d.fail(n, path, "want a single value, got %s", describe(n))
		} else if err := out.scan(n.Value); err != nil {
			d.fail(n, path, "%v", err)
		}
		return
	}
	d.byKind(n, path, v)
}

// byKind decodes a value whose type does not decode itself.
func (d *decoder) byKind(n *yaml.Node, path string, v reflect.Value) {
	entries := 0
	switch {
	case v.Kind() == reflect.Slice && n.Kind == yaml.SequenceNode:
		entries = len(n.Content)
	case v.Kind() == reflect.Map && n.Kind == yaml.MappingNode:
		entries = len(n.Content) / 2
	case v.Kind() == reflect.Struct && n.Kind == yaml.MappingNode:
		if line := v.FieldByName("Line"); line.IsValid() {
			line.SetInt(int64(n.Line))
		}
	}
	if entries > maxEntries {
		d.fail(n, path, "%d entries: want at most %d", entries, maxEntries)
		return
	}
	if d.rules == nil {
		d.rules = &strict.Decoder{
			Value:    func(n *yaml.Node, path string, v reflect.Value) error { d.value(n, path, v); return nil },
			Leaf:     func(n *yaml.Node, path string, v reflect.Value) error { d.leaf(n, path, v); return nil },
			Repeated: func(key *yaml.Node, path string) error { d.fail(key, path, "duplicate field"); return nil },
			Lookup:   fieldByName, Field: d.field, Unknown: d.actionOrUnknown,
		}
	}
	_ = d.rules.Decode(n, path, v) // The rules collect the errors, and return none.
}

// enter must be called before a value is decoded. It returns false if there are too many values or they are nested too
// deeply, which a few YAML aliases suffice for. If it returns true, the caller must call leave afterwards.
func (d *decoder) enter(n *yaml.Node, path string) bool {
	d.values++
	if d.values <= maxValues && d.depth < maxDepth {
		d.depth++
		return true
	}
	if !d.tooLarge {
		d.fail(n, path, "too large: want at most %d values, nested at most %d deep", maxValues, maxDepth)
	}
	d.tooLarge = true
	return false
}

func (d *decoder) leave() { d.depth-- }

func (d *decoder) field(n *yaml.Node, path string, in reflect.Value, field reflect.StructField) error {
	if n.Tag == "!!null" {
		return nil
	}
	if has := in.FieldByName("Has" + field.Name); has.IsValid() {
		has.SetBool(true)
	}
	if line := in.FieldByName(field.Name + "Line"); line.IsValid() {
		line.SetInt(int64(n.Line))
	}
	v, before := in.FieldByIndex(field.Index), len(d.errors)
	if mayBeAuto(field) && d.auto(n, path, v) {
		return nil
	}
	if d.value(n, path, v); len(d.errors) == before { // A value that could not be read is zero.
		d.bounds(n, path, field, v)
	}
	return nil
}

// actionOrUnknown decodes the field that says what a step does, and refuses any other key.
func (d *decoder) actionOrUnknown(key, n *yaml.Node, path string, in reflect.Value) error {
	s, isStep := in.Addr().Interface().(*Step)
	if i := slices.Index(kindNames(d.kinds), key.Value); !isStep || i < 0 {
		d.fail(key, path, "unknown field%s", suggest(key.Value, d.fieldNames(in.Type())))
	} else if n.Tag != "!!null" {
		action := reflect.New(reflect.TypeOf(d.kinds[i])).Elem()
		d.value(n, path, action)
		s.Do = action.Interface().(Action)
		s.actions++
	}
	return nil
}

// fieldNames lists the fields that a struct has in files. For steps that includes the kinds of steps.
func (d *decoder) fieldNames(t reflect.Type) []string {
	names := fieldNames(t)
	if t == reflect.TypeFor[Step]() {
		names = append(names, kindNames(d.kinds)...)
	}
	return names
}

func kindNames(kinds []Action) (names []string) {
	for _, kind := range kinds {
		names = append(names, kind.Field())
	}
	return names
}

// bounds checks a value against the minimum, maximum and enum in the jsonschema tag of its field.
func (d *decoder) bounds(n *yaml.Node, path string, field reflect.StructField, v reflect.Value) {
	if v = reflect.Indirect(v); !v.IsValid() {
		return
	}
	if v.Kind() == reflect.Slice && (v.Type().Elem().Kind() == reflect.Int || v.Type().Elem().Kind() == reflect.String) {
		for i := range v.Len() {
			d.bounds(n, fmt.Sprintf("%s[%d]", path, i), field, v.Index(i))
		}
		return
	}
	var choices []string
	for part := range strings.SplitSeq(field.Tag.Get("jsonschema"), ",") {
		name, text, _ := strings.Cut(part, "=")
		switch name {
		case "minimum":
			if !(number(v) >= mustNumber(text)) { // So that NaN is refused too.
				d.fail(n, path, "%v is out of range: want at least %s", v.Interface(), text)
				return
			}
		case "maximum":
			if !(number(v) <= mustNumber(text)) {
				d.fail(n, path, "%v is out of range: want at most %s", v.Interface(), text)
			}
		case "enum":
			choices = append(choices, text)
		}
	}
	if len(choices) > 0 && !slices.Contains(choices, v.String()) {
		d.fail(n, path, "%q is not one of %s", v.String(), strings.Join(choices, ", "))
	}
}

func number(v reflect.Value) float64 {
	if v.CanInt() {
		return float64(v.Int())
	}
	return v.Float()
}

func mustNumber(text string) float64 {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic("format: a bound that is no number: " + text)
	}
	return n
}

func (d *decoder) leaf(n *yaml.Node, path string, v reflect.Value) {
	switch {
	case v.Kind() == reflect.Struct:
		d.fail(n, path, "want a mapping with %s, got %s", strings.Join(d.fieldNames(v.Type()), ", "), describe(n))
	case v.Kind() == reflect.Map:
		d.fail(n, path, "want a mapping, got %s", describe(n))
	case v.Kind() == reflect.Slice:
		d.fail(n, path, "want a list, got %s", describe(n))
	case n.Kind != yaml.ScalarNode:
		d.fail(n, path, "want a single value, got %s", describe(n))
	default:
		d.scalarValue(n, path, v)
	}
}

func (d *decoder) scalarValue(n *yaml.Node, path string, v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(n.Value)
	case reflect.Bool:
		if n.Tag != "!!bool" {
			d.fail(n, path, "want true or false, got %q", n.Value)
			return
		}
		v.SetBool(n.Value == "true" || n.Value == "True" || n.Value == "TRUE")
	case reflect.Int:
		number, err := strconv.ParseInt(n.Value, 10, 64)
		if err != nil {
			d.fail(n, path, "want a whole number, got %q", n.Value)
			return
		}
		v.SetInt(number)
	case reflect.Float64:
		number, err := strconv.ParseFloat(n.Value, 64)
		if err != nil {
			d.fail(n, path, "want a number, got %q", n.Value)
			return
		}
		v.SetFloat(number)
	default:
		panic("format: no way to decode " + v.Type().String())
	}
}
