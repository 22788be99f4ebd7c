package freetext

import (
	"net/netip"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/randfill"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestAnnotationsThatAreReadKeepNoOtherText(t *testing.T) {
	s, p := &scrubber{}, newTestPseudonyms()
	for _, kept := range keptAnnotations {
		for name := range strings.FieldsSeq(kept.names) {
			key := kept.prefix + name
			for _, value := range []string{"Bearer canary", "https://a/canary", "key=canary"} {
				if got := s.annotation(key, value, otherKind); strings.Contains(got, "canary") {
					t.Errorf("%s keeps %s", key, got)
				}
			}
			if got := p.replace(key); got != key {
				t.Errorf("anonymizing turns %s into %s", key, got)
			}
		}
	}
}

func TestWhatBecomesOfAnnotations(t *testing.T) {
	s := &scrubber{conditions: "object.metadata.annotations['a.k8s.io/inject'] == 'enabled'"}
	for line := range strings.Lines(`cluster-autoscaler.kubernetes.io/safe-to-evict false kept
		cluster-autoscaler.kubernetes.io/safe-to-evict on-completion kept
		cluster-autoscaler.kubernetes.io/safe-to-evict never value
		cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes cache,tmp kept
		storageclass.kubernetes.io/is-default-class true kept
		sidecar.istio.io/inject true kept
		a.k8s.io/inject enabled kept
		a.k8s.io/inject other value
		checksum/config enabled value
		kubectl.kubernetes.io/restartedAt 2026-01-01T00:00:00Z value
		prometheus.io/port 9090 text`) {
		words := strings.Fields(line)
		want := map[string]string{"kept": words[1], "value": s.hash(words[1]), "text": s.hashTextAs("HASH", words[1])}[words[2]]
		if got := s.annotation(words[0], words[1], otherKind); got != want {
			t.Errorf("%v: got %s", words, got)
		}
	}
}

// An entry may only leave this list when the simulation no longer reads it.
func TestAnnotationsThatAreReadStayOnTheList(t *testing.T) {
	keys, err := os.ReadFile("testdata/annotations.txt")
	if err != nil {
		t.Fatal(err)
	}
	for key := range strings.FieldsSeq(string(keys)) {
		if keptForm(key) == nil {
			t.Errorf("%s is hashed", key)
		}
	}
}

func newTestPseudonyms() *pseudonyms { return newPseudonyms((&scrubber{key: []byte("k")}).sum) }

func TestNamesWithAMeaningStay(t *testing.T) {
	p := newTestPseudonyms()
	kept := strings.Fields(`kube-system topology.kubernetes.io/zone node.kubernetes.io/instance-type eks.amazonaws.com/nodegroup eks.amazonaws.com/capacityType
		cloud.google.com/gke-nodepool cloud.google.com/gke-spot kubernetes.azure.com/agentpool kubernetes.azure.com/scalesetpriority karpenter.sh/nodepool
		node-role.kubernetes.io/control-plane pod-security.kubernetes.io/enforce restricted statefulset.kubernetes.io/pod-name controller-revision-hash
		cluster-autoscaler.kubernetes.io/safe-to-evict m6i.2xlarge c7gn.metal n2d-highmem-16 Standard_D16ads_v5 ON_DEMAND us-east-1a europe-west4-b eastus2-1
		PreferNoSchedule PIDPressure CrashLoopBackOff ClusterFirstWithHostNet ReadWriteOncePod WhenEmptyOrUnderutilized scaleTargetRef consolidateAfter
		nginx.ingress.kubernetes.io/canary-weight nvidia-tesla-t4 system-node-critical nvidia.com/gpu hugepages-2Mi spec.nodeName status.podIP 25% 1h30m v1beta1 0.0.0.0/0 127.0.0.1 2026-01-02T03:04:05Z`)
	for _, r := range api.Resources() {
		kept = append(kept, r.Kind, r.APIVersion(), r.Name)
	}
	for _, name := range kept {
		if got := p.replace(name); got != name {
			t.Errorf("%s becomes %s", name, got)
		}
	}
}

func TestPseudonymsKeepRelations(t *testing.T) {
	p := newTestPseudonyms()
	if set, claim := p.replace("orders"), p.replace("data-orders-12"); set == "orders" || claim != "data-"+set+"-12" {
		t.Errorf("the StatefulSet is %s, its claim %s", set, claim)
	}
	const uid = "0a0a0a0a-1111-4222-8333-444444444444"
	if got := p.replace(uid); got == uid || p.replace("pvc-"+uid) != "pvc-"+got {
		t.Errorf("the UID is %s, its volume %s", got, p.replace("pvc-"+uid))
	}
	if address := p.replace("10.20.30.40"); p.replace("ip-10-20-30-40.ec2.internal") != "ip-"+strings.ReplaceAll(address, ".", "-")+".ec2.internal" {
		t.Errorf("the address is %s, its host %s", address, p.replace("ip-10-20-30-40.ec2.internal"))
	}
	for _, c := range [][3]string{{"10.20.0.0/16", "10.20.30.40", "10.21.0.1"}, {"203.0.113.0/25", "203.0.113.7", "203.0.113.200"}, {"2001:db8:1::/48", "2001:db8:1::7", "2001:db8:2::7"}} {
		network := netip.MustParsePrefix(p.replace(c[0]))
		if network.String() == c[0] || !network.Contains(netip.MustParseAddr(p.replace(c[1]))) || network.Contains(netip.MustParseAddr(p.replace(c[2]))) {
			t.Errorf("%v become %s, %s and %s", c, network, p.replace(c[1]), p.replace(c[2]))
		}
	}
	for _, name := range []string{"123456789012", "bücher", "Ünïcode", "jdoe", "deadbeef1234"} {
		if got := p.replace("a-" + name); strings.Contains(got, name) {
			t.Errorf("%s stays", name)
		}
	}
}

func TestPseudonymsAreDistinctAndValid(t *testing.T) {
	p, originals := newTestPseudonyms(), map[string]string{}
	fill := randfill.NewWithSeed(1).Funcs(func(name *string, c randfill.Continue) {
		word := make([]byte, 3+c.Intn(2)*c.Intn(61))
		for i := range word {
			word[i] = "abcdefghijklmnopqrstuvwxyz0123456789"[c.Intn(26+10*min(i, 1))]
		}
		*name = string(word)
	})
	for range 3000 {
		var name string
		fill.Fill(&name)
		got := p.replace(name)
		if other, taken := originals[got]; taken && other != name || len(validation.IsDNS1035Label(got)) > 0 {
			t.Fatalf("%s becomes %s, as does %q", name, got, other)
		}
		originals[got] = name
	}
}
