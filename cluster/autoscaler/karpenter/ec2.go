package karpenter

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// awsPrefix starts the labels that the provider for AWS gives to instance types.
const awsPrefix = "karpenter.k8s.aws/"

// awsLabels are all labels with that prefix that the provider's definition of NodePools allows.
var awsLabels = []string{
	"ec2nodeclass", "capacity-reservation-id", "capacity-reservation-interruptible", "capacity-reservation-type", "placement-group-id", "placement-group-partition",
	"instance-accelerator-count", "instance-accelerator-manufacturer", "instance-accelerator-name", "instance-capability-flex", "instance-category", "instance-cpu",
	"instance-cpu-manufacturer", "instance-cpu-sustained-clock-speed-mhz", "instance-ebs-bandwidth", "instance-encryption-in-transit-supported", "instance-family",
	"instance-generation", "instance-gpu-count", "instance-gpu-manufacturer", "instance-gpu-memory", "instance-gpu-name", "instance-hypervisor", "instance-local-nvme",
	"instance-memory", "instance-network-bandwidth", "instance-size", "instance-tenancy",
}

func isAWSLabel(key string) bool {
	name, ok := strings.CutPrefix(key, awsPrefix)
	return ok && slices.Contains(awsLabels, name)
}

// spotShare is the assumed price of a spot instance, as a share of the on-demand price. Clouds advertise discounts of 60 to 90 %.
const spotShare = 0.35

// ec2Type is an instance type of Amazon EC2. The figures are from the reference of karpenter-provider-aws v1.14.1, and the prices are its
// on-demand prices for us-east-1.
type ec2Type struct {
	name, vendor             string
	cpus, gib, pods, localGB int64
	price                    float64
	// gpu is the model of NVIDIA's GPUs.
	gpu          string
	gpus, gpuMiB int64
}

// ec2Families have sizes that differ only by a factor. The figures are those of the size large, which has 2 CPUs.
var ec2Families = []struct {
	name, vendor string
	gib          int64
	price        float64
	sizes        int
}{
	{"c5", "intel", 4, 0.085, 4}, {"m5", "intel", 8, 0.096, 4}, {"r5", "intel", 16, 0.126, 4},
	{"c6i", "intel", 4, 0.085, 6}, {"m6i", "intel", 8, 0.096, 6}, {"r6i", "intel", 16, 0.126, 6},
	{"c6a", "amd", 4, 0.0765, 5}, {"m6a", "amd", 8, 0.0864, 5},
	{"c7i", "intel", 4, 0.08925, 4}, {"m7i", "intel", 8, 0.1008, 4}, {"r7i", "intel", 16, 0.1323, 4},
	{"c6g", "aws", 4, 0.068, 4}, {"m6g", "aws", 8, 0.077, 4},
	{"c7g", "aws", 4, 0.0725, 5}, {"m7g", "aws", 8, 0.0816, 5}, {"r7g", "aws", 16, 0.1071, 5},
}

// ec2Sizes have the number of pods for which the network interfaces have addresses.
var ec2Sizes = []struct {
	name         string
	factor, pods int64
}{{"large", 1, 29}, {"xlarge", 2, 58}, {"2xlarge", 4, 58}, {"4xlarge", 8, 234}, {"8xlarge", 16, 234}, {"16xlarge", 32, 737}}

var ec2Others = []ec2Type{
	{"t3.small", "intel", 2, 2, 11, 0, 0.0208, "", 0, 0},
	{"t3.medium", "intel", 2, 4, 17, 0, 0.0416, "", 0, 0},
	{"t3.large", "intel", 2, 8, 35, 0, 0.0832, "", 0, 0},
	{"t3.xlarge", "intel", 4, 16, 58, 0, 0.1664, "", 0, 0},
	{"t4g.medium", "aws", 2, 4, 17, 0, 0.0336, "", 0, 0},
	{"m6id.xlarge", "intel", 4, 16, 58, 237, 0.2373, "", 0, 0},
	{"m6id.8xlarge", "intel", 32, 128, 234, 1900, 1.8984, "", 0, 0},
	{"g4dn.xlarge", "intel", 4, 16, 29, 125, 0.526, "t4", 1, 16384},
	{"g4dn.12xlarge", "intel", 48, 192, 234, 900, 3.912, "t4", 4, 16384},
	{"g5.xlarge", "amd", 4, 16, 58, 250, 1.006, "a10g", 1, 22888},
	{"g5.2xlarge", "amd", 8, 32, 58, 450, 1.212, "a10g", 1, 22888},
	{"g6.xlarge", "amd", 4, 16, 58, 250, 0.8048, "l4", 1, 22888},
	{"g6e.8xlarge", "amd", 32, 256, 234, 900, 4.52856, "l40s", 1, 45776},
	{"inf2.xlarge", "amd", 4, 16, 58, 0, 0.7582, "", 0, 0},
}

// ec2Table returns the built-in instance types.
var ec2Table = sync.OnceValue(func() (table []instanceType) {
	for _, f := range ec2Families {
		for _, s := range ec2Sizes[:f.sizes] {
			t := ec2Type{name: f.name + "." + s.name, vendor: f.vendor, cpus: 2 * s.factor, gib: f.gib * s.factor, pods: s.pods, price: f.price * float64(s.factor)}
			table = append(table, t.row())
		}
	}
	for _, t := range ec2Others {
		table = append(table, t.row())
	}
	return table
})

// row computes labels and resources as the provider does (pkg/providers/instancetype/types.go).
func (t ec2Type) row() instanceType {
	family, size, _ := strings.Cut(t.name, ".")
	digit := strings.IndexAny(family, "0123456789")
	number := func(n int64) string { return strconv.FormatInt(n, 10) }
	labels := map[string]string{
		corev1.LabelInstanceTypeStable: t.name, corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64",
		awsPrefix + "instance-category": family[:digit], awsPrefix + "instance-generation": family[digit : digit+1], awsPrefix + "instance-family": family,
		awsPrefix + "instance-size": size, awsPrefix + "instance-cpu": number(t.cpus), awsPrefix + "instance-memory": number(t.gib << 10),
		awsPrefix + "instance-cpu-manufacturer": t.vendor, awsPrefix + "instance-hypervisor": "nitro", awsPrefix + "instance-capability-flex": "false",
	}
	mib := t.gib << 10
	if t.vendor == "aws" {
		labels[corev1.LabelArchStable], mib = "arm64", mib-64
	}
	const overheadPerMille = 75 // --vm-memory-overhead-percent
	capacity := corev1.ResourceList{
		corev1.ResourceCPU: count(t.cpus), corev1.ResourceMemory: mebibytes(mib - (mib*overheadPerMille+999)/1000),
		corev1.ResourcePods: count(t.pods), corev1.ResourceEphemeralStorage: mebibytes(20 << 10),
	}
	if t.localGB > 0 {
		labels[awsPrefix+"instance-local-nvme"] = number(t.localGB)
	}
	if t.gpus > 0 {
		capacity["nvidia.com/gpu"] = count(t.gpus)
		labels[awsPrefix+"instance-gpu-name"], labels[awsPrefix+"instance-gpu-manufacturer"] = t.gpu, "nvidia"
		labels[awsPrefix+"instance-gpu-count"], labels[awsPrefix+"instance-gpu-memory"] = number(t.gpus), number(t.gpuMiB)
	}
	if t.name == "inf2.xlarge" {
		capacity["aws.amazon.com/neuron"], capacity["aws.amazon.com/neuroncore"] = count(1), count(2)
		labels[awsPrefix+"instance-accelerator-name"], labels[awsPrefix+"instance-accelerator-manufacturer"] = "inferentia2", "aws"
		labels[awsPrefix+"instance-accelerator-count"] = "1"
	}
	// 6 % of the first CPU, 1 % of the second, 0.5 % of the next two, and 0.25 % of the others.
	milli := 70 + 5*min(t.cpus-2, 2) + max(t.cpus-4, 0)*5/2
	reserved := corev1.ResourceList{
		corev1.ResourceCPU: *resource.NewMilliQuantity(milli, resource.DecimalSI), corev1.ResourceMemory: reservedMemory(t.pods),
		corev1.ResourceEphemeralStorage: mebibytes(1 << 10),
	}
	return instanceType{InstanceType{t.name, capacity, reserved, labels, t.price, t.price * spotShare}, t.localGB}
}

func reservedMemory(pods int64) resource.Quantity { return mebibytes(11*pods + 255) }
