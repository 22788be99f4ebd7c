package runtests

import "testing"

func TestLostRequestsNameTheContainerThatStopped(t *testing.T) {
	job := func(container string) string {
		return with(apply("x", object("batch/v1", "Job", "migrate", "spec: {template: {metadata: {labels: {app: web}}, "+
			"spec: {restartPolicy: Never, containers: [{name: migrate, image: "+container+"}]}}}")), later)
	}
	const long = `{name: users, after: ready+20s, requests: {url: "http://web.default:8080/", rate: 50, for: 130s}}`
	const proxied = `{name: users, after: ready+1m, requests: {url: "http://edge.default:8080/", rate: 50, for: 30s}}`
	edge := []string{
		object("apps/v1", "Deployment", "edge", "spec: {replicas: 3, selector: {matchLabels: {app: edge}}, template: "+
			"{metadata: {labels: {app: edge}}, spec: {containers: [{name: app, image: edge"+preStop+"}, "+
			"{name: proxy, image: proxy, ports: [{containerPort: 8080}], "+probe+"}]}}}"),
		object("v1", "Service", "edge", "spec: {type: LoadBalancer, selector: {app: edge}, ports: [{port: 8080}]}"),
	}
	checkAll(t, map[string]*failure{
		"the pod of a Job completes": {
			shop: shop{steps: steps(long, job("task")), rest: finally(noneLost)},
			want: "state field x", says: `migrate that had completed.*service default/web also selects job default/migrate.* => give`,
		},
		"the pod of a Job never listens": {
			shop: shop{steps: steps(users, job("task, ports: [{containerPort: 9}]")), rest: finally(noneLost)},
			want: "state field up", says: `no container with port 8080.*also selects job default/migrate.* => give`,
		},
		"the pod of a Job fails": {
			shop: shop{steps: steps(long, job("'web:crash'")), rest: finally(noneLost)},
			want: "state field x", says: `exited with code 1.*also selects job default/migrate`,
		},
		"a proxy stops before the application": {
			shop: shop{
				objects: edge, rest: finally(noneLost),
				steps: steps(proxied, with(kubectl("x", "rollout restart deploy/edge"), later)),
			},
			want: "step step x",
			says: `stopped container proxy .* container app ran, since container proxy has no preStop hook.* => add a preStop`,
		},
	})
}
