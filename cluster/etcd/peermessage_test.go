package etcd

import (
	"reflect"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A message that differs in one field has another hash, also in fields that a later version of raft adds.
func TestPeerMessageHashCoversEveryField(t *testing.T) {
	plain := func() *raftpb.Message {
		m := messageAt(raftpb.MsgApp, 4, 6)
		m.Entries = entriesFrom(7, 4)
		return m
	}
	seen := map[uint64]string{(*peerMessage)(plain()).Hash(): "unchanged"}
	check := func(name string, m *raftpb.Message) {
		h := (*peerMessage)(m).Hash()
		if other, ok := seen[h]; ok {
			t.Errorf("%s: the same hash as %s", name, other)
		}
		seen[h] = name
	}
	for _, name := range fieldsOf[raftpb.Message]() {
		m := plain()
		change(reflect.ValueOf(m).Elem().FieldByName(name))
		check(name, m)
	}
	for _, name := range []string{"Index", "Term", "Type"} {
		m := plain()
		change(reflect.ValueOf(m.Entries[0]).Elem().FieldByName(name))
		check("Entries[0]."+name, m)
	}
	for _, name := range []string{"Index", "Term"} {
		s := raftpb.EnsureSnapshot(nil)
		change(reflect.ValueOf(s.Metadata).Elem().FieldByName(name))
		check("Snapshot."+name, &raftpb.Message{Snapshot: s})
	}
	for _, name := range fieldsOf[raftpb.ConfState]() {
		s := raftpb.EnsureSnapshot(nil)
		change(reflect.ValueOf(s.Metadata.ConfState).Elem().FieldByName(name))
		check("Snapshot."+name, &raftpb.Message{Snapshot: s})
	}
}

func TestShallowCopyHasEveryField(t *testing.T) {
	for _, name := range fieldsOf[raftpb.Message]() {
		m := &raftpb.Message{}
		change(reflect.ValueOf(m).Elem().FieldByName(name))
		if !proto.Equal(shallowCopy(m), m) {
			t.Errorf("%s is not copied", name)
		}
	}
}

// fieldsOf returns the names of a message's fields, without protobuf's own.
func fieldsOf[T any]() (names []string) {
	for field := range reflect.TypeFor[T]().Fields() {
		if field.IsExported() {
			names = append(names, field.Name)
		}
	}
	return names
}

// change sets a field to something that it was not.
func change(v reflect.Value) {
	switch v.Kind() {
	case reflect.Slice:
		added := reflect.New(v.Type().Elem()).Elem()
		change(added)
		v.Set(reflect.Append(v, added))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		change(v.Elem())
	case reflect.Struct: // An empty message differs from none.
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.Int32:
		v.SetInt(v.Int() + 1)
	default:
		v.SetUint(v.Uint() + 1000)
	}
}
