package versions

import (
	_ "embed"
	"reflect"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

//go:embed newer.txt
var newerText string

// additions is the content of newer.txt.
type additions struct {
	kinds  map[metav1.TypeMeta]Minor
	fields map[string][]string // by the name of their type
}

var newer = sync.OnceValue(func() additions {
	all := additions{kinds: map[metav1.TypeMeta]Minor{}, fields: map[string][]string{}}
	for line := range strings.Lines(newerText) {
		switch words := strings.Fields(line); {
		case strings.HasPrefix(line, "kind "):
			all.kinds[metav1.TypeMeta{APIVersion: words[1], Kind: words[2]}] = Parse("1." + words[3])
		case strings.HasPrefix(line, "field "):
			all.fields[words[1]] = append(all.fields[words[1]], words[2])
		}
	}
	return all
})

// KindAddedIn returns the version that adds a kind which Kubernetes serves and the simulated API does not. For other kinds it returns 0.
func KindAddedIn(apiVersion, kind string) Minor {
	return newer().kinds[metav1.TypeMeta{APIVersion: apiVersion, Kind: kind}]
}

// DropNewerFields removes the fields of later versions than Default from the document of an object of type t, and returns their paths.
func DropNewerFields(t reflect.Type, document map[string]any) (dropped []string) {
	if t = element(t); t.Kind() == reflect.Map {
		for _, key := range api.SortedKeys(document) {
			dropped = append(dropped, dropBelow(t.Elem(), document, key)...)
		}
		return dropped
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for _, name := range newer().fields[t.Name()] {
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
		dropped = append(dropped, dropBelow(f.Type, document, name)...)
	}
	return dropped
}

// dropBelow is DropNewerFields for the object, or the list of objects, that a document has under a key.
func dropBelow(t reflect.Type, document map[string]any, key string) (dropped []string) {
	children := objects(document[key])
	if one, ok := document[key].(map[string]any); ok {
		children = append(children, one)
	}
	for _, c := range children {
		for _, path := range DropNewerFields(t, c) {
			dropped = append(dropped, key+"."+path)
		}
	}
	return dropped
}
