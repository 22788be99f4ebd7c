package podautoscaler

import "time"

// Settings are the arguments of kube-controller-manager for this controller.
type Settings struct {
	ConcurrentSyncs int
	SyncPeriod      time.Duration
	// DownscaleStabilization is how long a high recommendation prevents a scale-down, where the autoscaler doesn't say it.
	DownscaleStabilization time.Duration
	// CPUInitializationPeriod is how long after its start a pod's CPU use counts only if the pod is ready.
	CPUInitializationPeriod time.Duration
	// InitialReadinessDelay is how long after its start a pod that is not ready counts as never having been ready.
	InitialReadinessDelay time.Duration
	// ToleranceMilli is the relative difference from the target that is ignored, in thousandths.
	ToleranceMilli int64
}

// DefaultSettings are those of v1.37 (pkg/controller/podautoscaler/config/v1alpha1).
func DefaultSettings() Settings {
	return Settings{
		ConcurrentSyncs: 5, SyncPeriod: 15 * time.Second, DownscaleStabilization: 5 * time.Minute,
		CPUInitializationPeriod: 5 * time.Minute, InitialReadinessDelay: 30 * time.Second, ToleranceMilli: 100,
	}
}
