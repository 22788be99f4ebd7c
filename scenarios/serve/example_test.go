package serve_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/serve"
)

func ExampleStart() {
	ctx := context.Background()
	all, err := scenarios.Decode("empty.yaml", []byte("{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: empty}}"))
	if err != nil {
		log.Fatal(err)
	}
	server, err := serve.Start(ctx, all[0], serve.Options{})
	if err != nil {
		log.Fatal(err)
	}
	// Clients can now connect to server.URL(), with server.Token and server.Authority.
	if _, err := server.Perform(ctx, "nodes: {crash: [node-0]}"); err != nil {
		log.Fatal(err)
	}
	clock, err := server.Advance(ctx, 2*time.Minute)
	if err != nil {
		log.Fatal(err)
	}
	report, err := server.Stop()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(clock.Speed, report.Timeline[1].What)
	// Output: 0 crash nodes node-0
}
