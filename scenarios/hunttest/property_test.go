package hunttest_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunttest"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/faketest"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

const (
	createWeb = "create deployment web --image=web:1"
	savedFile = "testdata/fauxkube/TestFake.yaml"
	inexact   = "does not repeat"
)

func podsOf(app string) fault.Selector {
	return fault.Selector{LabelSelectors: map[string]string{"app": app}}
}

func kill(app string) fault.Spec {
	return &fault.PodChaos{Action: "pod-kill", Mode: "one", Selector: podsOf(app)}
}

// oneCase runs a single case, without shrinking.
func oneCase(t *testing.T, s *scenarios.Scenario, test func(*rapid.T, *hunttest.Cluster)) *faketest.T {
	if s == nil {
		s = &scenarios.Scenario{}
		s.Spec.Cluster.ControlPlane = format.ControlPlane{APIServers: 1, Etcd: 1}
	}
	return faketest.Run(t, map[string]string{"checks": "1", "shrinktime": "0s"}, func(t testing.TB) {
		rapid.Check(t, hunttest.Property(t, func(t *rapid.T, c *hunttest.Cluster) {
			c.Start(s)
			test(t, c)
		}))
	})
}

// failures are properties, by a part of the message with which they fail.
var failures = map[string]func(t *rapid.T, c *hunttest.Cluster){
	`"pods have nodes" does not hold`: func(_ *rapid.T, c *hunttest.Cluster) { // That is false only between two actions.
		c.Always("pods have nodes", func() error {
			if slices.ContainsFunc(hunttest.List[corev1.Pod](c, "pods", ""), func(p *corev1.Pod) bool { return p.Spec.NodeName == "" }) {
				return errors.New("one has none")
			}
			return nil
		})
		c.Kubectl(createWeb)
	},
	`"without a final call" does not hold`: func(_ *rapid.T, c *hunttest.Cluster) {
		c.AfterRecovery("without a final call", func() error { return errors.New("no") })
	},
	"0 of 1 replicas are available": func(_ *rapid.T, c *hunttest.Cluster) {
		c.Inject(&fault.NodeChaos{Action: "crash", Mode: "all"})
		c.Kubectl(createWeb)
	},
	"did not settle": func(_ *rapid.T, c *hunttest.Cluster) {
		c.Inject(&fault.NodeChaos{Action: "crash", Mode: "all"})
		c.Kubectl(createWeb)
		c.Settle()
	},
	"{app: typo}}} could be injected": func(_ *rapid.T, c *hunttest.Cluster) {
		c.Kubectl(createWeb)
		c.Settle()
		c.Inject(kill("web"))
		for range 10 {
			c.Inject(kill("typo"))
		}
	},
	"never had an effect (tries: 30)": func(t *rapid.T, c *hunttest.Cluster) {
		c.Inject(&fault.NodeChaos{Action: "reboot"})
		for range 30 {
			c.InjectAction(hunttest.Failpoints("attachdetach/before-attach"))(t)
		}
	},
	"never existed":        func(_ *rapid.T, c *hunttest.Cluster) { hunttest.List[corev1.Pod](c, "pods", "typo") },
	"no selected process":  func(t *rapid.T, c *hunttest.Cluster) { c.InjectAction(hunttest.Failpoints("scheduler/before-bind"))(t) },
	"unknown failpoint":    func(t *rapid.T, c *hunttest.Cluster) { c.InjectAction(hunttest.Failpoints("typo"))(t) },
	"not found":            func(_ *rapid.T, c *hunttest.Cluster) { c.Kubectl("delete pod typo") },
	"stores no resource":   func(_ *rapid.T, c *hunttest.Cluster) { hunttest.List[corev1.Pod](c, "typo", "") },
	"have the type":        func(_ *rapid.T, c *hunttest.Cluster) { hunttest.List[corev1.Pod](c, "nodes", "") },
	"is not a key":         func(_ *rapid.T, c *hunttest.Cluster) { hunttest.Get[corev1.Pod](c, "pods", "web") },
	"the test's own panic": func(*rapid.T, *hunttest.Cluster) { panic("the test's own panic") },
	"a check must not act": func(_ *rapid.T, c *hunttest.Cluster) {
		c.Always("acts", func() error { return errors.New(c.Kubectl("get pods")) })
	},
}

func TestPropertiesFail(t *testing.T) {
	for want, test := range failures {
		t.Run(want, func(t *testing.T) { oneCase(t, nil, test).RequireFailure(want, inexact) })
	}
}

func TestPropertyHoldsBeyondTheTimeout(t *testing.T) {
	recoveries := 0
	got := oneCase(t, nil, func(t *rapid.T, c *hunttest.Cluster) {
		c.AfterRecovery("counted", func() error {
			recoveries++
			return nil
		})
		c.Inject(kill("web")) // One miss is no failure.
		c.Kubectl(createWeb)
		hunttest.List[corev1.Pod](c, "pods", "default")
		c.Advance(time.Hour)
		c.Inject(&fault.NodeChaos{Action: "crash", Selector: podsOf("web"), Duration: format.Duration(time.Hour)})
		c.Settle()
		if _, err := c.TryKubectl("delete pod typo"); err == nil || c.Now() < 2*time.Hour {
			t.Fatalf("the error at %v is %v", c.Now(), err)
		}
	})
	if got.Failed() || recoveries != 2 {
		t.Errorf("%d recoveries: %s", recoveries, got)
	}
}

func TestSecretsStayOutOfTheLog(t *testing.T) {
	oneCase(t, nil, func(_ *rapid.T, c *hunttest.Cluster) {
		c.Kubectl("create secret generic first --from-literal=password=swordfish-one")
		c.Apply(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "second"}, StringData: map[string]string{"password": "swordfish-two"}})
		c.Always("quotes", func() error {
			return fmt.Errorf("%s", hunttest.Get[corev1.Secret](c, "secrets", "default/second").Data)
		})
	}).RequireFailure("contains the values of Secrets", "swordfish", inexact)
}

func TestSavedScenarioRepeatsTheCase(t *testing.T) {
	file := filepath.Join(t.TempDir(), "web.yaml")
	if err := os.WriteFile(file, []byte(hunttest.Workloads("web").Example(1)), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.FromManifests([]string{file}, manifests.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s.Spec.Mode = "hunt"
	var settled time.Duration
	oneCase(t, s, func(t *rapid.T, c *hunttest.Cluster) {
		c.Settle()
		c.InjectAction(hunttest.Faults(podsOf("web"), time.Minute))(t)
		c.AdvanceAction(time.Minute)(t)
		c.Kubectl("delete pods --all")
		c.Settle()
		settled = c.Now()
		c.AfterRecovery("fails", func() error { return errors.New("no") })
	}).RequireFailure("fauxkube run", inexact)
	all, err := scenarios.Load(savedFile)
	if err != nil {
		t.Fatal(err)
	}
	report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: all[0].Spec.Seeds[0]})
	if err != nil || report.Verdict() != reports.NotSeen {
		t.Fatal(err, report)
	}
	if ended := *report.Timeline[len(report.Timeline)-1].Ended; ended != settled.Seconds() {
		t.Errorf("the last step ended at %vs, want %v", ended, settled)
	}
	if found := report.Findings(); len(found) != 1 || found[0].Code != "go-checks-missing" {
		t.Errorf("the findings are %v", found)
	}
}
