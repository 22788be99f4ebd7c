package audit

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

func (c call) ofCloudLogging() string {
	code, labels, ref := 0, "{}", refOfPath(c.path)
	if c.code > 299 {
		code = 10
	}
	if c.isDryRun {
		labels = `{"command.gke.io/dryRun":"All"}`
	}
	typed := func(body string) string {
		return strings.ReplaceAll(strings.Replace(body, "{", `{"@type":"k8s.io/Patch",`, 1), `"replicas":2`, `"replicas":2.0`)
	}
	return fmt.Sprintf(`{"insertId":%q,"labels":%s,"protoPayload":{"authenticationInfo":{"principalEmail":%q},`+
		`"methodName":"io.k8s.v1.%s.%s",%s%s"resourceName":%q,"serviceName":"k8s.io","status":{"code":%d}},`+
		`"resource":{"labels":{"cluster_name":"prod"}},"timestamp":%q}`, c.id(), labels, c.who(), ref.Resource, c.verb,
		member("request", typed(c.request)), member("response", typed(c.response)), c.path, code, c.at())
}

// row returns a row of AKSAudit. dynamic encodes the columns of that type.
func (c call) row(dynamic func(string) string) string {
	return fmt.Sprintf(`{"AuditId":%q,"ObjectRef":%s,"RequestObject":%s,"RequestUri":%q,"ResponseObject":%s,"ResponseStatus":%s,`+
		`"Stage":"ResponseComplete","StageReceivedTime":%q,"User":%s,"Verb":%q,"TableName":"PrimaryResult"}`,
		c.id(), dynamic(c.ref()), dynamic(cmp.Or(c.request, "null")), c.uri(), dynamic(cmp.Or(c.response, "null")),
		dynamic(fmt.Sprintf(`{"code":%d}`, cmp.Or(c.code, 200))), c.at(), dynamic(`{"username":"`+c.who()+`"}`), c.verb)
}

func TestEachFormatGivesTheSameHistory(t *testing.T) {
	calls := story()
	message := func(c call) string { return `{"timestamp":1772352000000,"message":` + quoted(c.event()) + `}` }
	subscribed := func(c call) string { return `{"messageType":"DATA_MESSAGE","logEvents":[` + message(c) + `]}` }
	result := func(c call) string {
		return `[{"field":"@message","value":` + quoted(c.event()) + `},{"field":"@ptr","value":"a"}]`
	}
	azure := func(c call) string {
		return `{"category":"kube-audit","properties":{"stream":"stdout","log":` + quoted(c.event()+"\n") + `}}`
	}
	list := `{"kind":"EventList","items":[` + joined(calls, ",", call.event) + `]}`
	for name, text := range map[string]string{
		"lines":                  events(calls),
		"gzip":                   packed(events(calls[:5])) + packed(events(calls[5:])),
		"from Windows":           "\ufeff" + joined(calls, "\r\n", call.event),
		"EventList":              list + "\n",
		"indented EventList":     indented(list),
		"EKS, export to S3":      packed(joined(calls, "\n", func(c call) string { return "2026-03-01T08:00:00.000Z " + c.event() })),
		"EKS, filter-log-events": indented(`{"events":[{"message":"of the authenticator"},` + joined(calls, ",", message) + `]}`),
		"EKS, logs tail":         joined(calls, "\n", func(c call) string { return "2026-03-01T08:00:00.0+00:00 audit-1 " + c.event() }),
		"EKS, only the messages": indented("[" + joined(calls, ",", func(c call) string { return quoted(c.event()) }) + "]"),
		"EKS, Logs Insights":     indented("[" + joined(calls, ",", func(c call) string { return `{"@message":` + c.event() + "}" }) + "]"),
		"from PowerShell":        "\xff\xfe" + strings.Join(strings.Split(events(calls), ""), "\x00") + "\x00",
		"EKS, subscription":      joined(calls, "", subscribed),
		"EKS, Firehose":          packed(joined(calls, "", func(c call) string { return packed(subscribed(c)) })),
		"EKS, get-query-results": indented(`{"results":[` + joined(calls, ",", result) + `],"status":"Complete"}`),
		"GKE, lines":             joined(calls, "\n", call.ofCloudLogging),
		"GKE, array":             indented("[" + joined(calls, ",", call.ofCloudLogging) + "]"),
		"AKS, storage account":   joined(calls, "\n", azure),
		"AKS, event hub":         `{"records":[` + joined(calls, ",", azure) + `]}`,
		"AKS, rows":              joined(calls, "\n", func(c call) string { return c.row(strings.Clone) }),
		"AKS, rows of az":        indented("[" + joined(calls, ",", func(c call) string { return c.row(quoted) }) + "]"),
	} {
		if got, said := record(t, usualStart(t), text); got != ofStory || said != "" {
			t.Errorf("%s: got\n%s\n%s", name, got, said)
		}
	}
}

func TestPathsOfCloudLoggingNameTheirObjects(t *testing.T) {
	for path, want := range map[string]objectRef{
		"core/v1/namespaces/shop":          {Resource: "namespaces", Name: "shop"},
		"core/v1/namespaces/shop/finalize": {Resource: "namespaces", Name: "shop", Subresource: "finalize"},
		"core/v1/namespaces/shop/pods":     {Resource: "pods", Namespace: "shop"},
		"core/v1/nodes/n1/status":          {Resource: "nodes", Name: "n1", Subresource: "status"},
		deployments + "/a/scale":           {Group: "apps", Resource: "deployments", Namespace: "shop", Name: "a", Subresource: "scale"},
		"readyz":                           {Group: "readyz"},
	} {
		if got := refOfPath(path); got != want {
			t.Errorf("%s: got %+v", path, got)
		}
	}
}

func TestOrderAndRepeatsDoNotMatter(t *testing.T) {
	calls := story()
	backwards := slices.Clone(calls)
	slices.Reverse(backwards)
	var servers [3][]call
	for i, c := range calls {
		servers[i%3] = append(servers[i%3], c)
	}
	withoutBodies := func(c call) string { c.request, c.response = "", ""; return c.event() }
	for name, files := range map[string][]string{
		"backwards":          {events(backwards)},
		"overlapping files":  {events(calls[4:]), packed(events(calls[:11]))},
		"three servers":      {events(servers[0]), events(servers[1]), events(servers[2])},
		"two formats":        {events(calls), joined(calls, "\n", call.ofCloudLogging)},
		"two levels":         {joined(calls, "\n", withoutBodies), events(calls)},
		"with earlier stage": {strings.ReplaceAll(events(calls), "ResponseComplete", "RequestReceived") + events(calls)},
	} {
		if got, said := record(t, usualStart(t), files...); got != ofStory || said != "" {
			t.Errorf("%s: got\n%s\n%s", name, got, said)
		}
	}
}

func TestAFlawOfTheLogIsNamed(t *testing.T) {
	calls := story()
	whole, cut := events(calls), scaling(15, 50, 3).event()[:200]
	twice := packed(whole) + packed(whole)
	array := indented("[" + joined(calls, ",", call.event) + "]")
	each := func(change func(c *call)) string {
		return joined(calls, "\n", func(c call) string { change(&c); return c.event() })
	}
	ofGKE := func(labels string) string {
		return strings.Replace(calls[0].ofCloudLogging(), `"cluster_name"`, labels+`,"cluster_name"`, 1)
	}
	ofEKS := func(account, group string) string {
		return fmt.Sprintf(`{"owner":%q,"logGroup":%q,"logEvents":[{"message":%s}]}`, account, group, quoted(calls[0].event()))
	}
	without := func(subresource string) string {
		kept := slices.DeleteFunc(story(), func(c call) bool { return strings.HasSuffix(c.path, subresource) })
		return events(append(kept[:len(kept)-2], renewal(40), renewal(70)))
	}
	for _, c := range []struct {
		name    string
		files   []string
		says    string
		isFatal bool
	}{
		{name: "last line", files: []string{whole + cut}, says: "cut off, and were read up to their last whole entries: 0"},
		{name: "gzip", files: []string{twice[:len(twice)-100]}, says: "cut off"},
		{name: "array", files: []string{array[:len(array)-4]}, says: "cut off"},
		{name: "first line", files: []string{cut[50:] + "\n" + whole}, says: "1 damaged line that could not be read, first in 0:1"},
		{name: "a line", files: []string{events(calls[:2]) + cut + "\n" + events(calls[2:])}, says: "first in 0:3"},
		{name: "a write behind half a read", files: []string{whole + calls[5].event()[:200] + calls[0].event()}, says: "first in 0:15"},
		{name: "another file", files: []string{whole, "Permission Check Successful"}, says: "were skipped: 1"},
		{name: "hole", files: []string{whole, events([]call{renewal(134)})}, says: "no entries for 2m0s from 2026-03-01T08:00:14Z"},
		{name: "no log", files: []string{"a: b"}, says: "no entries of a Kubernetes audit log", isFatal: true},
		{name: "malformed array", files: []string{strings.Replace(array, `"list"`, "list", 1)},
			says: "0: the JSON is malformed", isFatal: true},
		{name: "checksum", files: []string{twice[:len(twice)-8] + "12345678"}, says: "0:28: the compressed file is damaged", isFatal: true},
		{name: "late", files: []string{each(func(c *call) { c.second += 3599 })}, says: "1h0m0s after the start", isFatal: true},
		{name: "prefixed lines", files: []string{strings.ReplaceAll("> "+whole, "\n", "\n> ")}, says: "most entries", isFatal: true},
		{name: "no workloads", files: []string{events(life("web-2", 1))}, says: "the writes to the group apps", isFatal: true},
		{name: "too long", files: []string{whole, events([]call{renewal(3e6)})}, says: "more than 31 days", isFatal: true},
		{name: "metadata", files: []string{each(func(c *call) { c.request, c.response = "", "" })},
			says: "lacks the bodies", isFatal: true},
		{name: "requests", files: []string{each(func(c *call) { c.response = "" })},
			says: "writes to deployments, nodes, pods", isFatal: true},
		{name: "no status", files: []string{without("/status")}, says: "the kubelets' writes", isFatal: true},
		{name: "no bindings", files: []string{without("/binding")}, says: "the scheduler's writes", isFatal: true},
		{name: "malformed body", files: []string{strings.Replace(whole, `"unschedulable":true`, `"unschedulable":"hunter2"`, 1)},
			says: "0:11: the entry of 2026-03-01T08:00:11Z for node/n1 has a malformed body", isFatal: true},
		{name: "two locations", files: []string{ofGKE(`"location":"a"`), ofGKE(`"location":"b"`)}, says: `"b/prod"`, isFatal: true},
		{name: "two projects", files: []string{ofGKE(`"project_id":"a"`), ofGKE(`"project_id":"b"`)}, says: `"b/prod"`, isFatal: true},
		{name: "two accounts", files: []string{ofEKS("1", "/aws/eks/a/cluster"), ofEKS("2", "/aws/eks/a/cluster")},
			says: `"1:/aws/eks/a/cluster" and "2:/aws/eks/a/cluster"`, isFatal: true},
		{name: "two log groups", says: `"1:/aws/eks/a/cluster" and "1:/aws/eks/b/cluster"`, isFatal: true,
			files: []string{ofEKS("1", "/aws/eks/a/cluster"), `{"results":[[{"field":"@log","value":"1:/aws/eks/b/cluster"}]]}`}},
		{name: "an application's log group", files: []string{whole, ofEKS("1", "/aws/eks/a/cluster"), ofEKS("1", "/shop")}},
		{name: "other times", files: []string{strings.ReplaceAll(whole, "01T08", "01 08")}, says: "0:1: the time of an", isFatal: true},
		{name: "one other time", files: []string{whole + strings.Replace(events(calls[:1]), "01T08", "01 08", 1)}, says: "first in 0:15"},
		{name: "two clusters", says: `the clusters "prod" and "test"`, isFatal: true,
			files: []string{calls[0].ofCloudLogging(), strings.Replace(calls[1].ofCloudLogging(), `"prod"`, `"test"`, 1)}},
	} {
		got, said := record(t, usualStart(t), c.files...)
		isSame := strings.HasPrefix(got, ofStory[:strings.Index(ofStory, "1 changes")])
		if !strings.Contains(said, c.says) || strings.Contains(said, "hunter2") || isSame == c.isFatal {
			t.Errorf("%s: got\n%s\n%s", c.name, got, said)
		}
	}
}

func TestALongLineIsReadInLinearTimeUpToALimit(t *testing.T) {
	whole, long := events(story()), `{"a":"`+strings.Repeat("x", maxLineBytes+1<<20)
	began := time.Now()
	for name, text := range map[string]string{"first": long, "last": whole + long} {
		if _, said := record(t, usualStart(t), text); !strings.Contains(said, "longer than 64 MiB") {
			t.Errorf("%s line: got %s", name, said)
		}
	}
	if got, said := record(t, usualStart(t), whole+long[:20<<20]+`"}`); got != ofStory {
		t.Errorf("got\n%s\n%s", got, said)
	}
	if took := time.Since(began); took > 30*time.Second {
		t.Errorf("it took %v", took)
	}
}

func TestThePolicyCoversEachReplayedKind(t *testing.T) {
	for _, r := range history.Kinds() {
		if !strings.Contains(Policy, "{group: "+r.Group+"}") && !strings.Contains(Policy, r.Name) {
			t.Errorf("the policy lacks %s", r)
		}
	}
}

func TestTheTemporaryFileIsEncryptedAndHasNoSecrets(t *testing.T) {
	secret := call{second: 1, verb: "create", path: "core/v1/namespaces/shop/secrets/db", request: `{"data":{}}`, response: `{"data":{}}`}
	l, err := Open(folderOf(t, events([]call{secret})))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var writes []Write
	for w, err := range l.Writes(t.Context()) {
		if writes = append(writes, w); err != nil {
			t.Fatal(err)
		}
	}
	if len(writes) != 1 || writes[0].Request != nil || writes[0].Response != nil {
		t.Errorf("got %+v", writes)
	}
	stored, _ := io.ReadAll(io.NewSectionReader(l.sorter.file, 0, l.sorter.runs[0].length))
	if plain, _ := io.ReadAll(flate.NewReader(bytes.NewReader(stored))); len(stored) == 0 || bytes.Contains(plain, []byte("secrets")) {
		t.Errorf("the file has %d bytes, and can be read as %q", len(stored), plain)
	}
}

func TestAnInterruptEndsTheReading(t *testing.T) {
	l, err := Open(folderOf(t, events(story())))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := l.Check(ctx, zero); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// BenchmarkRecord reads logs in which each pod has 5 writes and 45 other entries.
func BenchmarkRecord(b *testing.B) {
	for _, n := range []int{1000, 10000} {
		var text strings.Builder
		for i := range n {
			name, second := fmt.Sprint("web-", i), float64(i)
			calls := append(life(name, second), call{second: second + 9, verb: "delete", path: pods + "/" + name, user: controller,
				response: pod(name, 40, "n1", `"deletionGracePeriodSeconds":0,`)})
			for range 15 {
				calls = append(calls, renewal(second),
					call{second: second, verb: "get", path: pods}, call{second: second, verb: "list", path: pods})
			}
			text.WriteString(events(calls))
		}
		folder := folderOf(b, text.String())
		b.Run(fmt.Sprint(n, " pods"), func(b *testing.B) {
			b.SetBytes(int64(text.Len()))
			for b.Loop() {
				l, err := Open(folder)
				if err == nil {
					err = l.Check(b.Context(), zero)
				}
				if err != nil {
					b.Fatal(err)
				}
				if h, _, err := l.Record(b.Context(), usualStart(b)); err != nil || len(h.Pods) != n {
					b.Fatal("pods are missing:", err)
				}
				l.Close()
			}
		})
	}
}
