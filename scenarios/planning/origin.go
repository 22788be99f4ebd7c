package planning

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	stdhash "hash"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/baseline"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// origin is what spec.cluster.from names: a description of a cluster with the text that it is in, or a dump. It is immutable.
type origin struct {
	described *format.ClusterSpec
	Text      []byte
	imported  *imported
	// replayed is for the scenarios that play the history of the dump. It is nil if there is none.
	replayed *imported
}

// imported is a dump that is ready for runs.
type imported struct {
	*topology.Imported
	Baseline *baseline.Baseline
	Deployed manifests.Deployed
	// digest covers the files that were read.
	digest []byte
	// Hashed and Anonymized are as in dump.Dump.
	Hashed, Anonymized bool
	// secrets have the values of the dump's Secrets, which the model does not have.
	secrets []*corev1.Secret
	// export returns the dump as a compressed file of fauxkube import.
	export func() ([]byte, error)
}

// originKey is the key of an origin in a scenario's cache.
type originKey string

// maxOrigins limits a chain of scenarios that take their clusters from each other.
const maxOrigins = 8

// WithCluster returns the scenario with the descriptions that spec.cluster.from names filled in, and the dump if there is one.
func WithCluster(s *format.Scenario) (*format.Scenario, *imported, error) {
	s, from, err := followOrigins(s, func(string, *origin) {})
	if from == nil || !slices.ContainsFunc(s.Spec.Steps, func(step format.Step) bool { return step.ForEach != nil }) {
		return s, from, err
	}
	pools, err := from.builder(s).ImportedPools()
	nodes, knowing := map[string][]*corev1.Node{}, *s
	for i := range pools {
		nodes[pools[i].Name] = pools[i].Nodes
	}
	knowing.SetImportedNodes(nodes)
	return &knowing, from, err
}

// followOrigins is WithCluster, and calls visit with each file on the way.
func followOrigins(s *format.Scenario, visit func(path string, o *origin)) (*format.Scenario, *imported, error) {
	for range maxOrigins {
		c, naming := &s.Spec.Cluster, s
		if c.From == "" && (c.PlaceAfresh || len(c.ImportedPools) > 0) {
			return nil, nil, &format.Error{File: s.File, Field: "spec.cluster", What: "placeAfresh and importedPools require a dump of a cluster, and there is none"}
		}
		if c.From == "" {
			return s, nil, nil
		}
		if s.Spec.Store != nil {
			return nil, nil, &format.Error{File: s.File, Field: "spec.store", What: "the scenario runs etcd without the rest of Kubernetes, and cannot begin with a cluster"}
		}
		o, err := ReadOrigin(s, c.From, func(path string) ([]byte, error) { return folders.ReadFor(naming, path) })
		if err != nil {
			return nil, nil, err
		}
		if visit(c.From, o); o.replayed != nil && wantsHistory(s) {
			return s, o.replayed, nil
		} else if o.imported != nil {
			return s, o.imported, nil
		}
		merged := *s
		merged.Spec.Cluster.From = ""
		merged.Spec.Cluster = Overlay(*o.described, merged.Spec.Cluster)
		s = &merged
	}
	return nil, nil, &format.Error{File: s.File, Field: "spec.cluster.from", What: fmt.Sprintf("more than %d files take their cluster from each other", maxOrigins)}
}

// ReadOrigin reads a path, unless the scenario's cache has it.
func ReadOrigin(s *format.Scenario, path string, read folders.Read) (*origin, error) {
	return memo.Get(s.Cache, originKey(path), func() (*origin, error) {
		r := newDumpReader(read)
		d, err := dump.Read(r.read, path)
		if err != nil {
			return describedIn(path, r, err)
		}
		deployed := manifests.DeployedIn(d)
		m, err := twin.Build(d)
		if err != nil {
			return nil, err
		}
		i := &imported{Imported: topology.Import(m), digest: r.hash.Sum(nil), Hashed: d.Hashed, Anonymized: d.Anonymized,
			secrets: d.SecretValues()}
		i.Baseline, i.Deployed = baseline.Of(m, i.Autoscalers.Objects), deployed
		i.export = sync.OnceValues(func() ([]byte, error) { return r.export(path, i.digest) })
		if d.History == nil {
			return &origin{imported: i}, nil
		}
		m, err = twin.BuildForReplay(d)
		if err != nil {
			return nil, err
		}
		return &origin{imported: i, replayed: i.with(m)}, nil
	})
}

// with returns a copy with another model of the same dump.
func (from *imported) with(m *twin.Model) *imported {
	other := *from
	other.Imported = topology.Import(m)
	other.Baseline = baseline.Of(m, other.Autoscalers.Objects)
	return &other
}

// describedIn returns the description of a cluster in a file that is no dump. If there is none, it returns notDump.
func describedIn(path string, r *dumpReader, notDump error) (*origin, error) {
	var text []byte
	for asked, data := range r.kept { //sim:unordered at most one matches
		if file, _ := folders.Large(asked); file == path {
			text = data
		}
	}
	if scenario := new(dump.ScenarioError); errors.As(notDump, &scenario) {
		text = scenario.Data
	}
	described, err := format.DecodeCluster(path, text, steps.Kinds())
	if err != nil {
		return nil, err
	}
	if described == nil {
		return nil, notDump
	}
	return &origin{described: rebased(described, filepath.Dir(path)), Text: text}, nil
}

// dumpReader hashes what it reads, and keeps it if it is small: a pipe cannot be read again.
type dumpReader struct {
	from  folders.Read
	hash  stdhash.Hash
	kept  map[string][]byte
	bytes int
}

func newDumpReader(from folders.Read) *dumpReader {
	return &dumpReader{from: from, hash: sha256.New(), kept: map[string][]byte{}}
}

func (r *dumpReader) read(path string) ([]byte, error) {
	data, err := r.from(path)
	if err != nil {
		return nil, err
	}
	r.hash.Write(data)
	if r.bytes += len(data); r.bytes <= format.MaxFileBytes {
		r.kept[path] = data
	}
	return data, nil
}

// export reads the dump again and encodes it. A run does not keep the dump, which is as large as the model.
func (r *dumpReader) export(path string, digest []byte) ([]byte, error) {
	again := newDumpReader(func(path string) ([]byte, error) {
		if data, ok := r.kept[path]; ok {
			return data, nil
		}
		return r.from(path)
	})
	d, err := dump.Read(again.read, path)
	if err != nil || !bytes.Equal(again.hash.Sum(nil), digest) {
		return nil, &format.Error{File: path, What: "this has changed or cannot be read a second time: save it with fauxkube import --from", Cause: err}
	}
	var file bytes.Buffer
	compressed := gzip.NewWriter(&file)
	err = d.Write(compressed)
	err = errors.Join(err, compressed.Close())
	return file.Bytes(), err
}

// rememberOrigins notes the files that spec.cluster.from leads to, which a scenario with a cache does not read again.
func rememberOrigins(s *format.Scenario, files map[string][]byte) {
	// Compiling the scenario says what is wrong.
	_, _, _ = followOrigins(s, func(path string, o *origin) {
		if files[path] = o.Text; o.imported != nil {
			files[path] = o.imported.digest
		}
	})
}

// ClusterFile returns the dump that a scenario begins with as a compressed file of fauxkube import, and the path by which the scenario
// reads it. It has no values of Secrets, but all else that the dump has. The path is empty if there is no dump.
func ClusterFile(s *format.Scenario) (path string, data []byte, err error) {
	s, from, err := WithCluster(s)
	if err != nil || from == nil {
		return "", nil, err
	}
	data, err = from.export()
	return s.Spec.Cluster.From, data, err
}

// rebased makes the paths in a description relative to the folder from which its file was named.
func rebased(c *format.ClusterSpec, folder string) *format.ClusterSpec {
	paths := []*string{&c.From, &c.ClusterConfiguration, &c.Scheduler.Config, &c.Scheduler.Workload, &c.ControlPlane.KubeletConfiguration.Path}
	if c.InstanceTypes != nil {
		paths = append(paths, &c.InstanceTypes.File)
	}
	if c.CostTable != nil {
		paths = append(paths, &c.CostTable.File)
	}
	for i := range c.NodePools {
		p := &c.NodePools[i]
		paths = append(paths, &p.Kubelet.Stages, &p.KubeletConfiguration.Path, &p.KubeProxyConfiguration.Path)
	}
	for i := range c.ImportedPools {
		paths = append(paths, &c.ImportedPools[i].KubeletConfiguration.Path, &c.ImportedPools[i].KubeProxyConfiguration.Path)
	}
	for _, path := range slices.DeleteFunc(paths, func(path *string) bool { return *path == "" }) {
		*path = folders.From(folder, *path)
	}
	return c
}

// Remember returns a copy of a scenario that notes in files what it reads, by path. A dump of a cluster is there as a digest: see
// ClusterFile.
func Remember(s *format.Scenario, files map[string][]byte) *format.Scenario {
	noting := *s
	if noting.Cache == nil && s.Spec.Cluster.From != "" {
		noting.Cache = new(memo.Cache)
	}
	rememberOrigins(&noting, files)
	noting.Read = func(path string) ([]byte, error) {
		data, err := folders.ReadFor(s, path)
		if err == nil {
			files[path] = data
		}
		return data, err
	}
	return &noting
}

// Overlay returns the description of a cluster with the fields that another one sets. Lists are joined, and maps merged.
func Overlay(base, over format.ClusterSpec) format.ClusterSpec {
	overlayValue(reflect.ValueOf(&base).Elem(), reflect.ValueOf(over))
	return base
}

func overlayValue(base, over reflect.Value) {
	switch {
	case over.IsZero():
	case base.IsZero():
		base.Set(over)
	case over.Kind() == reflect.Struct:
		for i := range over.NumField() {
			overlayValue(base.Field(i), over.Field(i))
		}
	case over.Kind() == reflect.Slice && over.Type().Elem().Kind() == reflect.Struct:
		base.Set(reflect.AppendSlice(base.Slice3(0, base.Len(), base.Len()), over))
	case over.Kind() == reflect.Map:
		merged := reflect.MakeMap(over.Type())
		for _, from := range []reflect.Value{base, over} {
			for entry := from.MapRange(); entry.Next(); {
				merged.SetMapIndex(entry.Key(), entry.Value())
			}
		}
		base.Set(merged)
	default:
		base.Set(over)
	}
}
