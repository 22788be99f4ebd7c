package karpenter

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func fromYAML[T any](t *testing.T, text string) *T {
	t.Helper()
	out := new(T)
	if err := yaml.Unmarshal([]byte(text), out); err != nil {
		t.Fatal(err)
	}
	return out
}

// poolObject returns a NodePool with more fields in its template's spec and in its own.
func poolObject(t *testing.T, requirements, template, spec string) *api.Custom {
	t.Helper()
	return fromYAML[api.Custom](t, fmt.Sprintf(`{metadata: {name: p}, spec: {template: {spec: {
nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}, requirements: [%s], %s}}, %s}}`, strings.ReplaceAll(requirements, "aws/", awsPrefix), template, spec))
}

func newPool(t *testing.T, requirements, template, spec string) *nodePool {
	t.Helper()
	p, err := parseNodePool(poolObject(t, requirements, template, spec))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func newClass(t *testing.T, spec string) *nodeClass {
	t.Helper()
	class, err := parseNodeClass(fromYAML[api.Custom](t, "spec: {"+spec+"}"))
	if err != nil {
		t.Fatal(err)
	}
	return class
}

// offeringsOf returns the offerings of a NodePool with the built-in table and the zones a and b.
func offeringsOf(p *nodePool, class *nodeClass, asked map[string][]string) []*offering {
	cloud := &Cloud{Types: &InstanceTypes{types: ec2Table()}, Zones: []string{"a", "b"}, Region: "r", Image: func(map[string]string) (Image, error) {
		return func(m Machine) (*corev1.Node, func(string, string)) {
			n := &corev1.Node{Status: corev1.NodeStatus{Capacity: m.Capacity}}
			n.Labels = m.Labels
			return n, nil
		}, nil
	}}
	p.freeKeys = cloud.freeKeys(p, asked)
	return cloud.offerings(p, class, p.variants(asked))
}

func TestANodePoolHasTheDefaultsOfItsDefinition(t *testing.T) {
	p := newPool(t, "", "", "")
	if p.expireAfter != 720*time.Hour || p.gracePeriod != Never || p.consolidateAfter != 0 || p.onlyWhenEmpty || allowed(p.budgets, empty, 25, time.Time{}) != 3 {
		t.Errorf("got %+v", p)
	}
	if p = newPool(t, "", "", "disruption: {consolidateAfter: Never, budgets: []}"); p.consolidateAfter != Never || allowed(p.budgets, empty, 25, time.Time{}) < 25 {
		t.Errorf("without budgets: got %+v", p)
	}
}

func TestMistakesInANodePoolNameTheirField(t *testing.T) {
	for _, c := range []struct{ requirements, template, spec, field string }{
		{"{key: a, operator: in, values: [b]}", "", "", "requirements[0].operator"},
		{"{key: a, operator: In}", "", "", "requirements[0].values"},
		{"{key: a, operator: Gt, values: [x]}", "", "", "requirements[0].values"},
		{"{key: a, operator: Gt, values: [2]}", "", "", "requirements.values"},
		{"{key: a, operator: In, values: [b], minValues: 2}", "", "", "requirements[0].minValues"},
		{"{key: aws/instance-categroy, operator: Exists}", "", "", "requirements[0].key"},
		{"{key: kubernetes.io/hostname, operator: Exists}", "", "", "requirements[0].key"},
		{"{key: karpenter.sh/capacity-type, operator: In, values: [ondemand]}", "", "", "requirements[0].values"},
		{"", "expireAfter: 30d", "", "spec.expireAfter"},
		{"", "terminationGracePeriod: Never", "", "spec.terminationGracePeriod"},
		{"", "kubelet: {maxPods: 1}", "", "spec.template.spec.kubelet"},
		{"", "taints: [{key: a}]", "", "taints[0].effect"},
		{"", "taints: [{key: a, effect: NoSchedule}], startupTaints: [{key: a, effect: NoSchedule}]", "", "startupTaints[0]"},
		{"", "", "weight: 101", "spec.weight"},
		{"", "", "weight: 1, replicas: 1", "spec.weight"},
		{"", "", "limits: {cpu: many}", "spec.limits.cpu"},
		{"", "", "disruption: {consolidationPolicy: WhenEmpty}", "consolidateAfter"},
		{"", "", "disruption: {consolidationPolicy: WhenUnderutilized, consolidateAfter: 1m}", "consolidationPolicy"},
		{"", "", `disruption: {consolidateAfter: 1m, budgets: [{nodes: "1", schedule: "@daily"}]}`, "budgets[0]"},
	} {
		_, err := parseNodePool(poolObject(t, c.requirements, c.template, c.spec))
		if wrong := new(FieldError); !errors.As(err, &wrong) || !strings.HasSuffix(wrong.Field, c.field) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestRequirementsSelectOfferings(t *testing.T) {
	const m5, cpu, zone = "{key: aws/instance-family, operator: In, values: [m5]}, ", awsPrefix + "instance-cpu", corev1.LabelTopologyZone
	for _, c := range []struct {
		requirements, label, want string
		asked                     map[string][]string
	}{
		{m5 + `{key: aws/instance-cpu, operator: Gt, values: ["4"]}`, cpu, "16 8", nil},
		{m5 + `{key: aws/instance-cpu, operator: Gte, values: ["4"]}, {key: aws/instance-cpu, operator: Lt, values: ["16"]}`, cpu, "4 8", nil},
		{m5 + `{key: aws/instance-cpu, operator: Lte, values: ["4"]}`, cpu, "2 4", nil},
		{"{key: beta.kubernetes.io/arch, operator: NotIn, values: [amd64]}", awsPrefix + "instance-family", "c6g c7g m6g m7g r7g t4g", nil},
		{"{key: aws/instance-gpu-name, operator: Exists}", awsPrefix + "instance-category", "g", nil},
		{"{key: aws/instance-gpu-name, operator: DoesNotExist}", awsPrefix + "instance-category", "c inf m r t", nil},
		{m5, CapacityTypeLabel, "on-demand spot", nil},
		{m5, zone, "a b", nil},
		{m5, awsPrefix + "instance-tenancy", "0 default", map[string][]string{awsPrefix + "instance-tenancy": {"default"}}},
		{m5, "team", "", map[string][]string{"team": {"red"}}},
		{m5 + "{key: topology.ebs.csi.aws.com/zone, operator: NotIn, values: [a]}", zone, "b", nil},
		{m5 + "{key: topology.kubernetes.io/zone, operator: In, values: [eu-west-1a]}", zone, "eu-west-1a", nil},
		{m5 + "{key: kubernetes.io/arch, operator: In, values: [arm64]}", zone, "", nil},
		{m5 + "{key: team, operator: In, values: [red, blue]}", "team", "red", nil},
		{m5 + "{key: team, operator: In, values: [red, blue]}", "team", "blue red", map[string][]string{"team": {"green"}}},
		{m5 + "{key: team, operator: Exists}", "team", "0 green", map[string][]string{"team": {"green"}}},
		{m5 + `{key: aws/instance-network-bandwidth, operator: Gt, values: ["99"]}`, awsPrefix + "instance-network-bandwidth", "100", nil},
	} {
		var values []string
		for _, o := range offeringsOf(newPool(t, c.requirements, "", ""), &nodeClass{}, c.asked) {
			values = append(values, o.Template.Labels[c.label])
		}
		if slices.Sort(values); strings.Join(slices.Compact(values), " ") != c.want {
			t.Errorf("%s: got %v, want %s", c.requirements, values, c.want)
		}
	}
}

func TestMinValuesCountsWhatIsLeft(t *testing.T) {
	p := newPool(t, "{key: aws/instance-family, operator: In, values: [c5, m5], minValues: 2}", "", "")
	all := offeringsOf(p, &nodeClass{}, nil)
	if p.tooFewValues(all, true) != nil || p.tooFewValues(all[:len(all)/2], false) == nil {
		t.Error("want two families to be enough, and one too few")
	}
}

// The expected memory is the allocatable amount in the provider's reference, which keeps 100Mi for the eviction threshold.
func TestBuiltInTypesHaveTheProvidersSizes(t *testing.T) {
	for name, want := range map[string][2]int64{
		"t3.small": {1930, 1418}, "t4g.medium": {1930, 3187}, "m6i.large": {1930, 6903}, "m6i.2xlarge": {7910, 29317}, "m6i.16xlarge": {63770, 234021}, "g4dn.xlarge": {3920, 14481},
	} {
		row := ec2Table()[slices.IndexFunc(ec2Table(), func(t instanceType) bool { return t.Name == name })]
		got := [2]int64{row.Capacity.Cpu().MilliValue() - row.Reserved.Cpu().MilliValue(), (row.Capacity.Memory().Value()-row.Reserved.Memory().Value())>>20 - 100}
		if got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestNodeClassesChangeMachines(t *testing.T) {
	const disks = "blockDeviceMappings: [{deviceName: /dev/xvda, ebs: {volumeSize: 4Gi, iops: 1}}, {deviceName: /dev/xvdb, ebs: {volumeSize: 50Gi}}]"
	row := &ec2Table()[slices.IndexFunc(ec2Table(), func(t instanceType) bool { return t.Name == "m6id.xlarge" })]
	for _, c := range []struct{ spec, want string }{
		{"role: r, subnetSelectorTerms: [{id: s}]", "58 20Gi 893Mi []"},
		{"kubelet: {maxPods: 110}", "110 20Gi 893Mi []"},
		{"kubelet: {maxPods: 110, podsPerCore: 2}", "8 20Gi 893Mi []"},
		{"kubelet: {maxPods: 110, podsPerCore: 2}, amiSelectorTerms: [{alias: bottlerocket@latest}], " + disks, "110 50Gi 1465Mi []"},
		{disks, "58 4Gi 893Mi []"},
		{"instanceStorePolicy: RAID0", "58 237G 893Mi []"},
		{"maxPods: 30, osDiskSizeGB: 64", "30 64G 893Mi []"},
		{"userData: x, kubelet: {cpuCFSQuota: false, kubeReserved: {memory: 2Gi, pid: '1'}}", "58 20Gi 2Gi [spec.kubelet.cpuCFSQuota spec.userData spec.kubelet.kubeReserved.pid]"},
	} {
		class := newClass(t, c.spec)
		capacity, kubelet := class.machine(row, true)
		if got := fmt.Sprintf("%v %v %s %v", capacity.Pods(), capacity.StorageEphemeral(), kubelet["kubeReserved.memory"], class.ignored); got != c.want {
			t.Errorf("%s: got %s, want %s", c.spec, got, c.want)
		}
	}
}

func TestWhichChangesMakeANodeDrift(t *testing.T) {
	const m5, taints = "{key: aws/instance-family, operator: In, values: [m5]}", "taints: [{key: a, effect: NoSchedule}, {key: b, effect: NoSchedule}]"
	node := offeringsOf(newPool(t, m5, taints, ""), newClass(t, "role: r"), nil)[0]
	for _, c := range []struct {
		requirements, template, spec, class string
		drifted                             bool
	}{
		{m5, taints, "weight: 5, limits: {cpu: 1}, disruption: {consolidateAfter: 1h}", "role: r", false},
		{"", "taints: [{key: b, effect: NoSchedule}, {key: a, effect: NoSchedule}], expireAfter: 720h0m0s", "", "role: r", false},
		{"{key: aws/instance-family, operator: In, values: [c5]}", taints, "", "role: r", true},
		{m5 + ", {key: team, operator: Exists}", taints, "", "role: r", true},
		{m5, "", "", "role: r", true},
		{m5, taints + ", expireAfter: 1h", "", "role: r", true},
		{m5, taints, "", "role: other", true},
	} {
		if got := node.hasDrifted(newPool(t, c.requirements, c.template, c.spec), newClass(t, c.class)); got != c.drifted {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
