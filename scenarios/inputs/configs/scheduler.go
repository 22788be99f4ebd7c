package configs

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Scheduler returns the KubeSchedulerConfiguration in a file, for config.Load, and notes its fields that are not simulated.
// config.Load reports the mistakes in it.
func (r *Reader) Scheduler(path string) ([]byte, error) {
	f, d, err := r.find(kindScheduler, path)
	if err != nil {
		return nil, err
	}
	if err := d.use(); err != nil {
		return nil, err
	}
	t := tableOf(kindScheduler, nil)
	all := slices.DeleteFunc(flatten(path, "", d.root), func(s format.Setting) bool {
		_, known := t.find(s.Name)
		return !known
	})
	if _, err := r.screen(t, all); err != nil {
		return nil, err
	}
	if len(f.documents) == 1 && !d.wrapped { // So that errors have the file's lines.
		return f.data, nil
	}
	return yaml.Marshal(d.root)
}

// flatten lists the values in a node by their paths, in which lists have no index.
func flatten(file, path string, n *yaml.Node) []format.Setting {
	var all []format.Setting
	switch {
	case n.Kind == yaml.SequenceNode:
		for _, entry := range n.Content {
			all = append(all, flatten(file, path, entry)...)
		}
	case n.Kind == yaml.MappingNode:
		for key, value := range fields(n) {
			all = append(all, flatten(file, strings.TrimPrefix(path+"."+key.Value, "."), value)...)
		}
	case !isNull(n):
		all = append(all, format.Setting{Name: path, Value: n.Value, File: file, Line: n.Line, Field: path})
	}
	return all
}
