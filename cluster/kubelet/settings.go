package kubelet

import (
	"strconv"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Settings are fields of KubeletConfiguration, kubelet.config.k8s.io/v1beta1.
type Settings struct {
	NodeStatusUpdateFrequency, NodeStatusReportFrequency time.Duration
	// NodeLease is how long the node's lease lasts. It is renewed four times as often.
	NodeLease time.Duration
	// SyncFrequency is how often a pod is looked at that nothing happens to.
	SyncFrequency time.Duration
	MaxPods       int

	// Requests a second, and at once: for work, for Events, and to registries, where 0 a second means no limit.
	KubeAPIQPS, KubeAPIBurst, EventRecordQPS, EventBurst, RegistryPullQPS, RegistryBurst int

	// SerializeImagePulls makes images come one after the other; nil does unless MaxParallelImagePulls is above 1.
	SerializeImagePulls *bool
	// MaxParallelImagePulls bounds the pulls at a time where they are not serialized; 0 means no limit.
	MaxParallelImagePulls int

	// MaxContainerRestartPeriod is the longest back-off of a container that ends again and again.
	MaxContainerRestartPeriod time.Duration

	// KubeReserved and SystemReserved are kept back from pods.
	KubeReserved, SystemReserved Reserved

	Eviction EvictionSettings
	ImageGC  ImageGCSettings
	Shutdown ShutdownSettings
}

// Reserved is what a node keeps for itself.
type Reserved struct{ CPU, Memory, EphemeralStorage resource.Quantity }

// DefaultSettings are those of v1.37 (pkg/kubelet/apis/config/v1beta1/defaults.go).
func DefaultSettings() Settings {
	return Settings{
		NodeStatusUpdateFrequency: 10 * time.Second, NodeStatusReportFrequency: 5 * time.Minute, NodeLease: 40 * time.Second,
		SyncFrequency: time.Minute, MaxPods: 110,
		KubeAPIQPS: 50, KubeAPIBurst: 100, EventRecordQPS: 50, EventBurst: 100, RegistryPullQPS: 5, RegistryBurst: 10,
		MaxContainerRestartPeriod: 5 * time.Minute, Eviction: defaultEvictionSettings(),
		ImageGC: ImageGCSettings{HighThresholdPercent: 85, LowThresholdPercent: 80, MinimumAge: 2 * time.Minute},
	}
}

// maxRate bounds rates and bursts.
const maxRate = 1_000_000

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(flags *pflag.FlagSet) {
	settings.Duration(flags, &s.NodeStatusUpdateFrequency, "nodeStatusUpdateFrequency", 100*time.Millisecond, "how often the node's status is computed")
	settings.Duration(flags, &s.NodeStatusReportFrequency, "nodeStatusReportFrequency", 100*time.Millisecond, "how often it is sent where nothing has changed")
	settings.Units(flags, &s.NodeLease, "nodeLeaseDurationSeconds", time.Second, 1, 1_000_000, "duration of the node's lease, which is renewed four times as often")
	settings.Duration(flags, &s.SyncFrequency, "syncFrequency", 100*time.Millisecond, "how often a pod is looked at that nothing happens to")
	settings.Int(flags, &s.MaxPods, "maxPods", 0, maxRate, "pods that run on a node; goes before the pool's capacity where it is not at its default")
	for _, rate := range []struct {
		field      *int
		name, what string
		least      int64
	}{
		{&s.KubeAPIQPS, "kubeAPIQPS", "requests a second", 1}, {&s.KubeAPIBurst, "kubeAPIBurst", "requests at once", 1},
		{&s.EventRecordQPS, "eventRecordQPS", "Events a second", 1}, {&s.EventBurst, "eventBurst", "Events at once", 1},
		{&s.RegistryPullQPS, "registryPullQPS", "images pulled a second; 0 means no limit", 0}, {&s.RegistryBurst, "registryBurst", "images pulled at once", 1},
	} {
		settings.Int(flags, rate.field, rate.name, rate.least, maxRate, rate.what)
	}
	settings.Value(flags, "serializeImagePulls", "bool", "pull one image after the other",
		func() string { return strconv.FormatBool(s.imagePulls() == 1) },
		func(text string) error {
			serialize, err := settings.ParseBool(text)
			s.SerializeImagePulls = &serialize
			return err
		})
	settings.Int(flags, &s.MaxParallelImagePulls, "maxParallelImagePulls", 1, maxRate, "images pulled at a time where pulls are not serialized; 0 means no limit")
	settings.Duration(flags, &s.MaxContainerRestartPeriod, "crashLoopBackOff.maxContainerRestartPeriod", time.Second, "longest back-off of a container that ends again and again")
	s.KubeReserved.addFlags(flags, "kubeReserved")
	s.SystemReserved.addFlags(flags, "systemReserved")
	s.Eviction.addFlags(flags)
	s.ImageGC.addFlags(flags)
	s.Shutdown.addFlags(flags)
}

func (r *Reserved) addFlags(flags *pflag.FlagSet, name string) {
	settings.Quantity(flags, &r.CPU, name+".cpu", "processors kept back from pods")
	settings.Quantity(flags, &r.Memory, name+".memory", "memory kept back from pods")
	settings.Quantity(flags, &r.EphemeralStorage, name+".ephemeral-storage", "disk kept back from pods")
}

// Validate implements settings.Component.
func (s *Settings) Validate() error {
	if s.SerializeImagePulls != nil && *s.SerializeImagePulls && s.MaxParallelImagePulls > 1 {
		return settings.Errorf("maxParallelImagePulls", "cannot be larger than 1 unless serializeImagePulls is false")
	}
	if s.MaxContainerRestartPeriod > 5*time.Minute {
		return settings.Errorf("crashLoopBackOff.maxContainerRestartPeriod", "%v is out of range: want 1s to 5m0s", s.MaxContainerRestartPeriod)
	}
	if err := s.Eviction.validate(); err != nil {
		return err
	}
	if err := s.ImageGC.validate(); err != nil {
		return err
	}
	return s.Shutdown.validate()
}

// imagePulls is how many images are pulled at a time; 0 means no limit.
func (s *Settings) imagePulls() int {
	if s.SerializeImagePulls != nil && *s.SerializeImagePulls || s.SerializeImagePulls == nil && s.MaxParallelImagePulls < 2 {
		return 1
	}
	return s.MaxParallelImagePulls
}

// LeaseRenewal is how often the node's lease is renewed (nodeLeaseRenewIntervalFraction).
func (s *Settings) LeaseRenewal() time.Duration { return s.NodeLease / 4 }

// reserved is what is kept of a resource.
func (s *Settings) reserved(name corev1.ResourceName) resource.Quantity {
	var sum resource.Quantity
	for _, r := range []*Reserved{&s.KubeReserved, &s.SystemReserved} {
		switch name {
		case corev1.ResourceCPU:
			sum.Add(r.CPU)
		case corev1.ResourceMemory:
			sum.Add(r.Memory)
		case corev1.ResourceEphemeralStorage:
			sum.Add(r.EphemeralStorage)
		}
	}
	return sum
}
