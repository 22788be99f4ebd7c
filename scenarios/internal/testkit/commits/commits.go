// Package commits makes commits of a store, for tests of code that follows them.
package commits

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Change returns the commit of one object's change. old is nil if it was created, new if it was deleted.
func Change(at time.Duration, old, new api.Object) *cluster.Commit {
	some := new
	if some == nil {
		some = old
	}
	return &cluster.Commit{At: sim.Time(at), Changes: []cluster.Change{{Resource: api.ResourceOf(some), Key: api.KeyOf(some), Old: old, New: new}}}
}

// Pod returns a pod of namespace a, changed by fill unless that is nil.
func Pod(name string, fill func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: name, UID: types.UID(name)}}
	if fill != nil {
		fill(p)
	}
	return p
}

// Ready makes a pod run and be ready.
func Ready(p *corev1.Pod) {
	p.Status.Phase = corev1.PodRunning
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
}
