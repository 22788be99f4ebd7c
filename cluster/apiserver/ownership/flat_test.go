package ownership

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// changeEvent sets one field of a copy.
func changeEvent(t *rapid.T, old *eventsv1.Event) *eventsv1.Event {
	e, text := api.Shallow(old), rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "text")
	at := rapid.SampledFrom([]time.Time{{}, time.Unix(9, 0), time.Unix(9, 1), time.Unix(9, 1000), time.Unix(10, 0)}).Draw(t, "time")
	rapid.SampledFrom([]func(){
		func() { e.Note = text },
		func() { e.Regarding.Name = text },
		func() { e.Related = nil },
		func() { e.Related = &corev1.ObjectReference{Name: text} },
		func() {
			e.Series = &eventsv1.EventSeries{Count: int32(len(text)), LastObservedTime: metav1.NewMicroTime(at)}
		},
		func() { e.EventTime = metav1.NewMicroTime(at) },
		func() { e.DeprecatedLastTimestamp = metav1.NewTime(at) },
		func() { e.Annotations = map[string]string{text: text} },
		func() { e.Annotations, e.Finalizers = nil, nil },
		func() { e.Finalizers = []string{text} },
		func() { e.ManagedFields = nil },
	}).Draw(t, "change")()
	return e
}

func TestFlatUpdatesAreThoseOfTheLibrary(t *testing.T) {
	plain := managerOf(api.EventsV1)
	remembering, flat := plain.Remembering(), 0
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			var live api.Object
			e := &eventsv1.Event{ObjectMeta: metav1.ObjectMeta{Name: "e", UID: "1"}, Reason: "Why", EventTime: metav1.NewMicroTime(time.Unix(9, 0))}
			e.DeprecatedLastTimestamp = metav1.Unix(9, 0)
			for i := range 3 {
				e = changeEvent(t, e)
				w := Writer{rapid.SampledFrom([]string{"ann", "bob"}).Draw(t, "writer"), time.Unix(1e9+int64(i), 0)}
				want := plain.Update(live, e, w)
				if diff := cmp.Diff(want, remembering.Update(live, e, w)); diff != "" {
					t.Fatal(diff)
				}
				if _, ok := remembering.flatUpdate(live, e, w); ok {
					flat++
				}
				e.ManagedFields, live = want, e
			}
		}
	})
	if flat == 0 {
		t.Error("no update was flat")
	}
}
