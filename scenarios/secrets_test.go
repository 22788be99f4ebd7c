package scenarios_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/runlog"
)

func TestValuesOfSecretsAreInNoReportOrLog(t *testing.T) {
	all, err := scenarios.Decode("secrets.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: secrets}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: first-VALUE-1}}
  - kubectl: create secret generic api --from-literal=token=second-VALUE-2
  - kubectl: get secret db api -o yaml
  - kubectl: "patch secret db -p '{\"stringData\": {\"password\": \"third-VALUE-3\"}}'"
  expect:
  - finally: get('Secret', 'default/db').data.password == b'first-VALUE-1'
`))
	if err != nil {
		t.Fatal(err)
	}
	var log runlog.Recorder
	run, err := scenarios.Start(all[0], scenarios.Options{Seed: 1, Configure: log.Configure})
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Follow(t.Context(), run, scenarios.End()); err != nil {
		t.Fatal(err)
	}
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var logged bytes.Buffer
	if err := log.WriteText(&logged, &runlog.Selection{All: true}, 0); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"report": string(report.JSON()), "log": logged.String()} {
		if !strings.Contains(text, "token=(redacted)") {
			t.Errorf("the %s does not show the command that created the Secret", name)
		}
		for line := range strings.Lines(text) {
			for _, value := range []string{"VALUE", "Zmlyc3Qt", "c2Vjb25k", "dGhpcmQt", "86 65 76"} {
				if strings.Contains(line, value) {
					t.Errorf("the %s has %s", name, line)
				}
			}
		}
	}
}

func TestValuesOfSecretsAreInNoError(t *testing.T) {
	all, err := scenarios.Decode("secrets.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: secrets}
spec:
  steps:
  - kubectl: create secret generic a --from-literal=token=first-VALUE-1 --typo
  - kubectl: create secret generic b --from-literal='token=second-VALUE-2
`))
	if err == nil {
		err = scenarios.Check(all[0])
	}
	if err == nil || strings.Contains(err.Error(), "VALUE") || strings.Count(err.Error(), "(redacted)") < 2 {
		t.Errorf("the error is %v", err)
	}
}
