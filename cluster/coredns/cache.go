package coredns

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/sim"
)

// Defaults of the cache plugin.
const (
	maxSuccessTTL = time.Hour
	maxDenialTTL  = 30 * time.Minute
	minCacheTTL   = 5 * time.Second
	failureTTL    = 5 * time.Second
	defaultStale  = time.Hour
)

// unanswered is the SERVFAIL that the server sends when no plugin has written a response. It does not pass through the cache
// (core/dnsserver/server.go), unlike a SERVFAIL from an upstream server or from the kubernetes plugin.
var unanswered = &dns.Response{Code: dns.ServerFailure}

type cache struct {
	zones           []string
	success, denial cacheClass
	// stale is how long expired entries are still served (serve_stale).
	stale   time.Duration
	entries map[dns.Question]cacheEntry
}

// cacheClass configures the caching of responses with records, or of those without.
type cacheClass struct {
	minTTL, maxTTL time.Duration
	disabled       []string // zones
}

type cacheEntry struct {
	response *dns.Response
	expires  sim.Monotonic
}

func newCache() *cache {
	return &cache{
		success: cacheClass{minTTL: minCacheTTL, maxTTL: maxSuccessTTL}, denial: cacheClass{minTTL: minCacheTTL, maxTTL: maxDenialTTL},
		entries: map[dns.Question]cacheEntry{},
	}
}

// get returns a response with the rest of its TTL, which is 0 if it is stale. It returns nil if there is none.
func (c *cache) get(q dns.Question, now sim.Monotonic) *dns.Response {
	e, ok := c.entries[dns.Question{Name: q.Name, Type: q.Type}]
	if !ok || now.Sub(e.expires) >= c.stale {
		return nil
	}
	return &dns.Response{Code: e.response.Code, Records: e.response.Records, TTL: max(e.expires.Sub(now), 0)}
}

// put stores a response if it may be cached, and returns it with the TTL that it has in the cache.
func (c *cache) put(q dns.Question, r *dns.Response, now sim.Monotonic) *dns.Response {
	class := &c.success
	if r.Code == dns.NameError || len(r.Records) == 0 {
		class = &c.denial
	}
	if r == unanswered || r.Code == dns.Refused || inAny(q.Name, class.disabled) {
		return r
	}
	ttl := min(max(r.TTL, class.minTTL), class.maxTTL)
	if r.Code == dns.ServerFailure {
		ttl = failureTTL
	}
	c.entries[dns.Question{Name: q.Name, Type: q.Type}] = cacheEntry{r, now.Add(ttl)}
	return &dns.Response{Code: r.Code, Records: r.Records, TTL: ttl}
}
