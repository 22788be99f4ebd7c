package karpenter

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// nodeClass is what an EC2NodeClass, an AKSNodeClass or another node class says about machines.
type nodeClass struct {
	// content changes when the class's nodes drift. It is empty for a class that does not exist.
	content string
	// kubelet has settings by their names in a KubeletConfiguration.
	kubelet              map[string]string
	maxPods, podsPerCore int64
	disk                 *resource.Quantity
	// localDisks puts ephemeral storage on the instance store.
	localDisks bool
	// family is that of the machine image, in lower case.
	family string
	// ignored are the fields that could change a run, and are not simulated.
	ignored []string
}

// classSpec has the simulated fields of the node classes of all providers.
type classSpec struct {
	Kubelet struct {
		MaxPods                     int64             `json:"maxPods"`
		PodsPerCore                 int64             `json:"podsPerCore"`
		KubeReserved                map[string]string `json:"kubeReserved"`
		SystemReserved              map[string]string `json:"systemReserved"`
		EvictionHard                map[string]string `json:"evictionHard"`
		EvictionSoft                map[string]string `json:"evictionSoft"`
		EvictionSoftGracePeriod     map[string]string `json:"evictionSoftGracePeriod"`
		EvictionMaxPodGracePeriod   *int              `json:"evictionMaxPodGracePeriod"`
		ImageGCHighThresholdPercent *int              `json:"imageGCHighThresholdPercent"`
		ImageGCLowThresholdPercent  *int              `json:"imageGCLowThresholdPercent"`
	} `json:"kubelet"`
	// EC2NodeClass
	AMIFamily        string `json:"amiFamily"`
	AMISelectorTerms []struct {
		Alias string `json:"alias"`
	} `json:"amiSelectorTerms"`
	BlockDeviceMappings []blockDevice `json:"blockDeviceMappings"`
	InstanceStorePolicy string        `json:"instanceStorePolicy"`
	// AKSNodeClass
	MaxPods      int64 `json:"maxPods"`
	OSDiskSizeGB int64 `json:"osDiskSizeGB"`
	// NodeClass of EKS Auto Mode
	EphemeralStorage struct {
		Size *resource.Quantity `json:"size"`
	} `json:"ephemeralStorage"`
}

type blockDevice struct {
	DeviceName string `json:"deviceName"`
	RootVolume bool   `json:"rootVolume"`
	EBS        struct {
		VolumeSize *resource.Quantity `json:"volumeSize"`
	} `json:"ebs"`
}

// harmlessFields are about identity, images, the cloud's network and the speed of disks, none of which a simulation has.
var harmlessFields = []string{
	"role", "instanceProfile", "tags", "context", "detailedMonitoring", "metadataOptions", "associatePublicIPAddress", "connectionTracking",
	"securityGroupSelectorTerms", "subnetSelectorTerms", "amiSelectorTerms", "blockDeviceMappings", "ephemeralStorage",
	"snatPolicy", "networkPolicyEventLogs", "vnetSubnetID",
}

func parseNodeClass(o *api.Custom) (*nodeClass, error) {
	spec, unknown, err := decodeSpec[classSpec](o)
	if err != nil {
		return nil, err
	}
	fields, _ := o.Fields["spec"].(map[string]any)
	fields = maps.Clone(fields)
	delete(fields, "capacityReservationSelectorTerms") // These two are not compared for drift.
	delete(fields, "ipPrefixCount")
	content, err := json.Marshal(fields)
	c := &nodeClass{
		content: string(content), maxPods: cmp.Or(spec.Kubelet.MaxPods, spec.MaxPods), podsPerCore: spec.Kubelet.PodsPerCore,
		localDisks: spec.InstanceStorePolicy == "RAID0", family: strings.ToLower(spec.AMIFamily),
	}
	for _, term := range spec.AMISelectorTerms {
		family, _, _ := strings.Cut(term.Alias, "@")
		c.family = cmp.Or(c.family, family)
	}
	c.disk = cmp.Or(spec.EphemeralStorage.Size, c.volumeSize(spec.BlockDeviceMappings))
	if spec.OSDiskSizeGB > 0 {
		c.disk = new(count(spec.OSDiskSizeGB * 1e9))
	}
	for _, path := range unknown {
		name := strings.TrimPrefix(path, "spec.")
		if end := strings.IndexAny(name, ".["); end >= 0 {
			name = name[:end]
		}
		if !slices.Contains(harmlessFields, name) {
			c.ignored = append(c.ignored, path)
		}
	}
	c.readKubelet(&spec)
	if c.maxPods < 0 || c.podsPerCore < 0 || spec.OSDiskSizeGB < 0 || spec.OSDiskSizeGB > 1<<20 || c.disk != nil && c.disk.Sign() <= 0 {
		return nil, invalid("spec", "maxPods, podsPerCore or the size of a disk is out of range")
	}
	return c, err
}

// volumeSize returns the size of the volume that has the kubelet's files, or nil.
func (c *nodeClass) volumeSize(devices []blockDevice) *resource.Quantity {
	name := "/dev/xvda"
	if c.family == "bottlerocket" {
		name = "/dev/xvdb"
	}
	var size *resource.Quantity
	for _, d := range devices {
		if d.RootVolume && d.EBS.VolumeSize != nil {
			return d.EBS.VolumeSize
		}
		if d.DeviceName == name || c.family == "custom" {
			size = d.EBS.VolumeSize
		}
	}
	return size
}

func (c *nodeClass) readKubelet(spec *classSpec) {
	k := &spec.Kubelet
	c.kubelet = map[string]string{}
	addAll := func(field string, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if strings.HasSuffix(field, "Reserved") && !isReservable(name) {
				c.ignored = append(c.ignored, "spec.kubelet."+field+"."+name)
			} else {
				c.kubelet[field+"."+name] = values[name]
			}
		}
	}
	addAll("kubeReserved", k.KubeReserved)
	addAll("systemReserved", k.SystemReserved)
	addAll("evictionHard", k.EvictionHard)
	addAll("evictionSoft", k.EvictionSoft)
	addAll("evictionSoftGracePeriod", k.EvictionSoftGracePeriod)
	if len(k.EvictionHard) > 0 {
		c.kubelet["mergeDefaultEvictionSettings"] = "true"
	}
	add := func(field string, value *int) {
		if value != nil {
			c.kubelet[field] = strconv.Itoa(*value)
		}
	}
	add("evictionMaxPodGracePeriod", k.EvictionMaxPodGracePeriod)
	add("imageGCHighThresholdPercent", k.ImageGCHighThresholdPercent)
	add("imageGCLowThresholdPercent", k.ImageGCLowThresholdPercent)
}

func (c *nodeClass) isWindows() bool { return strings.HasPrefix(c.family, "windows") }

// machine returns the capacity and the kubelet's settings of an instance type in this class.
func (c *nodeClass) machine(t *instanceType, builtIn bool) (corev1.ResourceList, map[string]string) {
	capacity, kubelet := t.Capacity.DeepCopy(), map[string]string{}
	if c.maxPods > 0 {
		capacity[corev1.ResourcePods] = count(c.maxPods)
	}
	bottlerocket := c.family == "bottlerocket"
	if most := c.podsPerCore * capacity.Cpu().Value(); most > 0 && !bottlerocket {
		const kubeletDefault = 110
		capacity[corev1.ResourcePods] = count(min(most, cmp.Or(capacity.Pods().Value(), kubeletDefault)))
	}
	switch {
	case c.localDisks && t.localGB > 0:
		capacity[corev1.ResourceEphemeralStorage] = count(t.localGB * 1e9)
	case c.disk != nil:
		capacity[corev1.ResourceEphemeralStorage] = c.disk.DeepCopy()
	}
	for name, q := range t.Reserved { //sim:unordered builds another map
		kubelet["kubeReserved."+string(name)] = q.String()
	}
	if builtIn && bottlerocket { // Other families reserve memory for as many pods as the network allows, whatever maxPods is.
		kubelet["kubeReserved.memory"] = new(reservedMemory(capacity.Pods().Value())).String()
	}
	maps.Copy(kubelet, c.kubelet)
	return capacity, kubelet
}
