package controllers

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestServices(t *testing.T) {
	judge(t, []string{"endpoints-controller", "endpointslice-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{{api.Services, drawService(t)}, drawDeployment(t)},
			steps: drawSteps(t, scale(api.Deployments), newImage(api.Deployments), changeService, changeService, deletePod, releasePod,
				remove(api.Services)),
		}
	})
}

func TestDisruptionBudgets(t *testing.T) {
	judge(t, []string{"disruption-controller"}, func(t *rapid.T) *scenario {
		workload := drawDeployment(t)
		if rapid.Bool().Draw(t, "StatefulSet") {
			workload = drawStatefulSet(t)
		}
		budget := fmt.Sprintf(`{"spec":{%s,%s,"unhealthyPodEvictionPolicy":%q}}`, drawBudget(t), selector, pick(t, "unhealthyPodEvictionPolicy", "AlwaysAllow", "IfHealthyBudget"))
		return &scenario{
			objects: []object{{api.PodDisruptionBudgets, budget}, workload},
			steps: drawSteps(t, scale(workload.resource), newImage(workload.resource), evict, evict, deletePod, releasePod, func(t *rapid.T) step {
				return patch(api.PodDisruptionBudgets, `{"spec":{"minAvailable":null,"maxUnavailable":null,%s}}`, drawBudget(t))
			}),
		}
	})
}

func TestResourceQuotas(t *testing.T) {
	judge(t, []string{"resourcequota-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{{api.ResourceQuotas, fmt.Sprintf(`{"spec":{%s}}`, drawQuota(t))}, drawDeployment(t), {api.Services, drawService(t)}},
			steps: drawSteps(t, scale(api.Deployments), newImage(api.Deployments), changeService, deletePod, func(t *rapid.T) step {
				return patch(api.ResourceQuotas, `{"spec":{"hard":{"pods":"%d","count/deployments.apps":"5"}}}`, drawSize(t))
			}, remove(api.Services)),
			seeds: 4 * seeds, // The status of a ReplicaSet whose pods are refused differs much between seeds.
		}
	})
}

func drawService(t *rapid.T) string {
	more := pick(t, "more", ``, ``, `"clusterIP":"None",`, `"publishNotReadyAddresses":true,`, `"type":"NodePort",`, `"trafficDistribution":"PreferClose",`)
	return fmt.Sprintf(`{"metadata":{"labels":{"tier":"web"}},"spec":{%s"ports":[%s],"selector":{"app":"app"}}}`, more,
		pick(t, "ports", `{"port":80}`, `{"name":"a","port":80},{"name":"b","port":81,"targetPort":8081}`, `{"port":80,"targetPort":"http"}`))
}

func changeService(t *rapid.T) step {
	return patch(api.Services, "%s", pick(t, "change of the Service", `{"spec":{"selector":{"app":"other"}}}`, `{"spec":{"selector":{"app":"app"}}}`, `{"spec":{"ports":[{"port":80,"targetPort":90}]}}`,
		`{"metadata":{"labels":{"tier":"db"}}}`, `{"spec":{"publishNotReadyAddresses":true}}`, `{"spec":{"selector":null}}`))
}

func drawBudget(t *rapid.T) string {
	return pick(t, "budget", `"minAvailable":1`, `"minAvailable":2`, `"minAvailable":"50%"`, `"maxUnavailable":1`, `"maxUnavailable":0`, `"maxUnavailable":"30%"`)
}

func drawQuota(t *rapid.T) string {
	return pick(t, "quota", `"hard":{"pods":"4"}`, `"hard":{"pods":"2","services":"0"}`, `"hard":{"requests.cpu":"1","count/replicasets.apps":"2"}`,
		`"hard":{"pods":"3"},"scopes":["BestEffort"]`, `"hard":{"pods":"3"},"scopes":["NotBestEffort"]`, `"hard":{"services":"5","services.nodeports":"1","configmaps":"3","secrets":"1"}`)
}

// evict asks for the eviction of a pod. The budget may refuse it.
func evict(t *rapid.T) step {
	return onPod(t, "evict", func(op *operator, pod *corev1.Pod) error {
		_, err := op.kubectl.Do(op.Task, &api.Request{
			Verb: api.VerbCreate, Resource: api.Pods, Subresource: "eviction", Namespace: pod.Namespace, Name: pod.Name,
			Object: &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}},
		})
		if apierrors.IsTooManyRequests(err) {
			return nil
		}
		return err
	})
}
