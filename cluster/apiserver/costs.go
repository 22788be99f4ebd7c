package apiserver

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ops are the operations whose CPU time the server charges. Their costs are in the simulation's cost table.
type ops struct {
	decode       host.Op // per request, and per byte of its body: HTTP/2, authentication, routing, audit, decoding
	admission    host.Op // per write attempt, and per byte of the object: admission, strategy, validation, encoding for etcd
	encode       host.Op // per response, and per byte
	list         host.Op // per object read by a list
	listItem     host.Op // per object that a list returns: copy, conversion, compression
	listSelector host.Op // per object that a list tests against a selector
	cacheDecode  host.Op // per change from etcd, and per byte: decoding, cache update, dispatch
	watchEncode  host.Op // per byte of an event, once for all watchers
	watchSend    host.Op // per event and watcher: filter, frame, write
	gc           host.Op // per garbage collection
	watchStart   host.Op // per watch
}

func newOps(p *host.Process) ops {
	return ops{
		decode:       p.Op("apiserver.decode"),
		admission:    p.Op("apiserver.admission"),
		encode:       p.Op("apiserver.encode"),
		list:         p.Op("apiserver.list"),
		listItem:     p.Op("apiserver.list.item"),
		listSelector: p.Op("apiserver.list.selector"),
		cacheDecode:  p.Op("apiserver.cache.decode"),
		watchEncode:  p.Op("apiserver.watch.encode"),
		watchSend:    p.Op("apiserver.watch.send"),
		gc:           p.Op("apiserver.gc"),
		watchStart:   p.Op("apiserver.watch.start"),
	}
}

// A request fills the heap as much as requestGarbage bytes of a response do, and a garbage collection follows garbageLimit of them.
// That is some 300 scheduled pods, after which go_gc_duration_seconds_count rose by one.
const (
	requestGarbage = 30_000
	garbageLimit   = 1000 * requestGarbage
)

// allocate counts a response towards the next garbage collection. That of leases is part of the background work.
func (s *Server) allocate(r *api.Resource, bytes int) {
	if r == api.Leases {
		return
	}
	if s.garbage += requestGarbage + bytes; s.garbage >= garbageLimit {
		s.garbage = 0
		s.process.CollectGarbage(s.ops.gc)
	}
}
