package compare

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/reports/comparison"
)

func TestPodsThatAreDeletedWhilePendingBarAWin(t *testing.T) {
	scenario, nowhere := filepath.Join(t.TempDir(), "s.yaml"), filepath.Join(t.TempDir(), "nowhere.yaml")
	for path, text := range map[string]string{
		scenario: `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {steps: [
  {name: up, kubectl: create deployment web --image=web:1 --replicas=3}, {after: up+20s, kubectl: delete deployment web}]}}`,
		nowhere: `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{schedulerName: default-scheduler,
  pluginConfig: [{name: NodeAffinity, args: {addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {
  nodeSelectorTerms: [{matchExpressions: [{key: nowhere, operator: Exists}]}]}}}}]}]`,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err := NewClusters(Options{Scenarios: []string{scenario}, Schedulers: []string{"default", nowhere}, Seeds: []uint64{1}})
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range d.Runs() {
		if got, want := value(t, r, "never_placed"), map[string]float64{nowhere: 3}[r.Scheduler]; got != want || value(t, r, "unschedulable") != 0 {
			t.Errorf("%s: %v pods never got a node, want %v, and none at the end", r.Scheduler, got, want)
		}
	}
	if len(d.Excluded) != 1 || d.Excluded[0].Scheduler != nowhere || d.Excluded[0].Code != comparison.CodePlacesLess {
		t.Errorf("got the exclusions %+v", d.Excluded)
	}
}
