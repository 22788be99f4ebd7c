package cloud

import (
	"cmp"
	"errors"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
)

// ErrNoInstance is returned for a machine that the cloud does not have, or has no more.
var ErrNoInstance = errors.New("instance not found")

// Instance is a virtual machine.
type Instance struct {
	// Name is the machine's, and the node's.
	Name string
	// Type is a name for its size.
	Type         string
	Zone, Region string
	// Addresses are those that the cloud gave it; none leaves the node with what its kubelet says.
	Addresses []corev1.NodeAddress
	// Running reports whether the machine has power. A machine that crashed counts as stopped until it boots.
	Running func() bool
	// ProviderID, if set, is the ID that the machine has in a real cloud.
	ProviderID string
}

// ID is the instance's name among all clouds: the node's spec.providerID.
func (i *Instance) ID() string { return cmp.Or(i.ProviderID, "fauxkube://"+i.Zone+"/"+i.Name) }

// Cloud is the state of a simulated cloud.
type Cloud struct {
	instances map[string]*Instance // by name
	routes    map[netip.Prefix]*Instance
}

// New returns a cloud without instances.
func New() *Cloud {
	return &Cloud{instances: map[string]*Instance{}, routes: map[netip.Prefix]*Instance{}}
}

// Add creates an instance.
func (c *Cloud) Add(i *Instance) { c.instances[i.Name] = i }

// Remove deletes an instance for good. Routes to it remain, and lead nowhere.
func (c *Cloud) Remove(name string) { delete(c.instances, name) }

// InstanceOf returns the instance of a node: that of its provider ID or, before it has one, of its name.
func (c *Cloud) InstanceOf(node *corev1.Node) (*Instance, error) {
	i := c.instances[node.Name]
	if i == nil || node.Spec.ProviderID != "" && node.Spec.ProviderID != i.ID() {
		return nil, ErrNoInstance
	}
	return i, nil
}
