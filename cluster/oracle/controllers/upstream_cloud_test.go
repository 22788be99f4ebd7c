package controllers

import (
	"context"
	"errors"
	"net"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/controllers/node"
	"k8s.io/cloud-provider/controllers/nodelifecycle"
	"k8s.io/cloud-provider/controllers/route"
	controllersmetrics "k8s.io/component-base/metrics/prometheus/controllers"
	_ "k8s.io/controller-manager/pkg/features/register" // The route controller asks for one of these features.

	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
)

var cloudMetrics = controllersmetrics.NewControllerManagerMetrics("cloud-controller-manager")

func newCloudNodeController(ctx context.Context, m *upstreamManager) (func(), error) {
	c, err := node.NewCloudNodeController(m.typed.Core().V1().Nodes(), m.client("node-controller"), provider{door: m.door}, 5*time.Minute, 1, 1)
	return func() { c.RunWithContext(ctx, cloudMetrics) }, err
}

func newCloudNodeLifecycleController(ctx context.Context, m *upstreamManager) (func(), error) {
	c, err := nodelifecycle.NewCloudNodeLifecycleController(m.typed.Core().V1().Nodes(), m.client("node-controller"),
		provider{door: m.door}, 5*time.Second, 1)
	return func() { c.Run(ctx, cloudMetrics) }, err
}

// routePeriod is the default time between two passes of the route controller.
const routePeriod = 10 * time.Second

func newRouteController(ctx context.Context, m *upstreamManager) (func(), error) {
	_, pods, err := net.ParseCIDR(manager.DefaultSettings().ClusterCIDR.String())
	if err != nil {
		return nil, err
	}
	c, err := route.New(provider{door: m.door}, m.client("route-controller"), m.typed.Core().V1().Nodes(), "kubernetes", []*net.IPNet{pods})
	return func() { c.Run(ctx, routePeriod, cloudMetrics) }, err
}

// provider is the simulated cloud as upstream's controllers call one: an InstancesV2 and a Routes.
type provider struct {
	cloudprovider.Interface // nil: nothing else is called
	door                    *door
}

func (provider) Instances() (cloudprovider.Instances, bool)       { return nil, false }
func (p provider) InstancesV2() (cloudprovider.InstancesV2, bool) { return p, true }

// ask has the simulation do something to the cloud, some time after the request and before the answer. It fails when the case ends.
func (p provider) ask(ctx context.Context, key string, before, after time.Duration, do func(*cloud.Cloud) error) error {
	sleepWithin(ctx, before)
	done := make(chan error, 1)
	p.door.call("cloud "+key, func() { done <- do(p.door.cloud) })
	select {
	case err := <-done:
		sleepWithin(ctx, after)
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sleepWithin sleeps, but not past the end of the case, when the clock stops.
func sleepWithin(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

func (p provider) instance(ctx context.Context, n *corev1.Node) (i *cloud.Instance, running bool, err error) {
	err = p.ask(ctx, "instance "+n.Name, cloud.ReadTime, 0, func(c *cloud.Cloud) (err error) {
		i, err = c.InstanceOf(n)
		running = err == nil && i.Running()
		return err
	})
	return i, running, err
}

func (p provider) InstanceExists(ctx context.Context, n *corev1.Node) (bool, error) {
	_, _, err := p.instance(ctx, n)
	if errors.Is(err, cloud.ErrNoInstance) {
		return false, nil
	}
	return err == nil, err
}

func (p provider) InstanceShutdown(ctx context.Context, n *corev1.Node) (bool, error) {
	_, running, err := p.instance(ctx, n)
	return err == nil && !running, err
}

func (p provider) InstanceMetadata(ctx context.Context, n *corev1.Node) (*cloudprovider.InstanceMetadata, error) {
	i, _, err := p.instance(ctx, n)
	if err != nil {
		return nil, err
	}
	return &cloudprovider.InstanceMetadata{ProviderID: i.ID(), InstanceType: i.Type, NodeAddresses: i.Addresses, Zone: i.Zone, Region: i.Region}, nil
}

func (p provider) ListRoutes(ctx context.Context, _ string) (all []*cloudprovider.Route, err error) {
	err = p.ask(ctx, "routes", cloud.ReadTime, 0, func(c *cloud.Cloud) error {
		for _, r := range c.Routes() {
			all = append(all, &cloudprovider.Route{Name: r.CIDR, TargetNode: types.NodeName(r.Node), DestinationCIDR: r.CIDR, Blackhole: r.Node == ""})
		}
		return nil
	})
	return all, err
}

func (p provider) CreateRoute(ctx context.Context, _, _ string, r *cloudprovider.Route) error {
	return p.ask(ctx, "creates "+r.DestinationCIDR, cloud.RouteTime/2, cloud.RouteTime/2, func(c *cloud.Cloud) error {
		return c.CreateRoute(cloud.Route{CIDR: r.DestinationCIDR, Node: string(r.TargetNode)})
	})
}

func (p provider) DeleteRoute(ctx context.Context, _ string, r *cloudprovider.Route) error {
	return p.ask(ctx, "deletes "+r.DestinationCIDR, cloud.RouteTime/2, cloud.RouteTime/2, func(c *cloud.Cloud) error {
		c.DeleteRoute(cloud.Route{CIDR: r.DestinationCIDR, Node: string(r.TargetNode)})
		return nil
	})
}
