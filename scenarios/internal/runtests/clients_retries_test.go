package runtests_test

import (
	"fmt"
	"testing"
	"time"
)

// One of three replicas is on a node that is lost, so a second try always succeeds.
func TestIngressControllersTryOtherEndpoints(t *testing.T) {
	const step = `  - kubectl: apply -f -
    manifest: |
      {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: %[1]s},
        spec: {ingressClassName: %[1]s, defaultBackend: {service: {name: web, port: {number: 80}}}}}
`
	for _, c := range []struct {
		service string
		retries map[string]bool
	}{
		{service: "a=b", retries: map[string]bool{"istio": true, "kong": true, "openshift-default": true, "traefik": false}},
		{service: "konghq.com/retries=0", retries: map[string]bool{"kong": false}},
	} {
		steps := "  - kubectl: annotate service web " + c.service + "\n"
		for class := range c.retries {
			steps += fmt.Sprintf(step, class)
		}
		run, meter := startShop(t, "", "", internal, steps)
		crashNode(t, run)
		advance(t, run, 20*time.Second)
		for class, retries := range c.retries {
			if n := lost(meter, "ingress/default/"+class); (n == 0) != retries {
				t.Errorf("%s with %s: %d requests are lost", class, c.service, n)
			}
		}
	}
}
