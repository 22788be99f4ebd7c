package statefulset

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

var now = time.Unix(1000, 0)

// replicasOf makes pods from a letter each: o and n are ready pods of the old and the new revision, O and N such that are not ready,
// x is one of the old revision that is being deleted.
func replicasOf(letters string) []*corev1.Pod {
	var pods []*corev1.Pod
	for i, letter := range letters {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("db-%d", i), Labels: map[string]string{appsv1.StatefulSetRevisionLabel: strings.ToLower(string(letter))}}}
		pod.Status.Phase = corev1.PodRunning
		if letter == 'x' {
			pod.DeletionTimestamp = &metav1.Time{Time: now}
		}
		if strings.ContainsRune("onx", letter) {
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}
		pods = append(pods, pod)
	}
	return pods
}

func TestWhichPodsARollingUpdateReplaces(t *testing.T) {
	for _, c := range []struct {
		pods           string
		partition      int32
		maxUnavailable intstr.IntOrString
		one, several   string // without and with the feature gate
	}{
		{"ooooo", 0, intstr.FromInt32(2), "db-4", "db-4 db-3"},
		{"oooon", 0, intstr.FromInt32(1), "db-3", "db-3"},
		{"oooxn", 0, intstr.FromInt32(1), "", ""},
		{"ooooN", 0, intstr.FromInt32(2), "", "db-3"},
		{"Ooooo", 0, intstr.FromInt32(1), "db-4", ""},
		{"ooooO", 0, intstr.FromInt32(1), "db-4", ""}, // A broken pod of an old revision goes without the gate, and blocks with it.
		{"ooonn", 3, intstr.FromInt32(2), "", ""},
		{"ooooo", 4, intstr.FromString("50%"), "db-4", "db-4"},
		{"ooooo", 9, intstr.FromInt32(2), "", ""},
		{"nnnnn", 0, intstr.FromInt32(2), "", ""},
	} {
		set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "db"}, Spec: appsv1.StatefulSetSpec{
			Replicas: new(int32(len(c.pods))),
			UpdateStrategy: appsv1.StatefulSetUpdateStrategy{Type: appsv1.RollingUpdateStatefulSetStrategyType, RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{
				Partition: &c.partition, MaxUnavailable: &c.maxUnavailable,
			}},
		}}
		replicas := replicasOf(c.pods)
		if got := namesOf(outdated(set, replicas, "n", now)); got != c.one {
			t.Errorf("%s, partition %d: replaces %q, want %q", c.pods, c.partition, got, c.one)
		}
		if got := namesOf(outdatedWithin(set, replicas, "n", now, 37)); got != c.several {
			t.Errorf("%s, partition %d, maxUnavailable %s: replaces %q, want %q", c.pods, c.partition, c.maxUnavailable.String(), got, c.several)
		}
	}
}

func TestReplicasBelowThePartitionCountByVersion(t *testing.T) {
	for _, c := range []struct {
		pods           string
		maxUnavailable intstr.IntOrString
		v37, v38       string
	}{
		{"Oooo", intstr.FromInt32(1), "", "db-3"},
		{"oooo", intstr.FromString("50%"), "db-3 db-2", "db-3"},
		{"oooN", intstr.FromInt32(1), "", ""},
	} {
		set, replicas := &appsv1.StatefulSet{}, replicasOf(c.pods)
		set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{
			Partition: new(int32(2)), MaxUnavailable: &c.maxUnavailable,
		}
		for minor, want := range map[int]string{37: c.v37, 38: c.v38} { //sim:unordered a table
			ordered, parallel := outdatedWithin(set, replicas, "n", now, minor), outdatedBrokenFirst(set, replicas, "n", now, minor)
			if namesOf(ordered) != want || namesOf(parallel) != want {
				t.Errorf("v1.%d, %s: replaces %q, in parallel %q, want %q", minor, c.pods, namesOf(ordered), namesOf(parallel), want)
			}
		}
	}
}

func namesOf(pods []*corev1.Pod) string {
	var names []string
	for _, pod := range pods {
		names = append(names, pod.Name)
	}
	return strings.Join(names, " ")
}

func TestOrdinals(t *testing.T) {
	for name, want := range map[string]string{"db-0": "db 0", "a-b-12": "a-b 12", "db": " -1", "db-": " -1", "db-x1": " -1", "db-99999999999": "db -1"} { //sim:unordered a table
		if set, ordinal := splitName(name); fmt.Sprintf("%s %d", set, ordinal) != want {
			t.Errorf("%s is %q %d, want %s", name, set, ordinal, want)
		}
	}
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "db"},
		Spec: appsv1.StatefulSetSpec{Replicas: new(int32(2)), Ordinals: &appsv1.StatefulSetOrdinals{Start: 1}}}
	replicas, surplus := sortPods(set, replicasOf("oooo"))
	if namesOf(replicas) != "db-1 db-2" || namesOf(surplus) != "db-3 db-0" {
		t.Errorf("replicas %s, surplus %s", namesOf(replicas), namesOf(surplus))
	}
}
