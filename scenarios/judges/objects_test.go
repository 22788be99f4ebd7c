package judges_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestServiceWithoutPodsIsFound(t *testing.T) {
	service := &corev1.Service{Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "web"}, Ports: []corev1.ServicePort{{Port: 80}}}}
	service.Namespace, service.Name = "default", "web"
	run := judges.EndedRun(t, service)
	j := &diagnosis.Judge{
		Run: run, Tracker: desired.NewTracker(run.Simulation, run.Cluster, func() {}),
		Inactive: judges.NewInactive(run.Cluster, run.Simulation.Start, nil, nil),
	}
	judgetest.Want(t, j, "ineffective", "")
}
