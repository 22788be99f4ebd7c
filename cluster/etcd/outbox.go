package etcd

import (
	"reflect"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/host"
)

// outbox provides the memory for raft's messages. raft collects them in two slices that it sets to nil in each round, and a message has 160
// bytes: growing these slices again and again was a fifth of the garbage of a large run. So they get spare capacity after each round. They stay
// empty, so raft behaves the same. raft has no API for this; if a release lacks the fields, it allocates as usual.
type outbox struct {
	// now and afterAppend point to raft's slices, or are nil.
	now, afterAppend *[]raftpb.Message
	// last contains the messages of the last round, which are needed until the next one begins.
	last []raftpb.Message
}

func newOutbox(node *raft.RawNode) outbox {
	inner := reflect.Indirect(reflect.ValueOf(node).Elem().FieldByName("raft"))
	if inner.Kind() != reflect.Struct {
		return outbox{}
	}
	now, afterAppend := inner.FieldByName("msgs"), inner.FieldByName("msgsAfterAppend")
	for _, field := range []reflect.Value{now, afterAppend} {
		if !field.IsValid() || field.Type() != reflect.TypeFor[[]raftpb.Message]() {
			return outbox{}
		}
	}
	return outbox{now: (*[]raftpb.Message)(now.Addr().UnsafePointer()), afterAppend: (*[]raftpb.Message)(afterAppend.Addr().UnsafePointer())}
}

// ready is node.Ready. The messages are valid until the next call.
func (o *outbox) ready(node *raft.RawNode) raft.Ready {
	if o.now == nil {
		return node.Ready()
	}
	copied := *o.afterAppend // Ready copies these to the others.
	rd := node.Ready()
	clear(copied)
	clear(o.last)
	*o.now, *o.afterAppend, o.last = o.last[:0], copied[:0], rd.Messages
	return rd
}

// spareMessages are those that have been received. All members of a simulation use them again.
type spareMessages struct{ all []*peerMessage }

func spareMessagesOf(p *host.Process) *spareMessages {
	return p.Attach("etcd.messages", func() any { return &spareMessages{} }).(*spareMessages)
}

// copy returns a copy of a message for the network.
func (s *spareMessages) copy(message *raftpb.Message) (c *peerMessage) {
	if n := len(s.all); n > 0 {
		c, s.all = s.all[n-1], s.all[:n-1]
	} else {
		c = new(peerMessage)
	}
	*c = peerMessage(*message)
	return c
}

func (s *spareMessages) add(received *peerMessage) {
	*received = peerMessage{}
	s.all = append(s.all, received)
}
