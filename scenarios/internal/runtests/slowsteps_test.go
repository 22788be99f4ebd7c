package runtests_test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestLatencyThatIsHighForAWholeStep(t *testing.T) {
	const spec = `
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 2}]
    applications: [{image: web, serviceTime: %s}]
  steps:
  - {name: up, kubectl: [create deployment web --image=web:1, expose deployment web --port=80 --type=LoadBalancer]}
  - {name: ready, wait: "ready(get('Deployment', 'default/web'))"}
  - {name: before, after: ready+30s, %s}
  - name: lag
    after: before+20s
    chaos:
      kind: NetworkChaos
      spec: {action: delay, mode: all, selector: {labelSelectors: {app: web}}, delay: {latency: %s}, duration: 1m}
  - {name: users, after: lag+5s, requests: {url: "http://web.default/", rate: 2, for: 30s, timeout: 10s}}
`
	const sends, idles = `requests: {url: "http://web.default:80", rate: 2, for: 10s}`, `wait: "true"`
	for name, c := range map[string]struct{ serviceTime, before, delay, want string }{
		"after a fast step":   {"20ms", sends, "1500ms", `of step “users” was 3.\d+ s, and that of step “before” 2\d.* ms$`},
		"as the only step":    {"20ms", idles, "1500ms", `of step “users” was 3.\d+ s, mostly spent waiting$`},
		"with a short delay":  {"20ms", sends, "200ms", `^$`},
		"of slow work":        {"2s", sends, "1ms", `^$`},
		"of slow work, alone": {"2s", idles, "1ms", `^$`},
	} {
		r := run(t, fmt.Sprintf(spec, c.serviceTime, c.before, c.delay), scenarios.Options{Seed: 1})
		var got string
		for _, h := range wording.Harms(r) {
			got += h.Text
		}
		if !r.Held() || !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: the verdict is %s, with the harms %q", name, r.Verdict(), got)
		}
	}
}
