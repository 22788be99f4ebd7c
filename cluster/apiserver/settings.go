package apiserver

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Settings are arguments of kube-apiserver.
type Settings struct {
	// RequestTimeout is how long a request other than a watch may take.
	RequestTimeout time.Duration
	// MaxRequestsInflight and MaxMutatingRequestsInflight together are the seats that priority and fairness divides.
	MaxRequestsInflight, MaxMutatingRequestsInflight int
	// CompactionInterval is how often the store's history is cut; 0 is never.
	CompactionInterval time.Duration
	// EventTTL is how long an Event is kept.
	EventTTL time.Duration
	// DefaultNotReadyTolerationSeconds and DefaultUnreachableTolerationSeconds are how long a pod stays on a node that has
	// failed, unless it says itself what it tolerates.
	DefaultNotReadyTolerationSeconds, DefaultUnreachableTolerationSeconds int64
	// DisableAdmissionPlugins may name ServiceAccount, Priority and TaintNodesByCondition.
	DisableAdmissionPlugins []string
	// PodSecurity configures the admission plugin of that name (--admission-control-config-file); nil lets every namespace run
	// privileged pods unless its labels say otherwise.
	PodSecurity *registry.PodSecurity
}

// DefaultSettings are those of v1.37.
func DefaultSettings() Settings {
	return Settings{
		RequestTimeout: time.Minute, MaxRequestsInflight: 400, MaxMutatingRequestsInflight: 200,
		CompactionInterval: 5 * time.Minute, EventTTL: time.Hour,
		DefaultNotReadyTolerationSeconds: 300, DefaultUnreachableTolerationSeconds: 300,
	}
}

const (
	maxSeats   = 1_000_000
	maxSeconds = int64(settings.MaxDuration / time.Second)
)

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(flags *pflag.FlagSet) {
	settings.Duration(flags, &s.RequestTimeout, "request-timeout", time.Second, "how long a request other than a watch may take")
	settings.Int(flags, &s.MaxRequestsInflight, "max-requests-inflight", 0, maxSeats, "requests at a time, together with the next")
	settings.Int(flags, &s.MaxMutatingRequestsInflight, "max-mutating-requests-inflight", 0, maxSeats, "requests at a time, together with the one before")
	settings.Duration(flags, &s.CompactionInterval, "etcd-compaction-interval", 0, "how often the store's history is cut; 0 is never")
	settings.Duration(flags, &s.EventTTL, "event-ttl", time.Second, "how long an Event is kept")
	settings.Int(flags, &s.DefaultNotReadyTolerationSeconds, "default-not-ready-toleration-seconds", 0, maxSeconds, "how long a pod stays on a node that is not ready")
	settings.Int(flags, &s.DefaultUnreachableTolerationSeconds, "default-unreachable-toleration-seconds", 0, maxSeconds, "how long a pod stays on a node that is unreachable")
	flags.StringSliceVar(&s.DisableAdmissionPlugins, "disable-admission-plugins", s.DisableAdmissionPlugins, "of ServiceAccount, Priority and TaintNodesByCondition")
}

// Validate implements settings.Component.
func (s *Settings) Validate() error {
	if s.MaxRequestsInflight+s.MaxMutatingRequestsInflight == 0 {
		return settings.Errorf("max-requests-inflight", "0 is out of range where max-mutating-requests-inflight is 0 too: no request would be served")
	}
	if _, err := registry.ParseAdmission(s.DisableAdmissionPlugins); err != nil {
		return settings.Errorf("disable-admission-plugins", "%v", err)
	}
	return nil
}

// queueTimeout is how long a request may wait for its seats: a quarter of its deadline
// (server/filters/priority-and-fairness.go).
func (s *Settings) queueTimeout() time.Duration { return s.RequestTimeout / 4 }

// seats returns the number of seats that priority and fairness divides among the levels.
func (s *Settings) seats() int { return s.MaxRequestsInflight + s.MaxMutatingRequestsInflight }
