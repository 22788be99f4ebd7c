package ingress

import (
	"strings"
	"testing"
	"time"
)

func TestWhereIngressesSendRequests(t *testing.T) {
	withoutClass := func(text string) string { return strings.Replace(text, "ingressClassName: nginx, ", "", 1) }
	checkRouting(t, []routingCase{
		{"prefixes are compared by elements", []string{ingressOf("i", "", "h/api Prefix a")}, "h/api=a h/api/=a h/api/x=a h/apiary=404 h/API=404 H/api=a x/api=404"},
		{"ImplementationSpecific is Prefix", []string{ingressOf("i", "", "h/api ImplementationSpecific a")}, "h/api/x=a h/apiary=404"},
		{"exact paths, then longer ones", []string{ingressOf("i", "", "h/ Prefix a", "h/x Prefix b", "h/x Exact c")}, "h/=a h/x=c h/x/=b h/x/y=b h/xy=a"},
		{"a path without its last slash is redirected", []string{ingressOf("i", "", "h/ Prefix a", "h/x/ Prefix b")}, "h/x=b h/x/y=b"},
		{"the older Ingress wins", []string{ingressOf("x@1", "", "h/ Prefix a"), ingressOf("z@2", "", "h/ Prefix b")}, "h/=a"},
		{"of the same age, the greater name wins", []string{ingressOf("x", "", "h/ Prefix a"), ingressOf("z", "", "h/ Prefix b")}, "h/=b"},
		{"a wildcard is one label", []string{ingressOf("i", "", "*.d/ Prefix a", "x.d/p Prefix b")}, "y.d/=a z.y.d/=404 d/=404 x.d/p=b x.d/=404"},
		{"a host does not fall back", []string{ingressOf("i", "", "/ Prefix a", "h/p Prefix b")}, "x/=a h/p=b h/=404"},
		{"no class", []string{withoutClass(ingressOf("i", "", "h/ Prefix a"))}, "h/=404"},
		{"a port is also found by its targetPort", []string{ingressOf("i", "", "h/ Prefix a:8080", "x/ Prefix a:81", "y/ Prefix missing")}, "h/=a x/=503 y/=503"},

		{"a default backend applies to its hosts", []string{ingressOf("i", "", "default a", "h/p Prefix b")}, "h/=a h/p=b x/=404"},
		{"and without rules to all others", []string{ingressOf("i", "", "default a"), ingressOf("j", "", "h/p Prefix b")}, "x/=a h/=404"},
		{"but not to rules without a host", []string{ingressOf("i", "", "default a", "/p Prefix b")}, "x/p=b x/=404"},
		{"nor to the host of an older Ingress", []string{ingressOf("i@1", "", "h/p Prefix b"), ingressOf("j@2", "", "default a", "h")}, "h/=404"},
		{"the path / replaces that of a host", []string{ingressOf("i@1", "", "default a", "h"), ingressOf("j@2", "", "h/ Prefix b")}, "h/=b"},
		{"but not that for all hosts", []string{ingressOf("i@2", "", "default a"), ingressOf("j@1", "", "/ Prefix b")}, "x/=a"},

		{"rewrite-target makes a regular expression", []string{ingressOf("i", "rewrite-target=/", "h/api Prefix a")}, "h/apiary=a h/API=a h/x/api=404"},
		{"unless it is the path", []string{ingressOf("i", "rewrite-target=/", "h/ Prefix a"), ingressOf("j", "", "h/p Exact b")}, "h/p=b h/p/x=a"},
		{
			"also of the other paths of the host",
			[]string{ingressOf("i", "use-regex=true", "h/v[0-9]+(/|$)(.*) ImplementationSpecific a"), ingressOf("j", "", "h/p Exact b", "h/q Prefix c", "x/p Exact b")},
			"h/v12/x=a h/v1=a h/vx=404 h/pp=b h/qq=c x/pp=404",
		},
		{"the longer expression wins", []string{ingressOf("i", "use-regex=true", "h/a/b Exact a", "h/a/.{1} ImplementationSpecific b")}, "h/a/b=b"},
	})
}

func TestWhatCanariesGet(t *testing.T) {
	const half, all = "canary=true canary-weight=50", "canary=true canary-weight=100"
	primary := ingressOf("p@1", "", "h/ Prefix a")
	checkRouting(t, []routingCase{
		{"a share", []string{primary, ingressOf("c@2", half, "h/ Prefix b")}, "h/=a|b"},
		{"everything", []string{primary, ingressOf("c@2", all, "h/ ImplementationSpecific b")}, "h/=b"},
		{"a greater total", []string{primary, ingressOf("c@2", all+" canary-weight-total=1000", "h/ Prefix b")}, "h/=a|b"},
		{"nothing without a weight", []string{primary, ingressOf("c@2", "canary=true canary-by-header=x", "h/ Prefix b")}, "h/=a"},
		{"nothing without endpoints", []string{primary, ingressOf("c@2", all, "h/ Prefix empty")}, "h/=a"},
		{"nothing if the primary has no endpoints", []string{ingressOf("p@1", "", "h/ Prefix empty"), ingressOf("c@2", all, "h/ Prefix b")}, "h/=503"},
		{"nothing without a primary", []string{ingressOf("c", all, "h/ Prefix b")}, "h/=404"},
		{"nothing with another path or type", []string{primary, ingressOf("c@2", all, "h/x Prefix b", "h/ Exact c")}, "h/=a h/x=a"},
		{"only the oldest counts", []string{primary, ingressOf("c@2", all, "h/ Prefix empty"), ingressOf("d@3", all, "h/ Prefix b")}, "h/=a"},
		{"all paths to the primary's Service", []string{ingressOf("p@1", "", "h/ Prefix a", "x/ Prefix a"), ingressOf("c@2", all, "h/ Prefix b")}, "h/=b x/=b"},
		{"no weight for a Service that an older Ingress has", []string{ingressOf("p@1", "", "h/ Prefix a", "x/ Prefix b"), ingressOf("c@2", all, "h/ Prefix b")}, "h/=a x/=b"},
		{"a younger Ingress cannot use its Service", []string{primary, ingressOf("c@2", all, "h/ Prefix b"), ingressOf("q@3", "", "x/ Prefix b")}, "h/=b x/=404"},
		{"its default backend is for the default server", []string{ingressOf("p@1", "", "default a"), ingressOf("c@2", all, "default b")}, "x/=b"},
	})
}

func TestTimeOutsOfIngresses(t *testing.T) {
	for annotations, want := range map[string][2]time.Duration{
		"": {5 * time.Second, time.Minute}, "proxy-read-timeout=1": {5 * time.Second, time.Second}, "proxy-connect-timeout=90": {90 * time.Second, time.Minute},
	} {
		r := newStore(t, ingressOf("i", annotations, "h/ Prefix a")).table().find("h", "/")
		if got := [2]time.Duration{r.connectTimeout, r.timeout}; got != want {
			t.Errorf("%q: connect and read time-outs %v, want %v", annotations, got, want)
		}
	}
}
