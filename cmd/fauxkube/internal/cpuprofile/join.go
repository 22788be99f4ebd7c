package cpuprofile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"

	"google.golang.org/protobuf/encoding/protowire"
)

// A profile is a protocol buffer of lists, so two profiles are joined by appending one to the other. Only the numbers by which the second
// one refers to its strings, mappings, locations and functions have to change.

// role says what a field is.
type role uint8

const (
	plain role = iota
	id
	stringIndex
	message
)

// field describes a field of a message. fields are those of a nested message.
type field struct {
	role   role
	fields schema
}

type schema map[protowire.Number]field

// stringTable is the field of a profile that has its strings.
const stringTable = 6

// lists are the fields of a profile that are appended. The numbers are those of proto/profile.proto in github.com/google/pprof.
var lists = schema{
	2:           {message, schema{1: {role: id}, 3: {message, label}}},                                // sample
	3:           {message, schema{1: {role: id}, 5: {role: stringIndex}, 6: {role: stringIndex}}},     // mapping
	4:           {message, schema{1: {role: id}, 2: {role: id}, 4: {message, schema{1: {role: id}}}}}, // location, with its lines
	5:           {message, function},
	stringTable: {role: plain},
}

var (
	label    = schema{1: {role: stringIndex}, 2: {role: stringIndex}, 4: {role: stringIndex}}
	function = schema{1: {role: id}, 2: {role: stringIndex}, 3: {role: stringIndex}, 4: {role: stringIndex}}
)

// offsets are added to the numbers of a profile.
type offsets struct{ id, stringIndex uint64 }

// idsPerProfile is more than the IDs of any profile. Go counts them from 1.
const idsPerProfile = 1 << 32

var errMalformed = errors.New("a CPU profile is malformed")

// join writes one profile with the samples of all. The first one supplies the units and the duration. It leaves out the profiles of
// workers that were killed, which are empty or cut off.
func join(w io.Writer, profiles [][]byte) error {
	var joined []byte
	var by offsets
	for i, compressed := range profiles {
		data, err := decompress(compressed)
		if err != nil && i > 0 {
			continue
		}
		if err != nil {
			return err
		}
		next := offsets{by.id + idsPerProfile, by.stringIndex}
		err = eachField(data, func(number protowire.Number, kind protowire.Type, value []byte) (err error) {
			if number == stringTable {
				next.stringIndex++
			}
			if f, isList := lists[number]; isList || i == 0 {
				joined, err = by.appendField(joined, f, number, kind, value)
			}
			return err
		})
		if err != nil {
			return err
		}
		by = next
	}
	out := gzip.NewWriter(w)
	_, err := out.Write(joined)
	return errors.Join(err, out.Close())
}

func decompress(data []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

// eachField calls visit with each field of a message. The value is still encoded.
func eachField(data []byte, visit func(protowire.Number, protowire.Type, []byte) error) error {
	for len(data) > 0 {
		number, kind, length := protowire.ConsumeField(data)
		if length < 0 {
			return errMalformed
		}
		_, _, tagLength := protowire.ConsumeTag(data)
		if err := visit(number, kind, data[tagLength:length]); err != nil {
			return err
		}
		data = data[length:]
	}
	return nil
}

// appendField appends a field with its numbers changed.
func (by offsets) appendField(out []byte, f field, number protowire.Number, kind protowire.Type, value []byte) (_ []byte, err error) {
	out = protowire.AppendTag(out, number, kind)
	if f.role == plain {
		return append(out, value...), nil
	}
	if kind != protowire.BytesType {
		return by.appendNumbers(out, f.role, value)
	}
	content, _ := protowire.ConsumeBytes(value)
	var changed []byte
	if f.role == message {
		err = eachField(content, func(number protowire.Number, kind protowire.Type, value []byte) (err error) {
			changed, err = by.appendField(changed, f.fields[number], number, kind, value)
			return err
		})
	} else {
		changed, err = by.appendNumbers(nil, f.role, content)
	}
	return protowire.AppendBytes(out, changed), err
}

// appendNumbers appends one number, or a packed list of them. 0 means none, and stays.
func (by offsets) appendNumbers(out []byte, r role, data []byte) ([]byte, error) {
	offset := by.id
	if r == stringIndex {
		offset = by.stringIndex
	}
	for len(data) > 0 {
		n, length := protowire.ConsumeVarint(data)
		if length < 0 {
			return nil, errMalformed
		}
		if n != 0 {
			n += offset
		}
		out = protowire.AppendVarint(out, n)
		data = data[length:]
	}
	return out, nil
}
