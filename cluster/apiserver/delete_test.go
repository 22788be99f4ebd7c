package apiserver

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
)

// A deletion without grace period marks the pod and then removes it. The kubelet can remove it in between.
func TestAForcedDeletionSucceedsIfSomebodyElseCompletesIt(t *testing.T) {
	w := newWorld(t)
	w.must(0, create(testPod("p", "node")))
	request := remove(api.Pods, "default", "p")
	request.Delete = metav1.NewDeleteOptions(0)
	var answers []error
	w.send(0, request, func(_ *api.Response, err error) { answers = append(answers, err) })
	for before := w.store.kv.Revision(); w.store.kv.Revision() == before; {
		w.run(storeLatency / 10)
	}
	removal := mvcc.RequestOp{DeleteRange: &mvcc.DeleteRangeRequest{Key: registry.For(api.Pods).Key("default", "p")}}
	w.stores[1].Txn(&mvcc.TxnRequest{Success: []mvcc.RequestOp{removal}}, func(r *mvcc.TxnResponse, err error) {
		if err != nil || r.Responses[0].DeleteRange.Deleted != 1 {
			t.Errorf("the other removal came too late: %v", err)
		}
	})
	w.run(time.Second)
	if len(answers) != 1 || answers[0] != nil {
		t.Errorf("the answers are %v, want one success", answers)
	}
	if _, err := w.do(0, request); !apierrors.IsNotFound(err) {
		t.Errorf("a second deletion gives %v, want NotFound", err)
	}
}

func TestAnEvictionRespectsABudgetThatTheCacheLacks(t *testing.T) {
	w := newWorld(t)
	pod := w.must(0, create(testPod("p", "node"))).Object.(*corev1.Pod).DeepCopy()
	pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	running := update(pod)
	running.Subresource = "status"
	w.must(0, running)
	w.stores[1].frozen = true
	w.must(0, create(&policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "all"}, Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
	}))
	eviction := &api.Request{Verb: api.VerbCreate, Resource: api.Pods, Namespace: "default", Name: "p", Subresource: "eviction", Object: &policyv1.Eviction{}}
	if _, err := w.do(1, eviction); !apierrors.IsTooManyRequests(err) {
		t.Errorf("the eviction gives %v, want 429", err)
	}
}

func TestAnAnswerWithoutAnObjectHasAResourceVersionFromVersion38(t *testing.T) {
	for _, minor := range []int{37, 38} {
		w := newWorld(t)
		api.TableOf(w.s).SetMinor(minor)
		w.must(0, create(configMap("c", "1")))
		w.must(0, create(testPod("p", "")))
		post := func(subresource string, body api.Object) *api.Request {
			return &api.Request{
				Verb: api.VerbCreate, Resource: api.Pods, Namespace: "default", Name: "p", Subresource: subresource, Object: body,
			}
		}
		for _, r := range []*api.Request{
			remove(api.ConfigMaps, "default", "c"),
			post("binding", &corev1.Binding{Target: corev1.ObjectReference{Name: "node"}}),
			post("eviction", &policyv1.Eviction{}),
		} {
			got, want := w.must(0, r).ResourceVersion, ""
			if minor == 38 {
				want = api.FormatRV(uint64(w.store.kv.Revision()))
			}
			if got != want {
				t.Errorf("%s %s in v1.%d gives the resource version %q, want %q", r.Verb, r.Subresource, minor, got, want)
			}
		}
	}
}
