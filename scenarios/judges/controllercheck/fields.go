package controllercheck

import (
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
	"github.com/fauxkube/fauxkube/sim"
)

// fields are the values of objects by path, such as spec.containers[].image. The elements of a list share a path. A key that is no
// plain word is in brackets: metadata.labels[app.kubernetes.io/name].
type fields map[string][]string

// bookkeeping are the paths that say which object it is, or how it came to be.
var bookkeeping = []string{
	"apiVersion", "kind", "metadata.name", "metadata.generateName", "metadata.namespace", "metadata.uid", "metadata.resourceVersion",
	"metadata.generation", "metadata.creationTimestamp", "metadata.managedFields", "metadata.deletionGracePeriodSeconds",
}

// flattener lists the fields of objects.
type flattener struct {
	// essence masks what depends on the course of a run: times, UIDs, addresses, and placement on nodes. It leaves out messages, and
	// keeps of a condition only whether it is true.
	essence bool
	// nodes has the names of all nodes so far, and places has their zones and provider IDs.
	nodes, places map[string]bool
	// secret is set while the object is a Secret.
	secret bool
}

// of returns the fields of objects. With essence, the values of a path are sorted.
func (f flattener) of(objects ...api.Object) fields {
	all := fields{}
	for _, o := range objects {
		tree, err := api.ToMap(o)
		if err != nil {
			panic(fmt.Sprintf("controllercheck: the stored object %s cannot be converted: %v", api.KeyOf(o), err))
		}
		if f.essence && api.ResourceOf(o) == api.ConfigMaps && o.GetNamespace() == provider.Namespace {
			delete(tree, "data") // An order lists what was acceptable at its time, and the machine that it got.
		}
		f.secret = api.ResourceOf(o) == api.Secrets
		f.add(all, "", tree)
	}
	for _, values := range all { //sim:unordered each is sorted by itself
		if f.essence {
			slices.Sort(values)
		}
	}
	return all
}

const deletionPath = "metadata.deletionTimestamp"

func (f flattener) add(to fields, path string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, inner := range value { //sim:unordered each key has a path of its own
			below := join(path, key)
			if !slices.Contains(bookkeeping, below) && (!f.essence || key != "message" && key != "observedGeneration" && !f.nodes[key]) {
				f.add(to, below, inner)
			}
		}
	case []any:
		for _, element := range value {
			if kind, status := conditionOf(path, element); f.essence && kind != "" {
				if status != "False" { // After a detour, a condition is false that otherwise never appears.
					to[path+"["+kind+"]"] = append(to[path+"["+kind+"]"], status)
				}
				continue
			}
			f.add(to, path+"[]", element)
		}
	case string:
		if f.essence {
			value = f.shorten(path, f.mask(path, value))
		}
		if value != "" {
			to[path] = append(to[path], value)
		}
	default:
		to[path] = append(to[path], fmt.Sprint(value))
	}
}

func conditionOf(path string, element any) (kind, status string) {
	if condition, ok := element.(map[string]any); ok && strings.HasSuffix(path, "onditions") {
		kind, _ = condition["type"].(string)
		status, _ = condition["status"].(string)
	}
	return kind, status
}

func join(path, key string) string {
	switch {
	case strings.ContainsAny(key, "./ "):
		return path + "[" + key + "]"
	case path == "":
		return key
	}
	return path + "." + key
}

// parent returns the path of what contains a field, "" for the object.
func parent(path string) string {
	if strings.HasSuffix(path, "]") {
		return path[:max(strings.LastIndexByte(path, '['), 0)]
	}
	return path[:max(strings.LastIndexByte(path, '.'), 0)]
}

// isWithin reports whether a path is another one, or lies below it.
func isWithin(path, outer string) bool {
	rest, ok := strings.CutPrefix(path, outer)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// timePattern matches RFC 3339, and what Go's time.Time prints.
const timePattern = `\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d( [A-Z]{3,4})?)?( m=[+-][\d.]+)?`

func compiled(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

var (
	timestamp = compiled("^" + timePattern)
	anyTime   = compiled(timePattern)
	anyUID    = compiled(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	// anyAddress does not match the version in image:1.2.3.4 or v1.2.3.4.
	anyAddress = compiled(`(^|[/,@="'\[\s])(\d{1,3}(?:\.\d{1,3}){3})\b`)
)

// mask replaces a node, its zone or its machine, and the times, UIDs and addresses within a value, by words such as <time>.
func (f flattener) mask(path, value string) string {
	switch {
	case f.nodes[value]:
		return "<node>"
	case f.places[value] && strings.HasSuffix(path, ".providerID"):
		return "<machine>"
	case f.places[value] && (strings.HasSuffix(path, ".zone") || strings.HasSuffix(path, "/zone]")):
		return "<zone>"
	}
	value = anyUID().ReplaceAllString(anyTime().ReplaceAllString(value, "<time>"), "<uid>")
	return anyAddress().ReplaceAllStringFunc(value, func(match string) string {
		parts := anyAddress().FindStringSubmatch(match)
		if a, err := netip.ParseAddr(parts[2]); err != nil || a.IsLoopback() || a.IsUnspecified() {
			return match
		}
		return parts[1] + "<address>"
	})
}

// addNode notes what mask needs to know about a node.
func (f flattener) addNode(node *corev1.Node) {
	f.nodes[node.Name] = true
	for _, place := range []string{node.Spec.ProviderID, node.Labels[corev1.LabelTopologyZone]} {
		if place != "" {
			f.places[place] = true
		}
	}
}

// longestValue is the length in bytes from which a value is replaced by its hash.
const longestValue = 80

// shorten replaces long values, and the data of Secrets, by their hash.
func (f flattener) shorten(path, value string) string {
	if len(value) > longestValue || value != "" && f.secret && (isWithin(path, "data") || strings.HasSuffix(path, "last-applied-configuration]")) {
		return fmt.Sprintf("hash %08x", uint32(sim.HashString(value)))
	}
	return value
}

// changed returns the paths with different values, sorted.
func changed(a, b fields) []string {
	paths := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)) //sim:unordered sorted below
	paths = slices.DeleteFunc(paths, func(path string) bool { return slices.Equal(a[path], b[path]) })
	slices.Sort(paths)
	return slices.Compact(paths)
}

// Exemptions are kinds, such as Widget, and fields, such as Widget.status.attempts, that a check leaves alone.
type Exemptions []string

var exemption = compiled(`^[A-Za-z][A-Za-z0-9]*(\.[A-Za-z]\S*)?$`)

// CheckExemption returns an error if a text cannot be one of Exemptions.
func CheckExemption(text string) error {
	if !exemption().MatchString(text) {
		return fmt.Errorf("%q: want a kind, such as Widget, or a field, such as Widget.status.attempts", text)
	}
	return nil
}

// cover reports whether a field of a kind is exempt. Without a path, it asks about the whole kind.
func (all Exemptions) cover(kind, path string) bool {
	return slices.ContainsFunc(all, func(e string) bool {
		exempt, field, _ := strings.Cut(e, ".")
		return strings.EqualFold(exempt, kind) && (field == "" || isWithin(path, field))
	})
}

// subject is a kind or a field in the form of an exemption.
func subject(kind, path string) string { return strings.TrimSuffix(kind+"."+path, ".") }

// kindOf is the kind in a name such as pod/default/web.
func kindOf(name string) string {
	kind, _, _ := strings.Cut(name, "/")
	return kind
}
