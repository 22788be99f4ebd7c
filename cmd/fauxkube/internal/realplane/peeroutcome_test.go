//go:build long && linux

package realplane

import (
	"errors"
	"fmt"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// verifyPods fails unless the wanted number of pods is ready with the image. The only other pods are the evicted ones of a lost node, which
// stay because no kubelet confirms their deletion.
func (p *peerPlane) verifyPods(wanted int, image string) error {
	pods, err := p.client.CoreV1().Pods(metav1.NamespaceDefault).List(p.t.Context(), metav1.ListOptions{})
	if err != nil {
		return err
	}
	ready, evicted := 0, 0
	for i := range pods.Items {
		pod := &pods.Items[i]
		lost, deleted := p.isLost(pod.Spec.NodeName), pod.DeletionTimestamp != nil
		switch {
		case lost && deleted:
			evicted++
		case !lost && !deleted && isReady(pod) && pod.Spec.Containers[0].Image == image:
			ready++
		default:
			return fmt.Errorf("pod %s on %q is neither ready with %s nor evicted from a lost node", pod.Name, pod.Spec.NodeName, image)
		}
	}
	if p.lost.Load() && evicted == 0 {
		return errors.New("no pod was evicted from the lost node")
	}
	if ready != wanted {
		return fmt.Errorf("%d pods are ready, want %d", ready, wanted)
	}
	return nil
}

// verifyService also fails unless the Service has a ready endpoint for each replica.
func (p *peerPlane) verifyService(image string) error {
	own := metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=web"}
	list, err := p.client.DiscoveryV1().EndpointSlices(metav1.NamespaceDefault).List(p.t.Context(), own)
	if err != nil {
		return err
	}
	ready := 0
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if api.Deref(endpoint.Conditions.Ready, false) {
				ready++
			}
		}
	}
	if ready != servedReplicas {
		return fmt.Errorf("the Service has %d ready endpoints, want %d", ready, servedReplicas)
	}
	return p.verifyPods(servedReplicas, image)
}
