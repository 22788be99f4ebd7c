package etcd

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unsafe"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// seal allows an object to be referenced by the data of a raft entry or snapshot, which is a byte slice. raft only reads the length of the
// data. The slice therefore consists of the first eight bytes of the object, which keeps the object alive. These bytes contain the object's
// own address, so that a copied slice can be detected.
type seal struct {
	address uint64
}

// sealBytes is the length of an entry's data as seen by raft.
const sealBytes = 8

// reference returns the data that refers to the object that begins with the seal. The object must be on the heap.
func (s *seal) reference() []byte {
	s.address = uint64(uintptr(unsafe.Pointer(s)))
	return unsafe.Slice((*byte)(unsafe.Pointer(s)), sealBytes)
}

// isReference reports whether data is a result of reference, and not a copy of one.
func isReference(data []byte) bool {
	return len(data) == sealBytes && binary.NativeEndian.Uint64(data) == uint64(uintptr(unsafe.Pointer(unsafe.SliceData(data))))
}

// dereference returns the object to which data refers.
func dereference(data []byte) unsafe.Pointer {
	if !isReference(data) {
		panic("etcd: the data of a raft entry is not a reference, or was copied")
	}
	return unsafe.Pointer(unsafe.SliceData(data))
}

// originals contains the references that raft has been given since its last round, in order. raft copies the data of a proposal when the
// leader appends it, and that of a snapshot when a follower accepts it. A copy does not keep its object alive, so the originals are kept
// until the copies appear in raft's output, where they replace them.
type originals [][]byte

// keep adds the references of a message that raft may have copied.
func (o *originals) keep(message *raftpb.Message) {
	switch message.GetType() {
	case raftpb.MsgProp:
		for _, e := range message.Entries {
			*o = append(*o, e.Data)
		}
	case raftpb.MsgSnap:
		*o = append(*o, message.Snapshot.Data)
	}
}

// restore replaces the copies in a round's output, which no other member has seen yet, and empties the list.
func (o *originals) restore(rd *raft.Ready) {
	if len(*o) == 0 {
		return
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		rd.Snapshot.Data = o.from(rd.Snapshot.Data)[0]
	}
	restoreEntries(rd.Entries, *o)
	for _, message := range rd.Messages {
		if message.GetType() == raftpb.MsgApp { // A newer leader may have replaced its entries in the log since.
			restoreEntries(message.Entries, *o)
		}
	}
	clear(*o)
	*o = (*o)[:0]
}

func restoreEntries(entries []*raftpb.Entry, o originals) {
	for _, e := range entries {
		if e.GetType() == raftpb.EntryNormal && len(e.Data) > 0 && !isReference(e.Data) {
			o = o.from(e.Data) // The entries are in the order of their proposals.
			e.Data = o[0]
		}
	}
}

// from returns the part of the list that begins with the original of a copy.
func (o originals) from(copied []byte) originals {
	i := slices.IndexFunc(o, func(data []byte) bool { return bytes.Equal(data, copied) })
	if i < 0 {
		panic("etcd: raft has copied a reference that was not kept")
	}
	return o[i:]
}
