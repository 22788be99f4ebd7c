package controllers

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/dynamic"
	scaleclient "k8s.io/client-go/scale"
	pkgcontroller "k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/endpoint"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/resourcequota"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
)

func newEndpointsController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c := endpoint.NewEndpointController(ctx, core.Pods(), core.Services(), core.Endpoints(), m.client("endpoint-controller"), 0)
	return func() { c.Run(ctx, 5) }, nil
}

func newEndpointSliceController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c := endpointslice.NewController(ctx, core.Pods(), core.Services(), core.Nodes(), m.typed.Discovery().V1().EndpointSlices(), 100,
		m.client("endpointslice-controller"), 0)
	return func() { c.Run(ctx, 5) }, nil
}

func newDisruptionController(ctx context.Context, m *upstreamManager) (func(), error) {
	const name = "disruption-controller"
	apps, core, client := m.typed.Apps().V1(), m.typed.Core().V1(), m.client(name)
	scales, err := scaleclient.NewForConfig(m.config(name, 1), m.mapper, dynamic.LegacyAPIPathResolverFunc, scaleclient.NewDiscoveryScaleKindResolver(m.discovery))
	if err != nil {
		return nil, err
	}
	c := disruption.NewDisruptionController(ctx, core.Pods(), m.typed.Policy().V1().PodDisruptionBudgets(), core.ReplicationControllers(), apps.ReplicaSets(),
		apps.Deployments(), apps.StatefulSets(), client, m.mapper, scales, m.discovery)
	return func() { c.Run(ctx, 1) }, nil
}

func newResourceQuotaController(ctx context.Context, m *upstreamManager) (func(), error) {
	quotas, err := quotainstall.NewQuotaConfigurationForControllers(generic.ListerFuncForResourceFunc(m.typed.ForResource), m.typed)
	if err != nil {
		return nil, err
	}
	c, err := resourcequota.NewController(ctx, &resourcequota.ControllerOptions{
		QuotaClient: m.client("resourcequota-controller").CoreV1(), ResourceQuotaInformer: m.typed.Core().V1().ResourceQuotas(),
		ResyncPeriod: pkgcontroller.StaticResyncPeriodFunc(5 * time.Minute), InformerFactory: m.any, ReplenishmentResyncPeriod: func() time.Duration { return resync },
		DiscoveryFunc: m.discovery.ServerPreferredNamespacedResources, IgnoredResourcesFunc: quotas.IgnoredResources, InformersStarted: m.started,
		Registry: generic.NewRegistry(quotas.Evaluators()), UpdateFilter: quotainstall.DefaultUpdateFilter(),
	})
	return both(func() { c.Run(ctx, 5) }, func() { c.Sync(ctx, m.discovery.ServerPreferredNamespacedResources, 30*time.Second) }), err
}

func newGarbageCollectorController(ctx context.Context, m *upstreamManager) (func(), error) {
	const name = "generic-garbage-collector"
	graph := garbagecollector.NewDependencyGraphBuilder(ctx, m.metadataClient("metadata-informers", 1), m.mapper, garbagecollector.DefaultIgnoredResources(), m.any, m.started)
	c, err := garbagecollector.NewComposedGarbageCollector(ctx, m.client(name), m.metadataClient(name, 2), m.mapper, graph)
	return both(func() { c.Run(ctx, 20, 30*time.Second) }, func() { c.Sync(ctx, m.discovery, 30*time.Second) }), err
}

func newNamespaceController(ctx context.Context, m *upstreamManager) (func(), error) {
	const name = "namespace-controller"
	// Upstream gives it 20 times the rate and 100 times the burst.
	c := namespace.NewNamespaceController(ctx, m.client(name), m.metadataClient(name, 20), m.discovery.ServerPreferredNamespacedResources,
		m.typed.Core().V1().Namespaces(), 5*time.Minute, corev1.FinalizerKubernetes)
	return func() { c.Run(ctx, 10) }, nil
}

// both runs two functions at once, and returns when they have ended.
func both(a, b func()) func() {
	return func() {
		var running sync.WaitGroup
		running.Go(a)
		running.Go(b)
		running.Wait()
	}
}
