// Package launch has the arguments and files with which a real program of the control plane starts. They are those of kubeadm's static
// pods (cmd/kubeadm/app/phases/controlplane), without the ones for serving and signing.
package launch

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/hosting/keypair"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Paths in the program's container.
const (
	Kubeconfig      = "/etc/kubernetes/kubeconfig"
	SchedulerConfig = "/etc/kubernetes/scheduler.json"
)

// Authorization is the header of requests with the credentials of the kubeconfig. It stands for kubeadm's client certificate.
const Authorization = "Bearer " + token

const token = "fauxkube-control-plane"

// Command is what all starts of a program have in common.
type Command struct {
	// Args begins with the program's name.
	Args  []string
	Files []turns.File
}

// New returns a command that connects to the API and opens no port. Its own arguments come last, so that they count.
func New(program string, arguments ...[]string) Command {
	own := []string{"--kubeconfig=" + Kubeconfig, "--secure-port=0"}
	return Command{
		Args:  slices.Concat([]string{program}, slices.Concat(arguments...), own),
		Files: []turns.File{{Path: Kubeconfig, Data: kubeconfig()}},
	}
}

// On returns the start of the command on a host.
func (c *Command) On(host, address string) *turns.Start {
	return &turns.Start{
		Controller: c.Args[0], Namespace: "kube-system", Args: c.Args, Files: c.Files,
		Env: []string{
			"HOSTNAME=" + host, "PWD=/", turns.AddressVariable + "=" + address, turns.MountsVariable + "=" + turns.MountWritable + " /",
		},
	}
}

func kubeconfig() []byte {
	const text = `apiVersion: v1
kind: Config
current-context: default
clusters: [{name: default, cluster: {server: "https://kubernetes.default.svc", certificate-authority-data: %s}}]
users: [{name: default, user: {token: %s}}]
contexts: [{name: default, context: {cluster: default, user: default}}]
`
	return fmt.Appendf(nil, text, base64.StdEncoding.EncodeToString(keypair.Authority()), token)
}

// Changed returns an argument for each setting that is not at its default, except for the named ones.
func Changed(c, defaults settings.Component, except ...string) (arguments []string) {
	flags := settings.Flags(c)
	for _, d := range settings.Differences(c, defaults) {
		if list, ok := flags.Lookup(d.Name).Value.(pflag.SliceValue); ok {
			d.Value = strings.Join(list.GetSlice(), ",")
		}
		if !slices.Contains(except, d.Name) {
			arguments = append(arguments, "--"+d.Name+"="+d.Value)
		}
	}
	return arguments
}

// Gates returns an argument for each feature gate.
func Gates(gates map[string]bool) (arguments []string) {
	for _, name := range slices.Sorted(maps.Keys(gates)) {
		arguments = append(arguments, "--feature-gates="+name+"="+strconv.FormatBool(gates[name]))
	}
	return arguments
}

// Emulation returns the argument with which a program of a version, such as v1.37.2, behaves like an earlier minor version. It returns
// nothing unless the program is known to be newer.
func Emulation(version string, minor int) []string {
	var own int
	if _, err := fmt.Sscanf(version, "v1.%d.", &own); err != nil || own <= minor {
		return nil
	}
	return []string{fmt.Sprintf("--emulated-version=1.%d", minor)}
}

// UnservedKinds returns the kinds that programs from v1.37 on watch, and that the simulated API lacks. A program waits until it has listed
// them, and from v1.38 on not all of their features can be switched off.
func UnservedKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		{Group: "certificates.k8s.io", Version: "v1", Kind: "PodCertificateRequest"},
		{Group: "resource.k8s.io", Version: "v1", Kind: "DeviceTaintRule"},
		{Group: "storagemigration.k8s.io", Version: "v1", Kind: "StorageVersionMigration"},
	}
}
