package kubectl

import (
	"errors"
	"fmt"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// job is what kubectl create job makes: of an image, or of a CronJob's template.
func (e *execution) job() (*batchv1.Job, error) {
	meta := metav1.ObjectMeta{Name: e.args[1], Namespace: e.options.namespace}
	image, command := e.options.images, e.args[2:]
	switch {
	case (len(image) == 0) == (e.options.from == ""):
		return nil, errors.New("either --image or --from must be specified")
	case e.options.from != "" && len(command) > 0:
		return nil, errors.New("cannot specify --from and command")
	case e.options.from != "":
		return e.jobFrom(meta)
	}
	return &batchv1.Job{ObjectMeta: meta, Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever,
		Containers:    []corev1.Container{{Name: meta.Name, Image: image[0], Command: command}},
	}}}}, nil
}

// jobFrom starts a CronJob by hand. The Job belongs to it, but its controller has nothing to say about when it runs.
func (e *execution) jobFrom(meta metav1.ObjectMeta) (*batchv1.Job, error) {
	kind, name, given := strings.Cut(e.options.from, "/")
	if !given || e.resources.ForName(kind) != api.CronJobs {
		return nil, fmt.Errorf("--from=%s: want cronjob/NAME", e.options.from)
	}
	cronJob, err := client.Get[*batchv1.CronJob](e.task, e.client, api.CronJobs, meta.Namespace, name)
	if err != nil {
		return nil, err
	}
	template := &cronJob.Spec.JobTemplate
	meta.Labels = template.Labels
	meta.Annotations = map[string]string{"cronjob.kubernetes.io/instantiate": "manual"}
	for k, v := range template.Annotations { //sim:unordered builds another map
		meta.Annotations[k] = v
	}
	owner := api.ControllerRef(cronJob)
	owner.BlockOwnerDeletion = nil
	meta.OwnerReferences = []metav1.OwnerReference{owner}
	return &batchv1.Job{ObjectMeta: meta, Spec: template.Spec}, nil
}

// CreatesJob reports whether the command is create job.
func (c *Command) CreatesJob() bool {
	return c.verb.name == "create" && len(c.args) > 0 && c.resources.ForName(c.args[0]) == api.Jobs
}
