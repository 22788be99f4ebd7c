package kubectl

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// object is one that a server has stored.
func object(apiVersion, kind, name, more string) string {
	return "- apiVersion: " + apiVersion + "\n  kind: " + kind + "\n  metadata: {name: " + name + ", namespace: shop, uid: u-" + name + ", resourceVersion: \"7\"" + more + "\n"
}

func ownedBy(kind, name string) string {
	return ", ownerReferences: [{apiVersion: v1, kind: " + kind + ", name: " + name + ", uid: u-" + name + ", controller: true}]}"
}

// What a cluster shows can be applied to another one: nothing is made twice, and nothing names an owner that is not there.
func TestManifestsFromARunningCluster(t *testing.T) {
	text := "apiVersion: v1\nkind: List\nitems:\n" +
		object("apps/v1", "Deployment", "web", "}") +
		object("apps/v1", "ReplicaSet", "web-5d4f", ownedBy("Deployment", "web")) +
		object("v1", "Pod", "web-5d4f-x", ownedBy("ReplicaSet", "web-5d4f")) +
		object("v1", "Pod", "web-77aa-x", ownedBy("ReplicaSet", "web-77aa")) + // Its ReplicaSet was not listed.
		object("v1", "Pod", "api-1234-x", ownedBy("ReplicaSet", "api-1234")) + // Nor its Deployment.
		object("v1", "ConfigMap", "kube-root-ca.crt", "}") +
		object("v1", "Endpoints", "web", "}") +
		object("v1", "Service", "web", "}\n  spec: {clusterIP: 10.0.0.9, clusterIPs: [10.0.0.9], ports: [{port: 80}]}\n  status: {loadBalancer: {}}") +
		object("v1", "Service", "headless", "}\n  spec: {clusterIP: None, clusterIPs: [None], ports: [{port: 80}]}") +
		object("v1", "Pod", "tool", "}\n  spec: {nodeName: n1, volumes: [{name: kube-api-access-z, emptyDir: {}}, {name: data, emptyDir: {}}], "+
			"containers: [{name: c, image: i, volumeMounts: [{name: kube-api-access-z, mountPath: /t}]}]}\n  status: {phase: Running}")
	parsed, err := ParseManifests("dump.yaml", []byte(text), "default", false, Files{})
	if err != nil {
		t.Fatal(err)
	}
	kept, notes, err := FromCluster(parsed)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]api.Object{}
	var names []string
	for _, m := range kept {
		meta := api.Meta(m.Object())
		if meta.UID != "" || meta.ResourceVersion != "" || len(meta.OwnerReferences) > 0 || m.raw["status"] != nil {
			t.Errorf("%s keeps what a server has set: %v", meta.Name, m.raw)
		}
		names = append(names, title(m.Resource(), meta.Name))
		byName[meta.Name] = m.Object()
	}
	if want := []string{"deployment.apps/web", "pod/api-1234-x", "service/web", "service/headless", "pod/tool"}; !slices.Equal(names, want) {
		t.Errorf("kept %q, want %q", names, want)
	}
	if ip := byName["headless"].(*corev1.Service).Spec.ClusterIP; ip != "None" {
		t.Errorf("a headless service has the address %q", ip)
	}
	pod := byName["tool"].(*corev1.Pod).Spec
	if pod.NodeName != "" || len(pod.Volumes) != 1 || len(pod.Containers[0].VolumeMounts) != 0 {
		t.Errorf("the pod is %+v", pod)
	}
	all := ""
	for _, n := range notes {
		all += n.Message + "\n"
	}
	for _, want := range []string{
		"left out, since their owners make them again: 1 endpoints, 2 pods, 1 replicasets", "since the cluster has its own: 1 configmaps",
		"pod shop/api-1234-x stands alone: its owner, ReplicaSet api-1234, is not among the manifests", "from 5 objects",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("the notes lack %q:\n%s", want, all)
		}
	}
}

// What people write is left alone, also where it looks like a server's.
func TestWrittenManifestsStayAsTheyAre(t *testing.T) {
	text := "apiVersion: v1\nkind: Service\nmetadata: {name: dns, creationTimestamp: null}\nspec: {clusterIP: 10.96.0.10, ports: [{port: 53}]}\nstatus: {}\n"
	parsed, err := ParseManifests("dns.yaml", []byte(text), "default", false, Files{})
	if err != nil {
		t.Fatal(err)
	}
	kept, notes, err := FromCluster(parsed)
	if err != nil || len(notes) > 0 || kept[0].Object().(*corev1.Service).Spec.ClusterIP != "10.96.0.10" {
		t.Errorf("%v, notes %v, %v", kept, notes, err)
	}
}
