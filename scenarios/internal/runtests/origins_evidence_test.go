package runtests

import (
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func TestTheSummaryClaimsNoMoreThanTheRecord(t *testing.T) {
	t.Parallel()
	const restricted = "label namespace default pod-security.kubernetes.io/enforce=restricted"
	for name, c := range map[string]struct {
		shop
		basis          reports.CauseBasis
		summary, chain string
	}{
		"the only input of a refusal": {
			shop:  shop{steps: steps(kubectl("x", "delete configmap settings"), restart, rolledOut)},
			basis: reports.ByRefusal, summary: `^step x deleted configmap default/settings$`, chain: `^pod .* not found$`,
		},
		"one of several inputs": {
			shop:  shop{steps: steps(kubectl("x", "set image deploy/web app=web:broken"), rolledOut)},
			basis: reports.ByRefusal, summary: `^a pod of web cannot get its image.*web:broken`, chain: `^step x set image`,
		},
		"a long refusal": {
			shop:  shop{steps: steps(kubectl("x", restricted), restart, rolledOut)},
			basis: reports.ByRefusal, summary: `cannot create pods`, chain: `violates PodSecurity[^…]*runAsNonRoot[^…]*seccompProfile`,
		},
		"no refusal": {
			shop:  shop{steps: steps("{name: x, nodes: {crash: [n-0]}}"), rest: always("serving(" + web + ") == 3")},
			basis: reports.OnlySeen, summary: `^step x crashed n-0`, chain: `was on n-0`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cause := c.run(t, 1).Lead().Cause
			summary, chain := wording.CauseLines(cause)
			if cause.Basis != c.basis || !regexp.MustCompile(c.summary).MatchString(summary) {
				t.Errorf("the summary is %q (%s), want %s (%s)", summary, cause.Basis, c.summary, c.basis)
			}
			if !regexp.MustCompile(c.chain).MatchString(strings.Join(chain, "; ")) {
				t.Errorf("the chain is %q, want %s", chain, c.chain)
			}
		})
	}
}

func TestTheTrailEndsWhereTheRecordDoes(t *testing.T) {
	const patient = `{name: users, after: ready+20s, requests: {url: "http://web.default:8080/", rate: 2, for: 1m, timeout: 1m}}`
	const many = `{name: users, after: ready+20s, requests: {url: "http://web.default:8080/", rate: 30, for: 40s, from: app=db}}`
	const workers = "[{image: web, serviceTime: 200ms, concurrency: 4, queue: 20}]"
	checkAll(t, map[string]*failure{
		"usual work is no fault of the image": {
			shop: shop{applications: "[{image: web, serviceTime: 1s}]", steps: steps(users), rest: finally(fast)},
			want: "state none", says: `^pod \S+ worked on a request.* => $`,
		},
		"requests are no origin of an overload": {
			shop: shop{applications: workers, replicas: 1, steps: steps(many), rest: finally(noneLost)},
			want: "limit limit", says: `^pod \S+ had more requests than workers`,
		},
		"a Service sends all requests to one pod": {
			shop: shop{
				applications: workers, pod: spread, rest: finally(noneLost),
				steps: steps(kubectl("x", `patch service web -p '{"spec":{"internalTrafficPolicy":"Local"}}'`), many),
			},
			want: "step step x", says: `internalTrafficPolicy.*no request at 2 of its 3`,
		},
		"the grace period ends before the requests": {
			shop: shop{
				applications: "[{image: web, serviceTime: 20s}]", container: preStop, pod: ", terminationGracePeriodSeconds: 15",
				steps: steps(patient, with(restart, later)), rest: finally(noneLost),
			},
			want: "state field restart", says: `grace period of 15s ended before its requests.* => raise terminationGrace`,
		},
		"ready pods are no longer selected": {
			shop: shop{
				steps: steps(users, with(kubectl("y", "create deployment a --image=huge"), later),
					kubectl("x", `patch service web -p '{"spec":{"selector":{"app":"a"}}}'`)),
				rest: finally(noneLost),
			},
			want: "state step x", says: `no longer selected the pods that were ready.* => $`,
		},
	})
}
