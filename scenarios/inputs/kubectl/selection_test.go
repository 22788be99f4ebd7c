package kubectl

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

func TestContradictorySelectionsAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"delete pod a --field-selector a=b":            "name cannot be provided when a selector is specified",
		"delete pod a --all":                           "name cannot be provided when a selector is specified",
		"label pod a -l a=b c=d":                       "name cannot be provided when a selector is specified",
		"delete pod/a -l a=b":                          "selectors and the all flag cannot be used",
		"delete pod a -A":                              "cannot be retrieved by name across all namespaces",
		"delete pods --all --field-selector a=b":       "setting 'all' parameter but found a non empty selector",
		"delete pods --field-selector a":               "invalid selector",
		"delete all web":                               "you must specify only one resource",
		"delete all/web":                               `doesn't have a resource type "all"`,
		"annotate pods --all --field-selector a=b c=d": "cannot set --all and --field-selector",
		"set env deploy --all -l a=b C=d":              "cannot set --all and --selector",
		"taint nodes --all -l a=b c:NoSchedule":        "is prohibited",
		"taint nodes --field-selector a=b c-":          "unknown flag",
		"label deploy/web a=b deploy/api":              "all resources must be specified before the changes: deploy/api",
		"taint node a b:NoSchedule c":                  "all resources must be specified before the changes: c",
		"label deploy/web example.com/a":               "at least one change is required",
		"label deploy/web dep/api example.com/a=b":     `doesn't have a resource type "dep"`,
		"drain a -l a=b":                               "cannot specify both a node name and a --selector",
	} {
		if _, err := Parse(line, Files{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s:\ngot  %v\nwant %s", line, err, want)
		}
	}
}

// onAPIServer returns a function that runs a command against an API server without controllers, and returns all that it prints.
func onAPIServer(t *testing.T, stdin string) func(line string) string {
	s := sim.New(sim.Config{Seed: 1})
	t.Cleanup(s.Close)
	n := network.New(s, network.Config{})
	m := host.NewMachine(s, host.Config{Name: "cp", Cores: 4})
	m.Spawn("etcd", func(p *host.Process) {
		etcd.StartMember(p, etcd.MemberConfig{
			Name: "cp", Network: n, ClientAddress: "cp:2379", PeerAddress: "cp:2380", Canonical: etcd.NewCanonical(s),
			InitialCluster: []etcd.Peer{{Name: "cp", PeerAddress: "cp:2380", ClientAddress: "cp:2379"}},
		})
	})
	m.Spawn("kube-apiserver", func(p *host.Process) {
		apiserver.Start(p, apiserver.Config{Network: n, Address: "cp:6443", Etcd: []network.Address{"cp:2379"}})
	})
	p := m.Spawn("kubectl", func(*host.Process) {})
	k := client.New(p, client.Config{Network: n, Server: "cp:6443", User: &api.User{Name: "admin", Groups: []string{"system:masters"}}})
	advance := func() {
		if err := s.Run(s.Now().Add(10 * time.Second)); err != nil {
			t.Fatal(err)
		}
	}
	advance()
	return func(line string) (printed string) {
		c, err := Parse(line, Files{Stdin: []byte(stdin)})
		if err != nil {
			t.Fatal(err)
		}
		p.Go("kubectl", func(task *sim.Task) { printed, err = c.Run(task, k, new(Progress)) })
		advance()
		if err != nil {
			printed += "\n" + ErrorText(err)
		}
		return strings.TrimSpace(printed)
	}
}

func TestCommandsActOnWhatIsSelected(t *testing.T) {
	run := onAPIServer(t, "apiVersion: v1\nkind: Node\nmetadata: {name: a, labels: {pool: a}}")
	for _, line := range []string{
		"create -f -", "create serviceaccount default", "create serviceaccount default -n kube-public",
		"run a --image=a --restart=Never", "run b --image=b", "run c --image=c -n kube-public",
		"create deployment web --image=web", "create deployment api --image=api", "create service clusterip web --tcp=80",
		"create configmap web",
	} {
		if got := run(line); !strings.HasSuffix(got, " created") {
			t.Fatalf("%s: %s", line, got)
		}
	}
	const deleted = " deleted from default namespace"
	for _, c := range []struct{ line, want string }{
		{"label all,cm -l '!app' --field-selector metadata.name=web app=web", "configmap/web labeled"},
		{"annotate pods -A --field-selector spec.restartPolicy!=Never a=b", "pod/b annotated\npod/c annotated"},
		{"wait pods -A --field-selector metadata.name=c --for=create", "pod/c condition met"},
		{"wait pods -l a=b --for=create --timeout=1s", "error: timed out waiting for the condition: no matching resources found"},
		{"scale deploy -l app=api --replicas=2", "deployment.apps/api scaled"},
		{"set image deploy -l app=api api=new", "deployment.apps/api image updated"},
		{"cordon -l pool=a", "node/a cordoned"},
		{"taint node ignored -l pool=a a:NoSchedule", "node/a tainted"},
		{"taint node/a example.com/a=b:NoSchedule example.com/b:NoSchedule", "node/a tainted"},
		{"taint node/a example.com/b:NoSchedule- example.com/a-", "node/a untainted"},
		{"annotate deploy/web deploy/api kubernetes.io/change-cause=a/b", "deployment.apps/web annotated\ndeployment.apps/api annotated"},
		{"label deploy/web app.kubernetes.io/part-of=shop", "deployment.apps/web labeled"},
		{"label deploy/web app.kubernetes.io/part-of-", "deployment.apps/web unlabeled"},
		{"set env deploy/web example.com/a=b", "deployment.apps/web env updated"},
		{"delete -f - -l pool=b", NothingFound},
		{"delete -f - -l pool=a", `node "a" deleted`},
		{"delete api-extensions -l app=web", NothingFound},
		{"delete all", "error: resource(s) were provided, but no name was specified: want a name, -l SELECTOR or --all"},
		{"delete pods --field-selector status.phase=Running", NothingFound},
		{"delete pods --field-selector spec.restartPolicy=Never", `pod "a"` + deleted},
		{"delete svc,pods --field-selector status.phase=Pending", `pod "b"` + deleted + "\nError from server (BadRequest): " +
			`Unable to find "/v1, Resource=services" that match label selector "", field selector "status.phase=Pending": ` +
			"field label not supported: status.phase"},
		{"delete all,deploy -l app=web", `service "web"` + deleted + "\n" + `deployment.apps "web"` + deleted},
		{"get all,cm -l app -o name", "deployment.apps/api\nconfigmap/web"},
		{"delete pods -A --all", `pod "c" deleted from kube-public namespace`},
	} {
		if got := run(c.line); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.line, got, c.want)
		}
	}
}
