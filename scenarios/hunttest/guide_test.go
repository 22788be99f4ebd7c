package hunttest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunttest"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/faketest"
)

func TestGuideShrinksItsBug(t *testing.T) {
	// With this much time, the result does not depend on the machine.
	got := faketest.Run(t, map[string]string{"checks": "100", "shrinktime": "1h"}, guide)
	got.RequireFailure(`"one ReplicaSet for each release" does not hold`, inexact)
	got.RequireFailure("-rapid.seed=")
	all, err := scenarios.Load(savedFile)
	if err != nil {
		t.Fatal(err)
	}
	if actions := all[0].Spec.Steps[1:]; len(actions) > 3 {
		t.Errorf("%d actions are left:\n%s", len(actions), got)
	}
}

func TestGuideShowsThisProperty(t *testing.T) {
	read := func(path string) string {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	_, body, found := strings.Cut(read("guide_test.go"), "\nfunc guide(t testing.TB) {")
	if !found || !strings.Contains(read("../../cmd/fauxkube/docs/properties.md"), body) {
		t.Error("properties.md lacks the body of the function guide")
	}
}

func guide(t testing.TB) {
	s := &scenarios.Scenario{} // three empty nodes; or use scenarios.Load
	s.Spec.Bugs = []string{"deployment/collides-with-itself"}
	pods := fault.Selector{LabelSelectors: map[string]string{"app": "web"}}
	rapid.Check(t, hunttest.Property(t, func(t *rapid.T, c *hunttest.Cluster) {
		c.Start(s)
		c.Kubectl("create deployment web --image=web:1")
		c.Expect(format.Expectation{Name: "one pod is left", Finally: "get('Deployment', 'default/web').status.replicas == 1"})
		releases := 1
		c.Always("one ReplicaSet for each release", func() error {
			if n := len(hunttest.List[appsv1.ReplicaSet](c, "replicasets", "default")); n > releases {
				return fmt.Errorf("%d for %d", n, releases)
			}
			return nil
		})
		t.Repeat(map[string]func(*rapid.T){
			"release": func(*rapid.T) {
				releases++
				c.Kubectl("set image deployment/web web=web:%d", releases)
			},
			"stale cache": func(t *rapid.T) {
				c.Inject(&fault.WatchChaos{Action: "freeze", Component: "controller-manager", Mode: "all",
					Resources: []string{"replicasets"}, Duration: hunttest.Durations(time.Minute).Draw(t, "duration")})
			},
			"fault":     c.InjectAction(hunttest.Faults(pods, time.Minute)),
			"failpoint": c.InjectAction(hunttest.Failpoints("scheduler/before-bind")),
			"advance":   c.AdvanceAction(time.Minute),
		})
	}))
}
