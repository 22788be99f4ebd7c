package audit

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

var zero = time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC)

// call is a request, from which the tests write entries in each format.
type call struct {
	second float64
	verb   string
	// path is as Cloud Logging has it, such as core/v1/namespaces/shop/pods/web-1/status.
	path, query, user, request, response string
	code                                 int
	isDryRun                             bool
}

const (
	pods        = "core/v1/namespaces/shop/pods"
	deployments = "apps/v1/namespaces/shop/deployments"
	kubelet     = "system:node:n1"
	controller  = "system:serviceaccount:kube-system:replicaset-controller"
	success     = `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success"}`
)

func (c call) at() string {
	return zero.Add(time.Duration(c.second * float64(time.Second))).Format("2006-01-02T15:04:05.000000Z")
}

func (c call) id() string { return fmt.Sprintf("%s-%v", c.verb, c.second) }

func (c call) who() string { return cmp.Or(c.user, "ada") }

func (c call) uri() string {
	if c.isDryRun {
		return "/apis/" + c.path + "?dryRun=All"
	}
	return "/apis/" + c.path + c.query
}

func (c call) ref() string {
	r := refOfPath(c.path)
	return fmt.Sprintf(`{"resource":%q,"namespace":%q,"name":%q,"apiGroup":%q,"subresource":%q}`,
		r.Resource, r.Namespace, r.Name, r.Group, r.Subresource)
}

func member(name, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf("%q:%s,", name, value)
}

func (c call) event() string {
	return fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":%q,"stage":"ResponseComplete","requestURI":%q,"verb":%q,`+
		`"user":{"username":%q},"objectRef":%s,"responseStatus":{"metadata":{},"code":%d},%s%s"stageTimestamp":%q}`,
		c.id(), c.uri(), c.verb, c.who(), c.ref(), cmp.Or(c.code, 200),
		member("requestObject", c.request), member("responseObject", c.response), c.at())
}

func events(calls []call) string { return joined(calls, "\n", call.event) + "\n" }

func joined(calls []call, separator string, text func(call) string) string {
	var all []string
	for _, c := range calls {
		all = append(all, text(c))
	}
	return strings.Join(all, separator)
}

func deployment(version, generation, replicas int, image, value string) string {
	return fmt.Sprintf(`{"kind":"Deployment","apiVersion":"apps/v1","metadata":{"name":"web","namespace":"shop","uid":"d1",`+
		`"resourceVersion":"%d","generation":%d},"spec":{"replicas":%d,"template":{"spec":{"containers":[{"name":"main","image":%q,`+
		`"env":[{"name":"MODE","value":%q}]}]}}}}`, version, generation, replicas, image, value)
}

// pod returns one of the Deployment. metadata has further members, each with a comma.
func pod(name string, version int, node, metadata string) string {
	return fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{%s"name":%q,"namespace":"shop","uid":"uid-%[2]s",`+
		`"resourceVersion":"%d","creationTimestamp":"2026-03-01T08:00:00Z","labels":{"pod-template-hash":"5f"},`+
		`"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-5f","uid":"r1","controller":true}]},`+
		`"spec":{"nodeName":%q,"containers":[{"name":"main","image":"web:1"}]},"status":{"phase":"Pending"}}`,
		metadata, name, version, node)
}

func node(version int, isCordoned bool) string {
	return fmt.Sprintf(`{"kind":"Node","apiVersion":"v1","metadata":{"name":"n1","uid":"n1","resourceVersion":"%d"},`+
		`"spec":{"unschedulable":%t},"status":{"conditions":[{"type":"Ready","status":"True"}]}}`, version, isCordoned)
}

// life returns the writes from the creation of a pod until it is ready 3 seconds later.
func life(name string, second float64) []call {
	path, uid := pods+"/"+name, `"metadata":{"uid":"uid-`+name+`"}`
	return []call{
		{second: second, verb: "create", path: pods, user: controller, response: pod(name, 20, "", ""), code: 201},
		{second: second + 1, verb: "create", path: path + "/binding", user: "system:kube-scheduler",
			request: `{"kind":"Binding",` + uid + `,"target":{"name":"n1"}}`, response: success, code: 201},
		{second: second + 2, verb: "patch", path: path + "/status", user: kubelet,
			request: `{` + uid + `,"status":{"phase":"Running","conditions":[{"type":"Ready","status":"False"}]}}`},
		{second: second + 3, verb: "patch", path: path + "/status", user: kubelet, request: `{` + uid + `,"status":{` +
			`"$setElementOrder/conditions":[{"type":"Ready"},{"type":"PodScheduled"}],"conditions":[{"type":"Ready","status":"True"}]}}`},
	}
}

func scaling(second float64, version, replicas int) call {
	return call{second: second, verb: "patch", path: deployments + "/web/scale", request: fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas),
		response: fmt.Sprintf(`{"kind":"Scale","metadata":{"uid":"d1","resourceVersion":"%d"},"spec":{"replicas":%d}}`, version, replicas)}
}

func renewal(second float64) call {
	return call{second: second, verb: "update", path: "coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n1", user: kubelet}
}

// story has a scaling, a roll-out and a drain, and requests that change nothing.
func story() []call {
	calls := append([]call{scaling(1, 11, 2)}, life("web-1", 2)...)
	return append(calls,
		call{second: 6, verb: "list", path: pods},
		call{second: 7, verb: "patch", path: deployments + "/web", response: deployment(12, 3, 9, "web:1", "a"), isDryRun: true},
		call{second: 8, verb: "patch", path: deployments + "/web", response: deployment(12, 3, 8, "web:1", "a"), code: 409},
		call{second: 9, verb: "patch", path: deployments + "/web", response: deployment(30, 3, 2, "web:2", "a")},
		call{second: 10, verb: "update", path: "core/v1/namespaces/shop/configmaps/settings", response: `{"data":{"a":"b"}}`},
		call{second: 11, verb: "patch", path: "core/v1/nodes/n1", response: node(31, true)},
		call{second: 12, verb: "create", path: pods + "/web-1/eviction", request: `{"kind":"Eviction"}`, response: success, code: 201},
		call{second: 13, verb: "delete", path: pods + "/web-1", user: kubelet,
			response: pod("web-1", 40, "n1", `"deletionTimestamp":"2026-03-01T08:00:12Z","deletionGracePeriodSeconds":0,`)},
		renewal(14),
	)
}

const ofStory = `1000 update web [spec.replicas]
9000 update web [spec.template]
11000 update n1 [spec.unschedulable]
12000 drain n1 []
pod web-1 n1 [2000 3000 4000 5000 12000 -2 13000] EvictionByEvictionAPI
roll-out at 9000
1 changes of ConfigMaps
end 14000`

func summary(h *history.History) string {
	var b strings.Builder
	for _, c := range h.Changes {
		fmt.Fprintln(&b, c.At, c.Verb, c.Object.GetName(), c.Fields)
	}
	for _, p := range h.Pods {
		fmt.Fprintln(&b, strings.TrimSpace(fmt.Sprintf("pod %s %s %v %s", p.Name, p.Node, p.At, p.Disruption)))
	}
	for _, r := range h.Rollouts {
		fmt.Fprintln(&b, "roll-out at", r.At)
	}
	for _, o := range h.Omissions {
		fmt.Fprintln(&b, o.Count, o.What)
	}
	return fmt.Sprint(b.String(), "end ", h.End)
}

func startOf(t testing.TB, texts ...string) Start {
	t.Helper()
	start := Start{Time: zero}
	for _, text := range texts {
		o, _, err := api.Decode([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		start.Objects = append(start.Objects, o)
	}
	return start
}

func usualStart(t testing.TB) Start {
	return startOf(t, node(5, false), deployment(10, 1, 1, "web:1", "a"))
}

// folderOf writes files with the names 0, 1 and so on.
func folderOf(t testing.TB, files ...string) string {
	t.Helper()
	folder := t.TempDir()
	for i, text := range files {
		if err := os.WriteFile(filepath.Join(folder, fmt.Sprint(i)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// record reads a log with runs of a few entries. It returns the summary of the history, and the notes or the error.
func record(t *testing.T, start Start, files ...string) (got, said string) {
	t.Helper()
	folder := folderOf(t, files...)
	l, err := Open(folder)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	l.sorter.limit = 2000
	var h *history.History
	var notes []reports.Note
	if err = l.Check(t.Context(), start.Time); err == nil {
		h, notes, err = l.Record(t.Context(), start)
	}
	if err != nil {
		return "", strings.ReplaceAll(err.Error(), folder+string(filepath.Separator), "")
	}
	for _, n := range notes {
		said += n.Message + "\n"
	}
	return summary(h), strings.ReplaceAll(said, folder+string(filepath.Separator), "")
}

func packed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

func quoted(text string) string {
	data, _ := json.Marshal(text)
	return string(data)
}

func indented(text string) string {
	var b bytes.Buffer
	_ = json.Indent(&b, []byte(text), "", "  ")
	return b.String() + "\n"
}
