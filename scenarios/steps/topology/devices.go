package topology

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// deviceDrivers returns the drivers of a pool's nodes, with the devices that the scenario gives them.
func deviceDrivers(n *format.NodePool) ([]kubelet.DeviceDriver, error) {
	if len(n.Devices) > 0 && n.Kubelet.Stages != "" {
		return nil, errors.New("devices: nodes that KWOK simulates have no drivers")
	}
	var drivers []kubelet.DeviceDriver
	for i, group := range n.Devices {
		devices, err := devicesOf(&group)
		if err != nil {
			return nil, fmt.Errorf("devices[%d].%w", i, err)
		}
		known := slices.IndexFunc(drivers, func(d kubelet.DeviceDriver) bool { return d.Name == group.Driver })
		if known < 0 {
			known = len(drivers)
			drivers = append(drivers, kubelet.DeviceDriver{Name: group.Driver})
		}
		d := &drivers[known]
		for _, added := range devices {
			if slices.ContainsFunc(d.Devices, func(o resourcev1.Device) bool { return o.Name == added.Name }) {
				return nil, fmt.Errorf("devices[%d].name: driver %s has another device %s", i, d.Name, added.Name)
			}
			d.Devices = append(d.Devices, added)
		}
		if len(d.Devices) > resourcev1.ResourceSliceMaxDevices {
			return nil, fmt.Errorf("devices[%d].count: a driver has at most %d devices per node", i, resourcev1.ResourceSliceMaxDevices)
		}
	}
	return drivers, nil
}

func devicesOf(group *format.Devices) ([]resourcev1.Device, error) {
	if problems := validation.IsDNS1123Subdomain(group.Driver); len(problems) > 0 {
		return nil, fmt.Errorf("driver: %q is not the name of a driver: %s", group.Driver, problems[0])
	}
	attributes := map[resourcev1.QualifiedName]resourcev1.DeviceAttribute{}
	for name, text := range group.Attributes { //sim:unordered builds another map
		attributes[resourcev1.QualifiedName(name)] = attributeOf(text)
	}
	capacity := map[resourcev1.QualifiedName]resourcev1.DeviceCapacity{}
	for _, name := range slices.Sorted(maps.Keys(group.Capacity)) {
		quantity, err := resource.ParseQuantity(group.Capacity[name])
		if err != nil {
			return nil, fmt.Errorf("capacity.%s: %q is not a quantity, such as 80Gi", name, group.Capacity[name])
		}
		capacity[resourcev1.QualifiedName(name)] = resourcev1.DeviceCapacity{Value: quantity}
	}
	prefix := group.Name
	if prefix == "" {
		prefix = "device"
	}
	devices := make([]resourcev1.Device, group.Count)
	for i := range devices {
		name := fmt.Sprintf("%s-%d", prefix, i)
		if problems := validation.IsDNS1123Label(name); len(problems) > 0 {
			return nil, fmt.Errorf("name: %q is not the name of a device: %s", name, problems[0])
		}
		devices[i] = resourcev1.Device{Name: name, Attributes: attributes, Capacity: capacity}
	}
	return devices, nil
}

// attributeOf returns a number, a boolean or text, whichever the text looks like.
func attributeOf(text string) resourcev1.DeviceAttribute {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return resourcev1.DeviceAttribute{IntValue: &n}
	}
	if text == "true" || text == "false" {
		return resourcev1.DeviceAttribute{BoolValue: new(text == "true")}
	}
	return resourcev1.DeviceAttribute{StringValue: &text}
}
