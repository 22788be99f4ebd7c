package drill

import "testing"

func TestAHookHidesNoLostRequests(t *testing.T) {
	const probed = "ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}}"
	unknown := []string{"the lost requests of deployment/web are not judged", "not affected not judged"}
	for _, c := range []struct {
		hook, cause string
		shown       []string
	}{
		{"exec: {command: [sh, -c, echo stopping]}", "lost-requests", []string{"!not judged"}},
		{"exec: {command: [sh, -c, 'sleep 5; nginx -s quit']}", "", []string{"!not judged", "not affected 0"}},
		{"exec: {command: [nginx, -s, quit]}", "", unknown},
		{"httpGet: {port: 80, path: /quit}", "", unknown},
	} {
		t.Run(c.hook, func(t *testing.T) {
			manifest := deployment("replicas: 2", "", probed+", lifecycle: {preStop: {"+c.hook+"}}") + service
			r := tryWith(t, manifest, 2, Options{Strict: true, Skip: allBut(RollOut)})
			checkCauses(t, r, c.cause)
			checkShown(t, r, c.shown...)
		})
	}
}

func TestAChangeToAHookOfUnknownLengthIsNotJudged(t *testing.T) {
	present := with(shop, "sleep: {seconds: 5}", "exec: {command: [nginx, -s, quit]}")
	r := drillChange(t, changeOfTrees(t, plain(shop), plain(present)), Options{Skip: allBut(RollOut)})
	checkShown(t, r, "nothing of the change can be judged", "the length of the preStop hook is unknown")
}
