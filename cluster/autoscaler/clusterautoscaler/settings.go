package clusterautoscaler

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Settings are the arguments of cluster-autoscaler. AddFlags describes them.
type Settings struct {
	ScanInterval, NewPodScaleUpDelay, MaxNodeProvisionTime, InitialBackoff time.Duration

	Expanders                []string
	BalanceSimilarNodeGroups bool
	MaxNodesTotal            int
	ExpendablePriorityCutoff int32

	DelayAfterAdd, DelayAfterDelete, UnneededTime, UnreadyTime, MaxGracefulTermination time.Duration

	UtilizationThresholdMilli                    int64
	MaxScaleDownParallelism, MaxDrainParallelism int

	ScaleDownEnabled, IgnoreDaemonSetsUtilization, SkipNodesWithLocalStorage, SkipNodesWithSystemPods bool
}

// Upstream's defaults of arguments that can't be changed here.
const (
	maxBackoff            = 30 * time.Minute // max-node-group-backoff-duration
	backoffReset          = 3 * time.Hour    // node-group-backoff-reset-timeout
	delayAfterFailure     = 3 * time.Minute  // scale-down-delay-after-failure
	recheckUnremovable    = 5 * time.Minute  // unremovable-node-recheck-timeout
	maxPodEvictionTime    = 2 * time.Minute  // max-pod-eviction-time
	deleteDelayAfterTaint = 5 * time.Second  // node-delete-delay-after-taint
	systemPodTimeout      = time.Hour        // blocking-system-pod-distruption-timeout
	maxSoftTaints         = 10               // max-bulk-soft-taint-count
	okUnreadyCount        = 3                // ok-total-unready-count
	maxUnreadyPercent     = 45               // max-total-unready-percentage
	gpuThresholdMilli     = 500              // scale-down-gpu-utilization-threshold
)

// DefaultSettings are upstream's (cluster-autoscaler/config/flags).
func DefaultSettings() Settings {
	return Settings{
		ScanInterval: 10 * time.Second, MaxNodeProvisionTime: 15 * time.Minute, InitialBackoff: 5 * time.Minute,
		Expanders: []string{"least-waste"}, ExpendablePriorityCutoff: -10,
		DelayAfterAdd: 10 * time.Minute, UnneededTime: 10 * time.Minute, UnreadyTime: 20 * time.Minute, MaxGracefulTermination: 10 * time.Minute,
		UtilizationThresholdMilli: 500, MaxScaleDownParallelism: 10, MaxDrainParallelism: 1,
		ScaleDownEnabled: true, SkipNodesWithLocalStorage: true, SkipNodesWithSystemPods: true,
	}
}

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(f *pflag.FlagSet) {
	boolean := func(field *bool, name, usage string) {
		settings.Value(f, name, "bool", usage, func() string { return strconv.FormatBool(*field) }, func(text string) (err error) {
			*field, err = settings.ParseBool(text)
			return err
		})
	}
	settings.Duration(f, &s.ScanInterval, "scan-interval", time.Second, "time between two scans of the cluster")
	settings.Duration(f, &s.NewPodScaleUpDelay, "new-pod-scale-up-delay", 0, "younger pods cause no scale-up")
	settings.Duration(f, &s.MaxNodeProvisionTime, "max-node-provision-time", time.Second, "a new node that takes longer is given up")
	settings.Duration(f, &s.InitialBackoff, "initial-node-group-backoff-duration", time.Second, "a group is avoided this long after its first failure")
	settings.Value(f, "expander", "string", "chooses the group to grow: least-waste, least-nodes, most-pods or random", func() string { return strings.Join(s.Expanders, ",") }, s.setExpanders)
	boolean(&s.BalanceSimilarNodeGroups, "balance-similar-node-groups", "spread new nodes over the zones of their pool")
	settings.Int(f, &s.MaxNodesTotal, "max-nodes-total", 0, math.MaxInt32, "largest number of nodes in the cluster; 0 for no limit")
	settings.Int(f, &s.ExpendablePriorityCutoff, "expendable-pods-priority-cutoff", math.MinInt32, math.MaxInt32, "pods of lower priority neither get nor keep a node")
	boolean(&s.ScaleDownEnabled, "scale-down-enabled", "remove unneeded nodes")
	settings.Duration(f, &s.DelayAfterAdd, "scale-down-delay-after-add", 0, "no scale-down for this long after a scale-up")
	settings.Duration(f, &s.DelayAfterDelete, "scale-down-delay-after-delete", 0, "no scale-down for this long after another")
	settings.Duration(f, &s.UnneededTime, "scale-down-unneeded-time", 0, "a node is removed after being unneeded this long")
	settings.Duration(f, &s.UnreadyTime, "scale-down-unready-time", 0, "the same for a node that is not ready")
	settings.Thousandths(f, &s.UtilizationThresholdMilli, "scale-down-utilization-threshold", 0, 1, "a node stays if more than this share of its CPU or memory is requested")
	boolean(&s.IgnoreDaemonSetsUtilization, "ignore-daemonsets-utilization", "leave DaemonSets out of a node's utilization")
	settings.Int(f, &s.MaxScaleDownParallelism, "max-scale-down-parallelism", 1, math.MaxInt32, "nodes that are removed at once")
	settings.Int(f, &s.MaxDrainParallelism, "max-drain-parallelism", 1, math.MaxInt32, "nodes that are drained at once")
	settings.Units(f, &s.MaxGracefulTermination, "max-graceful-termination-sec", time.Second, 1, 1_000_000, "longest grace period of an evicted pod")
	boolean(&s.SkipNodesWithLocalStorage, "skip-nodes-with-local-storage", "pods with emptyDir or hostPath volumes keep their node")
	boolean(&s.SkipNodesWithSystemPods, "skip-nodes-with-system-pods", "pods of kube-system without a PodDisruptionBudget keep their node")
}

func (s *Settings) setExpanders(text string) error {
	s.Expanders = strings.Split(text, ",")
	for _, name := range s.Expanders {
		if expanders[name] == nil {
			return fmt.Errorf("%q is not a simulated expander: want %s", name, strings.Join(slices.Sorted(maps.Keys(expanders)), ", "))
		}
	}
	return nil
}

// Validate implements settings.Component.
func (s *Settings) Validate() error { return nil }
