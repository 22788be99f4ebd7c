package main

import (
	"context"
	"encoding/json"
	"slices"

	apiextensions "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/karpenter/pkg/apis"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"

	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

// installDefinitions gives NodePools and NodeClaims the schemas of this version of Karpenter. The cluster boots with definitions that have
// none, and its first step waits until this program is ready. Karpenter's other kinds belong to features that are off.
func installDefinitions(ctx context.Context, config *rest.Config) error {
	c, err := apiextensions.NewForConfig(config)
	if err != nil {
		return err
	}
	definitions := c.CustomResourceDefinitions()
	for _, own := range apis.CRDs {
		if kind := own.Spec.Names.Kind; kind != "NodePool" && kind != "NodeClaim" {
			continue
		}
		err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
			d, err := definitions.Get(ctx, own.Name, metav1.GetOptions{})
			if err != nil {
				return err
			}
			d.Spec = own.Spec
			_, err = definitions.Update(ctx, d, metav1.UpdateOptions{})
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// poolsName is that of the NodePool that offers the pools with autoscaling, and of its class.
const poolsName = "default"

// createNodePool creates that NodePool, unless it exists. It requires the capacity types that are offered, because Karpenter would
// otherwise replace nodes only by spot instances, even if there are none.
func createNodePool(ctx context.Context, c client.Client, text string, offered *provider.Catalogue) error {
	var spec map[string]any
	if err := json.Unmarshal([]byte(text), &spec); err != nil {
		return err
	}
	ref := map[string]string{"group": kwokClass.Group, "kind": kwokClass.Kind, "name": poolsName}
	if err := unstructured.SetNestedStringMap(spec, ref, "template", "spec", "nodeClassRef"); err != nil {
		return err
	}
	var capacityTypes []any
	for _, wanted := range []provider.CapacityType{provider.OnDemand, provider.Spot} {
		if slices.ContainsFunc(offered.Types, func(t provider.InstanceType) bool { _, has := t.Prices[wanted]; return has }) {
			capacityTypes = append(capacityTypes, string(wanted))
		}
	}
	requirement := map[string]any{"key": v1.CapacityTypeLabelKey, "operator": "In", "values": capacityTypes}
	if err := unstructured.SetNestedSlice(spec, []any{requirement}, "template", "spec", "requirements"); err != nil {
		return err
	}
	if err := c.Create(ctx, &nodeClass[kwok]{ObjectMeta: metav1.ObjectMeta{Name: poolsName}}); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	return client.IgnoreAlreadyExists(c.Create(ctx, &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": map[string]any{"name": poolsName}, "spec": spec,
	}}))
}
