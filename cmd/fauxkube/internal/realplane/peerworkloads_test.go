//go:build long && linux

package realplane

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// peerWorkload does with the real programs what cmd/internal/speed/scenarios/peer/NAME.yaml does in Fauxkube. Only run is measured.
type peerWorkload struct {
	name   string
	run    func(*peerPlane)
	verify func(*peerPlane) error
}

// These are the figures and images of the scenarios.
const (
	startedDeployments = 10
	startedReplicas    = 300
	servedReplicas     = 1000
	firstImage         = "shop/web:v1"
	secondImage        = "shop/web:v2"
	lossDuration       = 10 * time.Minute
)

// rollOutPatience allows for a machine that is several times slower than the one of the manual.
const rollOutPatience = 10 * time.Minute

var peerWorkloads = []peerWorkload{
	{"pods", (*peerPlane).startPods, func(p *peerPlane) error { return p.verifyPods(startedDeployments*startedReplicas, firstImage) }},
	{"roll-out", (*peerPlane).rollOut, func(p *peerPlane) error { return p.verifyService(secondImage) }},
	{"lost-node", (*peerPlane).loseNode, func(p *peerPlane) error { return p.verifyService(firstImage) }},
}

func webDeployment(name string, replicas int) *workload {
	spec := corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: firstImage}}}
	return &workload{kind: deployment, namespace: metav1.NamespaceDefault, name: name, replicas: replicas, spec: spec}
}

func (p *peerPlane) startPods() {
	for i := range startedDeployments {
		p.create(p.t, webDeployment(fmt.Sprint("web-", i), startedReplicas))
	}
	p.awaitRollOuts()
}

func (p *peerPlane) startService() {
	web := webDeployment("web", servedReplicas)
	_, err := p.client.CoreV1().Services(web.namespace).Create(p.t.Context(), &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: web.name, Labels: web.labels()},
		Spec:       corev1.ServiceSpec{Selector: web.labels(), Ports: []corev1.ServicePort{{Name: "80", Port: 80}}},
	}, metav1.CreateOptions{})
	check(p.t, err)
	p.create(p.t, web)
	p.awaitRollOuts()
}

func (p *peerPlane) rollOut() {
	p.startService()
	patch := fmt.Appendf(nil, `{"spec": {"template": {"spec": {"containers": [{"name": "web", "image": %q}]}}}}`, secondImage)
	deployments := p.client.AppsV1().Deployments(metav1.NamespaceDefault)
	_, err := deployments.Patch(p.t.Context(), "web", types.StrategicMergePatchType, patch, metav1.PatchOptions{})
	check(p.t, err)
	p.awaitRollOuts()
}

func (p *peerPlane) loseNode() {
	p.startService()
	p.lost.Store(true)
	time.Sleep(lossDuration)
}

// awaitRollOuts waits for the condition of kubectl rollout status. It reads no pods, because that would add to the API server's time.
func (p *peerPlane) awaitRollOuts() {
	check(p.t, p.pollFor(rollOutPatience, "all Deployments are rolled out", func() error {
		list, err := p.client.AppsV1().Deployments(metav1.NamespaceDefault).List(p.t.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, d := range list.Items {
			s, wanted := d.Status, *d.Spec.Replicas
			updated := s.ObservedGeneration == d.Generation && s.UpdatedReplicas == wanted
			if !updated || s.Replicas != wanted || s.AvailableReplicas != wanted {
				return fmt.Errorf("%s has %d pods: %d updated, %d available", d.Name, s.Replicas, s.UpdatedReplicas, s.AvailableReplicas)
			}
		}
		return nil
	}))
}
