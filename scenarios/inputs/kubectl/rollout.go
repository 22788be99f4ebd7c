package kubectl

import (
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const restartedAnnotation = "kubectl.kubernetes.io/restartedAt"

// hasRevisions reports whether objects of a kind are rolled out, revision by revision.
func hasRevisions(r *api.Resource) bool {
	return r == api.Deployments || r == api.StatefulSets || r == api.DaemonSets
}

func runRestart(e *execution) error {
	return e.each(func(t target, _ []string) error {
		err := e.change(t, func(o api.Object) error {
			if !hasRevisions(t.resource) {
				return errors.New("restarting is not supported")
			}
			template := api.PodTemplate(o)
			if d, ok := o.(*appsv1.Deployment); ok && d.Spec.Paused {
				return errors.New("can't restart paused deployment (run rollout resume first)")
			}
			now := e.task.Process().Wall().Time().Format(time.RFC3339)
			template.Annotations = api.With(template.Annotations, restartedAnnotation, now)
			return nil
		})
		if err == nil {
			e.printf("%s restarted", t.title())
		}
		return err
	})
}

func runPause(e *execution, pause bool) error {
	word := map[bool]string{true: "paused", false: "resumed"}[pause]
	return e.each(func(t target, _ []string) error {
		err := e.change(t, func(o api.Object) error {
			d, ok := o.(*appsv1.Deployment)
			if !ok {
				return fmt.Errorf("%s: pausing is not supported", t.title())
			}
			if d.Spec.Paused == pause {
				return fmt.Errorf("%s %q %s", t.resource.GroupResource(), t.name, map[bool]string{true: "is already paused", false: "is not paused"}[pause])
			}
			d.Spec.Paused = pause
			return nil
		})
		if err == nil {
			e.printf("%s %s", t.title(), word)
		}
		return err
	})
}
