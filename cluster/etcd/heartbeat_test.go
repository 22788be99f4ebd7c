package etcd

import (
	"reflect"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Where a follower answers a heartbeat itself, raft would have done nothing but send the same response.
func TestHeartbeatAnswerEqualsRaftsOwn(t *testing.T) {
	for _, c := range []struct {
		name     string
		change   func(m *Member, heartbeat *raftpb.Message)
		answered bool
	}{
		{"nothing new", func(*Member, *raftpb.Message) {}, true},
		{"for a read", func(_ *Member, h *raftpb.Message) { h.Context = []byte("position") }, true},
		{"an older commit index", func(_ *Member, h *raftpb.Message) { *h.Commit-- }, true},
		{"a newer commit index", func(_ *Member, h *raftpb.Message) { *h.Commit++ }, false},
		{"an older term", func(_ *Member, h *raftpb.Message) { *h.Term-- }, false},
		{"a newer term", func(_ *Member, h *raftpb.Message) { *h.Term++ }, false},
		{"another sender", func(_ *Member, h *raftpb.Message) { *h.From++ }, false},
		{"a busy disk", func(m *Member, _ *raftpb.Message) { m.saving = true }, false},
		{"a campaign has begun", func(m *Member, _ *raftpb.Message) { must(m.node.Campaign()) }, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 1, 3)
			defer w.close()
			m := w.members[(w.awaitLeader()+1)%3]
			w.run(time.Second)
			heartbeat := messageAt(raftpb.MsgHeartbeat, m.term, 0)
			heartbeat.From, heartbeat.To, heartbeat.Commit = new(m.leader), new(m.id), new(m.committed)
			c.change(m, heartbeat)
			answer := m.heartbeatAnswer(heartbeat)
			if (answer != nil) != c.answered {
				t.Fatalf("answered with %v", answer)
			}
			if answer == nil {
				return
			}
			must(m.node.Step(heartbeat))
			rd := m.node.Ready()
			if len(rd.Messages) != 1 || !proto.Equal(rd.Messages[0], answer) || !reflect.DeepEqual(rd, raft.Ready{Messages: rd.Messages}) {
				t.Errorf("answered with %v, but raft's output is %s", answer, raft.DescribeReady(rd, nil))
			}
		})
	}
}
