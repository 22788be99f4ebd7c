package syntax

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestComparedReplicas(t *testing.T) {
	const web = "get('Deployment', 'shop/web').status"
	for text, want := range map[string]bool{
		web + ".availableReplicas >= 1":                                        true,
		"1 <= " + web + ".readyReplicas":                                       true,
		"(get ( \"deploy\",\n\"shop/web\" ) .status.readyReplicas)==0 // none": true,
		"get('apps/v1/Deployment', 'shop/web').status.readyReplicas > 0":       true,
		"get('StatefulSet', 'shop/web').status.readyReplicas > 0":              false,
		"get('Deployment', 'shop/db').status.readyReplicas > 0":                false,
		"get('Deployment', 'shop/web').spec.readyReplicas > 0":                 false,
		web + ".updatedReplicas >= 1":                                          false,
		web + ".readyReplicas == " + web + ".replicas":                         false,
		web + ".readyReplicas >= 1 && exists('Pod', 'shop/a')":                 false,
		"":    false,
		"1 <": false,
	} {
		o, ok := Parse(text).ComparedReplicas()
		if got := ok && o.Is(api.Deployments, "shop/web"); got != want {
			t.Errorf("%s: %t, want %t", text, got, want)
		}
	}
}

func TestWhatIsReadOfRequests(t *testing.T) {
	for _, c := range []struct {
		text             string
		requests, unsent bool
	}{
		{text: "requests('ask').failed == 0", requests: true},
		{text: "0 < requests ('ask', 'up') . unsent", requests: true, unsent: true},
		{text: "[requests('ask')].all(r, r.unsent > 0)", requests: true, unsent: true},
		{text: "requests('ask').failed == 0 && requests('other').unsent > 0", requests: true},
		{text: "requests('ask').example != '.unsent'", requests: true},
		{text: "events().all(e, !e.message.contains('requests('))"},
		{text: "true // requests('ask').unsent"},
		{text: ""},
	} {
		if x := Parse(c.text); x.ReadsRequests() != c.requests || x.ReadsUnsent("ask") != c.unsent {
			t.Errorf("%s: reads requests: %t, unsent ones: %t", c.text, x.ReadsRequests(), x.ReadsUnsent("ask"))
		}
	}
}

func TestMentions(t *testing.T) {
	mentions := Mentions(Parse("ready(get('Deployment', 'shop/web-api'))"), Parse("list('Pod', '', 'app=mongodb').size() > 0"))
	for name, want := range map[string]bool{"web-api": true, "mongodb": true, "db": false, "ready": false, "shop-api": false} {
		if mentions(name) != want {
			t.Errorf("%s is mentioned: %t", name, !want)
		}
	}
}

func TestRequiresReady(t *testing.T) {
	for text, want := range map[string]bool{
		"ready(get('Service', 'shop/web')) && true": true,
		`true && ready( get("svc","shop/web") )`:    true,
		"ready(get('Service', 'shop/web')) || true": false,
		"ready(get('Service', 'shop/web2'))":        false,
	} {
		if got := Parse(text).RequiresReady(api.Services, "shop/web"); got != want {
			t.Errorf("%s: %t, want %t", text, got, want)
		}
	}
}

func TestWithoutExists(t *testing.T) {
	const own, other = "exists('Role', 'shop/a(1)')", "exists('Role', 'shop/b')"
	many := strings.Repeat(other+" && ", 4000) // CEL's default limit is 100,000 characters.
	for _, c := range []struct{ text, want string }{
		{text: own, want: "true"},
		{text: own + " && " + other + " && " + own, want: "true && " + other + " && true"},
		{text: "'é' != 'ü' &&\n exists ( \"roles\",\n\"shop/a(1)\" ) && true", want: "'é' != 'ü' &&\n true && true"},
		{text: many + own, want: many + "true"},
		{text: "!" + own, want: "!" + own},
		{text: `"` + own + `" != ''`, want: `"` + own + `" != ''`},
		{text: "", want: ""},
	} {
		if got := Parse(c.text).WithoutExists(api.Roles, "shop/a(1)"); got != c.want {
			t.Errorf("%.200s becomes %.200s", c.text, got)
		}
	}
}
