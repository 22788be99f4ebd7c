package apiserver

import (
	"testing"
	"time"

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
