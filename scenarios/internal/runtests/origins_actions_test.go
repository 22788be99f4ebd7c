package runtests

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
)

// actionsOf returns those of a step x that runs commands in the shop.
func actionsOf(t *testing.T, commands ...string) (actions []origins.Action) {
	s := &shop{steps: steps(kubectl("x", commands...))}
	all, err := scenarios.Decode("shop.yaml", []byte(s.String()))
	if err != nil {
		t.Fatal(err)
	}
	var run past.Run
	options := origins.Options{Redact: strings.Clone, BehaveAlike: func(_, image string) bool { return image == "web:2" }}
	o := scenarios.Options{Seed: 1, Trail: true, NoExperiments: true}
	o.Placed = func(c *cluster.Cluster) {
		run.Cluster, run.Record = c, past.NewRecord(c, &decision.Ledger{})
		c.Store().OnCommit(func(commit cluster.Commit) { run.Commit(&commit) })
	}
	o.StepEnded = func(id string) {
		run.Now = run.Cluster.Simulation().Now()
		if id == "x" {
			actions = origins.New(run, options).Actions(id)
		}
		run.Steps = []*past.Step{{ID: "x", Title: "x", Writes: true, Began: run.Now, Ended: past.Never}}
	}
	if _, err := scenarios.Run(t.Context(), all[0], o); err != nil {
		t.Fatal(err)
	}
	return actions
}

func TestActionsTellChangesFromRoutine(t *testing.T) {
	t.Parallel()
	got := actionsOf(t, "rollout restart deploy/web", "set image deploy/web app=web:2", "delete pod db-0", "create configmap a",
		"delete service db", "set image deploy/web app=web:3", "set env deploy/web PASSWORD=hunter2", "annotate service web a=hunter2")
	want := []origins.Action{
		{Kind: origins.Changed, Field: "image", Text: "x set image of deployment default/web to web:3"},
		{Kind: origins.Changed, Field: "env", Text: "x changed env of deployment default/web"},
		{Kind: origins.Changed, Field: "annotations.a", Text: "x changed annotations.a of service default/web"},
		{Kind: origins.Deleted, Text: "x deleted service default/db"},
		{Kind: origins.Created, Text: "x created configmap default/a"},
		{Kind: origins.Routine, Field: "annotations.kubectl.kubernetes.io/restartedAt", Text: "x restarted deployment default/web"},
		{Kind: origins.Routine, Field: "image", Text: "x set image of deployment default/web to web:2"},
		{Kind: origins.Routine, Text: "x deleted pod default/db-0"},
	}
	if !slices.EqualFunc(got, want, func(a, b origins.Action) bool { return a.Kind == b.Kind && a.Field == b.Field && a.Text == b.Text }) {
		t.Errorf("the actions are\n%v, want\n%v", got, want)
	}
}
