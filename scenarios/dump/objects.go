package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// fileReader adds the objects of one file to a collection.
type fileReader struct {
	*collection
	file string
	// implied is the type of objects that do not state theirs, if the file's name says it.
	implied metav1.TypeMeta
	// repair undoes what the tool that wrote the file did to an object. It may be nil.
	repair func([]byte) []byte
	// recognised says that the file has had an object or a list.
	recognised bool
}

// errForeign is the cause of the error for a file that begins with something else than objects, and errScenario that for a scenario.
var errForeign, errScenario = errors.New("no objects"), errors.New("a scenario")

// head is what tells objects, lists and other values apart.
type head struct {
	metav1.TypeMeta
	hasName bool
	// continues says that a list is one page of several.
	continues bool
}

func headOf(object []byte) (h head) {
	for key, member := range members(object) {
		switch key {
		case "apiVersion":
			h.APIVersion = unquote(member)
		case "kind":
			h.Kind = unquote(member)
		case "metadata":
			for key, member := range members(member) {
				isSet := member[0] != 'n' && string(member) != `""`
				h.hasName, h.continues = h.hasName || isSet && key == "name", h.continues || isSet && key == "continue"
			}
		}
		if h.hasName && h.Kind != "" && h.APIVersion != "" {
			break
		}
	}
	return h
}

func (f *fileReader) read(data []byte) error {
	if isLargeAndForeign(data, int64(len(data))) {
		return notADump(f.file, 1)
	}
	text, masked := replaceMasks(format.Text(data))
	var foreign *format.Error
	err := eachDocument(f.file, text, func(d document) error {
		if d.isFailure && foreign == nil { // After other text, it may be a field of some configuration.
			return &format.Error{File: f.file, Line: d.line, What: strayText}
		}
		err := f.addDocument(d, true)
		if problem := new(format.Error); errors.Is(err, errForeign) && errors.As(err, &problem) {
			foreign, err = cmp.Or(foreign, problem), nil // If objects follow, the file must not be skipped.
		}
		return err
	})
	switch {
	case foreign != nil && f.recognised:
		return &format.Error{File: f.file, Line: foreign.Line, What: strayText}
	case foreign != nil && (err == nil || !mentionsObjects(text)):
		return foreign
	case errors.Is(err, inputs.ErrNotText) && !mentionsObjects(text): // It may be a log.
		return notADump(f.file, 1)
	case masked && f.recognised:
		f.dump.redacted = append(f.dump.redacted, f.file)
	}
	return err
}

const (
	strayText     = "this is no object of a cluster: remove it, or take the dump again if it is an error message"
	repeatedField = "this field occurs twice: two objects may have run together"
)

func notADump(file string, line int) error {
	return &format.Error{File: file, Line: line, What: "this is not a dump of a cluster: " + wanted, Cause: errForeign}
}

// topFields are the usual fields of objects and lists. The first listFields are all that a list has.
var topFields = [...]string{"apiVersion", "kind", "metadata", "items", "spec", "status", "data"}

const listFields = 4

// checkFields refuses a value that repeats one of topFields, and reports whether it has only the fields of a list.
func (f *fileReader) checkFields(v value) (fitsList bool, err error) {
	if v.json[0] != '{' {
		return false, nil
	}
	var seen [len(topFields)]bool
	fitsList = true
	for key := range members(v.json) {
		i := slices.Index(topFields[:], key)
		if fitsList = fitsList && i >= 0 && i < listFields; i >= 0 {
			if seen[i] {
				return false, &format.Error{File: f.file, Line: v.line, Field: key, What: repeatedField}
			}
			seen[i] = true
		}
	}
	return fitsList, nil
}

func (f *fileReader) skipText(line int, what string) {
	f.dump.skippedText = append(f.dump.skippedText, fmt.Sprintf("%s at %s:%d", what, f.file, line))
}

func (f *fileReader) addDocument(d document, atTop bool) error {
	if d.isRemark {
		f.skipText(d.line, "a command or message")
		return nil
	}
	if f.repair != nil {
		d.json = f.repair(d.json)
	}
	fitsList, err := f.checkFields(d.value)
	if err != nil {
		return err
	}
	h := headOf(d.json)
	itemKind, isList := strings.CutSuffix(h.Kind, "List")
	switch ours := strings.HasPrefix(h.APIVersion, "fauxkube.dev/"); {
	case ours && h.Kind == format.Kind:
		return &format.Error{File: f.file, Line: d.line, What: "this is a scenario, not a dump of a cluster", Cause: errScenario}
	case ours && h.Kind == fileKind:
		if err := f.addHeader(d); err != nil {
			return err
		}
		f.recognised, itemKind, fitsList = true, "", true
	case h.hasName && d.hasItems && resourceOf(h.TypeMeta) != nil:
		return &format.Error{File: f.file, Line: d.line, Field: "items", What: fmt.Sprintf("a %q has no items: put a line with --- before the list", h.Kind)}
	case h.hasName && h.Kind == "List" && h.APIVersion == "v1":
		f.recognised = true
	case h.hasName:
		if d.source == nil && hasMessageAsKey(d.json, h) {
			f.skipText(d.line, "a message among the fields of the object")
		}
		return f.addObject(d.whole(), h)
	case isList && h.Kind != "APIResourceList" && h.Kind != "APIGroupList":
		f.recognised = true
	case d.yamlEnd > 0 && h.APIVersion != "":
		return truncatedList(f.file, d.yamlEnd)
	case !d.hasItems && (f.implied.Kind == "" || !fitsList):
		return f.addObject(d.value, h)
	}
	if !fitsList {
		f.skipText(d.line, "unknown fields of the list")
	}
	implied := f.implied
	if isList && itemKind != "" {
		implied = metav1.TypeMeta{APIVersion: h.APIVersion, Kind: itemKind}
	}
	if !d.hasItems && !isNullOrAbsent(d.json, "items") {
		return &format.Error{File: f.file, Line: d.line, Field: "items", What: "want a list of objects"}
	}
	if h.continues && implied.Kind == "" {
		return &format.Error{File: f.file, Line: d.line, Field: "metadata.continue", What: "this list is only one page of several: kubectl get without --raw reads them all"}
	}
	if implied.Kind != "" {
		f.recognised = true
		if f.addList(implied, h.continues); isIgnored(implied.GroupVersionKind().GroupKind()) {
			return nil
		}
	}
	return f.addItems(d.items, implied, atTop)
}

// hasMessageAsKey reports whether an object has a text in a field that its kind does not have. YAML makes one of any line with a colon.
func hasMessageAsKey(object []byte, h head) (found bool) {
	r := resourceOf(h.TypeMeta)
	for key, member := range members(object) {
		switch {
		case found, slices.Contains(topFields[:], key):
		case r == nil:
			found = strings.Contains(key, " ")
		case member[0] == '"' || strings.Contains(key, " "):
			quoted, _ := jsontext.AppendQuote(nil, key)
			unknown, _ := kjson.UnmarshalStrict(fmt.Appendf(nil, "{%s:null}", quoted), r.New(), kjson.DisallowUnknownFields)
			found = len(unknown) > 0
		}
	}
	return found
}

// isNullOrAbsent reports whether an object has no value for a key.
func isNullOrAbsent(object []byte, name string) bool {
	for key, member := range members(object) {
		if key == name && member[0] != 'n' {
			return false
		}
	}
	return true
}

// addItems adds the items of a list. Those of a list at the top of a file may be lists, as jq --slurp writes them.
func (f *fileReader) addItems(items []value, implied metav1.TypeMeta, atTop bool) error {
	for i, item := range items {
		items[i] = value{} // The memory is free for the objects.
		if f.repair != nil {
			item.json = f.repair(item.json)
		}
		h := headOf(item.json)
		if atTop && !h.hasName && strings.HasSuffix(h.Kind, "List") {
			inner := fromConverted(item.json, item.line)
			if err := f.addDocument(inner, false); err != nil {
				return err
			}
			continue
		}
		h.Kind, h.APIVersion = cmp.Or(h.Kind, implied.Kind), cmp.Or(h.APIVersion, implied.APIVersion)
		if err := f.addObject(item, h); err != nil {
			return err
		}
	}
	return nil
}

// isIgnored reports whether objects of a kind say nothing about the state that a twin starts in.
func isIgnored(kind schema.GroupKind) bool {
	return kind == api.Events.GroupKind() || kind == api.EventsV1.GroupKind() || kind == api.NodeMetrics.GroupKind()
}

// resourceOf returns the built-in resource of a type in any version, or nil.
func resourceOf(t metav1.TypeMeta) *api.Resource {
	if r := api.ForKind(t.APIVersion, t.Kind); r != nil {
		return r
	}
	if t.GroupVersionKind().GroupKind() == api.PodMetrics.GroupKind() {
		return api.PodMetrics
	}
	return (&api.ErrNotServed{APIVersion: t.APIVersion, Kind: t.Kind}).Served()
}

func (f *fileReader) addObject(v value, h head) error {
	if h.Kind == "" || h.APIVersion == "" || !h.hasName {
		return f.notAnObject(v, h)
	}
	if _, err := f.checkFields(v); err != nil {
		return err
	}
	f.recognised = true
	kind, r := h.GroupVersionKind().GroupKind(), resourceOf(h.TypeMeta)
	if isIgnored(kind) || r != nil && r.IsReview {
		return nil
	}
	if r == nil {
		return f.addCustom(v, h)
	}
	if h.APIVersion != r.APIVersion() {
		var fields map[string]any
		if err := f.decode(v, h, &fields); err != nil {
			return err
		}
		if !versions.Convert(r, h.APIVersion, fields) {
			f.addGap(Gap{Group: r.Group, Kind: r.Kind})
			return nil
		}
		converted, err := json.Marshal(fields)
		if err != nil {
			return &format.Error{File: f.file, Line: v.line, What: "this object cannot be converted to " + r.APIVersion(), Cause: err}
		}
		v = value{json: converted, line: v.line}
	}
	o := r.New()
	if err := f.decode(v, h, o); err != nil {
		return err
	}
	api.NormaliseTimes(o)
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	if metrics, ok := o.(*metricsv1beta1.PodMetrics); ok {
		f.addUsage(metrics)
		return nil
	}
	return f.add(r.GroupKind(), o, position{f.file, v.line})
}

func (f *fileReader) addCustom(v value, h head) error {
	var known struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	}
	o := &unstructured.Unstructured{}
	if err := cmp.Or(f.decode(v, h, &known), f.decode(v, h, &o.Object)); err != nil {
		return err
	}
	o.SetAPIVersion(h.APIVersion)
	o.SetKind(h.Kind)
	o.SetManagedFields(nil)
	o.SetLabels(known.Metadata.Labels) // A null in them is an empty string.
	o.SetAnnotations(known.Metadata.Annotations)
	return f.add(h.GroupVersionKind().GroupKind(), o, position{f.file, v.line})
}

func (f *fileReader) notAnObject(v value, h head) error {
	problem := &format.Error{File: f.file, Line: v.line}
	switch {
	case h.Kind == "Config" && h.APIVersion == "v1":
		problem.What = "this is a kubeconfig, not a dump of a cluster: fauxkube import --kubeconfig FILE -o cluster.json.gz writes one"
	case f.recognised && h.Kind != "" && h.APIVersion != "":
		problem.Field, problem.What = "metadata.name", fmt.Sprintf("this %q has no name: the file may be truncated", h.Kind)
	case f.recognised && !bytes.HasPrefix(v.json, []byte("{")):
		problem.What = strayText
	case f.recognised:
		problem.What = "this object lacks apiVersion or kind: the file may be truncated"
	default:
		return notADump(f.file, v.line)
	}
	if !f.recognised {
		problem.Cause = errForeign
	}
	return problem
}

const wanted = "want a file of fauxkube import, the output of kubectl get -o yaml or -o json or of kubectl cluster-info dump, or a support bundle"
