package printers

import (
	"os"
	"strings"
	"testing"
	"time"
	"unsafe"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/kubectl/pkg/describe"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

// objectFiles hold the objects: the first, those that the golden test of get and describe prints too.
var objectFiles = []string{"../../../scenarios/inputs/kubectl/testdata/objects.yaml", "testdata/others.yaml"}

// TestDescriptions compares what describe prints of an object with upstream's describers. Kinds that have no form of their
// own here are left out.
func TestDescriptions(t *testing.T) {
	var manifests []kubectl.Manifest
	for _, file := range objectFiles {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found, err := kubectl.ParseManifests(file, data, "default", false, kubectl.Files{})
		if err != nil {
			t.Fatal(err)
		}
		manifests = append(manifests, found...)
	}
	var objects []runtime.Object
	store := store{}
	for _, m := range manifests {
		objects = append(objects, m.Object())
		store[m.Resource()] = append(store[m.Resource()], m.Object())
	}
	client := fake.NewClientset(objects...)
	for _, m := range manifests {
		o := m.Object()
		var describer describe.ResourceDescriber
		switch m.Resource() {
		case api.Pods:
			describer = &describe.PodDescriber{Interface: client}
		case api.Nodes:
			describer = &describe.NodeDescriber{Interface: client}
		case api.ReplicaSets:
			describer = &describe.ReplicaSetDescriber{Interface: client}
		case api.DaemonSets:
			describer = &describe.DaemonSetDescriber{Interface: client}
		case api.Services:
			describer = &describe.ServiceDescriber{Interface: client}
		case api.PersistentVolumeClaims:
			describer = &describe.PersistentVolumeClaimDescriber{Interface: client}
		case api.PodDisruptionBudgets:
			describer = &describe.PodDisruptionBudgetDescriber{Interface: client}
		case api.HorizontalPodAutoscalers:
			describer = withClient(new(describe.HorizontalPodAutoscalerDescriber), client)
		case api.CronJobs:
			describer = withClient(new(describe.CronJobDescriber), client)
		case api.Jobs:
			describer = &describe.JobDescriber{Interface: client}
		case api.ResourceQuotas:
			describer = &describe.ResourceQuotaDescriber{Interface: client}
		case api.LimitRanges:
			describer = &describe.LimitRangeDescriber{Interface: client}
		case api.Namespaces:
			describer = &describe.NamespaceDescriber{Interface: client}
		case api.PersistentVolumes:
			describer = &describe.PersistentVolumeDescriber{Interface: client}
		case api.StorageClasses:
			describer = &describe.StorageClassDescriber{Interface: client}
		case api.ConfigMaps:
			describer = &describe.ConfigMapDescriber{Interface: client}
		case api.Secrets:
			describer = &describe.SecretDescriber{Interface: client}
		case api.ServiceAccounts:
			describer = &describe.ServiceAccountDescriber{Interface: client}
		case api.PriorityClasses:
			describer = &describe.PriorityClassDescriber{Interface: client}
		case api.Endpoints:
			describer = &describe.EndpointsDescriber{Interface: client}
		case api.EndpointSlices:
			describer = &describe.EndpointSliceDescriber{Interface: client}
		default:
			continue
		}
		events := o.GetName() == "web-10" // The fake client has no field selectors, and all events are about this pod.
		theirs, err := describer.Describe(o.GetNamespace(), o.GetName(), describe.DescriberSettings{ShowEvents: events, ChunkSize: 500})
		if err != nil {
			t.Fatal(err)
		}
		var ours strings.Builder
		if err := show.Describe(&ours, show.Snapshot{Objects: store, Time: time.Now()}, o, events); err != nil {
			t.Fatal(err)
		}
		if ours.String() != theirs {
			t.Errorf("%s %s: ours\n%s\nupstream's\n%s", m.Resource(), o.GetName(), ours.String(), theirs)
		}
	}
}

// withClient sets the only field of a describer, which other packages can't.
func withClient[T any](describer *T, client kubernetes.Interface) describe.ResourceDescriber {
	*(*kubernetes.Interface)(unsafe.Pointer(describer)) = client
	return any(describer).(describe.ResourceDescriber)
}
