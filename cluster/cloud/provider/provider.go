// Package provider is how a real controller gets machines from the simulated cloud. It does so through the Kubernetes API, in one
// of two ways.
//
// A provider can create a Node, as those for KWOK do. The cloud then starts a machine with the Node's name, zone and resources, whose
// kubelet takes the Node over. The machine is terminated when the Node is gone.
//
// In a cluster whose autoscaler is external, a provider can also place an [Order]: a ConfigMap in [Namespace] that lists offerings of the
// [Catalogue]. The cloud launches the first one that has capacity, and keeps a [Machine] up to date in that ConfigMap. As in a real
// cloud, the Node appears only when the kubelet registers it. The machine is terminated when the ConfigMap is gone.
package provider

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

const (
	// Namespace has the orders and the catalogue.
	Namespace = "fauxkube-cloud"
	// CatalogueName is the name of the ConfigMap that has the Catalogue.
	CatalogueName = "instance-types"
	// ProvisioningTimeAnnotation is a duration on a Node that a provider creates: the time until its kubelet starts.
	ProvisioningTimeAnnotation = "fauxkube.dev/provisioning-time"
)

// Catalogue is what the cloud offers.
type Catalogue struct {
	Types []InstanceType `json:"types"`
}

// InstanceType is a size of machine.
type InstanceType struct {
	Name string `json:"name"`
	// Labels are those that all its Nodes have.
	Labels      map[string]string   `json:"labels"`
	Capacity    corev1.ResourceList `json:"capacity"`
	Allocatable corev1.ResourceList `json:"allocatable"`
	Zones       []string            `json:"zones"`
	// Prices are in dollars an hour. The type is offered only with these capacity types.
	Prices map[CapacityType]float64 `json:"prices"`
}

// CapacityType says whether the cloud can reclaim a machine.
type CapacityType string

// The capacity types, which are values of the label karpenter.sh/capacity-type.
const (
	OnDemand CapacityType = "on-demand"
	Spot     CapacityType = "spot"
)

// Offering is an instance type in a zone.
type Offering struct {
	Type         string       `json:"type"`
	Zone         string       `json:"zone"`
	CapacityType CapacityType `json:"capacityType"`
}

// Order asks for one machine. Changes after the cloud has answered have no effect.
type Order struct {
	// Pool is what the machine is named after and billed to, unless its type is a node pool of the cluster.
	Pool string `json:"pool"`
	// Offerings are tried in this order.
	Offerings []Offering `json:"offerings"`
	// Labels and Taints are what the kubelet registers its Node with, in addition to those of the type.
	Labels map[string]string `json:"labels,omitempty"`
	Taints []corev1.Taint    `json:"taints,omitempty"`
}

// State is that of an order's machine.
type State string

// The states of a machine.
const (
	// Running includes the time in which it boots, and in which a fault has stopped it.
	Running State = "running"
	// Interrupted is a spot instance that has been given notice.
	Interrupted State = "interrupted"
	Terminated  State = "terminated"
	// NoCapacity says that none of the offerings could be launched.
	NoCapacity State = "no-capacity"
	// Refused says that the order is invalid.
	Refused State = "refused"
)

// Machine is the cloud's answer to an order.
type Machine struct {
	State State `json:"state"`
	// Message says why the order was refused.
	Message    string   `json:"message,omitempty"`
	Node       string   `json:"node,omitempty"`
	ProviderID string   `json:"providerID,omitempty"`
	Offering   Offering `json:"offering,omitzero"`
	// SoldOut is the number of offerings at the start of the order that had no capacity.
	SoldOut int `json:"soldOut,omitempty"`
}

// Document is what a ConfigMap has as JSON, under the key catalogue, order or machine.
type Document interface {
	Catalogue | Order | Machine
	key() string
}

func (Catalogue) key() string { return "catalogue" }
func (Order) key() string     { return "order" }
func (Machine) key() string   { return "machine" }

// Read returns a document of a ConfigMap, or nil if it has none of that type.
func Read[D Document](from *corev1.ConfigMap) (*D, error) {
	var d D
	text, ok := from.Data[d.key()]
	if !ok {
		return nil, nil
	}
	if err := stablejson.Unmarshal([]byte(text), &d); err != nil {
		return nil, fmt.Errorf("configmap %s: data.%s: %w", from.Name, d.key(), err)
	}
	return &d, nil
}

// With returns a copy of a ConfigMap that has a document.
func With[D Document](to *corev1.ConfigMap, d D) *corev1.ConfigMap {
	text, err := json.Marshal(d)
	if err != nil {
		panic(err) // Only a price that is no number could cause this.
	}
	if to = to.DeepCopy(); to.Data == nil {
		to.Data = map[string]string{}
	}
	to.Data[d.key()] = string(text)
	return to
}
