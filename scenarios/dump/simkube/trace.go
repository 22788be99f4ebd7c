package simkube

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tinylib/msgp/msgp"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// trace has the parts of a file that are replayed. Its times are Unix seconds.
type trace struct {
	events    []event
	lifetimes []lifetime
}

type event struct {
	At      int64             `json:"ts"`
	Applied []json.RawMessage `json:"applied_objs"`
	Deleted []json.RawMessage `json:"deleted_objs"`
}

// lifetime is that of the containers of a pod. end is 0 if they still ran.
type lifetime struct {
	owner      history.Ref
	start, end int64
}

// Is reports whether the first bytes of a file, of which it needs up to 32, are those of a trace.
func Is(head []byte) bool {
	if _, rest, err := msgp.ReadArrayHeaderBytes(head); err == nil { // Version 1 is a tuple that begins with the tracer's configuration.
		return firstKey(rest) == "trackedObjects"
	}
	return slices.Contains([]string{"version", "config", "events", "index", "pod_lifecycles"}, firstKey(head))
}

func firstKey(data []byte) string {
	_, rest, _ := msgp.ReadMapHeaderBytes(data)
	key, _, _ := msgp.ReadStringBytes(rest)
	return key
}

// elements returns the elements of an array, or the keys and values of a map in turn. The value must be whole.
func elements(value []byte, want msgp.Type) (all [][]byte, ok bool) {
	if msgp.NextType(value) != want {
		return nil, false
	}
	read := msgp.ReadArrayHeaderBytes
	if want == msgp.MapType {
		read = msgp.ReadMapHeaderBytes
	}
	_, rest, err := read(value)
	for err == nil && len(rest) > 0 {
		element := rest
		rest, err = msgp.Skip(rest)
		all = append(all, element[:len(element)-len(rest)])
	}
	return all, err == nil
}

// eachMember passes the keys and values of a map to read. It reports whether the value is a map, and read has accepted them all.
func eachMember(value []byte, read func(key, value []byte) bool) bool {
	members, ok := elements(value, msgp.MapType)
	for member := range slices.Chunk(members, 2) {
		ok = ok && read(member[0], member[1])
	}
	return ok
}

// lookUp returns the value of a key in a map, or nil.
func lookUp(value []byte, name string) (found []byte) {
	eachMember(value, func(key, value []byte) bool {
		if got, _ := decode[string](key); got == name {
			found = value
		}
		return true
	})
	return found
}

// decode decodes a value whose maps have strings as keys. Its errors are not passed on, because they may quote the value.
func decode[T any](value []byte) (out T, ok bool) {
	var text bytes.Buffer
	_, err := msgp.UnmarshalAsJSON(&text, value)
	ok = err == nil && json.Unmarshal(text.Bytes(), &out) == nil
	return out, ok
}

func parse(file string, data []byte) (*trace, error) {
	fail := func(field, what string) (*trace, error) {
		return nil, &format.Error{File: file, Field: field, What: what}
	}
	switch rest, err := msgp.Skip(data); {
	case !Is(data):
		return fail("", "this is not a trace of SimKube")
	case errors.Is(err, msgp.ErrShortBytes):
		return fail("", "the trace is truncated")
	case err != nil || len(rest) > 0:
		return fail("", "the trace is damaged: this is not one value of MessagePack")
	}
	version, _ := decode[int](lookUp(data, "version"))
	if version != 2 && version != 3 {
		return fail("version", fmt.Sprintf("want 2 or 3, got %d: export the trace with SimKube 2", version))
	}
	t := &trace{}
	events, _ := elements(lookUp(data, "events"), msgp.ArrayType)
	if len(events) == 0 {
		return fail("events", "want a list with at least one event")
	}
	for i, value := range events {
		e, ok := decode[event](value)
		if !ok || !isTime(e.At) {
			return fail(fmt.Sprintf("events[%d]", i), "want ts in Unix seconds, and the lists applied_objs and deleted_objs")
		}
		if i > 0 && e.At < t.events[i-1].At {
			return fail(fmt.Sprintf("events[%d].ts", i), "this is earlier than the event before it")
		}
		t.events = append(t.events, e)
	}
	switch {
	case version == 2 && !eachMember(lookUp(data, "pod_lifecycles"), t.addOwner):
		return fail("pod_lifecycles", "want lists of Running and Finished with Unix seconds, by owner and hash")
	case version == 3 && !eachMember(lookUp(data, "index"), t.addKind):
		return fail("index", "want lists of pods whose lifecycle is Running or Finished with Unix seconds, by kind, owner and time")
	}
	return t, nil
}

// isTime reports whether Unix seconds are in the range of a twin's clock, which ends in 2150.
func isTime(seconds int64) bool { return seconds > 0 && seconds < 180*365*24*60*60 }

// addOwner reads the pods of one owner in version 2, such as ["batch/v1.Job", "default/train"]. They are grouped by a hash of their specs.
func (t *trace) addOwner(owner, byHash []byte) bool {
	names, _ := decode[[]string](owner)
	return len(names) == 2 && eachMember(byHash, func(_, list []byte) bool {
		pods, ok := elements(list, msgp.ArrayType)
		for _, pod := range pods {
			ok = ok && t.addLifetime(names[0], names[1], pod)
		}
		return ok
	})
}

// addKind reads the pods of all owners of one kind in version 3. Those of an owner are grouped by the time at which it had last changed.
func (t *trace) addKind(key, byOwner []byte) bool {
	kind, isKind := decode[string](key)
	return isKind && eachMember(byOwner, func(key, byTime []byte) bool {
		owner, isName := decode[string](key)
		return isName && eachMember(byTime, func(_, list []byte) bool {
			pods, ok := elements(list, msgp.ArrayType)
			for _, pod := range pods {
				ok = ok && t.addLifetime(kind, owner, lookUp(pod, "lifecycle"))
			}
			return ok
		})
	})
}

// addLifetime reads that of one pod. kind is like "batch/v1.Job", and owner like "default/train".
func (t *trace) addLifetime(kind, owner string, lifecycle []byte) bool {
	namespace, name, _ := strings.Cut(owner, "/")
	ref := history.Ref{Kind: kind[strings.LastIndexByte(kind, '.')+1:], Namespace: namespace, Name: name}
	switch l, ok := decode[struct {
		Running  int64
		Finished []int64
	}](lifecycle); {
	case msgp.NextType(lifecycle) == msgp.StrType: // Empty is a pod that has not started.
	case ok && isTime(l.Running):
		t.lifetimes = append(t.lifetimes, lifetime{owner: ref, start: l.Running})
	case ok && len(l.Finished) == 2 && isTime(l.Finished[0]) && isTime(l.Finished[1]):
		t.lifetimes = append(t.lifetimes, lifetime{owner: ref, start: l.Finished[0], end: max(l.Finished[0], l.Finished[1])})
	default:
		return false
	}
	return true
}
