package judges

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestAssumptionsAboutTriggersAreNoted(t *testing.T) {
	k, metric := &KEDAJudge{Run: EndedRun(t)}, keda.Metric{Name: "lag", Capped: true}
	j := AtEnd(func(found *Found) { k.noteTriggers(found, &corev1.ConfigMap{}, []keda.Metric{metric}) })
	judgetest.Want(t, j, "", "trigger-without-load")
	metric.Loads = []*load.Value{{}}
	judgetest.Want(t, j, "", "enough-partitions")
	k.Scenario.Spec.AssumeAddOns = true
	judgetest.Want(t, j, "", "")
}
