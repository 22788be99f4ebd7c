//go:build long

package cli

import "testing"

func TestActionDrills(t *testing.T) {
	r := newActionRunner(t)
	r.write("app.yaml", string(read(t, repository+"/scenarios/examples/shop.yaml")))
	r.run("push", "refs/heads/main", map[string]string{"command": "drill", "args": "--file=app.yaml"}).want(t, "drill", 0, 3, "deployment/shop")
	if len(r.cache) > 0 {
		t.Error("a drill has written a baseline")
	}
}
