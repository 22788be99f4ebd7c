package drill

import "testing"

func TestSuspendedCronJobsAreTriedIfTheyChange(t *testing.T) {
	const restore = `
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: restore, namespace: default}
spec:
  schedule: "0 0 * * *"
  suspend: true
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: restore, image: "restore:1", env: []}]}}}}`
	const judged, incomplete = "judged 1 of 1 changed object", "it is suspended, and does not complete if it is started by hand"
	withSecret := with(restore, "env: []", "envFrom: [{secretRef: {name: login}}]")
	tooLarge := with(restore, "env: []", "resources: {requests: {cpu: 900}}")
	checkChanges(t, []changeCase{
		{name: "new image", old: plain(shop + restore), present: plain(shop + with(restore, ":1", ":2")), says: judged},
		{name: "new", old: plain(shop), present: plain(shop + restore), says: judged},
		{name: "known Secret", old: plain(shop + withSecret), present: plain(shop + with(withSecret, ":1", ":2")), says: judged},
		{name: "new Secret", old: plain(shop + restore), present: plain(shop + withSecret), says: incomplete},
		{name: "too large", old: plain(shop + restore), present: plain(shop + tooLarge), says: incomplete},
		{name: "suspended", old: plain(shop + with(restore, "true", "false")), present: plain(shop + restore), says: "no longer runs"},
		{name: "resumed", old: plain(shop + tooLarge), present: plain(shop + with(tooLarge, "suspend: true", "suspend: false")),
			want: []string{"not-ready", "expectation-overdue"}},
	})
}

func TestASuspendedJobNeitherFailsNorIsJudged(t *testing.T) {
	suspended := with(migration, "spec: {template", "spec: {suspend: true, template")
	checkChanges(t, []changeCase{{name: "new", old: plain(shop), present: plain(shop + suspended), says: "judged 0 of 1 changed object"}})
}

func TestACronJobThatIsGivenTwiceIsTriedOnce(t *testing.T) {
	twice := func(text string) tree { return withSecondUnit(withFlux(pruning, text+nightly), pruning, nightly) }
	checkDeployments(t, []changeCase{
		{name: "two units", old: twice(shop), present: twice(with(shop, "web:1", "web:2")), says: "judged 1 of 1 changed object"},
	})
}
