package hunt_test

import (
	"context"
	"fmt"
	"log"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// A Deployment cannot have all its replicas available all the time.
func ExampleRun() {
	all, err := scenarios.Decode("web.yaml", []byte(`
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: web}
spec:
  steps:
  - {name: up, kubectl: [create deployment web --image=shop/web:1 --replicas=6, rollout status deployment/web]}
  expect:
  - {name: all serve, always: "get('Deployment', 'default/web').status.availableReplicas == 6", from: up}
`))
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := hunt.Run(context.Background(), all[0], hunt.Options{FailFast: true})
	if err != nil {
		log.Fatal(err)
	}
	found := outcome.Findings[0]
	fmt.Println(outcome.Failed(), found.Code, found.Objects)
	// Output: true expectation-violated [deployment/default/web]
}
