package etcd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/etcd/wal"
	"github.com/fauxkube/fauxkube/sim/content"
)

// Errors for which a member with an empty disk does not start.
var (
	// ErrBootstrapped: the other members know this member, so it has lost its data. If it started with an empty disk,
	// it could vote twice in the same term.
	ErrBootstrapped = errors.New("member has already been bootstrapped")
	// ErrNoPeers: a member that joins a running cluster could not reach any other member.
	ErrNoPeers = errors.New("cannot fetch cluster info from peer urls")
)

// Timeouts for contacting each of the other members, when a member with an empty disk starts in a new or an existing
// cluster (config.go: BootstrapTimeoutEffective, cluster_util.go: GetClusterFromRemotePeers).
const (
	newClusterTimeout      = time.Second
	existingClusterTimeout = 10 * time.Second
)

// bootstrap starts a member with an empty disk (etcdserver/bootstrap.go). It asks the other members for the list of
// members until one responds.
//
// If a member of a new cluster reaches nobody, it starts, because the others may not be running yet. As in etcd, this
// means that a member that has lost its disk and is partitioned also starts, and may violate raft's guarantees.
func (m *Member) bootstrap() {
	others := slices.DeleteFunc(slices.Clone(m.config.InitialCluster), func(p Peer) bool { return p.Name == m.config.Name })
	slices.SortFunc(others, func(a, b Peer) int { return cmp.Compare(a.PeerAddress, b.PeerAddress) })
	m.askMembers(others, func(known *MemberListResponse) {
		switch {
		case m.config.Join && known == nil:
			m.fail(fmt.Errorf("member %s: %w", m.config.Name, ErrNoPeers))
		case !m.config.Join && known != nil && known.hasStarted(m.id):
			m.fail(fmt.Errorf("member %s: %w", m.config.Name, ErrBootstrapped))
		default:
			m.createLog()
		}
	})
}

func (r *MemberListResponse) hasStarted(id uint64) bool {
	return slices.ContainsFunc(r.Members, func(p Peer) bool { return p.ID == id && p.Started })
}

// membersRequest asks a member for the list of members, at its peer address.
type membersRequest struct{}

// askMembers asks each of the peers until one responds. If none does, it calls done with nil. A peer that is starting
// refuses the request immediately, whereas in etcd the request would wait for the timeout.
func (m *Member) askMembers(peers []Peer, done func(*MemberListResponse)) {
	if len(peers) == 0 {
		done(nil)
		return
	}
	timeout := newClusterTimeout
	if m.config.Join {
		timeout = existingClusterTimeout
	}
	conn := m.dialPeer(peers[0].PeerAddress)
	conn.Call(m.methods.members, &membersRequest{}, messageOverheadBytes, timeout, func(answer any, err error) {
		conn.Close()
		switch {
		case m.ended():
		case err != nil:
			m.askMembers(peers[1:], done)
		default:
			done(answer.(*MemberListResponse))
		}
	})
}

// createLog creates the log of a new member and starts it.
func (m *Member) createLog() {
	metadata := wal.Metadata{MemberID: m.id}
	for _, p := range m.config.InitialCluster {
		p = p.withID()
		metadata.ClusterID = content.Mix(metadata.ClusterID, p.ID)
		if !m.config.Join {
			metadata.Voters = append(metadata.Voters, p.ID)
		}
	}
	l, err := wal.Create(m.process.Machine().Disk(), m.config.diskPrefix()+"wal/", metadata, entrySize)
	if err != nil {
		m.fail(err)
		return
	}
	m.log = l
	l.Sync(func(err error) {
		switch {
		case m.ended():
		case err != nil:
			m.fail(err)
		default:
			m.start(m.bootstrapImage(), nil, nil)
		}
	})
}

// PublishRequest announces that a member has started for the first time. In etcd it also contains the member's name and
// client addresses (etcdserver/server.go: publishV3), which are configured here.
type PublishRequest struct{ ID uint64 }

// publish announces the member to the cluster, unless it has already done so. It retries until it succeeds.
func (m *Member) publish() {
	if m.cluster.members[m.id].Started {
		return
	}
	m.proposeOwn(&PublishRequest{m.id}, func(err error) {
		if err != nil && !m.ended() {
			m.publish()
		}
	})
}

// started records that a member has announced itself.
func (c *cluster) started(id uint64) {
	if p, ok := c.members[id]; ok {
		p.Started = true
		c.members[id] = p
	}
}
