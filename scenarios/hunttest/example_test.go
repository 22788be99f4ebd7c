package hunttest_test

import (
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/hunttest"
)

// t stands for the parameter of your test.
var t *testing.T

// A write is never lost, wherever etcd crashes.
func ExampleProperty() {
	rapid.Check(t, hunttest.Property(t, func(t *rapid.T, c *hunttest.Cluster) {
		c.Start(nil)
		settings := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "settings"}, Data: map[string]string{}}
		c.Apply(settings)
		c.AfterRecovery("the last write stays", func() error {
			if hunttest.Get[corev1.ConfigMap](c, "configmaps", "default/settings").Data["color"] != settings.Data["color"] {
				return errors.New("the color is an older one")
			}
			return nil
		})
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				settings.Data["color"] = rapid.SampledFrom([]string{"red", "green"}).Draw(t, "color")
				c.Apply(settings)
			},
			"failpoint": c.InjectAction(hunttest.Failpoints("etcd/before-wal-write", "etcd/before-apply")),
			"advance":   c.AdvanceAction(time.Minute),
		})
	}))
}

// Any type of package fault can be injected. Settle keeps these faults from overlapping.
func ExampleCluster_Inject() {
	rapid.Check(t, hunttest.Property(t, func(t *rapid.T, c *hunttest.Cluster) {
		c.Start(hunttest.Scenarios().Draw(t, "scenario"))
		for range rapid.IntRange(1, 3).Draw(t, "faults") {
			c.Inject(&fault.EtcdChaos{Action: "leader-kill", Duration: hunttest.Durations(time.Minute).Draw(t, "duration")})
			c.Settle()
		}
	}))
}
