package dns

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func pod(policy corev1.DNSPolicy, config *corev1.PodDNSConfig) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop"}, Spec: corev1.PodSpec{DNSPolicy: policy, DNSConfig: config}}
}

func TestResolvConfOfPods(t *testing.T) {
	two, many := "2", "99"
	hostNetwork := pod(corev1.DNSClusterFirst, nil)
	hostNetwork.Spec.HostNetwork = true
	for _, c := range []struct {
		name string
		pod  *corev1.Pod
		want string
	}{
		{"cluster first", pod(corev1.DNSClusterFirst, nil), "[10.96.0.10] [shop.svc.cluster.local svc.cluster.local cluster.local] ndots:5 5s x2"},
		{"host network", hostNetwork, "[169.254.169.254] [] ndots:1 5s x2"},
		{"default", pod(corev1.DNSDefault, nil), "[169.254.169.254] [] ndots:1 5s x2"},
		{"none", pod(corev1.DNSNone, &corev1.PodDNSConfig{Nameservers: []string{"10.96.0.10"}, Searches: []string{"a.b"}}), "[10.96.0.10] [a.b] ndots:1 5s x2"},
		{"options", pod(corev1.DNSClusterFirst, &corev1.PodDNSConfig{Searches: []string{"cluster.local"}, Options: []corev1.PodDNSConfigOption{
			{Name: "ndots", Value: &two}, {Name: "attempts", Value: &many}, {Name: "timeout", Value: &two}, {Name: "rotate"},
		}}), "[10.96.0.10] [shop.svc.cluster.local svc.cluster.local cluster.local] ndots:2 2s x5"},
	} {
		r := ForPod(c.pod)
		if got := fmt.Sprintf("%v %v ndots:%d %v x%d", r.Servers, r.Search, r.Dots, r.Timeout, r.Attempts); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// Each case has the answers of the server by name: an address, a code, or an error of the network. Other names don't exist.
func TestResolverFollowsGlibc(t *testing.T) {
	const web = "web.shop.svc.cluster.local"
	for _, c := range []struct {
		name    string
		answers map[string]string
		asked   string
		want    string
	}{
		{"web", map[string]string{web: "10.96.1.1"}, web, "10.96.1.1"},
		{"web.shop", map[string]string{web: "10.96.1.1"}, "web.shop.shop.svc.cluster.local " + web, "10.96.1.1"},
		{"web.shop.", nil, "web.shop", "name not found: web.shop."},
		{"10.1.2.3", nil, "", "10.1.2.3"},
		{"a.b.c.d.e.f", map[string]string{"a.b.c.d.e.f": "1.1.1.1"}, "a.b.c.d.e.f", "1.1.1.1"},
		{"x", nil, "x.shop.svc.cluster.local x.svc.cluster.local x.cluster.local x", "name not found: x"},
		{"x", map[string]string{"x.shop.svc.cluster.local": "empty"}, "x.shop.svc.cluster.local x.svc.cluster.local x.cluster.local x", "name not found: x"},
		{"web", map[string]string{web: "lost"}, web + " " + web + " web", "no answer from the cluster's DNS: web: lost"},
		{"a.b.c.d.e.f", map[string]string{"a.b.c.d.e.f": "lost", "a.b.c.d.e.f.shop.svc.cluster.local": "1.1.1.1"}, "a.b.c.d.e.f a.b.c.d.e.f a.b.c.d.e.f.shop.svc.cluster.local", "1.1.1.1"},
		{"web", map[string]string{web: "SERVFAIL", "web.svc.cluster.local": "1.2.3.4"}, web + " " + web + " web.svc.cluster.local", "1.2.3.4"},
		{"web", map[string]string{web: "REFUSED", "web.svc.cluster.local": "1.2.3.4"}, web + " " + web + " web", "no answer from the cluster's DNS: web: it responded with REFUSED"},
		{"web", map[string]string{web: "rejected", "web": "1.2.3.4"}, web + " " + web, "no answer from the cluster's DNS: web: rejected"},
		{"a.b.c.d.e.f", map[string]string{"a.b.c.d.e.f": "rejected", "a.b.c.d.e.f.shop.svc.cluster.local": "1.1.1.1"}, "a.b.c.d.e.f a.b.c.d.e.f a.b.c.d.e.f.shop.svc.cluster.local", "1.1.1.1"},
		{"web", map[string]string{web: "SERVFAIL"}, web + " " + web + " web.svc.cluster.local web.cluster.local web", "no answer from the cluster's DNS: web: it responded with SERVFAIL"},
	} {
		var asked []string
		ask := func(_ string, q Question, _ time.Duration, done func(*Response, error)) {
			asked = append(asked, q.Name)
			switch answer := c.answers[q.Name]; answer {
			case "":
				done(&Response{Code: NameError}, nil)
			case "empty":
				done(&Response{}, nil)
			case "lost":
				done(nil, errors.New(answer))
			case "rejected":
				done(nil, rejected{})
			case "REFUSED":
				done(&Response{Code: Refused}, nil)
			case "SERVFAIL":
				done(&Response{Code: ServerFailure}, nil)
			default:
				done(&Response{Records: []Record{{Name: q.Name, Type: A, Value: answer}}}, nil)
			}
		}
		got, calls := "", 0
		ForPod(pod(corev1.DNSClusterFirst, nil)).Resolve(c.name, ask, func(addresses []string, err error) {
			if got = strings.Join(addresses, " "); err != nil {
				got = err.Error()
			}
			calls++
		})
		if got != c.want || calls != 1 || !slices.Equal(asked, strings.Fields(c.asked)) {
			t.Errorf("%s: got %q after asking %v (%d calls), want %q after %s", c.name, got, asked, calls, c.want, c.asked)
		}
	}
}

type rejected struct{}

func (rejected) Error() string  { return "rejected" }
func (rejected) Rejected() bool { return true }

// Each question is listed as SERVER/NAME/TIMEOUT. The server "up" knows no name, and the others never respond.
func TestResolverOptions(t *testing.T) {
	for _, c := range []struct{ servers, search, options, want string }{
		{"a b c", "", "attempts:1", "a/x/5s b/x/3s c/x/6s"},
		{"a b", "", "timeout:3", "a/x/3s b/x/3s a/x/3s b/x/3s"},
		{"a b c", "", "timeout:1 attempts:1", "a/x/1s b/x/1s c/x/1s"},
		{"a b c", "", "attempts:1 rotate", "b/x/3s c/x/6s a/x/5s"},
		{"a up", "p q", "", "a/x.p/5s up/x.p/5s a/x.q/5s up/x.q/5s a/x/5s up/x/5s"},
		{"a up", "p q", "rotate", "up/x.p/5s a/x.q/5s up/x.q/5s up/x/5s"},
		{"up", "p", "no-tld-query", "up/x.p/5s"},
		{"up", ". p", "", "up/x/5s up/x.p/5s"},
		{"up", "p", "ndots:none timeout:2s", "up/x/2s up/x.p/2s"},
		{"up", "p", "attempts:0", ""},
	} {
		config := &corev1.PodDNSConfig{Nameservers: strings.Fields(c.servers), Searches: strings.Fields(c.search)}
		for option := range strings.FieldsSeq(c.options) {
			config.Options = append(config.Options, corev1.PodDNSConfigOption{Name: option})
		}
		var asked []string
		ask := func(server string, q Question, timeout time.Duration, done func(*Response, error)) {
			if asked = append(asked, fmt.Sprintf("%s/%s/%v", server, q.Name, timeout)); server == "up" {
				done(&Response{Code: NameError}, nil)
			} else {
				done(nil, errors.New("lost"))
			}
		}
		var result error
		ForPod(pod(corev1.DNSNone, config)).AtTurn(func(int64) int64 { return 1 }).Resolve("x", ask, func(_ []string, err error) { result = err })
		if got := strings.Join(asked, " "); got != c.want || result == nil {
			t.Errorf("%+v: asked %s, with the result %v", c, got, result)
		}
	}
}
