package cli

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// A run that does not end, or whose process dies, is a finding.
func TestHuntWorkersSurviveTheirRuns(t *testing.T) {
	defer func(name string) { os.Args[0] = name }(os.Args[0])
	os.Args[0] = "fauxkube" // The workers are the program and not its tests.
	trial := &hunt.Trial{Scenario: "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: x}\nspec: {steps: [{name: a, kubectl: get nodes}]}\n"}
	for _, x := range []struct {
		name, plant string
		timeout     time.Duration
		want        hunt.Class
		what        string
	}{
		{"in time", "", 0, "", ""},
		{"too slow", "", time.Millisecond, hunt.Livelock, "a run does not end within 1ms"},
		{"dead", "worker-dies", 0, hunt.Crash, "fatal error: runtime: out of memory"},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Setenv(plantVariable, x.plant)
			w := &huntWorkers{Args: []string{huntWorkerVerb}, Timeout: x.timeout}
			defer w.Close()
			runs := 0
			err := hunt.Parallel{Size: 1, Do: w.Do}.Run(t.Context(), func() *hunt.Trial {
				if runs++; runs > 2 {
					return nil
				}
				return trial
			}, func(_ *hunt.Trial, r *hunt.Result) {
				got := hunt.Finding{}
				if r.Finding != nil {
					got = *r.Finding
				}
				if got.Class != x.want || !strings.HasPrefix(got.What, x.what) || r.Invalid != "" {
					t.Errorf("%+v %s", got, r.Invalid)
				}
			})
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}
