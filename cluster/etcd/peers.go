package etcd

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/network"
)

var sentSnapshot = marks.New("etcd: a member is so far behind that it gets a snapshot")

// peer is another member and the connections to it: one for raft messages, which must stay in order, and one for
// snapshots and forwarded requests, which may take long.
type peer struct {
	Peer
	conn, bulk *network.Conn
	// remote means that the peer is not in this member's list of members, which may be outdated. It still gets
	// responses.
	remote bool
	quiet  quiet
	// known is when this member learned of the peer. hasFailed means that conn has broken or could not connect since then.
	known     sim.Monotonic
	hasFailed bool
}

// isHealthy reports whether etcd would have been connected to the peer for longer than healthInterval.
//
// etcd connects to all peers at its start, but a follower here connects to another one only when it campaigns. A connection that has
// never failed therefore counts from the start. This overlooks an outage of the peer that ended just before the campaign.
func (p *peer) isHealthy(now sim.Monotonic) bool {
	if p.hasFailed {
		return p.conn.ConnectedFor() > healthInterval
	}
	return p.conn.Connected() && now.Sub(p.known) > healthInterval
}

// snapshotTimeout is the timeout for sending a snapshot. etcd has none, so this is large.
const snapshotTimeout = 10 * time.Minute

// connectPeers updates the connections to match the list of members.
func (m *Member) connectPeers() {
	for _, id := range slices.Sorted(maps.Keys(m.peers)) {
		p := m.peers[id]
		_, member := m.cluster.members[id]
		if p.remote = p.remote && !member; !member && (!p.remote || m.cluster.removed[id]) {
			p.conn.Close()
			p.bulk.Close()
			delete(m.peers, id)
		}
	}
	for _, p := range m.cluster.sorted() {
		if p.ID != m.id && m.peers[p.ID] == nil {
			m.connectPeer(p)
		}
	}
}

// connectRemote connects to an unknown sender. Members send their address with each connection (rafthttp: X-PeerURLs),
// so that a member that lags behind can respond to a leader that joined later.
func (m *Member) connectRemote(sender Peer) {
	if sender.ID != m.id {
		m.connectPeer(sender)
		m.peers[sender.ID].remote = true
	}
}

// dialPeer returns a connection to another member's peer address.
func (m *Member) dialPeer(to network.Address) *network.Conn {
	options := network.EtcdPeer()
	options.Header = Peer{ID: m.id, Name: m.config.Name, PeerAddress: m.config.PeerAddress, ClientAddress: m.config.ClientAddress}
	return m.config.Network.DialWith(m.process, to, options)
}

func (m *Member) connectPeer(p Peer) {
	connected := &peer{Peer: p, conn: m.dialPeer(p.PeerAddress), bulk: m.dialPeer(p.PeerAddress), known: m.process.Monotonic()}
	connected.conn.OnBreak(func(error) {
		connected.quiet = quiet{}
		connected.hasFailed = true
		if m.Serving() {
			m.node.ReportUnreachable(p.ID)
		}
	})
	m.peers[p.ID] = connected
}

// hears reports whether another member is connected. It is always true for the member itself.
func (m *Member) hears(id uint64) bool {
	p := m.peers[id]
	return id == m.id || p != nil && p.conn.Connected()
}

// connectedFor returns how long another member has been connected, or 0.
func (m *Member) connectedFor(id uint64) time.Duration {
	if p := m.peers[id]; p != nil {
		return p.conn.ConnectedFor()
	}
	return 0
}

// send sends raft's messages. Of several acknowledgements, it sends only the last one.
func (m *Member) send(messages []*raftpb.Message) {
	m.clock.dropReplayed(messages)
	acknowledged := false
	for i := len(messages) - 1; i >= 0; i-- {
		if messages[i].GetType() == raftpb.MsgAppResp {
			if acknowledged || m.isKnown(messages[i]) {
				messages[i].To = nil
				continue
			}
			acknowledged = true
		}
	}
	for _, message := range messages {
		p := m.peers[message.GetTo()]
		switch {
		case p == nil:
		case message.GetType() == raftpb.MsgSnap:
			m.sendSnapshot(p, message)
		case message.GetType() == raftpb.MsgApp && len(message.Entries) > 1:
			m.sendAppend(p, message)
		default:
			m.sendTo(p, message, messageSize(message))
		}
	}
}

// messageSize returns the modelled size of a message. Only proposals and append messages contain log entries.
func messageSize(message *raftpb.Message) int {
	switch message.GetType() {
	case raftpb.MsgProp, raftpb.MsgApp:
		return messageOverheadBytes + entriesSize(message.Entries)
	default:
		return messageOverheadBytes
	}
}

func (m *Member) sendTo(p *peer, message *raftpb.Message, size int) {
	m.logMessage(p, message)
	method := m.methods.raft
	if p.quiet.tells(message) {
		method = m.methods.commit
	}
	if !p.conn.Send(method, (*peerMessage)(message), size) {
		p.quiet = quiet{}
		m.node.ReportUnreachable(p.ID)
	}
}

// sendAppend splits an append message into messages within the size limit, with at least one entry each. For the
// follower, they are equivalent to messages that raft has limited itself.
func (m *Member) sendAppend(p *peer, message *raftpb.Message) {
	for {
		n, size := 0, messageOverheadBytes
		for n < len(message.Entries) {
			next := entrySize(message.Entries[n]) + entryOverheadBytes
			if n > 0 && size+next > maxMessageBytes {
				break
			}
			size += next
			n++
		}
		if n == len(message.Entries) {
			m.sendTo(p, message, size)
			return
		}
		part, rest := shallowCopy(message), shallowCopy(message)
		part.Entries, rest.Entries = message.Entries[:n:n], message.Entries[n:]
		rest.Index, rest.LogTerm = part.Entries[n-1].Index, part.Entries[n-1].Term
		m.sendTo(p, part, size)
		message = rest
	}
}

// sendSnapshot sends a snapshot to a follower that needs entries that the log no longer contains.
func (m *Member) sendSnapshot(p *peer, message *raftpb.Message) {
	sentSnapshot.Reach(m.process)
	size := imageOf(message.Snapshot).sizeBytes()
	p.bulk.Call(m.methods.snapshot, (*peerMessage)(message), size, snapshotTimeout, func(_ any, err error) {
		if m.stopped {
			return
		}
		status := raft.SnapshotFinish
		if err != nil {
			status = raft.SnapshotFailure
		}
		m.node.ReportSnapshot(p.ID, status)
		m.run()
	})
}

// peerService handles the requests of other members.
type peerService struct{ member *Member }

// ServeMessage handles a raft message.
func (s peerService) ServeMessage(message network.Message) {
	if m := s.member; m.Serving() {
		received := message.Payload.(*peerMessage)
		m.receive(message.Header.(Peer), (*raftpb.Message)(received), message.Method == m.methods.commit)
	}
}

// ServeCall handles a snapshot or a request that another member forwards to the leader.
func (s peerService) ServeCall(c *network.ServerCall) {
	m := s.member
	switch {
	case !m.Serving():
		c.Fail(ErrStopped)
	case c.Method() == m.methods.members:
		c.Reply(&MemberListResponse{Header: m.header(), Members: m.cluster.sorted()}, 256)
	case c.Method() == m.methods.snapshot:
		m.receive(c.Header().(Peer), (*raftpb.Message)(c.Payload().(*peerMessage)), false)
		c.Reply(nil, messageOverheadBytes)
	default:
		m.serveForwarded(c)
	}
}

// ServeStream rejects streams, which peers do not use.
func (s peerService) ServeStream(st *network.ServerStream) { st.Close(ErrStopped) }

// receive handles a raft message. Proposals forwarded by a follower join the leader's own ones. commit means that the
// sender does not need an acknowledgement.
func (m *Member) receive(sender Peer, message *raftpb.Message, commit bool) {
	if m.stopped || m.cluster.removed[message.GetFrom()] {
		return
	}
	if m.peers[message.GetFrom()] == nil {
		m.connectRemote(sender)
	}
	if message.GetType() == raftpb.MsgProp && m.IsLeader() {
		m.waiting = append(m.waiting, message.Entries...)
		m.wakeOrRun()
		return
	}
	if message.GetType() == raftpb.MsgHeartbeat && message.GetCommit() > m.log.LastIndex() {
		// A leader only informs a follower about commits of entries that the follower has acknowledged.
		m.fail(ErrLostEntries)
		return
	}
	if p := m.peers[message.GetFrom()]; p != nil {
		p.quiet.hears(message, commit)
	}
	if m.bugs.readIndexReused {
		message = m.confuseReads(message)
	}
	if answer := m.heartbeatAnswer(message); answer != nil {
		m.send([]*raftpb.Message{answer})
	} else if err := m.step(m.clock.admitVote(m, message)); err != nil {
		m.fail(err)
		return
	}
	m.clock.heard(m, message)
	m.run()
}

// step passes a message to raft. raft panics if the message contradicts the committed part of its log. This means that
// a disk has lost durable data.
func (m *Member) step(message *raftpb.Message) (err error) {
	defer func() {
		r := recover()
		if why, ok := r.(raftPanic); ok {
			err = fmt.Errorf("%w: %s", ErrLostEntries, string(why))
		} else if r != nil {
			panic(r)
		}
	}()
	err = m.node.Step(message)
	m.originals.keep(message)
	if err != nil && err != raft.ErrProposalDropped && err != raft.ErrStepPeerNotFound {
		panic("etcd: stepping " + message.GetType().String() + ": " + err.Error())
	}
	return nil
}
