package apiserver

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/apiserver/fairness"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dispatch"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
	"github.com/fauxkube/fauxkube/sim/rare"
)

// Server is a running kube-apiserver. A restart of its process creates a new Server.
type Server struct {
	process *host.Process
	// resources is the simulation's table of resources.
	resources *api.Table
	config    Config
	settings  *Settings
	// without lists the disabled admission plugins, and tolerations are the default ones for failed nodes.
	without     registry.Admission
	tolerations []corev1.Toleration

	authorizer *authorization.Authorizer
	// hadDefaultRoles is HasDefaultRoles as of what the authorizer remembers.
	hadDefaultRoles bool

	// metricsAPI is the connection to the process that serves aggregated resources; nil if there is none.
	metricsAPI *network.Conn

	etcd        backend
	store       *storage.Store
	fairness    *fairness.Controller
	bugs        bugs
	cachers     api.PerResource[*cacher] // by the ID of the resource as which objects are stored
	converting  []*cacher                // of the versions of resources with conversion webhooks
	definitions *definitions
	allocations allocations
	demand      demand
	policies    policies
	holds       int // calls of HoldCaches that have not been released
	ops         ops
	garbage     int // see allocate
	kinds       kinds
	draws       *sim.Stream
	metrics     serverMetrics
	// These are nil unless they are switched on.
	lostAnswer, lostWrite, shortWatch, lateEvent, expiredWatch, smallBuffer rare.Trigger

	beforeAnswer *failpoints.Point

	unary, watch network.Method
	deadlines    fifo // request timeouts of calls
	queued       fifo // timeouts of calls and watches that wait for seats
	watchCounts  watchCounts
	labels       registry.BoundLabels
	patches      registry.RecentPatches
	freeWrites   []*writeCall
	// mutatingHooks and validatingHooks are the admission webhooks as the last write found them.
	mutatingHooks, validatingHooks dispatch.Hooks
	// uids, identities and suffixes generate random UIDs and name suffixes for the registry.
	uids       func() types.UID
	identities func(*api.Resource, api.Object) types.UID
	suffixes   func() uint64
}

// Purposes of the server's random stream.
const (
	purposeUID sim.Purpose = iota
	purposeSuffix
	purposeWatchTimeout
	purposeBackoff
)

// kinds are the server's event kinds. An event's payload is the object that its handler works on.
type kinds struct {
	decoded, decided, encoded    sim.Kind
	listed                       sim.Kind
	released                     sim.Kind
	requestTimeout, queueTimeout sim.Kind
	cacheDecoded, cacheListed    sim.Kind
	cacheRetry, cacheStart       sim.Kind
	bookmarks, fresh, progress   sim.Kind
	watchStarted, watchEncoded   sim.Kind
	watchSent, watchEnd          sim.Kind
	watchSlow                    sim.Kind
	adjust, compact, compacted   sim.Kind
	recompact                    sim.Kind
	bootstrap, endpoints         sim.Kind
	namespaceWait, repair        sim.Kind
	definition, removal, settled sim.Kind
}

func newKinds(p *host.Process) kinds {
	return kinds{
		decoded:        p.Kind("apiserver.decoded", func(_ uint64, ref any) { ref.(*call).decoded() }),
		decided:        p.Kind("apiserver.decided", func(_ uint64, ref any) { ref.(*operation).decideNow() }),
		encoded:        p.Kind("apiserver.encoded", func(_ uint64, ref any) { ref.(*call).encoded() }),
		listed:         p.Kind("apiserver.listed", func(_ uint64, ref any) { ref.(*listCall).listed() }),
		released:       p.Kind("apiserver.released", func(_ uint64, ref any) { ref.(*call).release() }),
		requestTimeout: p.Kind("apiserver.requestTimeout", func(_ uint64, ref any) { ref.(*Server).expireCalls() }),
		queueTimeout:   p.Kind("apiserver.queueTimeout", func(_ uint64, ref any) { ref.(*Server).expireQueued() }),
		cacheDecoded:   p.Kind("apiserver.cacheDecoded", func(_ uint64, ref any) { ref.(*session).decoded() }),
		cacheListed:    p.Kind("apiserver.cacheListed", func(_ uint64, ref any) { ref.(*session).replace() }),
		cacheRetry:     p.Kind("apiserver.cacheRetry", func(_ uint64, ref any) { ref.(*session).open() }),
		cacheStart:     p.Kind("apiserver.cacheStart", func(_ uint64, ref any) { ref.(*cacher).start() }),
		bookmarks:      p.Kind("apiserver.bookmarks", func(_ uint64, ref any) { ref.(*cacher).sendBookmarks() }),
		fresh:          p.Kind("apiserver.freshTimeout", func(_ uint64, ref any) { ref.(*cacher).expireReaders() }),
		progress:       p.Kind("apiserver.progress", func(_ uint64, ref any) { ref.(*cacher).requestProgress() }),
		watchStarted:   p.Kind("apiserver.watchStarted", func(_ uint64, ref any) { ref.(*watching).begin() }),
		watchEncoded:   p.Kind("apiserver.watchEncoded", func(_ uint64, ref any) { ref.(*watching).encoded() }),
		watchSent:      p.Kind("apiserver.watchSent", func(_ uint64, ref any) { ref.(*watching).send() }),
		watchEnd:       p.Kind("apiserver.watchEnd", func(_ uint64, ref any) { ref.(*watching).close(nil) }),
		watchSlow:      p.Kind("apiserver.watchSlow", func(_ uint64, ref any) { ref.(*watching).checkSlow() }),
		adjust:         p.Kind("apiserver.adjust", func(_ uint64, ref any) { ref.(*Server).adjustSeats() }),
		compact:        p.Kind("apiserver.compact", func(_ uint64, ref any) { ref.(*compactor).compact() }),
		compacted:      p.Kind("apiserver.compacted", func(_ uint64, ref any) { ref.(*compactor).tellCaches() }),
		recompact:      p.Kind("apiserver.compactWatch", func(_ uint64, ref any) { ref.(*compactor).watch() }),
		bootstrap:      p.Kind("apiserver.bootstrap", func(_ uint64, ref any) { ref.(*bootstrap).run() }),
		endpoints:      p.Kind("apiserver.endpoints", func(_ uint64, ref any) { ref.(*endpointReconciler).run() }),
		namespaceWait:  p.Kind("apiserver.namespaceWait", func(_ uint64, ref any) { ref.(*operation).lookUpNamespace() }),
		definition:     p.Kind("apiserver.definition", func(_ uint64, ref any) { ref.(*definitionLook).run() }),
		removal:        p.Kind("apiserver.removal", func(_ uint64, ref any) { ref.(*removal).poll() }),
		settled:        p.Kind("apiserver.settled", func(_ uint64, ref any) { ref.(*call).startWrite() }),
		repair:         p.Kind("apiserver.repair", func(_ uint64, ref any) { ref.(*Server).repairAddresses() }),
	}
}

func start(p *host.Process, c Config, etcd backend) *Server {
	if c.Settings == nil {
		c.Settings = new(DefaultSettings())
	}
	without, err := registry.ParseAdmission(c.Settings.DisableAdmissionPlugins)
	if err != nil {
		panic("apiserver: " + err.Error()) // Settings.Validate refuses it.
	}
	s := &Server{
		process: p, resources: api.TableOf(p), config: c, settings: c.Settings, without: without,
		tolerations: registry.NodeTolerations(c.Settings.DefaultNotReadyTolerationSeconds, c.Settings.DefaultUnreachableTolerationSeconds), ops: newOps(p), kinds: newKinds(p), draws: p.Stream("apiserver/" + p.Name()),
		watchCounts: newWatchCounts(), etcd: etcd, bugs: plantedIn(p), lostAnswer: lostAnswer.At(p, ""), shortWatch: shortWatch.At(p, ""),
		lateEvent: lateEvent.At(p, ""), expiredWatch: expiredWatch.At(p, ""), smallBuffer: smallBuffer.At(p, ""), lostWrite: lostWrite.At(p, ""),
		beforeAnswer: beforeAnswer.In(p),
	}
	s.uids, s.identities, s.suffixes = s.newUID, s.identify, s.random
	if c.Metrics == nil {
		s.config.Metrics = metrics.NewRegistry()
	}
	s.metrics = newServerMetrics(s.config.Metrics, s.config.OnResponse)
	limits := fairness.Defaults()
	limits.Seats = c.Settings.seats()
	if c.Fairness != nil {
		limits = *c.Fairness
	}
	s.fairness = fairness.New(limits, s.now())
	s.deadlines = fifo{server: s, kind: s.kinds.requestTimeout, after: c.Settings.RequestTimeout}
	s.queued = fifo{server: s, kind: s.kinds.queueTimeout, after: c.Settings.queueTimeout()}
	s.store = storage.New(s.etcd, s.now, c.Detector)
	s.definitions = newDefinitions(s)
	s.authorizer = authorization.New(caches{s}, s.resources.Minor(), c.Gates)
	s.authorizer.OnRefusal = c.OnRefusal
	s.startCaches()
	s.unary, s.watch = c.Network.Method(api.MethodUnary), c.Network.Method(api.MethodWatch)
	if c.MetricsAPI != "" {
		s.metricsAPI = c.Network.Dial(p, c.MetricsAPI)
	}
	c.Network.Listen(p, c.Address, s)
	p.At(p.FirstWait("fairness", fairness.AdjustmentPeriod), 0, s.kinds.adjust, 0, s)
	startCompactor(s)
	s.followUse()
	if !c.Bare {
		startBootstrap(s)
		p.At(p.FirstWait("repair", repairPeriod), 0, s.kinds.repair, 0, s)
	}
	return s
}

func (s *Server) startCaches() {
	s.cachers = make([]*cacher, len(registry.Table()))
	for _, e := range registry.Table() {
		if e.Storage == e.Resource && e.Resource.Served(s.config.Gates) && (!e.Resource.OnDemand || s.resources.InUse(e.Resource)) {
			s.cachers[e.Resource.ID] = newCacher(s, e)
		}
	}
	for _, c := range s.cachers {
		if c != nil {
			c.start()
		}
	}
}

// now returns the server's monotonic time in nanoseconds.
func (s *Server) now() int64 { return int64(s.process.Monotonic()) }

// cacherOf returns the cache of the resource as which e is stored. As upstream, that of a custom resource is created when it is
// needed first. So is that of a resource with OnDemand.
func (s *Server) cacherOf(e *registry.Entry) *cacher {
	if e.Converter != nil {
		return s.convertingCacher(e)
	}
	return s.storedCacher(e)
}

// storedCacher is cacherOf for objects that no webhook has converted.
func (s *Server) storedCacher(e *registry.Entry) *cacher {
	c := s.existingCache(e)
	if c == nil && (e.Resource.Custom || e.Resource.OnDemand) {
		c = newCacher(s, registry.For(e.Storage))
		c.late = true
		*s.cachers.At(e.Storage) = c
		c.start()
	}
	return c
}

// existingCache returns nil for a custom or on-demand resource that has not been requested yet.
func (s *Server) existingCache(e *registry.Entry) *cacher { return *s.cachers.At(e.Storage) }

// serves reports whether the server serves a resource.
func (s *Server) serves(r *api.Resource) bool {
	switch {
	case r.Aggregated:
		return s.metricsAPI != nil
	case r.IsReview:
		return true
	}
	if r.Custom {
		return s.resources.Has(r) && s.definitionOf(r) != nil
	}
	return r.Served(s.config.Gates)
}

// Ready reports whether every cache is filled, as /readyz does.
func (s *Server) Ready() bool {
	for _, c := range s.cachers {
		if c != nil && !c.ready && !c.entry.Resource.Custom && (!c.late || c.generation > 0) {
			return false
		}
	}
	return true
}

// Process returns the process in which the server runs.
func (s *Server) Process() *host.Process { return s.process }

// Levels returns the state of the priority levels.
func (s *Server) Levels() []fairness.LevelState { return s.fairness.Levels() }

// ServeCall handles a unary request.
func (s *Server) ServeCall(rpc *network.ServerCall) {
	if rpc.Method() != s.unary {
		panic(fmt.Sprintf("apiserver: call of method %d", rpc.Method()))
	}
	newCall(s, rpc, rpc.Payload().(*api.Request)).arrive()
}

// ServeStream handles a watch.
func (s *Server) ServeStream(st *network.ServerStream) {
	if st.Method() != s.watch {
		panic(fmt.Sprintf("apiserver: stream of method %d", st.Method()))
	}
	w := &watching{server: s, stream: st, request: st.Payload().(*api.Request)}
	w.arrive()
}

func (s *Server) adjustSeats() {
	s.fairness.Adjust(s.now())
	s.process.For(serverLoop).At(fairness.AdjustmentPeriod, 0, s.kinds.adjust, 0, s)
}
