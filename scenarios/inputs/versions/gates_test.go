package versions

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func TestTheClusterFollowsTheSimulatedGates(t *testing.T) {
	elsewhere := []string{
		"SchedulerAsyncPreemption", "OpportunisticBatching", "NodeDeclaredFeatures", "StorageCapacityScoring", // of the scheduler
		"MutatingAdmissionPolicy", "VolumeAttributesClass", "DynamicResourceAllocation", // kinds
		"WebhookRoundTripLoadBalancing", "ExcludeAdmissionWebhookVirtualResources", "HPAGeneration", // of the API server
		"PersistentVolumeClaimUnusedSinceTime", "StaleControllerConsistencyHPA", // of controllers
	}
	for _, g := range gates() {
		if follows := slices.Contains(slices.Concat(api.VersionedGates(), elsewhere), g.Name); follows != (g.Class == Simulated) {
			t.Errorf("%s has the class %s, and the cluster follows it: %v", g.Name, g.Class, follows)
		}
	}
	for _, name := range api.VersionedGates() {
		for m := Oldest; m <= Newest; m++ {
			if g := FindGate(name); g == nil || g.On(m) != api.Enabled(api.GatesOf(int(m), nil), name) {
				t.Errorf("the table and the cluster disagree about %s in %s", name, m)
			}
		}
	}
}

func TestARowCanNeedAnObjectAndAStep(t *testing.T) {
	const udp = "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {ports: [{port: 53, protocol: UDP}]}}"
	const slice = "{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {devices: [{attributes: {a: {%s}}}]}}"
	for _, c := range []struct{ object, step, want string }{
		{udp, "kubectl delete service s", "clearing of UDP flows to a deleted Service"},
		{udp, "kubectl delete pod p", ""},
		{strings.Replace(udp, "UDP", "TCP", 1), "kubectl delete service s", ""},
		{fmt.Sprintf(slice, "ints: [1, 2]"), "", "DRAListTypeAttributes on"},
		{fmt.Sprintf(slice, "int: 1"), "", ""},
	} {
		o, _, err := api.Decode([]byte(c.object))
		if err != nil {
			t.Fatal(err)
		}
		notes := unsimulatedGates(38, Input{[]api.Object{o}, []string{c.step}})
		if !strings.Contains(fmt.Sprint(notes), c.want) || (notes == nil) != (c.want == "") {
			t.Errorf("%+v: got %v", c, notes)
		}
	}
}

func TestAGateIsNamedOnlyIfTheInputUsesIt(t *testing.T) {
	const git = "volumes: [{name: v, gitRepo: {repository: r}}]"
	for _, c := range []struct {
		minor            Minor
		spec, step, want string
	}{
		{32, "containers: [{name: c, readinessProbe: {httpGet: {port: 80}}}], resources: {}", "kubectl delete pod p", ""},
		{37, "hostUsers: false", "", ""},
		{32, git, "", "gate-not-simulated GitRepoVolumeDriver"},
		{33, git, "", ""},
		{32, "hostUsers: false", "", "gate-differs UserNamespacesSupport"},
		{32, "hostUsers: true", "", ""},
		{33, "initContainers: [{name: c, startupProbe: {httpGet: {host: h}}}]", "", "gate-not-simulated ProbeHostPodSecurityStandards"},
		{37, "containers: [{name: c, resources: {limits: {hugepages-2Mi: 2Mi}}}]", "", "gate-not-simulated HugepageAwareEviction"},
		{32, "", "kubectl delete namespace shop", "gate-not-simulated OrderedNamespaceDeletion"},
		{28, "", "", "version-approximated v1.28"},
		{0, "containers: [{name: c, resources: {limits: {hugepages-2Mi: 2Mi}}}]", "", "gate-not-simulated HugepageAwareEviction"},
		{36, "containers: [{name: c, resources: {limits: {hugepages-2Mi: 2Mi}}}]", "", ""},
		{0, "securityContext: {seLinuxOptions: {level: s0}}", "WatchChaos", ""},
		{38, "", "", ""},
		{38, "volumes: [{name: v, emptyDir: {mode: 448}}]", "", "gate-not-simulated EmptyDirVolumeMode"},
		{38, "resourceClaims: [{name: c}]", "", ""},
		{40, "", "", "version-approximated v1.40"},
	} {
		o, _, err := api.Decode([]byte("{apiVersion: apps/v1, kind: Deployment, metadata: {name: x}, spec: {template: {spec: {" + c.spec + "}}}}"))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, n := range Notes(c.minor, Input{[]api.Object{o}, []string{c.step}}) {
			if n.Code != reports.CodeKubernetesVersion {
				got = append(got, string(n.Code)+" "+n.Subject)
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
