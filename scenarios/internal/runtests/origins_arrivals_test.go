package runtests

import "testing"

func TestABusyPodSaysWhatBroughtItsRequests(t *testing.T) {
	requests := func(fields string) string {
		return `{name: users, after: ready+20s, requests: {url: "http://web.default:8080/", ` + fields + `}}`
	}
	const workers = "[{image: web, serviceTime: 200ms, concurrency: 4, queue: 100}]"
	checkAll(t, map[string]*failure{
		"retries keep an overload up": {
			shop: shop{
				applications: workers, replicas: 2, container: preStop, rest: finally(noneLost),
				steps: steps(requests("rate: 18, for: 1m, timeout: 400ms, retries: 3"),
					with(kubectl("x", "scale deploy/web --replicas=1"), later)),
			},
			want: "limit limit x", says: `got \d+% of its requests as retries.* => let the clients retry less`,
		},
		"kept connections stay with the old pod": {
			shop: shop{
				applications: workers, replicas: 1, rest: finally("requests('users', 'y').p99 < duration('1s')"),
				steps: steps(requests("users: 40, for: 90s, timeout: 10s, keepAlive: 1h"),
					with(kubectl("x", "scale deploy/web --replicas=4"), later), with(kubectl("y", "get pods"), "after: x+40s")),
			},
			want: "limit limit", says: `no request at 3 of its 4 ready pods.*100% of its requests over kept connections.* => limit the age`,
		},
	})
}
