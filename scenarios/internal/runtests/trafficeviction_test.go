package runtests_test

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// The open requests of this scenario take about 1.9 GiB on average, and more than 2 GiB at their peaks.
const peaksScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peaks}
spec:
  cluster:
    nodePools: [{name: node, count: 1, capacity: {cpu: 8, memory: 4Gi}, kubeletConfiguration: {%s}}]
    applications: [{image: web, serviceTime: 100ms, memory: 10000Ki, concurrency: 400}]
  steps:
  - name: up
    kubectl:
    - create deployment web --image=web:1 --port=80
    - expose deployment web --port=80 --type=LoadBalancer
    - rollout status deployment/web
  - {name: users, after: up+40s, requests: {url: "http://web.default/", rate: 2000, for: 70s, keepAlive: 1m}}
  expect: [{finally: "requests('users').aggregated %s 0"}]
`

func TestNothingIsEstimatedNearAThresholdOfEviction(t *testing.T) {
	const soft = "evictionSoft: {memory.available: %s}, evictionSoftGracePeriod: {memory.available: 1h}"
	for _, c := range []struct{ kubelet, aggregated string }{
		{fmt.Sprintf(soft, "2Gi"), "=="},
		{fmt.Sprintf(soft, "45%"), "=="},
		{fmt.Sprintf(soft, "200Mi"), ">"},
	} {
		all, err := scenarios.Decode("peaks.yaml", fmt.Appendf(nil, peaksScenario, c.kubelet, c.aggregated))
		if err != nil {
			t.Fatal(err)
		}
		report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if !report.Held() {
			t.Errorf("%s: %v", c.kubelet, report.Findings())
		}
	}
}
