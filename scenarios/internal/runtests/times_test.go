package runtests_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestAnEventuallyShowsTheTimeSinceItsStep(t *testing.T) {
	r := run(t, `
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 1}]}
  steps:
  - {name: up, kubectl: create deployment web --image=web:1}
  - {name: grow, at: 10m, kubectl: scale deployment web --replicas=3}
  expect:
  - {name: grows, eventually: &three "serving(get('Deployment', 'default/web')) == 3", after: grow, within: 1m}
  - {name: later, eventually: *three, after: grow+30s, within: 1m}
  - {name: sometime, eventually: *three, within: 11m}
`, scenarios.Options{Seed: 1})
	var text strings.Builder
	if err := wording.RunSheet(r).WriteTerminal(&text, sheet.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	for _, row := range []string{`grows +\d\.\d+ s after step “grow”\n`, `later +30 s after step “grow”\n`, `sometime +after 10m\ds\n`} {
		if !regexp.MustCompile(row).MatchString(text.String()) {
			t.Errorf("no row matches %q:\n%s", row, &text)
		}
	}
}
