package containers_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// recordEvents creates Events with the name that client-go would give all of them, and repeats each request.
func recordEvents(ctx context.Context, c *foreign.Container) {
	now := time.Now()
	meta, about := metav1.ObjectMeta{Name: fmt.Sprintf("a.%x", now.UnixNano())}, corev1.ObjectReference{Kind: "Pod", Namespace: "default", Name: "a"}
	for _, media := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		create := func(path string, e runtime.Object) {
			data, err := json.Marshal(e)
			if media == runtime.ContentTypeProtobuf {
				var b bytes.Buffer
				err = protobuf.NewSerializer(api.Scheme, api.Scheme).Encode(e, &b)
				data = b.Bytes()
			}
			first, _, err1 := send(ctx, c.Config, "POST "+path+"/namespaces/default/events", media, string(data))
			second, _, err2 := send(ctx, c.Config, "POST "+path+"/namespaces/default/events", media, string(data))
			say("event", first, second, errors.Join(err, err1, err2))
		}
		create("/api/v1", &corev1.Event{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Event"}, ObjectMeta: meta, InvolvedObject: about, Reason: "Old", Message: media})
		create("/apis/events.k8s.io/v1", &eventsv1.Event{
			TypeMeta: metav1.TypeMeta{APIVersion: "events.k8s.io/v1", Kind: "Event"}, ObjectMeta: meta, Regarding: about, Reason: "New", Note: media,
			EventTime: metav1.NewMicroTime(now), Type: corev1.EventTypeNormal, Action: "Test", ReportingController: "test", ReportingInstance: "test",
		})
	}
}

func TestEventsOfOneInstantDoNotCollide(t *testing.T) {
	const line = "event 201 409 <nil>"
	story{container: "args: [events]", steps: "- {at: 1m, kubectl: get pods}"}.tell(t).prints(line, line, line, line)
}

// watchOften watches like a reflector, but draws its timeouts from a source that no seed reaches. It prints how each watch has ended.
func watchOften(ctx context.Context, c *foreign.Container) {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		seconds, began := 300+rand.IntN(300), time.Now()
		_, _, err := send(ctx, c.Config, fmt.Sprintf("GET %s?allowWatchBookmarks=true&timeout=%ds&timeoutSeconds=%[2]d&watch=true", configMaps, seconds), "", "")
		switch took := time.Since(began); {
		case err == nil:
			say("ended in time:", took >= 5*time.Minute && took < 10*time.Minute+time.Second)
		case utilnet.IsConnectionRefused(err):
			say("refused")
		case utilnet.IsHTTP2ConnectionLost(err):
			say("lost")
		case utilnet.IsConnectionReset(err):
			say("reset")
		case utilnet.IsTimeout(err):
			say("timed out")
		}
	}
}

func TestTheSeedDecidesWhenWatchesEnd(t *testing.T) {
	s := story{container: "args: [watch]", steps: "- {at: 11m, kubectl: get pods}"}
	first, second := s.tell(t), s.tell(t)
	if first.prints("ended in time: true"); first.printed != second.printed || first.run.Simulation().Digest() != second.run.Simulation().Digest() {
		t.Errorf("two runs differ:\n%s\n%s", first.printed, second.printed)
	}
}

const (
	partitionOfPods  = "{kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 2m, selector: {labelSelectors: {app: operator}}}}"
	partitionOfNodes = "{kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 2m, selector: {nodes: [worker-0, worker-1]}}}"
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

// lead renews a Lease every 2 s, and exits if it could not for 10 s, as the leader of controller-runtime does.
func lead(ctx context.Context, c *foreign.Container) {
	const request = "PATCH /apis/coordination.k8s.io/v1/namespaces/default/leases/leader?fieldManager=leader"
	for renewed, leads := time.Now(), false; ctx.Err() == nil; time.Sleep(2 * time.Second) {
		attempt, cancel := context.WithTimeout(ctx, 5*time.Second)
		_, answer, _ := send(attempt, c.Config, request, "application/apply-patch+yaml",
			fmt.Sprintf(`{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "leader"}, "spec": {"renewTime": %q}}`, time.Now().Format(metav1.RFC3339Micro)))
		cancel()
		switch {
		case strings.Contains(answer, "renewTime"):
			if renewed = time.Now(); !leads {
				leads = true
				say("leads")
			}
		case leads && time.Since(renewed) > 10*time.Second:
			say("has lost its lease")
			os.Exit(1)
		}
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
