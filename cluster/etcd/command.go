package etcd

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Command is the content of a raft entry: a request that changes the data. All members share it by reference. It must
// not change after it was proposed, except for the last fields, which belong to the proposer.
type Command struct {
	seal
	// id is unique among the commands of all members.
	id      uint64
	request any // *PutRequest, *DeleteRangeRequest, *TxnRequest, *CompactionRequest, *LeaseGrantRequest, ...
	// sizeBytes is the modelled size of the encoded command.
	sizeBytes int

	// The member that proposed the command, and the recipient of the result: a client's call, or a function of the
	// member. Both are nil if nobody waits for it.
	proposer   *Member
	call       *network.ServerCall
	done       func(error)
	arrived    sim.Monotonic
	prev, next *Command
	listed     bool
}

// entry returns the raft entry that proposes the command.
func (c *Command) entry() *raftpb.Entry {
	return &raftpb.Entry{Data: c.reference()}
}

// commandOf returns the command of a normal entry. It is nil for the empty entry at the start of a leader's term.
func commandOf(e *raftpb.Entry) *Command {
	if len(e.Data) == 0 {
		return nil
	}
	return (*Command)(dereference(e.Data))
}

// entrySize returns the modelled size of an entry's data.
func entrySize(e *raftpb.Entry) int {
	if e.GetType() != raftpb.EntryNormal || len(e.Data) == 0 {
		return len(e.Data)
	}
	return commandOf(e).sizeBytes
}

// entriesSize returns the modelled size of a message's entries.
func entriesSize(entries []*raftpb.Entry) (n int) {
	for _, e := range entries {
		n += entrySize(e) + entryOverheadBytes
	}
	return n
}

// Modelled sizes of an entry's term, index and type, and of the other fields of a raft message.
const (
	entryOverheadBytes   = 16
	messageOverheadBytes = 40
)

// commands is a list of commands waiting for a response, in order of arrival.
type commands struct {
	first, last *Command
	count       int
}

func (l *commands) add(c *Command) {
	c.prev, c.listed = l.last, true
	if l.last != nil {
		l.last.next = c
	} else {
		l.first = c
	}
	l.last = c
	l.count++
}

func (l *commands) remove(c *Command) {
	if !c.listed {
		return
	}
	if c.prev != nil {
		c.prev.next = c.next
	} else {
		l.first = c.next
	}
	if c.next != nil {
		c.next.prev = c.prev
	} else {
		l.last = c.prev
	}
	c.prev, c.next, c.listed = nil, nil, false
	l.count--
}
