package endpointslice

import (
	"testing"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAServiceDoesNotWaitForTheSlicesOfItsPredecessor(t *testing.T) {
	const key = "default/web"
	tracker, labels := newTracker(), map[string]string{discoveryv1.LabelServiceName: "web"}
	tracker.follow(key, "first")
	tracker.wrote(&discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{Namespace: "default", UID: "slice", Labels: labels}})
	if tracker.follow(key, "first"); !tracker.isStale(key, nil) {
		t.Error("the same Service does not wait for its slice")
	}
	if tracker.follow(key, "second"); tracker.isStale(key, nil) {
		t.Error("a new Service waits for the old one's slice")
	}
}
