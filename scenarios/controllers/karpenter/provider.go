package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/awslabs/operatorpkg/status"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"
	"sigs.k8s.io/karpenter/pkg/cloudprovider"
	"sigs.k8s.io/karpenter/pkg/operator"

	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

// cloud is Karpenter's provider for the simulated cloud. An order has the name of its NodeClaim, so that a repeated launch gets the same
// machine. The NodeClaim owns it, so that the garbage collector ends a machine that Karpenter has lost sight of; real providers have a
// controller for that.
type cloud struct {
	client client.Client
	// direct reads without a cache, like calls to a cloud.
	direct    client.Reader
	classes   func() []status.Object
	catalogue *provider.Catalogue
	labelKeys []string

	lock    sync.Mutex
	types   []*cloudprovider.InstanceType
	avoided map[provider.Offering]time.Time
	used    map[provider.Offering]int
}

func newProvider(ctx context.Context, op *operator.Operator, classes func() []status.Object) (*cloud, error) {
	p := &cloud{client: op.GetClient(), direct: op.GetAPIReader(), classes: classes, avoided: map[provider.Offering]time.Time{}, used: map[provider.Offering]int{}}
	var object corev1.ConfigMap
	err := p.direct.Get(ctx, client.ObjectKey{Namespace: provider.Namespace, Name: provider.CatalogueName}, &object)
	if err == nil {
		p.catalogue, err = provider.Read[provider.Catalogue](&object)
	}
	if p.catalogue == nil {
		return nil, errors.Join(errors.New("the cloud has no catalogue"), err)
	}
	p.labelKeys = declareLabels(p.catalogue)
	return p, nil
}

func orderOf(claim *v1.NodeClaim) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
		Namespace: provider.Namespace, Name: claim.Name,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "karpenter.sh/v1", Kind: "NodeClaim", Name: claim.Name, UID: claim.UID}},
	}}
}

// Create implements cloudprovider.CloudProvider.
func (p *cloud) Create(ctx context.Context, claim *v1.NodeClaim) (*v1.NodeClaim, error) {
	order := provider.Order{
		Pool: claim.Labels[v1.NodePoolLabelKey], Offerings: p.offeringsFor(claim), Labels: claim.Labels,
		Taints: slices.Concat(claim.Spec.Taints, claim.Spec.StartupTaints, []corev1.Taint{v1.UnregisteredNoExecuteTaint}),
	}
	object := provider.With(orderOf(claim), order)
	if err := p.client.Create(ctx, object); client.IgnoreAlreadyExists(err) != nil {
		return nil, err
	}
	m, err := p.awaitAnswer(ctx, object)
	if err != nil {
		return nil, fmt.Errorf("waiting for the cloud: %w", err)
	}
	if len(object.OwnerReferences) == 0 { // It is an initial machine.
		object.OwnerReferences = orderOf(claim).OwnerReferences
		if err := p.client.Update(ctx, object); err != nil {
			return nil, err
		}
	}
	if placed, _ := provider.Read[provider.Order](object); placed != nil { // After a restart, it may differ from this one.
		p.avoid(placed.Offerings[:min(m.SoldOut, len(placed.Offerings))]...)
	}
	switch m.State {
	case provider.NoCapacity:
		return nil, cloudprovider.NewInsufficientCapacityError(errors.New("no offering has capacity"))
	case provider.Refused:
		return nil, errors.New(m.Message)
	}
	return p.describe(claim.Name, m), nil
}

// awaitAnswer reads an order until the cloud has answered it.
func (p *cloud) awaitAnswer(ctx context.Context, order *corev1.ConfigMap) (m *provider.Machine, err error) {
	const period, patience = 500 * time.Millisecond, time.Minute
	key := client.ObjectKeyFromObject(order)
	err = wait.PollUntilContextTimeout(ctx, period, patience, false, func(ctx context.Context) (_ bool, err error) {
		*order = corev1.ConfigMap{}
		if err = p.direct.Get(ctx, key, order); err == nil {
			m, err = provider.Read[provider.Machine](order)
		}
		return m != nil, err
	})
	return m, err
}

func (p *cloud) describe(name string, m *provider.Machine) *v1.NodeClaim {
	claim := &v1.NodeClaim{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: v1.NodeClaimStatus{ProviderID: m.ProviderID}}
	claim.Labels = map[string]string{corev1.LabelTopologyZone: m.Offering.Zone, v1.CapacityTypeLabelKey: string(m.Offering.CapacityType)}
	for _, t := range p.catalogue.Types {
		if t.Name == m.Offering.Type {
			maps.Copy(claim.Labels, t.Labels)
			claim.Status.Capacity, claim.Status.Allocatable = t.Capacity.DeepCopy(), t.Allocatable.DeepCopy()
		}
	}
	return claim
}

// Delete implements cloudprovider.CloudProvider.
func (p *cloud) Delete(ctx context.Context, claim *v1.NodeClaim) error {
	err := p.client.Delete(ctx, orderOf(claim))
	if apierrors.IsNotFound(err) {
		return cloudprovider.NewNodeClaimNotFoundError(err)
	}
	return err
}

// Get implements cloudprovider.CloudProvider.
func (p *cloud) Get(ctx context.Context, id string) (*v1.NodeClaim, error) {
	all, err := p.List(ctx)
	if i := slices.IndexFunc(all, func(c *v1.NodeClaim) bool { return c.Status.ProviderID == id }); i >= 0 {
		return all[i], nil
	}
	if err == nil {
		err = cloudprovider.NewNodeClaimNotFoundError(fmt.Errorf("there is no machine %s", path.Base(id)))
	}
	return nil, err
}

// List implements cloudprovider.CloudProvider.
func (p *cloud) List(ctx context.Context) (all []*v1.NodeClaim, err error) {
	var list corev1.ConfigMapList
	if err := p.direct.List(ctx, &list, client.InNamespace(provider.Namespace), client.MatchingFieldsSelector{Selector: withoutCatalogue}); err != nil {
		return nil, err
	}
	for i := range list.Items {
		m, err := provider.Read[provider.Machine](&list.Items[i])
		if err != nil {
			return nil, err
		}
		if m != nil && (m.State == provider.Running || m.State == provider.Interrupted) {
			all = append(all, p.describe(list.Items[i].Name, m))
		}
	}
	return all, nil
}

var withoutCatalogue = fields.OneTermNotEqualSelector("metadata.name", provider.CatalogueName)

// GetInstanceTypes implements cloudprovider.CloudProvider.
func (p *cloud) GetInstanceTypes(context.Context, *v1.NodePool) ([]*cloudprovider.InstanceType, error) {
	return p.instanceTypes(), nil
}

// IsDrifted implements cloudprovider.CloudProvider. Node classes have no effect on machines.
func (*cloud) IsDrifted(context.Context, *v1.NodeClaim) (cloudprovider.DriftReason, error) {
	return "", nil
}

// RepairPolicies implements cloudprovider.CloudProvider.
func (*cloud) RepairPolicies() []cloudprovider.RepairPolicy { return nil }

// Name implements cloudprovider.CloudProvider.
func (*cloud) Name() string { return "fauxkube" }

// GetSupportedNodeClasses implements cloudprovider.CloudProvider.
func (p *cloud) GetSupportedNodeClasses() []status.Object { return p.classes() }
