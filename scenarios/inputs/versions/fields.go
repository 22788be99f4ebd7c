package versions

import (
	_ "embed"
	"reflect"
	"slices"
	"strings"
	"sync"
)

//go:embed newer.txt
var newerText string

// newer has what v1.37 adds: kinds by their API version, and fields by the name of their type.
var newer = sync.OnceValue(func() map[string][]string {
	all := map[string][]string{}
	for line := range strings.Lines(newerText) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			all[words[1]] = append(all[words[1]], words[2])
		}
	}
	return all
})

// IsNewerKind reports whether the versions after Default add a kind.
func IsNewerKind(apiVersion, kind string) bool { return slices.Contains(newer()[apiVersion], kind) }

// DropNewerFields removes the fields of later versions than Default from the document of an object of type t, and returns their paths.
func DropNewerFields(t reflect.Type, document map[string]any) (dropped []string) {
	if t = element(t); t.Kind() != reflect.Struct {
		return nil
	}
	for _, name := range newer()[t.Name()] {
		if _, has := document[name]; has {
			delete(document, name)
			dropped = append(dropped, name)
		}
	}
	for f := range t.Fields() {
		name := jsonName(f)
		if name == "" && f.Anonymous {
			dropped = append(dropped, DropNewerFields(f.Type, document)...)
		}
		children := objects(document[name])
		if one, ok := document[name].(map[string]any); ok {
			children = append(children, one)
		}
		for _, c := range children {
			for _, path := range DropNewerFields(f.Type, c) {
				dropped = append(dropped, name+"."+path)
			}
		}
	}
	return dropped
}
