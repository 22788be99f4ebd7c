package configs

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// kube-proxy's defaults for the size of the table of connections (pkg/proxy/apis/config/v1alpha1/defaults.go).
const (
	defaultConntrackPerCore = 32768
	defaultConntrackMin     = 131072
)

// idleConnections is about how many entries a node needs without requests, for probes and its own daemons. Assumed.
const idleConnections = 1000

// keptIdle is how long simulated clients keep an unused connection (IdleConnTimeout of Go's http.DefaultTransport).
const keptIdle = 90 * time.Second

// connectionLimit is a setting of connection tracking that is stricter than the default. Simulated nodes have no such limits.
type connectionLimit struct {
	setting format.Setting
	// perCore and least give the size of the table. They are 0 for a timeout.
	perCore, least int64
}

// screenConntrack takes the settings out of a list whose effect depends on the run's requests.
func (r *Reader) screenConntrack(given []format.Setting, ipvs bool) []format.Setting {
	rest := slices.Clone(given)
	perCore, least := last(given, "conntrack.maxPerCore"), last(given, "conntrack.min")
	size := connectionLimit{perCore: countOf(perCore, defaultConntrackPerCore), least: countOf(least, defaultConntrackMin)}
	if size.perCore > 0 && size.least < defaultConntrackMin { // With 0, kube-proxy leaves the kernel's size.
		size.setting = *least
		r.connectionLimits = append(r.connectionLimits, size)
		rest = without(without(rest, "conntrack.maxPerCore"), "conntrack.min")
	}
	timeouts := []string{"conntrack.tcpEstablishedTimeout"}
	if ipvs {
		timeouts = append(timeouts, "ipvs.tcpTimeout")
	}
	for _, name := range timeouts {
		if s := last(given, name); isShortTimeout(s) {
			r.connectionLimits = append(r.connectionLimits, connectionLimit{setting: *s})
			rest = without(rest, name)
		}
	}
	return rest
}

// countOf returns the value of a setting that may be nil.
func countOf(s *format.Setting, otherwise int64) int64 {
	if s == nil {
		return otherwise
	}
	n, err := strconv.ParseInt(s.Value, 10, 32)
	if err != nil {
		return otherwise
	}
	return n
}

// isShortTimeout reports whether a node would forget connections that clients still keep. 0s leaves the kernel's timeout.
func isShortTimeout(s *format.Setting) bool {
	if s == nil {
		return false
	}
	d, err := time.ParseDuration(s.Value)
	return err == nil && d > 0 && d < keptIdle
}

// ConnectionNotes warns of the limits of connection tracking that a run could have reached. entries is how many its requests need at
// most, and cores is the size of its smallest node.
func (r *Reader) ConnectionNotes(entries, cores int64) (notes []reports.Note) {
	for _, l := range r.connectionLimits {
		n := l.note(entries, cores)
		if !slices.ContainsFunc(notes, func(other reports.Note) bool { return other.Subject == n.Subject }) {
			notes = append(notes, n)
		}
	}
	return notes
}

func (l *connectionLimit) note(entries, cores int64) reports.Note {
	size := max(l.perCore*cores, l.least)
	switch {
	case size == 0 && entries > 0:
		return assumption(l.setting, fmt.Sprintf("a real node forgets connections that are idle for %s, so that requests can fail. "+
			"Simulated nodes do not: set at least %v, or test this on a real cluster", l.setting.Value, keptIdle))
	case size > 0 && size < defaultConntrackMin && size < entries+idleConnections:
		return assumption(l.setting, fmt.Sprintf("a real node drops packets when its conntrack table of %d entries is full, as it may be "+
			"in this run. Simulated nodes do not: raise conntrack.min, or test this on a real cluster", size))
	}
	return note(reports.Skipped, CodeIgnored, l.setting, "the run does not reach this limit, which is not simulated")
}
