package coredns

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/sim"
)

func TestHowLongResponsesAreCached(t *testing.T) {
	found, missing := &dns.Response{Records: []dns.Record{{}}, TTL: time.Minute}, &dns.Response{Code: dns.NameError, TTL: time.Minute}
	for i, c := range []struct {
		corefile, name string
		response       *dns.Response
		want           time.Duration
	}{
		{kubeadmCorefile, "example.com", found, 30 * time.Second},
		{kubeadmCorefile, "example.com", &dns.Response{TTL: time.Second}, 5 * time.Second},
		{kubeadmCorefile, "a.cluster.local", found, 0},
		{kubeadmCorefile, "mycluster.local", missing, 30 * time.Second},
		{nodeLocalCorefile, "a.cluster.local", found, 30 * time.Second},
		{nodeLocalCorefile, "a.cluster.local", missing, 5 * time.Second},
		{". {\ncache {\nserve_stale 2m\n}\n}", "example.com", found, 3 * time.Minute},
	} {
		f, err := parseCorefile(c.corefile)
		if err != nil {
			t.Fatal(err)
		}
		cache, q, kept := f.blockFor(c.name).cache, dns.Question{Name: c.name}, time.Duration(0)
		cache.put(q, c.response, 0)
		for kept < time.Hour && cache.get(q, sim.Monotonic(kept)) != nil {
			kept += time.Second
		}
		if kept != c.want {
			t.Errorf("case %d: kept for %v, want %v", i, kept, c.want)
		}
	}
}

func TestCorefilesWithWhichCoreDNSDoesNotStart(t *testing.T) {
	for _, plugins := range []string{
		"cache 0", "cache\ncache 30", "cache {\nsuccess 10 0\n}", "cache {\ndenial\n}", "kubernetes cluster.local\nkubernetes cluster.local",
		"kubernetes cluster.local {\nttl 3601\n}", "forward . 192.0.2.1 {\npolicy bogus\n}", "forward ." + strings.Repeat(" 192.0.2.1", 16), "log\n}\n.:53 {\nlog",
	} {
		if _, err := parseCorefile(". {\n" + plugins + "\n}"); err == nil {
			t.Errorf("accepted:\n%s", plugins)
		}
	}
}

// A Corefile with words missing is refused, or has balanced braces and a server to forward to.
func TestDamagedCorefiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := kubeadmCorefile + nodeLocalCorefile
		for _, word := range rapid.SliceOfN(rapid.SampledFrom(strings.Fields(text)), 1, 3).Draw(t, "words") {
			text = strings.Replace(text, " "+word, " ", 1)
		}
		f, err := parseCorefile(text)
		if err != nil {
			return
		}
		if strings.Count(text, "{") != strings.Count(text, "}") || len(f.blocks[0].forwards[0].servers) == 0 {
			t.Fatalf("accepted:\n%s", text)
		}
	})
}
