package configs

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Kinds of documents.
const (
	kindCluster   = "ClusterConfiguration"
	kindInit      = "InitConfiguration"
	kindJoin      = "JoinConfiguration"
	kindKubelet   = "KubeletConfiguration"
	kindProxy     = "KubeProxyConfiguration"
	kindScheduler = "KubeSchedulerConfiguration"
	kindKind      = "Cluster"
)

const (
	kubeadmV1beta3 = "kubeadm.k8s.io/v1beta3"
	kubeadmV1beta4 = "kubeadm.k8s.io/v1beta4"
)

// apiVersions returns the API versions of a kind that Kubernetes v1.36 reads.
func apiVersions(kind string) []string {
	switch kind {
	case kindCluster, kindInit, kindJoin:
		return []string{kubeadmV1beta4, kubeadmV1beta3}
	case kindKubelet:
		return []string{"kubelet.config.k8s.io/v1beta1"}
	case kindProxy:
		return []string{"kubeproxy.config.k8s.io/v1alpha1"}
	case kindScheduler:
		return []string{"kubescheduler.config.k8s.io/v1"}
	case kindKind:
		return []string{"kind.x-k8s.io/v1alpha4"}
	}
	return nil
}

func checkVersion(kind string, version format.Setting) error {
	if !slices.Contains(apiVersions(kind), version.Value) {
		return version.Errorf("%q is not a supported version of %s: want %s", version.Value, kind, strings.Join(apiVersions(kind), " or "))
	}
	return nil
}

// file is a file that has been read.
type file struct {
	path      string
	data      []byte
	documents []*document
}

// document is a YAML document without aliases.
type document struct {
	file, apiVersion, kind string
	root                   *yaml.Node
	// wrapped says that the document is a part of another one.
	used, wrapped bool
}

func newDocument(file string, root *yaml.Node) *document {
	return &document{file: file, apiVersion: text(root, "apiVersion"), kind: text(root, "kind"), root: root}
}

// place is where the document begins.
func (d *document) place() format.Setting { return format.Setting{File: d.file, Line: d.root.Line} }

// open reads a file, once.
func (r *Reader) open(path string) (*file, error) {
	if i := slices.IndexFunc(r.files, func(f *file) bool { return f.path == path }); i >= 0 {
		return r.files[i], nil
	}
	data, err := r.read(path)
	if err != nil {
		return nil, err
	}
	roots, err := parse(path, data, 0)
	if err != nil {
		return nil, err
	}
	f := &file{path: path, data: data}
	for _, root := range roots {
		f.documents = append(f.documents, unwrap(newDocument(path, root))...)
	}
	r.files = append(r.files, f)
	return f, nil
}

// parse returns the documents in a text that are not empty. offset is the number of lines in the file before the text.
func parse(file string, data []byte, offset int) ([]*yaml.Node, error) {
	var roots []*yaml.Node
	decoder, room := yaml.NewDecoder(bytes.NewReader(data)), maxNodes
	for {
		var n yaml.Node
		if err := decoder.Decode(&n); errors.Is(err, io.EOF) {
			return roots, nil
		} else if err != nil {
			return nil, format.SyntaxError(file, offset, err).WithUnseenCause(data, offset+1)
		}
		if len(n.Content) == 0 || isNull(n.Content[0]) {
			continue
		}
		root := expand(n.Content[0], &room, 0)
		if room < 0 {
			return nil, &format.Error{File: file, Line: n.Line + offset, What: fmt.Sprintf("too large: want at most %d values, nested at most %d deep", maxNodes, maxDepth)}
		}
		walk(root, func(n *yaml.Node) { n.Line += offset })
		roots = append(roots, root)
	}
}

// parseValue returns the documents in the text of a scalar.
func parseValue(file string, n *yaml.Node) ([]*yaml.Node, error) {
	if n.Style&yaml.LiteralStyle != 0 {
		return parse(file, []byte(n.Value), n.Line)
	}
	roots, err := parse(file, []byte(n.Value), n.Line-1)
	for _, root := range roots {
		walk(root, func(part *yaml.Node) { part.Line = n.Line })
	}
	return roots, err
}

// unwrap returns the configurations in a ConfigMap, or in the answer of a kubelet's /configz. Any other document stays as it is.
func unwrap(d *document) []*document {
	if inner := child(d.root, "kubeletconfig"); inner != nil && d.kind == "" && len(d.root.Content) == 2 {
		return []*document{{file: d.file, apiVersion: apiVersions(kindKubelet)[0], kind: kindKubelet, root: inner}}
	}
	data := child(d.root, "data")
	if d.kind != "ConfigMap" || data == nil || data.Kind != yaml.MappingNode {
		return []*document{d}
	}
	var all []*document
	for key, value := range fields(data) {
		roots, err := parseValue(d.file, value)
		if err != nil || len(roots) != 1 || text(roots[0], "kind") == "" {
			all = append(all, &document{file: d.file, kind: key.Value + " of the ConfigMap", root: key})
		} else {
			all = append(all, newDocument(d.file, roots[0]))
			all[len(all)-1].wrapped = true
		}
	}
	return all
}

// first returns the first document of a kind, or nil.
func (f *file) first(kind string) *document {
	if i := slices.IndexFunc(f.documents, func(d *document) bool { return d.kind == kind }); i >= 0 {
		return f.documents[i]
	}
	return nil
}

// find returns the first document of a kind in a file.
func (r *Reader) find(kind, path string) (*file, *document, error) {
	f, err := r.open(path)
	if err != nil {
		return nil, nil, err
	}
	d := f.first(kind)
	if d == nil {
		return nil, nil, f.lacks(kind)
	}
	return f, d, nil
}

func (f *file) lacks(kind string) error {
	return &format.Error{File: f.path, What: fmt.Sprintf("holds no %s: want a document with apiVersion: %s and that kind", kind, apiVersions(kind)[0])}
}

// use checks the document's version, and marks it as used.
func (d *document) use() error {
	d.used = true
	at := d.place()
	at.Field, at.Value = "apiVersion", d.apiVersion
	return checkVersion(d.kind, at)
}

// settings returns the fields of a document that upstream knows. The kubelet, kube-proxy and kubeadm skip other fields with a
// warning, so those get a note. Fields that look misspelt are returned, so that they are refused.
func (r *Reader) settings(d *document, t *table) ([]format.Setting, error) {
	if err := d.use(); err != nil {
		return nil, err
	}
	all, err := format.Leaves(d.file, d.root)
	return slices.DeleteFunc(without(without(all, "kind"), "apiVersion"), func(s format.Setting) bool {
		if _, known := t.find(s.Name); known || t.rows == nil || t.hasFields(s.Name) || t.misspelt(s.Name) != "" {
			return false
		}
		r.add(note(reports.Skipped, CodeUnknown, s, fmt.Sprintf("ignored, as in Kubernetes %s, whose %s has no such field", format.KubernetesVersion, d.kind)))
		return true
	}), err
}

// configuration returns the settings of a KubeletConfiguration or KubeProxyConfiguration in a scenario: those of the file that
// it names, and those that are written out.
func (r *Reader) configuration(t *table, c *format.Configuration) (inFile, written []format.Setting, err error) {
	if c.Path != "" {
		_, d, err := r.find(t.name, c.Path)
		if err != nil {
			return nil, nil, err
		}
		if inFile, err = r.settings(d, t); err != nil {
			return nil, nil, err
		}
	}
	for _, s := range c.Settings {
		switch {
		case s.Name == "kind" && s.Value != t.name:
			return nil, nil, s.Errorf("%q: want %s", s.Value, t.name)
		case s.Name == "apiVersion":
			if err := checkVersion(t.name, s); err != nil {
				return nil, nil, err
			}
		case s.Name != "kind":
			written = append(written, s)
		}
	}
	return inFile, written, nil
}

// Fields returns all settings of a KubeletConfiguration or KubeProxyConfiguration as they are written, whatever their class.
func (r *Reader) Fields(kind string, c *format.Configuration) ([]format.Setting, error) {
	everything := &table{name: kind, flags: tableOf(kind, nil).flags}
	inFile, written, err := r.configuration(everything, c)
	return append(inFile, written...), err
}
