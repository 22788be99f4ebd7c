package format

// Devices are equal devices of a node that a driver for dynamic resource allocation manages.
type Devices struct {
	Driver     string            `json:"driver" jsonschema_description:"The name of the driver, such as gpu.example.com."`
	Name       string            `json:"name,omitempty" jsonschema_description:"The prefix of the devices' names. Default: device."`
	Count      int               `json:"count" jsonschema:"minimum=1,maximum=128" jsonschema_description:"The number of devices on each node."`
	Attributes map[string]string `json:"attributes,omitempty" jsonschema_description:"Attributes that device selectors can read: integers, true, false, or strings."`
	Capacity   map[string]string `json:"capacity,omitempty" jsonschema_description:"Quantities that device selectors can read, such as memory: 80Gi."`
}
