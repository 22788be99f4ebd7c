package drill

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestAColdTrialBeginsWithThePodsOfItsPlan(t *testing.T) {
	t.Parallel()
	old := with(shop, "readinessProbe: {httpGet: {path: /, port: http}, initialDelaySeconds: 20}", "") + settings + nightly + readerRole
	d := firstRunOfChange(t, plain(old), plain(with(old, "web:1", "web:2"))).options.change.drillBefore()
	_, err := guarded(d, d.scenarioOfTrials(nil), endless, func(run *scenarios.Execution) (bool, error) {
		if err := run.RunUntil(t.Context(), scenarios.At(d.begins)); err != nil {
			return false, err
		}
		for _, w := range d.inventory.workloads {
			for _, planned := range w.pods {
				found, _ := run.Cluster().Store().Get(api.Pods, api.KeyOf(planned))
				if pod, exists := found.(*corev1.Pod); !exists || pod.Spec.NodeName != planned.Spec.NodeName {
					t.Errorf("the trial has no pod %s on %s", planned.Name, planned.Spec.NodeName)
				}
			}
		}
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
