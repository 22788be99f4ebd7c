package freetext

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
)

const statusPath = ".status."

// isShown reports whether a report shows a text although import hashes it: the simulation does not read it, but a reader needs it.
func isShown(text string, at place) bool {
	if at.t == nil {
		return isShownInCustomObject(text, at)
	}
	typeName, name, _ := strings.Cut(at.field, ".")
	switch {
	case at.t.Kind() != reflect.String, at.field == "ContainerStateTerminated.message": // A program writes that message.
		return false
	case name == "message", name == "reason", typeName == "Event", typeName == "EventSource", at.field == "HTTPHeader.name":
		return true
	}
	return strings.HasSuffix(typeName, "Status") || strings.HasSuffix(typeName, "Condition") && typeName != "MatchCondition"
}

// Custom objects have no types, so these follow the conventions of Kubernetes' API for the names of fields.
var (
	isStateKey     = oneOf("type", "status", "reason", "message", "phase", "state")
	isReferenceKey = oneOf("apiVersion", "apiGroup", "group", "kind", "namespace", "name", "key", "sectionName")
	isPlainKey     = matches(`image|port|weight|\w*[rR]eplica(s|Count)|(secret|configMap|claim|service|serviceAccount|\w+Class)Name`)
	isInReference  = matches(`.*Refs?\.\w+`)
	isInPlacement  = matches(`.*\.(resources\.(requests|limits)|matchLabels|matchExpressions|nodeSelector|selector)\..+`)
)

func isShownInCustomObject(text string, at place) bool {
	if strings.HasPrefix(at.path, statusPath) && (isStateKey(at.key) || isTime(text)) {
		return true
	}
	return isPlainKey(at.key) || isInPlacement(at.path) || isInReference(at.path) && isReferenceKey(at.key)
}

// pathPart matches a key or an index of a path such as spec.containers[0].env or metadata.labels[app.kubernetes.io/name].
var pathPart = regexp.MustCompile(`\[[^\]]*\]|[^.\[]+`)

// placeOf returns the place of a field of a kind.
func (s *scrubber) placeOf(group, kind, path string) place {
	at := placeOfKind(group, kind)
	for _, part := range pathPart.FindAllString(path, -1) {
		at = s.below(at, strings.Trim(part, "[]"))
		for at.t != nil && at.t.Kind() == reflect.Pointer {
			at.t = at.t.Elem()
		}
	}
	return at
}

// below returns the place of a key of a mapping, or of an element of a list.
func (s *scrubber) below(at place, key string) place {
	if inner, isField := s.fieldsOf(at.t)[key]; isField {
		inner.within = at.within
		return inner
	}
	if at.t != nil && slices.Contains([]reflect.Kind{reflect.Map, reflect.Slice}, at.t.Kind()) {
		return place{t: at.t.Elem(), field: at.field, key: key, within: at.within}
	}
	if key == "" || isDigits(key) {
		return at
	}
	return untyped(at, key)
}
