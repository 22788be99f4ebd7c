package dns

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// ClusterDomain is the domain of the cluster's names, kubeadm's networking.dnsDomain.
	ClusterDomain = "cluster.local"
	// ClusterIP is the address of the Service kube-dns: the tenth of kubeadm's range of Services (GetDNSIP).
	ClusterIP = "10.96.0.10"
	// HostServer is the name server in the resolv.conf of nodes. Cloud providers run it beside their metadata service.
	HostServer = "169.254.169.254"
	// Port is where name servers listen.
	Port = 53
)

// ResolvConf is the content of a pod's resolv.conf, as far as the resolver uses it.
type ResolvConf struct {
	Servers []string
	Search  []string
	// Dots is the least number of dots with which a name is tried as it is before the search list.
	Dots     int
	Timeout  time.Duration // of each question to the first server
	Attempts int
	// NoAAAA is the option no-aaaa, with which only IPv4 addresses are asked for.
	NoAAAA bool

	// With rotate, each name is first sent to the server after the previous name's. turn is where that starts.
	rotate, noTLDQuery bool
	turn               int
}

// AtTurn returns the configuration for one lookup. With the option rotate, its first question goes to the server at an index, modulo the
// number of servers. Callers draw the index, since glibc starts at random and counts all lookups of a process.
func (c ResolvConf) AtTurn(index func(servers int64) int64) ResolvConf {
	if c.rotate && len(c.Servers) > 1 {
		c.turn = int(index(int64(len(c.Servers)))) % len(c.Servers)
	}
	return c
}

// Limits of the kubelet (validation.MaxDNSNameservers, MaxDNSSearchPaths), and glibc's defaults and limits (resolv.h: RES_TIMEOUT,
// RES_DFLRETRY, RES_MAXNDOTS, RES_MAXRETRANS, RES_MAXRETRY).
const (
	maxServers, maxSearch             = 3, 32
	defaultTimeout, defaultAttempts   = 5 * time.Second, 2
	maxDots, maxTimeout, maxAttempts  = 15, 30, 5
	clusterFirstDots, dotsByOtherwise = 5, 1
)

// Host is the resolv.conf of nodes and of machines outside of the cluster.
func Host() ResolvConf {
	return ResolvConf{Servers: []string{HostServer}, Dots: dotsByOtherwise, Timeout: defaultTimeout, Attempts: defaultAttempts}
}

// ForPod returns the resolv.conf that the kubelet writes for a pod (pkg/kubelet/network/dns, GetPodDNS).
func ForPod(pod *corev1.Pod) ResolvConf {
	c := Host()
	switch policy := pod.Spec.DNSPolicy; {
	case policy == corev1.DNSNone:
		c.Servers = nil
	case policy == corev1.DNSClusterFirstWithHostNet, policy != corev1.DNSDefault && !pod.Spec.HostNetwork:
		c.Servers, c.Dots = []string{ClusterIP}, clusterFirstDots
		c.Search = []string{pod.Namespace + ".svc." + ClusterDomain, "svc." + ClusterDomain, ClusterDomain}
	}
	if more := pod.Spec.DNSConfig; more != nil {
		c.Servers = appendNew(c.Servers, more.Nameservers)
		c.Search = appendNew(c.Search, more.Searches)
		for _, option := range more.Options {
			c.set(option)
		}
	}
	c.Servers, c.Search = c.Servers[:min(len(c.Servers), maxServers)], c.Search[:min(len(c.Search), maxSearch)]
	return c
}

// CheckOptions returns an error if a pod's resolver has an option that matters and is not simulated.
func CheckOptions(pod *corev1.Pod) error {
	if c := pod.Spec.DNSConfig; c != nil && slices.ContainsFunc(c.Options, func(o corev1.PodDNSConfigOption) bool { return o.Name == "use-vc" }) {
		return errors.New("DNS over TCP (the option use-vc) is not simulated")
	}
	return nil
}

// optionText returns an option as the kubelet writes it.
func optionText(option corev1.PodDNSConfigOption) string {
	if option.Value == nil || *option.Value == "" {
		return option.Name
	}
	return option.Name + ":" + *option.Value
}

// set applies an option (res_setoptions). glibc ignores options that it does not know, and reads only the leading digits of a value.
func (c *ResolvConf) set(option corev1.PodDNSConfigOption) {
	name, value, hasValue := strings.Cut(optionText(option), ":")
	n, _ := strconv.Atoi(strings.TrimSuffix(value, strings.TrimLeft(value, "0123456789"))) // 0 without digits
	switch {
	case name == "no-aaaa":
		c.NoAAAA = true
	case name == "rotate":
		c.rotate = true
	case name == "no-tld-query", name == "no_tld_query":
		c.noTLDQuery = true
	case !hasValue:
	case name == "ndots":
		c.Dots = min(n, maxDots)
	case name == "timeout":
		c.Timeout = time.Duration(max(min(n, maxTimeout), 1)) * time.Second
	case name == "attempts":
		c.Attempts = min(n, maxAttempts)
	}
}

func appendNew(all, more []string) []string {
	all = slices.Clone(all)
	for _, s := range more {
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}
