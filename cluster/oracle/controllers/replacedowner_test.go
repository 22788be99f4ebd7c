//go:build long

package controllers

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	metadatafake "k8s.io/client-go/metadata/fake"
	"k8s.io/client-go/metadata/metadatainformer"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
)

// Upstream's garbage collector has the bug that the scenario leaked-replicaset shows. No code of Fauxkube takes part here. A ConfigMap
// owns a Secret, and is replaced by another one with its name.
func TestUpstreamMissesReplacedOwners(t *testing.T) {
	for _, gap := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			owner := func(uid types.UID) *corev1.ConfigMap {
				return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "owner", UID: uid, ResourceVersion: string(uid)}}
			}
			dependent := metav1.ObjectMeta{
				Namespace: "default", Name: "dependent", UID: "3", OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "owner", UID: "1"}},
			}
			client := fake.NewSimpleClientset(owner("1"), &corev1.Secret{ObjectMeta: dependent})
			stalled := watch.NewRaceFreeFake()
			client.PrependWatchReactor("configmaps", func(clienttesting.Action) (bool, watch.Interface, error) {
				return gap && !stalled.IsStopped(), stalled, nil
			})
			// The collector reads and deletes with this client.
			known := metadatafake.NewTestScheme()
			if err := metav1.AddMetaToScheme(known); err != nil {
				t.Fatal(err)
			}
			live := metadatafake.NewSimpleMetadataClient(known,
				&metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, ObjectMeta: owner("1").ObjectMeta},
				&metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: dependent})
			startCollector(t, client, live)
			time.Sleep(time.Minute)

			maps := corev1.SchemeGroupVersion.WithResource("configmaps")
			for _, err := range []error{
				live.Tracker().Update(maps, &metav1.PartialObjectMetadata{ObjectMeta: owner("2").ObjectMeta}, "default"),
				client.Tracker().Delete(maps, "default", "owner"), client.Tracker().Add(owner("2")),
			} {
				if err != nil {
					t.Fatal(err)
				}
			}
			stalled.Error(&apierrors.NewResourceExpired("too old resource version").ErrStatus)
			time.Sleep(24 * time.Hour)

			_, err := live.Tracker().Get(corev1.SchemeGroupVersion.WithResource("secrets"), "default", "dependent")
			if leaked := err == nil; leaked != gap || gap != stalled.IsStopped() {
				t.Errorf("with a gap in the watch: %t; the dependent is there a day later: %t", gap, leaked)
			}
		})
	}
}

func startCollector(t *testing.T, client *fake.Clientset, live *metadatafake.FakeMetadataClient) {
	factory := informerfactory.NewInformerFactory(informers.NewSharedInformerFactory(client, 0), metadatainformer.NewSharedInformerFactory(live, 0))
	started := make(chan struct{})
	close(started)
	mapper := fixedMapper{testrestmapper.TestOnlyStaticRESTMapper(scheme.Scheme)}
	collector, err := garbagecollector.NewGarbageCollector(t.Context(), client, live, mapper, nil, factory, started)
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() { collector.Run(t.Context(), 1, 30*time.Second) })
	running.Go(func() { collector.Sync(t.Context(), twoResources{}, 30*time.Second) })
	t.Cleanup(func() { running.Wait(); time.Sleep(time.Minute) }) // Lets the goroutines end.
}

type fixedMapper struct{ meta.RESTMapper }

func (fixedMapper) Reset() {}

type twoResources struct {
	discovery.ServerResourcesInterface
}

func (twoResources) ServerPreferredResources() ([]*metav1.APIResourceList, error) {
	verbs := []string{"delete", "list", "watch"}
	return []*metav1.APIResourceList{{GroupVersion: "v1", APIResources: []metav1.APIResource{
		{Name: "configmaps", Kind: "ConfigMap", Namespaced: true, Verbs: verbs}, {Name: "secrets", Kind: "Secret", Namespaced: true, Verbs: verbs},
	}}}, nil
}
