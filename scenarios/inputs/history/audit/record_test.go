package audit

import (
	"slices"
	"strings"
	"testing"
)

func TestEntriesBecomeWhatAWatchWouldShow(t *testing.T) {
	const (
		ready     = "pod web-1 n1 [1000 2000 3000 4000 "
		finalizer = `"finalizers":["example.com/keep"],`
		deleting  = `"deletionTimestamp":"2026-03-01T08:00:05Z","deletionGracePeriodSeconds":0,`
	)
	then := func(calls ...call) []call { return append(life("web-1", 1), calls...) }
	edit := func(second float64, response string) call {
		return call{second: second, verb: "patch", path: deployments + "/web", response: response}
	}
	counted := call{second: 24, verb: "update", path: "apps/v1/namespaces/shop/replicasets/web-5f/status", user: controller, request: "{}"}
	all := func(query string) []call {
		return then(call{second: 5, verb: "deletecollection", path: pods, query: query, user: controller})
	}
	overtaken := life("web-1", 1)
	overtaken[0].second = 2.5
	sameInstant := life("web-1", 1)[:3]
	sameInstant[1].second, sameInstant[2].second = 1, 1
	for _, c := range []struct {
		name  string
		calls []call
		want  string
	}{
		{name: "a stale body", calls: []call{edit(1, deployment(12, 3, 3, "web:1", "a")), edit(2, deployment(11, 2, 2, "web:1", "a"))},
			want: "1000 update web [spec.replicas]"},
		{name: "a stale scale", calls: []call{edit(1, deployment(12, 3, 3, "web:1", "a")), scaling(2, 11, 2)},
			want: "1000 update web [spec.replicas]"},
		{name: "a scale to 0", want: "1000 update web [spec.replicas]", calls: []call{
			{second: 1, verb: "update", path: deployments + "/web/scale", request: `{"kind":"Scale","spec":{}}`},
			edit(2, deployment(12, 2, 0, "web:1", "a"))}},
		{name: "a body after the removal", want: "1000 delete web []", calls: []call{
			{second: 1, verb: "delete", path: deployments + "/web", response: success}, edit(2, deployment(11, 1, 1, "web:1", "a"))}},
		{name: "a dry run in the options", calls: []call{
			{second: 1, verb: "delete", path: deployments + "/web", request: `{"dryRun":["All"]}`, response: success}}},
		{name: "a binding before the creation", calls: overtaken, want: "pod web-1 n1 [2500 2500 3000 4000 -2 -2 -2]"},
		{name: "one instant", calls: sameInstant, want: "pod web-1 n1 [1000 1000 1000 -2 -2 -2 -2]"},
		{name: "a patch for another UID", want: ready + "-2 -2 -2]", calls: then(call{second: 5, verb: "patch",
			path: pods + "/web-1/status", user: kubelet, request: `{"metadata":{"uid":"old"},"status":{"phase":"Failed"}}`})},
		{name: "a finalizer", want: ready + "5000 -2 6000]", calls: then(
			call{second: 5, verb: "delete", path: pods + "/web-1", user: controller,
				response: pod("web-1", 30, "n1", finalizer+deleting)},
			call{second: 6, verb: "patch", path: pods + "/web-1", response: `{"kind":"PartialObjectMetadata","metadata":{}}`})},
		{name: "a person deletes a pod", want: ready + "5000 -2 -2]\n1 deletions of single pods of workloads",
			calls: then(call{second: 5, verb: "delete", path: pods + "/web-1"})},
		{name: "deletecollection", want: ready + "5000 -2 5000]", calls: then(call{second: 5, verb: "deletecollection", path: pods,
			user: controller, request: `{"gracePeriodSeconds":0}`,
			response: `{"kind":"PodList","items":[` + pod("web-1", 30, "n1", "") + `]}`})},
		{name: "a dry run in the address", calls: []call{{second: 1, verb: "delete", path: deployments + "/web", isDryRun: true}}},
		{name: "a dry run in the address of a deletion with options", want: "1000 delete web []", calls: []call{
			{second: 1, verb: "delete", path: deployments + "/web", isDryRun: true, request: `{"kind":"DeleteOptions"}`}}},
		{name: "a dry run of another kind", calls: []call{
			{second: 1, verb: "delete", path: "core/v1/namespaces/shop/configmaps/a", request: `{"dryRun":["All"]}`}}},
		{name: "a grace period in the address", want: ready + "5000 -2 5000]",
			calls: then(call{second: 5, verb: "delete", path: pods + "/web-1", query: "?gracePeriodSeconds=0", user: controller})},
		{name: "deletecollection without a response", calls: all(""), want: ready + "5000 -2 -2]"},
		{name: "selectors that match", want: ready + "5000 -2 -2]",
			calls: all("?labelSelector=pod-template-hash%3D5f&fieldSelector=spec.nodeName%3Dn1")},
		{name: "another label", calls: all("?labelSelector=app%3Ddb"), want: ready + "-2 -2 -2]"},
		{name: "another phase", calls: all("?fieldSelector=status.phase%3DFailed"), want: ready + "-2 -2 -2]"},
		{name: "an unknown field", calls: all("?fieldSelector=status.podIP%3D"),
			want: ready + "-2 -2 -2]\n1 writes to Pods whose bodies the log lacks"},
		{name: "the end of a namespace", want: "500 create shop []\n5000 delete web []\n5000 delete shop []\n" + ready + "5000 -2 5000]",
			calls: then(
				call{second: 0.5, verb: "create", path: "core/v1/namespaces", response: `{"kind":"Namespace","metadata":{"name":"shop"}}`},
				call{second: 5, verb: "update", path: "core/v1/namespaces/shop/finalize", user: controller,
					response: `{"kind":"Namespace","metadata":{` + deleting + `"name":"shop"}}`})},
		{name: "statuses that the policy leaves out", calls: []call{
			{second: 1, verb: "update", path: "core/v1/namespaces/shop/resourcequotas/a/status"},
			{second: 2, verb: "update", path: "core/v1/namespaces/shop/persistentvolumeclaims/a/status"},
			{second: 3, verb: "patch", path: "core/v1/namespaces/shop/services/a/status"}}},
		{name: "lists of a newer server", want: ready + "-2 5000 -2]", calls: then(call{second: 5, verb: "patch",
			path: pods + "/web-1/status", user: kubelet, request: `{"status":{"phase":"Succeeded",` +
				`"$setElementOrder/future":[{"name":"a"},{"name":"b"}],"future":[{"name":"b"}],` +
				`"conditions":[{"type":"Ready","$setElementOrder/causes":[{"name":"a"}]}]}}`})},
		{name: "a body that is too large", want: "1 writes to Nodes whose bodies the log lacks",
			calls: []call{{second: 1, verb: "patch", path: "core/v1/nodes/n1", response: tooLargeForAKS}}},
		{name: "a pod that the dump lacks", want: "1 creations of Pods that neither the dump nor the log has",
			calls: []call{{second: 20, verb: "patch", path: pods + "/web-1", response: pod("web-1", 30, "n1", "")}}},
		{name: "writes during the listing", want: "0 update web [spec.replicas]", calls: append(life("gone", -20),
			call{second: -9, verb: "delete", path: pods + "/gone", response: pod("gone", 30, "n1", deleting)},
			scaling(-8, 9, 5), scaling(-2, 11, 2))},
		{name: "other kinds", want: "1 changes of NetworkPolicies\n1 changes of custom objects", calls: []call{
			{second: 1, verb: "create", path: "networking.k8s.io/v1/namespaces/shop/networkpolicies/a"},
			{second: 2, verb: "create", path: "example.com/v1/namespaces/shop/deployments/a"},
			{second: 3, verb: "create", path: "core/v1/namespaces/shop/configmaps/a", user: controller},
			{second: 4, verb: "create", path: "core/v1/namespaces/shop/events/a"},
			{second: 5, verb: "create", path: "authorization.k8s.io/v1/selfsubjectaccessreviews"}}},
	} {
		got, said := record(t, usualStart(t), events(append(c.calls, counted, renewal(25))))
		if want := strings.TrimSpace(c.want + "\nend 25000"); got != want {
			t.Errorf("%s: got\n%s\n%s\nwant\n%s", c.name, got, said, want)
		}
	}
}

func TestTheHashesOfADumpAreNoChange(t *testing.T) {
	const scaled, rolled = "1000 update web [spec.replicas]\n", "2000 update web [spec.template]\nroll-out at 2000\n"
	edit := func(second float64, request, response string) call {
		return call{second: second, verb: "patch", path: deployments + "/web", request: request, response: response}
	}
	observed := call{second: 1.5, verb: "update", path: deployments + "/web/status", response: deployment(12, 2, 2, "web:1", "a")}
	for _, c := range []struct {
		name  string
		calls []call
		want  string
	}{
		{name: "scale, then status", calls: []call{scaling(1, 11, 2), observed}, want: scaled},
		{name: "replicas in the first body", calls: []call{edit(1, "", deployment(11, 2, 2, "web:1", "a"))}, want: scaled},
		{name: "image in the first body", calls: []call{edit(2, "", deployment(11, 2, 1, "web:2", "a"))}, want: rolled},
		{name: "value in the first body", want: rolled,
			calls: []call{edit(2, `{"spec":{"template":{}}}`, deployment(11, 2, 1, "web:1", "b"))}},
		{name: "an annotation", calls: []call{edit(2, `{"metadata":{}}`, deployment(11, 2, 1, "web:1", "a"))}},
		{name: "value in a later body", want: scaled + rolled,
			calls: []call{scaling(1, 11, 2), observed, edit(2, "", deployment(13, 3, 2, "web:1", "b"))}},
	} {
		start := startOf(t, deployment(10, 1, 1, "web:1", "hash-0123456789abcdef"))
		start.Hashed = true
		if got, said := record(t, start, events(slices.Concat(c.calls, []call{renewal(3)}))); got != c.want+"end 3000" {
			t.Errorf("%s: got\n%s\n%s", c.name, got, said)
		}
	}
}

func TestARewoundObjectMayHaveALaterResourceVersion(t *testing.T) {
	start := startOf(t, node(99, false), deployment(99, 1, 1, "web:1", "a"))
	start.Rewound = true
	if got, said := record(t, start, events(story())); got != ofStory {
		t.Errorf("got\n%s\n%s", got, said)
	}
}

func TestADeletionOfManyObjectsCoversOnlyWhatItsEntryShows(t *testing.T) {
	deletion := call{second: 5, verb: "deletecollection", path: deployments}
	ofNamespace := deletion
	ofNamespace.user = "system:serviceaccount:kube-system:namespace-controller"
	creation := call{second: 4.5, verb: "create", path: deployments, response: deployment(10, 1, 1, "web:1", "a")}
	slow := strings.Replace(deletion.event(), "{", `{"requestReceivedTimestamp":"2026-03-01T08:00:04.2Z",`, 1)
	for entry, want := range map[string]string{
		slow:                         "",
		deletion.event():             "5000 delete web []\n",
		deletion.ofCloudLogging():    "1 writes to Deployments whose bodies the log lacks\n",
		ofNamespace.ofCloudLogging(): "5000 delete web []\n",
	} {
		if got, said := record(t, startOf(t), creation.event(), entry); got != "4500 create web []\n"+want+"end 5000" {
			t.Errorf("%s: got\n%s\n%s", entry, got, said)
		}
	}
}
