//go:build linux

package programs_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// The Events have the name that client-go would give all of them, and each request is repeated.
func TestEventsOfOneInstantDoNotCollide(t *testing.T) {
	now, args := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), "post, 0s"
	meta := metav1.ObjectMeta{Name: fmt.Sprintf("a.%x", now.UnixNano())}
	about := corev1.ObjectReference{Kind: "Pod", Namespace: "default", Name: "a"}
	for _, media := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		old := posting(t, "/api/v1/namespaces/default/events", media, &corev1.Event{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Event"}, ObjectMeta: meta, InvolvedObject: about,
			Reason: "Old", Message: media,
		})
		current := posting(t, "/apis/events.k8s.io/v1/namespaces/default/events", media, &eventsv1.Event{
			TypeMeta: metav1.TypeMeta{APIVersion: "events.k8s.io/v1", Kind: "Event"}, ObjectMeta: meta, Regarding: about,
			Reason: "New", Note: media, EventTime: metav1.NewMicroTime(now), Type: corev1.EventTypeNormal, Action: "Test",
			ReportingController: "test", ReportingInstance: "test",
		})
		args += old + old + current + current
	}
	o := story{container: "args: [" + args + "]", steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	o.prints(slices.Repeat([]string{"posted 201 <nil>", "posted 409 <nil>"}, 4)...)
}

func TestTheSeedDecidesWhenWatchesEnd(t *testing.T) {
	s := story{container: "args: [watch]", steps: "- {at: 11m, kubectl: get pods}"}
	first, second := s.tell(t), s.tell(t)
	if first.prints("ended in time: true"); first.printed != second.printed ||
		first.run.Simulation().Digest() != second.run.Simulation().Digest() {
		t.Errorf("two runs differ:\n%s\n%s", first.printed, second.printed)
	}
}

const (
	partitionOfPods = "{kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 2m, " +
		"selector: {labelSelectors: {app: operator}}}}"
	partitionOfNodes = "{kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 2m, " +
		"selector: {nodes: [worker-0, worker-1]}}}"
)

func TestClientGoRecognisesTheErrorsOfTheNetwork(t *testing.T) {
	for _, c := range []struct {
		fault string
		want  []string
	}{
		{"{kind: ControlPlaneChaos, spec: {action: kill, component: apiserver, mode: all, duration: 30s}}", []string{"reset", "refused"}},
		{partitionOfPods, []string{"lost", "timed out"}},
		{partitionOfNodes, []string{"lost", "timed out"}},
	} {
		story{container: "args: [watch]", steps: "- {at: 1m, chaos: " + c.fault + "}"}.tell(t).prints(c.want...)
	}
}

func TestAControllerLosesItsLeaseInAPartition(t *testing.T) {
	for _, fault := range []string{partitionOfPods, partitionOfNodes} {
		o := story{container: "args: [lead]", steps: "- {at: 1m, chaos: " + fault + "}\n- {at: 4m, kubectl: get pods}"}.tell(t)
		o.prints("leads", "\n1m1", "has lost its lease\n3m", "leads") // The second container starts during the partition.
		o.holds()
		if starts := o.run.Cluster().Containers().ControllerStarts(); len(starts) != 2 || o.note("controller-clock") != "" {
			t.Errorf("starts: %+v", starts)
		}
	}
}
