package kubeburner

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// preloadInterval is how often kube-burner looks at the pods that pull (pkg/burner/pre_load.go).
const preloadInterval = 5 * time.Second

// preloadImages lets a DaemonSet pull the job's images to the nodes, and deletes it.
func (j *job) preloadImages(t *sim.Task) {
	var images []string
	for _, o := range j.objects {
		images = append(images, o.images...)
	}
	slices.Sort(images)
	if images = slices.Compact(images); len(images) == 0 {
		return
	}
	d, own := j.d, labels.Set{labelJob: "preload"}
	namespace := fmt.Sprintf("preload-kube-burner-%05d", d.draws.Int63n(purposePreload, 100_000))
	d.createNamespace(t, d.client, metav1.ObjectMeta{Name: namespace, Labels: own})
	set, err := client.Create(t, d.client, api.DaemonSets, preloader(namespace, images, j.PreloadNodeLabels))
	if err != nil {
		d.abort(fmt.Errorf("the images of job %s cannot be preloaded: %w", j.title, err))
		return
	}
	nodes := 0
	pulled := d.poll(t, preloadInterval, j.PreloadPeriod, func() bool {
		if nodes == 0 {
			if now, err := client.Get[*appsv1.DaemonSet](t, d.client, api.DaemonSets, namespace, set.Name); err == nil {
				nodes = int(now.Status.DesiredNumberScheduled)
			}
		}
		pods, _ := client.ListAll[*corev1.Pod](t, d.client, api.Pods, namespace, nil) // After an error, it asks again.
		return nodes > 0 && len(slices.DeleteFunc(pods, isPulling)) >= nodes
	})
	switch {
	case pulled || d.halted(t):
	case nodes == 0:
		d.abort(fmt.Errorf("the images of job %s were preloaded on no node within its preLoadPeriod of %v; see also preLoadNodeLabels", j.title, j.PreloadPeriod))
	default:
		d.remark(codeTolerated, j.title+" preload", "job %s: not all nodes had its images after the preLoadPeriod of %v", j.title, j.PreloadPeriod)
	}
	d.deleteNamespaces(t, d.client, own.AsSelector())
}

func preloader(namespace string, images []string, nodes map[string]string) *appsv1.DaemonSet {
	own := map[string]string{"app": "preload"}
	containers := []corev1.Container{{Name: "pause", Image: "registry.k8s.io/pause:3.1"}}
	for i, image := range images {
		containers = append(containers, corev1.Container{Name: fmt.Sprint("pull-", i), Image: image, ImagePullPolicy: corev1.PullAlways})
	}
	return &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "preload"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: own},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: own},
				Spec:       corev1.PodSpec{Containers: containers, NodeSelector: nodes, TerminationGracePeriodSeconds: new(int64(0))},
			},
		},
	}
}

func isPulling(p *corev1.Pod) bool {
	return len(p.Status.ContainerStatuses) == 0 || slices.ContainsFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		w := s.State.Waiting
		return w != nil && s.RestartCount == 0 && slices.Contains([]string{"", "ContainerCreating", "ErrImagePull", "ImagePullBackOff"}, w.Reason)
	})
}
