package client

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Whether a watch has to list again depends on revisions, and so on heartbeats. Whether a fault has hidden something must not.
func TestAFrozenListCountsOnlyIfItHasNews(t *testing.T) {
	added := func(version, name string) api.WatchEvent { return event(watch.Added, podAt(version, name, "")) }
	first := []api.WatchEvent{added("5", "a"), added("6", "b")}
	for _, c := range []struct {
		name   string
		second []api.WatchEvent
		news   bool
	}{
		{"the same", first, false},
		{"changed", []api.WatchEvent{added("5", "a"), added("40", "b")}, true},
		{"replaced", []api.WatchEvent{added("5", "a"), added("40", "c")}, true},
		{"deleted", first[:1], true},
	} {
		t.Run(c.name, func(t *testing.T) {
			server := &fakeServer{}
			server.watch = func(w *fakeWatch) {
				if len(server.watches) > 1 {
					w.send(c.second...)
					w.send(bookmark("50", true))
					return
				}
				w.send(first...)
				w.send(bookmark("10", true))
				server.p.After(10*time.Second, func() { w.stream.Close(apierrors.NewResourceExpired("too old resource version")) })
			}
			var process *host.Process
			fault := &WatchFault{}
			newWorld(t, server, func(w *world, p *host.Process) {
				process = p
				recordPods(w.client(p, Config{}))
				p.After(10500*time.Millisecond, func() { HoldWatches(p, fault) }) // The second list waits for its back-off.
			}).run(t, time.Minute)
			if len(server.watches) != 2 {
				t.Fatalf("%d watches, want 2", len(server.watches))
			}
			if unseen := Unseen(process, time.Minute); (fault.Changes() > 0) != c.news || (len(unseen) > 0) != c.news {
				t.Errorf("%d changes were held back, and %v are unseen; want any: %t", fault.Changes(), unseen, c.news)
			}
		})
	}
}
