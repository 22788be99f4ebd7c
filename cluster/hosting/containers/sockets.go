package containers

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/hosting/podsockets"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// socketSurroundings implements podsockets.Cluster.
type socketSurroundings struct{ outgoing }

// useSockets connects a built program to the pods' network.
func (k *realController) useSockets() {
	h := k.cluster.PodHost(k.process.Machine().Name())
	ip, _ := netip.ParseAddr(cmp.Or(k.server.IP(), h.IP)) // The runtime has made it.
	k.sockets = k.runner.sockets.Join(podsockets.Config{
		Cluster: socketSurroundings{outgoing{realController: k}}, Host: h, IP: ip,
		Server: k.server, Process: k.process, Deliver: k.gate.Deliver,
	})
	k.gate.Attach(turns.ToNetwork, k.sockets.Handle)
}

// UsedSockets reports whether a built program has used the pods' network.
func (run *Runner) UsedSockets() bool { return run.sockets.Used }

func outsideError(name string) error {
	return fmt.Errorf("no connection to %s: a program in Fauxkube reaches only the simulated cluster", name)
}

func (s socketSurroundings) Admit(address netip.Addr, name string) error {
	if s.isClusterAddress(address.String()) {
		return nil
	}
	s.gate.NoteOutside(name)
	return outsideError(name)
}

// IsNameServer leaves out other addresses of the cluster, at which a built program may answer.
func (s socketSurroundings) IsNameServer(address netip.Addr) bool {
	text := address.String()
	return text == dns.ClusterIP || !address.IsLoopback() && slices.Contains(dns.ForPod(s.pod).Servers, text) && !s.isClusterAddress(text)
}

// Ask asks CoreDNS, or the store if the cluster runs none.
func (s socketSurroundings) Ask(server string, q dns.Question, done func(*dns.Response, error)) {
	conf := dns.ForPod(s.pod)
	answered := func(r *dns.Response, err error) {
		isSearched := slices.ContainsFunc(conf.Search, func(domain string) bool { return strings.HasSuffix(q.Name, "."+domain) })
		if err == nil && r.Code == dns.NameError && q.Type == dns.A && !isSearched && !s.isClusterName(q.Name) {
			s.gate.NoteOutside(q.Name)
		}
		s.noteOutcome("the name server", err)
		done(r, err)
	}
	var transport dns.Transport = s.sockets.Host
	if !s.cluster.HasDNS {
		transport = assumedNameServer(s)
	}
	dns.AskFrom(transport, s.sockets.IP.String())(server, q, conf.Timeout, func(r *dns.Response, err error) {
		s.server.Resume(func() { answered(r, err) })
	})
}

func (s socketSurroundings) Reached(purpose turns.Purpose, port int32, err error) {
	call := UnansweredCall{Image: s.imageWithoutAnswer(err), Port: port, Method: purpose.Method, Path: cmp.Or(purpose.Path, "/")}
	lacksProxy := s.cluster.LacksKubeProxies // Its nodes get a kube-proxy with the first answer.
	if call.Method != "" && (lacksProxy || call.Image != "" && s.runner.ControllerOf(call.Image) == "") {
		s.noteUnanswered(call)
		return
	}
	s.noteOutcome(purpose.Address, err)
}

func (s socketSurroundings) IsDescribed(key string) bool {
	stored, _ := s.cluster.Store.Get(api.Pods, key)
	pod, exists := stored.(*corev1.Pod)
	return exists && !s.runner.RunsController(pod)
}

func (s socketSurroundings) Undescribed(address string) {
	s.noteUnanswered(UnansweredCall{Address: address})
}
