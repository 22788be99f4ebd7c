package fault

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const podChaosExample = `
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: kill-a-third, namespace: shop}
spec: {action: pod-kill, mode: fixed-percent, value: "34", selector: {labelSelectors: {app: web}}}
`

// PodChaos deletes pods through the API, has them fail, or kills containers, as in Chaos Mesh.
// The actions are pod-kill, pod-failure and container-kill.
type PodChaos struct {
	Action         string          `json:"action"`
	Mode           string          `json:"mode" jsonschema:"enum=one,enum=all,enum=fixed,enum=fixed-percent,enum=random-max-percent"`
	Value          string          `json:"value,omitempty"`
	Selector       Selector        `json:"selector"`
	Duration       format.Duration `json:"duration,omitempty"`
	GracePeriod    int             `json:"gracePeriod,omitempty" jsonschema:"minimum=0,maximum=31536000"`
	ContainerNames []string        `json:"containerNames,omitempty"`

	choice choice
}

func parsePodChaos(d *document) (Spec, error) {
	p := &PodChaos{}
	if err := d.decode(p); err != nil {
		return nil, err
	}
	if len(p.ContainerNames) > 0 && p.Action != "container-kill" {
		d.ignored("spec.containerNames", "with action %s, which affects whole pods", p.Action)
	}
	if len(p.ContainerNames) == 0 && p.Action == "container-kill" {
		d.rejected("spec.containerNames", "container-kill without it; here the first container is killed")
	}
	if p.GracePeriod > 0 && p.Action != "pod-kill" {
		d.ignored("spec.gracePeriod", "with action %s", p.Action)
	}
	var err error
	if p.choice, err = d.parseChoice("spec.mode", p.Mode, p.Value); err != nil {
		return nil, err
	}
	return p, p.Selector.check(d, "spec.selector")
}

func (p *PodChaos) inject(i *injection) error {
	pods, err := i.pods(&p.Selector, p.choice)
	if err != nil {
		return err
	}
	switch p.Action {
	case "pod-failure":
		return i.replaceImages(pods)
	case "container-kill":
		return i.killContainers(pods, p.ContainerNames)
	}
	grace := int64(p.GracePeriod)
	for _, pod := range pods {
		options := &metav1.DeleteOptions{GracePeriodSeconds: &grace, Preconditions: &metav1.Preconditions{UID: &pod.UID}}
		err := client.Delete(i.task, i.kubectl(), api.Pods, pod.Namespace, pod.Name, options)
		if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
			continue // It is gone.
		}
		if err != nil {
			return fmt.Errorf("pod %s: %w", api.KeyOf(pod), err)
		}
		i.hit("pod "+api.KeyOf(pod)+" deleted", whileRunning(pod), nil)
	}
	return nil
}
