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

// version is that of the format which SimKube 2.0 to 2.7 writes.
const version = 2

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
	fields := map[string][]byte{}
	members, _ := elements(data, msgp.MapType)
	for member := range slices.Chunk(members, 2) {
		name, _ := decode[string](member[0])
		fields[name] = member[1]
	}
	if got, _ := decode[int](fields["version"]); got != version {
		return fail("version", fmt.Sprintf("want %d, got %d: export the trace with SimKube 2.7.2 or an earlier 2.x", version, got))
	}
	t := &trace{}
	events, _ := elements(fields["events"], msgp.ArrayType)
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
	owners, ok := elements(fields["pod_lifecycles"], msgp.MapType)
	for member := range slices.Chunk(owners, 2) {
		ok = ok && t.addLifetimes(member[0], member[1])
	}
	if !ok {
		return fail("pod_lifecycles", "want lists of Running and Finished with Unix seconds, by owner and hash")
	}
	return t, nil
}

// isTime reports whether Unix seconds are in the range of a twin's clock, which ends in 2150.
func isTime(seconds int64) bool { return seconds > 0 && seconds < 180*365*24*60*60 }

// addLifetimes reads those of one owner, such as ["batch/v1.Job", "default/train"]. They are grouped by a hash of the pods' specs.
func (t *trace) addLifetimes(owner, byHash []byte) bool {
	names, _ := decode[[]string](owner)
	groups, ok := elements(byHash, msgp.MapType)
	if !ok || len(names) != 2 {
		return false
	}
	namespace, name, _ := strings.Cut(names[1], "/")
	ref := history.Ref{Kind: names[0][strings.LastIndexByte(names[0], '.')+1:], Namespace: namespace, Name: name}
	for group := range slices.Chunk(groups, 2) {
		pods, ok := elements(group[1], msgp.ArrayType)
		if !ok {
			return false
		}
		for _, pod := range pods {
			switch l, ok := decode[struct {
				Running  int64
				Finished []int64
			}](pod); {
			case msgp.NextType(pod) == msgp.StrType: // Empty is a pod that has not started.
			case ok && isTime(l.Running):
				t.lifetimes = append(t.lifetimes, lifetime{owner: ref, start: l.Running})
			case ok && len(l.Finished) == 2 && isTime(l.Finished[0]) && isTime(l.Finished[1]):
				t.lifetimes = append(t.lifetimes, lifetime{owner: ref, start: l.Finished[0], end: max(l.Finished[0], l.Finished[1])})
			default:
				return false
			}
		}
	}
	return true
}
