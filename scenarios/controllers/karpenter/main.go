// Command karpenter is Karpenter with a provider for the simulated cloud. It is the program of the autoscaler real-karpenter, for which
// package planning has the Deployment and the permissions.
//
//	install.go   creates the definitions of Karpenter's kinds, and the NodePool for the pools with autoscaling
//	provider.go  launches and terminates machines through orders (see package provider)
//	types.go     turns the cloud's catalogue into instance types
//	orders.go    takes over the initial machines, and reacts to spot interruptions
//	agents.go    removes startup taints
//	classes.go   node classes, which are always ready
package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/karpenter/pkg/cloudprovider/overlay"
	"sigs.k8s.io/karpenter/pkg/controllers"
	"sigs.k8s.io/karpenter/pkg/controllers/state"
	"sigs.k8s.io/karpenter/pkg/operator"
	"sigs.k8s.io/karpenter/pkg/operator/options"

	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

func main() {
	if err := run(ctrl.SetupSignalHandler()); err != nil {
		log.Fatal(err)
	}
}

// arguments are the provider's flags.
type arguments struct{ nodeClasses, nodePool string }

func (a *arguments) AddFlags(flags *options.FlagSet) {
	flags.StringVar(&a.nodeClasses, "node-classes", kwokClass.Kind, "the kinds of node classes that the cluster serves")
	flags.StringVar(&a.nodePool, "node-pool", "", "the spec of a NodePool to create, as JSON")
}

// Parse has nothing to do: Karpenter's own options parse all flags.
func (*arguments) Parse(*options.FlagSet, ...string) error { return nil }

func (*arguments) ToContext(ctx context.Context) context.Context { return ctx }

func run(untilSignal context.Context) error {
	if err := installDefinitions(untilSignal, ctrl.GetConfigOrDie()); err != nil {
		return fmt.Errorf("installing Karpenter's definitions: %w", err)
	}
	watchOnlyOrders()
	var given arguments
	options.Injectables = append(options.Injectables, &given)
	ctx, op := operator.NewOperator()
	cloud, err := newProvider(ctx, op, nodeClasses(strings.Split(given.nodeClasses, ",")))
	if err != nil {
		return err
	}
	if given.nodePool != "" {
		if err := createNodePool(ctx, op.GetClient(), given.nodePool, cloud.catalogue); err != nil {
			return fmt.Errorf("creating the NodePool: %w", err)
		}
	}
	decorated := overlay.Decorate(cloud, op.GetClient(), op.InstanceTypeStore)
	cluster := state.NewCluster(op.Clock, op.GetClient(), decorated)
	all := controllers.NewControllers(
		ctx, op.Manager, op.Clock, op.GetClient(), op.EventRecorder, decorated, cloud, cluster, op.InstanceTypeStore)
	op.WithControllers(ctx, append(all, orders{cloud}, agents{cloud.client}, classes{cloud.client, cloud.classes()})...)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(untilSignal, stop)()
	return op.Manager.Start(ctx)
}

// watchOnlyOrders limits the cache of ConfigMaps to the cloud's namespace. operator.NewOperator has no option for that.
func watchOnlyOrders() {
	newManager := ctrl.NewManager
	ctrl.NewManager = func(config *rest.Config, o ctrl.Options) (ctrl.Manager, error) {
		o.Cache.ByObject[&corev1.ConfigMap{}] = cache.ByObject{Namespaces: map[string]cache.Config{provider.Namespace: {}}}
		return newManager(config, o)
	}
}
