package kubelet

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// safeSysctls lists the sysctls that a pod may set if --allowed-unsafe-sysctls is not used (pkg/kubelet/sysctl).
var safeSysctls = []string{
	"kernel.shm_rmid_forced",
	"net.ipv4.ip_local_port_range",
	"net.ipv4.ip_local_reserved_ports",
	"net.ipv4.ip_unprivileged_port_start",
	"net.ipv4.ping_group_range",
	"net.ipv4.tcp_fin_timeout",
	"net.ipv4.tcp_keepalive_intvl",
	"net.ipv4.tcp_keepalive_probes",
	"net.ipv4.tcp_keepalive_time",
	"net.ipv4.tcp_rmem",
	"net.ipv4.tcp_syncookies",
	"net.ipv4.tcp_wmem",
}

// safeSysctlsFrom37 are safe from v1.37.
var safeSysctlsFrom37 = []string{"net.ipv4.tcp_notsent_lowat", "net.ipv4.tcp_slow_start_after_idle"}

// forbiddenSysctl rejects a pod that sets an unsafe sysctl which is not allowed, or one in a namespace that it shares with the host.
func forbiddenSysctl(pod *corev1.Pod, allowed []string, minor int) *rejection {
	if pod.Spec.SecurityContext == nil {
		return nil
	}
	for _, s := range pod.Spec.SecurityContext.Sysctls {
		name := s.Name
		if i := strings.IndexAny(name, "./"); i >= 0 && name[i] == '/' {
			name = strings.NewReplacer("/", ".", ".", "/").Replace(name) // net/ipv4/x is equivalent to net.ipv4.x.
		}
		why, safe := "", slices.Contains(safeSysctls, name) || minor >= 37 && slices.Contains(safeSysctlsFrom37, name)
		switch {
		case !safe && !slices.Contains(allowed, s.Name):
			why = "not allowlisted"
		case pod.Spec.HostNetwork && strings.HasPrefix(name, "net."):
			why = "not allowed with host net enabled"
		case pod.Spec.HostIPC && strings.HasPrefix(name, "kernel.shm"):
			why = "not allowed with host ipc enabled"
		}
		if why != "" {
			return &rejection{"SysctlForbidden", fmt.Sprintf("forbidden sysctl: %q %s", name, why)}
		}
	}
	return nil
}
