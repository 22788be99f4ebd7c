package runlog

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Selection says which entries to show. The zero value selects everything that is not background.
type Selection struct {
	// All includes the background: reads, heartbeats, renewed leases, Events on their way to the API, raft's replication.
	All bool
	// Objects, if there are any, select the entries about objects that match one of them.
	Objects []*Pattern
	// Components, if there are any, select the entries of components that match one of them, such as kubelet*.
	Components []string
	// From and To bound the time since the steps began; nil is the beginning and the end of the run.
	From, To *time.Duration
}

// Pattern matches objects. The parts may hold * and ?.
type Pattern struct {
	kind, namespace, name string
}

// ErrUnknownKind is part of the error for a pattern whose kind is not known.
var ErrUnknownKind = errors.New("there is no kind")

// ParseObject reads kind/name or kind/namespace/name. The kind is as for kubectl: pod, pods or po. It knows no custom kinds.
func ParseObject(text string) (*Pattern, error) { return new(Recorder).ParseObject(text) }

// ParseObject is like the function ParseObject, and also knows the custom kinds of the run that was followed.
func (r *Recorder) ParseObject(text string) (*Pattern, error) {
	parts := strings.Split(text, "/")
	if len(parts) < 2 || len(parts) > 3 {
		return nil, fmt.Errorf("%q names no object: want kind/name or kind/namespace/name, such as pod/shop/web-*", text)
	}
	kind := r.resource(parts[0])
	if kind == nil {
		return nil, fmt.Errorf("%q: %w %s here", text, ErrUnknownKind, parts[0])
	}
	p := &Pattern{kind: strings.ToLower(kind.Kind), name: parts[len(parts)-1]}
	if len(parts) == 3 {
		if !kind.Namespaced {
			return nil, fmt.Errorf("%q: a %s has no namespace: want %s/NAME", text, kind.Kind, kind.Singular)
		}
		p.namespace = parts[1]
	}
	for _, part := range parts[1:] {
		if _, err := path.Match(part, ""); err != nil || part == "" {
			return nil, fmt.Errorf("%q: %q is not a pattern for names", text, part)
		}
	}
	return p, nil
}

// resource finds a resource by one of its names, which may be followed by its group.
func (r *Recorder) resource(name string) *api.Resource {
	if builtIn := api.ForName(name); builtIn != nil {
		return builtIn
	}
	name, group, hasGroup := strings.Cut(strings.ToLower(name), ".")
	for _, k := range r.resources {
		names := append([]string{k.Name, k.Singular, strings.ToLower(k.Kind)}, k.ShortNames...)
		if k.Custom && slices.Contains(names, name) && (!hasGroup || group == k.Group) {
			return k
		}
	}
	return nil
}

func (p *Pattern) matches(object string) bool {
	kind, rest, _ := strings.Cut(object, "/")
	namespace, name, namespaced := strings.Cut(rest, "/")
	if !namespaced {
		namespace, name = "", rest
	}
	return kind == p.kind && match(p.name, name) && (p.namespace == "" || match(p.namespace, namespace))
}

func match(pattern, name string) bool {
	ok, err := path.Match(pattern, name)
	return ok && err == nil
}

// covers reports whether a time since the steps began is within the bounds.
func (s *Selection) covers(at time.Duration) bool {
	return (s.From == nil || at >= *s.From) && (s.To == nil || at <= *s.To)
}

func (s *Selection) has(at time.Duration, e *sim.LogEntry) bool {
	return (s.All || !e.Background) && s.covers(at) && s.hasComponent(e.Component) && s.hasObject(e.Object)
}

func (s *Selection) hasComponent(name string) bool {
	for _, pattern := range s.Components {
		if match(pattern, name) {
			return true
		}
	}
	return len(s.Components) == 0
}

func (s *Selection) hasObject(name string) bool {
	for _, pattern := range s.Objects {
		if pattern.matches(name) {
			return true
		}
	}
	return len(s.Objects) == 0
}
