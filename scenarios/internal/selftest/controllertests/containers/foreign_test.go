package containers_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestMain(m *testing.M) {
	foreign.Register(
		inside,
		foreign.Controller{Image: "test/writer", Run: writer},
		foreign.Controller{Image: "test/racer", Run: racer},
		foreign.Controller{Image: "test/quitter", Run: func(context.Context, *foreign.Container) error { return errors.New("no licence") }},
		foreign.Controller{Image: "test/nodes", Run: createNode}, foreign.Controller{Image: "test/orders", Run: placeOrders},
		foreign.Controller{Image: "test/karpenter", Run: func(ctx context.Context, _ *foreign.Container) error { <-ctx.Done(); return nil }},
	)
	os.Exit(m.Run())
}

// create creates a ConfigMap that has the controller's time of day.
func create(c *foreign.Container, name string) error {
	body := fmt.Sprintf(`{"metadata":{"name":%q},"data":{"at":%q}}`, name, time.Now().Format(time.RFC3339Nano))
	client := http.Client{Transport: c.Config.Transport}
	r, err := client.Post(c.Config.Host+"/api/v1/namespaces/"+c.Namespace+"/configmaps", "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := io.ReadAll(r.Body)
	if r.StatusCode != http.StatusCreated {
		return errors.New(string(answer))
	}
	return errors.Join(err, r.Body.Close())
}

// writer creates a ConfigMap after 7 minutes, and another at SIGTERM.
func writer(ctx context.Context, c *foreign.Container) error {
	fmt.Println("What a controller prints does not disturb the protocol.")
	time.Sleep(7 * time.Minute)
	if err := create(c, "late"); err != nil {
		return err
	}
	<-ctx.Done()
	return create(c, "goodbye")
}

// racer creates ConfigMaps at one instant, from goroutines that it starts in the order of a map.
func racer(ctx context.Context, c *foreign.Container) error {
	names := map[string]bool{}
	for i := range 20 {
		names[fmt.Sprint("racer-", i)] = true
	}
	var group sync.WaitGroup
	for name := range names {
		group.Go(func() { _ = create(c, name) }) // The test counts them.
	}
	group.Wait()
	<-ctx.Done()
	return nil
}

const template = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: foreign}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 1}]
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: writer}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
      subjects: [{kind: ServiceAccount, name: default, namespace: default}]
  - kubectl: create deployment operator --image=example.com/test/%s:v1
  - at: 10m
    kubectl: delete deployment operator
`

func finish(t testing.TB, image string, seed uint64) *scenarios.Execution {
	t.Helper()
	all, err := scenarios.Decode("foreign.yaml", fmt.Appendf(nil, template, image))
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(all[0], scenarios.Options{Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := run.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	return run
}

func TestAControllerRunsOnTheSimulatedClock(t *testing.T) {
	run := finish(t, "writer", 1)
	starts := run.Cluster().Containers().ControllerStarts()
	if len(starts) != 1 || starts[0].Running || starts[0].Exit == nil || starts[0].Exit.Code != 0 {
		t.Fatalf("starts: %+v, want one that has exited with 0", starts)
	}
	o, ok := run.Cluster().Store().Get(api.ConfigMaps, "default/late")
	if !ok {
		t.Fatal("the controller has created nothing")
	}
	woke, err := time.Parse(time.RFC3339Nano, o.(*corev1.ConfigMap).Data["at"])
	if want := run.Simulation().Start().Add(starts[0].Began.Duration() + 7*time.Minute); err != nil || !woke.Equal(want) {
		t.Errorf("the controller woke at %v (%v), want %v", woke, err, want)
	}
	if late := o.GetCreationTimestamp().Sub(woke).Abs(); late > time.Second {
		t.Errorf("its request was answered %v from then", late)
	}
	if _, ok := run.Cluster().Store().Get(api.ConfigMaps, "default/goodbye"); !ok {
		t.Error("the controller has not got SIGTERM")
	}
}

func TestTheSeedOrdersRequestsOfOneInstant(t *testing.T) {
	first := finish(t, "racer", 1)
	if n := len(first.Cluster().Store().List(api.ConfigMaps, "default", nil)); n != 21 {
		t.Fatalf("%d ConfigMaps, want 20 and kube-root-ca.crt", n)
	}
	for range 3 {
		if a, b := first.Simulation().Digest(), finish(t, "racer", 1).Simulation().Digest(); a != b {
			t.Fatalf("digests %x and %x", a, b)
		}
	}
}

func TestAControllerThatReturnsAnErrorIsRestarted(t *testing.T) {
	starts := finish(t, "quitter", 1).Cluster().Containers().ControllerStarts()
	if len(starts) < 4 || len(starts) > 10 {
		t.Fatalf("%d starts in ten minutes, want the kubelet's back-off", len(starts))
	}
	if e := starts[0].Exit; e == nil || e.Code != 1 || e.Message != "no licence" {
		t.Errorf("exit: %+v", e)
	}
}
