package clusterloader

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
)

// Checks that are not named after a method.
const (
	checkPrograms  benchmark.Check = "programs"  // the programs in pods that make the test's load
	checkIngresses benchmark.Check = "ingresses" // the wait of ServiceCreationLatency for Ingresses
)

// canFail reports whether a call of a method that is not simulated could fail the test upstream, by a limit or a wait, or does something to
// the cluster. The other methods only collect figures. The conditions are those of ClusterLoader2's pkg/measurement/common.
func canFail(method string, given variables) bool {
	on := func(name string, byDefault bool) bool {
		value, err := strconv.ParseBool(fmt.Sprint(given[name]))
		return value || err != nil && (byDefault || given[name] != nil)
	}
	gathers := given["action"] == "gather"
	switch method {
	case "Exec", "PodPeriodicCommand", "RestartApiserver", "NetworkPolicyEnforcement", "NetworkPerformanceMetrics", "DNSPerformanceK8sHostnames",
		"LoadBalancerNodeSyncLatency", "NodeHealthTracker", "ResourceClaimAllocationLatency":
		return true
	case "GenericPrometheusQuery", "NegLatency", "NodeLocalDNSLatencyPrometheus", "CiliumEndpointPropagationDelay":
		return gathers && on("enableViolations", false)
	case "ContainerRestarts":
		return gathers && on("enableViolations", false) && on("failureEnabled", true)
	case "InClusterNetworkLatency", "DnsLookupLatency", "DnsPropagation", "InClusterAPIServerRequestLatency":
		threshold, err := time.ParseDuration(fmt.Sprint(given["threshold"]))
		return gathers && err == nil && threshold > 0
	case "SystemPodMetrics":
		return gathers && on("systemPodMetricsEnabled", false) && on("enableRestartCountCheck", false) && on("systemPodsFailureEnabled", true)
	case "ClusterOOMsTracker":
		return gathers && on("clusterOOMsTrackerEnabled", false) && on("clusterOOMsFailureEnabled", true)
	case "ResourceUsageSummary":
		return given["resourceConstraints"] != nil && given["resourceConstraints"] != ""
	}
	return false
}

// noteOmissions lists a method that is not simulated, or the parts of it that are not.
func (l *loader) noteOmissions(c *call, how *method, given variables) {
	if how.new == nil {
		l.note(benchmark.NotMeasured(c.title(), how.why))
		if canFail(c.method, given) {
			l.notChecked(benchmark.Check(c.method))
		}
	}
	for part := range strings.FieldsSeq(how.parts) {
		l.note(benchmark.NotMeasured(c.method+" "+part, how.why))
		if canFail(part, paramsOfPart(c.method, part, given)) {
			l.notChecked(benchmark.Check(part))
		}
	}
}

// paramsOfPart applies the overrides that SLOMeasurement has for one of its parts.
func paramsOfPart(method, part string, given variables) variables {
	overrides, ok := given["overrides"].(variables)
	if !ok || method != "SLOMeasurement" {
		return given
	}
	own, _ := overrides[part].(variables)
	given = maps.Clone(given)
	maps.Copy(given, own)
	return given
}

func (l *loader) notChecked(c benchmark.Check) {
	if !slices.Contains(l.unchecked, c) {
		l.unchecked = append(l.unchecked, c)
	}
}
