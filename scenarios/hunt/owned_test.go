package hunt

import "testing"

func TestWorkloadWithAnOwnerIsATargetOfFaults(t *testing.T) {
	g, _, err := Survey(t.Context(), decoded(t, small+`  - kubectl: >-
      patch deployment web -p '{"metadata": {"ownerReferences": [{"apiVersion": "example.com/v1", "kind": "Site", "name": "web", "uid": "1", "controller": true}]}}'
`), 1)
	if err != nil || g == nil {
		t.Fatalf("no ground: %v", err)
	}
	if len(g.workloads) != 1 || !g.workloads[0].operated {
		t.Errorf("want the Deployment, left to its operator: %+v", g.workloads)
	}
}
