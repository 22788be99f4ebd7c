package clusterloader

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// manifest is one document of a rendered object template.
type manifest struct {
	resource *api.Resource
	object   api.Object
	json     []byte
	// ignored names the fields that the API server would drop.
	ignored error
}

// objectName is the name of a replica, whatever its template says.
func (o *object) objectName(index int) string { return fmt.Sprintf("%s-%d", o.Basename, index) }

// manifests renders a replica of an object.
func (ts *templates) manifests(kinds *api.Table, o *object, global variables, namespace string, index int) (all []manifest, err error) {
	name := o.objectName(index)
	doc, err := ts.render(o.ObjectTemplatePath, global, o.TemplateFillMap,
		variables{"BaseName": o.Basename, "Index": int32(index), "Name": name, "Namespace": namespace})
	if err != nil {
		return nil, err
	}
	decoded, err := ts.decodeOnce(kinds, doc)
	for _, m := range decoded {
		m.object = m.object.DeepCopyObject().(api.Object)
		meta := api.Meta(m.object)
		if meta.Name = name; meta.Namespace == "" || !m.resource.Namespaced {
			meta.Namespace = namespace
		}
		all = append(all, m)
	}
	return all, err
}

// Limits on the texts whose manifests are kept. A namespace of SIG Scalability's load test has about 1000 texts with 1 MiB in all.
const (
	maxDecodedText  = 32 << 10
	maxDecodedBytes = 16 << 20
)

// decodeOnce keeps what it has decoded, because templates mostly give the same text in each namespace. Callers must not change the result.
func (ts *templates) decodeOnce(kinds *api.Table, doc *document) (all []manifest, err error) {
	if all, known := ts.decoded[string(doc.text)]; known {
		return all, nil
	}
	all, err = doc.manifests(kinds)
	custom := slices.ContainsFunc(all, func(m manifest) bool { return m.resource.Custom }) // Its definition may change.
	if err == nil && !custom && len(doc.text) <= maxDecodedText {
		if ts.decodedBytes += len(doc.text); ts.decoded == nil || ts.decodedBytes > maxDecodedBytes {
			ts.decoded, ts.decodedBytes = map[string][]manifest{}, len(doc.text)
		}
		ts.decoded[string(doc.text)] = all
	}
	return all, err
}

func (d *document) manifests(kinds *api.Table) (all []manifest, err error) {
	err = d.each(func(kind metav1.TypeMeta, data []byte) error {
		m := manifest{resource: kinds.ForKind(kind.APIVersion, kind.Kind), json: data}
		switch {
		case m.resource == nil:
			return &api.ErrNotServed{APIVersion: kind.APIVersion, Kind: kind.Kind}
		case slices.ContainsFunc(all, func(earlier manifest) bool { return earlier.resource == m.resource }):
			return fmt.Errorf("two documents of kind %s would have the same name", kind.Kind)
		}
		if err := m.decode(); err != nil {
			return err
		}
		m.tagSleepers()
		all = append(all, m)
		return nil
	})
	return all, err
}

func (m *manifest) decode() error {
	m.object = m.resource.New()
	if m.resource.Custom {
		return json.Unmarshal(m.json, m.object)
	}
	_, _, err := api.Codecs.UniversalDeserializer().Decode(m.json, nil, m.object)
	if runtime.IsStrictDecodingError(err) {
		m.ignored, err = err, nil
	}
	m.object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	api.NormaliseTimes(m.object)
	return err
}

// sleepOf returns for how long a container of the image sleep of perf-tests runs.
func sleepOf(c *corev1.Container) (d time.Duration, sleeps bool) {
	if !strings.Contains(c.Image, "perf-tests/sleep:") || len(c.Args) != 1 {
		return 0, false
	}
	d, err := time.ParseDuration(c.Args[0])
	return d, err == nil && d >= 0 && d <= format.MaxDuration
}

// tagSleepers appends the time of a sleeping container to the tag of its image, because the simulation knows programs by their image alone.
func (m *manifest) tagSleepers() {
	spec := api.PodSpecOf(m.object)
	if spec == nil {
		return
	}
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			if d, sleeps := sleepOf(&containers[i]); sleeps {
				image := containers[i].Image
				containers[i].Image = fmt.Sprintf("%s-%dms", image, d.Milliseconds())
				m.json = bytes.Replace(m.json, []byte(`"`+image+`"`), []byte(`"`+containers[i].Image+`"`), 1)
			}
		}
	}
}

// each visits the YAML documents that are not empty, as JSON.
func (d *document) each(visit func(kind metav1.TypeMeta, data []byte) error) error {
	stream := utilyaml.NewYAMLToJSONDecoder(bytes.NewReader(d.text))
	for first := true; ; first = false {
		var data json.RawMessage
		err := stream.Decode(&data)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && first:
			return d.syntaxError(err)
		case err != nil: // The parser's line is relative to the document.
			return &format.Error{File: d.file, What: "in a document after the first: " + err.Error(), Cause: err}
		case len(data) == 0 || string(data) == "null":
			continue
		}
		var kind metav1.TypeMeta
		if err = json.Unmarshal(data, &kind); err != nil || kind.Kind == "" || kind.APIVersion == "" {
			err = errors.New("apiVersion or kind is missing: this is not a Kubernetes object")
		} else {
			err = visit(kind, data)
		}
		if err != nil {
			return &format.Error{File: d.file, What: err.Error(), Cause: err}
		}
	}
}

var action = regexp.MustCompile(`\{\{.*\}\}`)

// kindsOf returns the kinds of a template's documents. Like ClusterLoader2, it reads the template without its actions, because a phase
// that deletes objects need not give the variables.
func (ts *templates) kindsOf(path string) (kinds []metav1.TypeMeta, err error) {
	text, err := ts.read(ts.file(path))
	if err != nil {
		return nil, err
	}
	doc := &document{file: ts.file(path), text: action.ReplaceAll(text, nil)}
	err = doc.each(func(kind metav1.TypeMeta, _ []byte) error {
		kinds = append(kinds, kind)
		return nil
	})
	if err == nil && len(kinds) == 0 {
		err = &format.Error{File: doc.file, What: "the template has no object"}
	}
	return kinds, err
}
