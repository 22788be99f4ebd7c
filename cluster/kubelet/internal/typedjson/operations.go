package typedjson

import (
	"reflect"
	"strconv"
	"strings"
)

// operation is add, replace or remove of a JSON patch (RFC 6902).
type operation struct {
	*Document
	adds, removes bool
	value         *node
}

var unescapePath = strings.NewReplacer("~1", "/", "~0", "~")

func (d *Document) applyOperations(v reflect.Value) bool {
	var written []string
	for _, n := range d.root.children {
		name, _ := d.stringOf(n.member("op"))
		path, _ := d.stringOf(n.member("path"))
		o := operation{Document: d, adds: name == "add", removes: name == "remove", value: n.member("value")}
		supported := o.removes || (o.adds || name == "replace") && o.value != nil
		if !supported || !strings.HasPrefix(path, "/") || dependsOn(path, written) || !o.apply(v, strings.Split(path[1:], "/")) {
			return false
		}
		written = append(written, strings.TrimRight(path, "-0123456789")) // A change of an element can move the others.
	}
	return d.root.kind == listNode
}

// dependsOn reports whether a path might lead into what earlier operations wrote. A struct cannot tell which of its keys they left out.
func dependsOn(path string, written []string) bool {
	for _, earlier := range written {
		if rest, ok := strings.CutPrefix(path, earlier); ok && rest != "-" && (rest == "" || !isLetter(rest[0])) {
			return true
		}
	}
	return false
}

// apply changes v, but nothing that v points to. It returns false to decline the patch.
func (o operation) apply(v reflect.Value, path []string) bool {
	if len(path) == 0 {
		v.SetZero()
		return o.removes || o.write(v, o.value, fillZeroValue)
	}
	if v.Kind() == reflect.Struct {
		f := layoutOf(v.Type()).byName[path[0]]
		if f == nil {
			return false
		}
		v = v.FieldByIndex(f.index)
		return (o.adds && len(path) == 1 || !f.omits(v)) && o.apply(v, path[1:])
	}
	if v.IsZero() {
		return false
	}
	unshare(v)
	switch v.Kind() {
	case reflect.Pointer:
		return o.apply(v.Elem(), path)
	case reflect.Map:
		return len(path) == 1 && path[0] != "" && o.applyToMap(v, unescapePath.Replace(path[0]))
	case reflect.Slice:
		return o.applyToList(v, path)
	}
	return false
}

func (o operation) applyToMap(v reflect.Value, name string) bool {
	key, element := reflect.ValueOf(name).Convert(v.Type().Key()), reflect.New(v.Type().Elem()).Elem()
	if !o.adds && !v.MapIndex(key).IsValid() || !o.apply(element, nil) {
		return false
	}
	if o.removes {
		element = reflect.Value{}
	}
	v.SetMapIndex(key, element)
	return true
}

func (o operation) applyToList(v reflect.Value, path []string) bool {
	inserts := o.adds && len(path) == 1
	i, err := strconv.Atoi(path[0])
	if path[0] == "-" {
		i, err = v.Len(), nil
	}
	if inserts {
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
	}
	switch {
	case err != nil, i < 0, i >= v.Len():
		return false
	case inserts:
		reflect.Copy(v.Slice(i+1, v.Len()), v.Slice(i, v.Len()))
	case o.removes && len(path) == 1:
		v.Set(reflect.AppendSlice(v.Slice(0, i), v.Slice(i+1, v.Len())))
		return true
	}
	return o.apply(v.Index(i), path[1:])
}
