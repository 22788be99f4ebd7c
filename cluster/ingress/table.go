package ingress

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
)

// pathType is how a rule compares paths.
type pathType uint8

const (
	byElements pathType = iota // /a matches /a/b, but not /ab
	byCharacters
	exactly
)

// rule sends the requests for a host and a path to backends.
type rule struct {
	host     string // "" matches all, and "*.example.com" subdomains
	path     string
	pathType pathType
	// route is set for rules of HTTPRoutes. Their wildcards match several labels, and their invalid backends get another code.
	route    bool
	backends []backend
	tries    int
	timeout  time.Duration
}

type backend struct {
	service   string // namespace/name
	weight    int64
	endpoints []endpoint
	invalid   string // the reason, if the reference cannot be resolved
	// external has the name and the port if the Service is of type ExternalName. The endpoints then come from DNS.
	external endpoint
}

func (b *backend) isExternal() bool { return b.external.address != "" }

func (b *backend) hasTargets() bool { return len(b.endpoints) > 0 || b.isExternal() }

type endpoint struct {
	address string
	port    int32
}

// table has rules in the order of precedence.
type table []*rule

// newTable sorts rules: the more specific host first, then exact paths, then longer ones. Equal rules keep their order.
func newTable(rules []*rule) table {
	slices.SortStableFunc(rules, func(a, b *rule) int {
		return cmp.Or(cmp.Compare(b.hostRank(), a.hostRank()), cmp.Compare(b.pathRank(), a.pathRank()))
	})
	return rules
}

func (r *rule) hostRank() int { return len(strings.TrimPrefix(r.host, "*")) }

func (r *rule) pathRank() int {
	if r.pathType == exactly {
		return math.MaxInt
	}
	return len(r.path)
}

// find returns the rule for a request, or nil.
func (t table) find(host, path string) *rule {
	for _, r := range t {
		if matchesHost(r.host, host, r.route) && r.matchesPath(path) {
			return r
		}
	}
	return nil
}

func matchesHost(pattern, host string, severalLabels bool) bool {
	domain, wildcard := strings.CutPrefix(pattern, "*")
	if !wildcard {
		return pattern == "" || pattern == host
	}
	labels, ok := strings.CutSuffix(host, domain)
	return ok && (severalLabels || !strings.Contains(labels, "."))
}

func (r *rule) matchesPath(path string) bool {
	switch r.pathType {
	case exactly:
		return path == r.path
	case byCharacters:
		return strings.HasPrefix(path, r.path)
	}
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(r.path, "/"))
	return ok && (rest == "" || rest[0] == '/')
}
