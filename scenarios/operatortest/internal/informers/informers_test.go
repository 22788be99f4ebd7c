package informers_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/fauxkube/fauxkube/scenarios/operatortest/internal/informers"
)

// backwards ranks one-letter names against the alphabet.
type backwards struct{}

func (backwards) Rank(name string) uint64 { return uint64('z' - name[len(name)-1]) }
func (backwards) AwaitTurn(string)        { time.Sleep(time.Millisecond) }

// source lists the pods a to i, with resource versions from 7 to 15, and then passes on its changes.
type source struct{ changes *watch.FakeWatcher }

func pod(name, version string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: version}}
}

func (source) IsWatchListSemanticsUnSupported() bool               { return true }
func (s source) Watch(metav1.ListOptions) (watch.Interface, error) { return s.changes, nil }

func (source) List(metav1.ListOptions) (runtime.Object, error) {
	list := &corev1.PodList{}
	for i, version := range strings.Fields("7 8 9 10 11 12 13 14 15") {
		list.Items = append(list.Items, *pod(string(rune('a'+i)), version))
	}
	return list, nil
}

func TestListsAndHandlersGetAnOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer func() { stop(); time.Sleep(time.Second) }()
		s := source{watch.NewFake()}
		informer := informers.Ordered(backwards{}, nil)(s, &corev1.Pod{}, time.Minute, nil)
		go informer.RunWithContext(ctx)
		time.Sleep(time.Second)

		var seen string
		var lock sync.Mutex
		see := func(o any) {
			lock.Lock()
			defer lock.Unlock()
			seen += o.(*corev1.Pod).Name
		}
		expect := func(what, want string) {
			t.Helper()
			synctest.Wait()
			lock.Lock()
			defer lock.Unlock()
			if seen != want {
				t.Errorf("%s: %q, want %q", what, seen, want)
			}
			seen = ""
		}
		for _, o := range informer.GetIndexer().List() {
			see(o)
		}
		expect("the list", "ihgfedcba")

		registration, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: see, UpdateFunc: func(_, o any) { see(o) }, DeleteFunc: see})
		if err != nil {
			t.Fatal(err)
		}
		<-registration.HasSyncedChecker().Done()
		expect("what a late handler has when it is synced", "ihgfedcba")

		s.changes.Modify(pod("c", "99"))
		s.changes.Add(pod("j", "100"))
		s.changes.Delete(pod("a", "101"))
		time.Sleep(time.Second)
		expect("changes", "cja")

		time.Sleep(2 * time.Minute)
		expect("a resync", "bdefghicj")

		if err := informer.RemoveEventHandler(registration); err != nil {
			t.Fatal(err)
		}
		s.changes.Add(pod("k", "102"))
		time.Sleep(time.Second)
		expect("after the removal", "")
	})
}
