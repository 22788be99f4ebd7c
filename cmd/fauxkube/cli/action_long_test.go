//go:build long

package cli

import "testing"

func TestActionDrills(t *testing.T) {
	r := newActionRunner(t)
	r.write("app.yaml", string(read(t, repository+"/scenarios/examples/shop.yaml")))
	inputs := map[string]string{"command": "drill", "args": "--file=app.yaml"}
	r.run("push", "refs/heads/main", inputs).want(t, "drill", 0, 4, "deployment/shop")
	if len(r.cache) > 0 {
		t.Error("a drill has written a baseline")
	}
}
