package dns

import (
	"errors"
	"slices"
	"strconv"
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
	Timeout  time.Duration // of each question to each server
	Attempts int
	// NoAAAA is the option no-aaaa, with which only IPv4 addresses are asked for.
	NoAAAA bool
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

// set applies an option. glibc ignores options and values that it does not understand.
func (c *ResolvConf) set(option corev1.PodDNSConfigOption) {
	c.NoAAAA = c.NoAAAA || option.Name == "no-aaaa"
	if option.Value == nil {
		return
	}
	n, err := strconv.Atoi(*option.Value)
	if err != nil || n < 0 {
		return
	}
	switch option.Name {
	case "ndots":
		c.Dots = min(n, maxDots)
	case "timeout":
		c.Timeout = time.Duration(max(min(n, maxTimeout), 1)) * time.Second
	case "attempts":
		c.Attempts = max(min(n, maxAttempts), 1)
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
