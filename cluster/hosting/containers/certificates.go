package containers

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/hosting/keypair"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// CertificateData returns the values that cert-manager would write into a Secret for some hosts. They follow from the arguments, so they
// protect nothing. It returns nil for a cluster without built programs, since nothing else reads certificates.
func (run *Runner) CertificateData(secret string, hosts []string) map[string][]byte {
	if !run.HasControllers() {
		return nil
	}
	return keypair.Files(secret, hosts)
}

// PublishAuthentication creates the ConfigMap that servers of k8s.io/apiserver, such as kube-scheduler's, read at their start. The values
// are kubeadm's arguments for kube-apiserver. kubectl is the client of operator, or nil if the cluster has no API.
func (run *Runner) PublishAuthentication(operator *host.Process, kubectl *client.Client) {
	if !run.HasControllers() || kubectl == nil {
		return
	}
	authority := string(keypair.Authority())
	operator.Go("authentication", func(t *sim.Task) {
		for {
			_, err := client.Create(t, kubectl, api.ConfigMaps, &corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "extension-apiserver-authentication"},
				Data: map[string]string{
					"client-ca-file": authority, "requestheader-client-ca-file": authority, "requestheader-allowed-names": `["front-proxy-client"]`,
					"requestheader-username-headers": `["X-Remote-User"]`, "requestheader-group-headers": `["X-Remote-Group"]`,
					"requestheader-extra-headers-prefix": `["X-Remote-Extra-"]`,
				},
			})
			if err == nil || apierrors.IsAlreadyExists(err) {
				return
			}
			t.Sleep(time.Second)
		}
	})
}
