package edit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Replicas sets the replicas with which one workload is created or applied.
type Replicas struct {
	// name is that of the workload. If it is empty, there must be only one.
	name, count string
	// seen are the names of all workloads so far.
	seen []string
}

// NewReplicas returns an edit. Pass it the spec and all files, and then call Err.
func NewReplicas(name, text string) (*Replicas, error) {
	count, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return nil, errors.New("want a whole number of replicas")
	}
	return &Replicas{name: name, count: strconv.FormatUint(count, 10)}, nil
}

// Err returns an error unless exactly one workload was meant.
func (r *Replicas) Err() error {
	switch {
	case len(r.seen) == 0:
		return errors.New("the scenario creates no Deployment, StatefulSet, ReplicaSet or ReplicationController")
	case r.name == "" && len(r.seen) > 1, r.name != "" && !slices.Contains(r.seen, r.name):
		return fmt.Errorf("name a workload: replicas.%s", strings.Join(r.seen, ", replicas."))
	}
	return nil
}

// means reports whether a workload is to be changed.
func (r *Replicas) means(name string) bool {
	if !slices.Contains(r.seen, name) {
		r.seen = append(r.seen, name)
	}
	return r.name == "" || r.name == name
}

// Steps changes the manifests and the commands of the steps of a spec or a repetition.
func (r *Replicas) Steps(spec *yaml.Node) {
	for _, step := range elements(spec, "steps") {
		r.Steps(step)
		for _, manifest := range []*yaml.Node{field(step, "manifest"), field(step, "workload", "manifest")} {
			if manifest != nil {
				manifest.Value = string(r.File([]byte(manifest.Value)))
			}
		}
		if field(step, "kubectl") == nil {
			continue
		}
		for _, line := range append(elements(step, "kubectl"), field(step, "kubectl")) {
			line.Value = r.command(line.Value)
		}
	}
}

// command returns a line of kubectl with the change, if it creates the workload.
func (r *Replicas) command(line string) string {
	c := kubectl.Scan(line)
	if c.Verb != "create" || len(c.Args) < 2 || api.ForName(c.Args[0].Value) != api.Deployments || !r.means(c.Args[1].Value) {
		return line
	}
	for _, flag := range slices.Backward(c.Flags("replicas")) {
		line = line[:max(flag.Start-len(" "), 0)] + line[flag.End:]
	}
	end := kubectl.Scan(line).Args[1].End
	return line[:end] + " --replicas=" + r.count + line[end:]
}

// File returns manifests or a kustomization with the change. It returns data itself if that lacks the workload, or is not YAML.
func (r *Replicas) File(data []byte) []byte {
	var documents []*yaml.Node
	changed := false
	for decoder := yaml.NewDecoder(bytes.NewReader(data)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return data
		}
		for _, object := range document.Content {
			object.Style = 0 // Text that begins with a brace would be read as JSON.
			changed, documents = r.object(object) || changed, append(documents, object)
		}
	}
	if !changed {
		return data
	}
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	for _, object := range documents {
		if err := encoder.Encode(object); err != nil {
			panic(fmt.Sprintf("edit: YAML that was parsed cannot be written: %v", err))
		}
	}
	_ = encoder.Close() // A buffer takes everything.
	return out.Bytes()
}

func (r *Replicas) object(n *yaml.Node) (changed bool) {
	for _, item := range elements(n, "items") {
		changed = r.object(item) || changed
	}
	for _, entry := range elements(n, "replicas") { // A kustomization's entry would undo the change.
		if field(entry, "count") != nil && (r.name == "" || r.name == value(entry, "name")) {
			*field(entry, "count"), changed = *scalar(r.count), true
		}
	}
	spec, kinds := field(n, "spec"), []string{"Deployment", "StatefulSet", "ReplicaSet", "ReplicationController"}
	if spec == nil || spec.Kind != yaml.MappingNode || !slices.Contains(kinds, value(n, "kind")) || !r.means(value(n, "metadata", "name")) {
		return changed
	}
	replicas := ensure(spec, "replicas")
	*replicas = yaml.Node{Kind: yaml.ScalarNode, Value: r.count, Anchor: replicas.Anchor}
	return true
}
