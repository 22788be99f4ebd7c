package controllers

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestDeployment(t *testing.T) {
	judge(t, []string{"deployment-controller", "replicaset-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{drawDeployment(t)},
			steps: drawSteps(t, scale(api.Deployments), newImage(api.Deployments), newImage(api.Deployments), pause,
				remove(api.Deployments), deletePod),
		}
	})
}

func TestReplicaSet(t *testing.T) {
	judge(t, []string{"replicaset-controller"}, func(t *rapid.T) *scenario { return drawReplicas(t, api.ReplicaSets, selector) })
}

func TestReplicationController(t *testing.T) {
	judge(t, []string{"replicationcontroller-controller"}, func(t *rapid.T) *scenario {
		return drawReplicas(t, api.ReplicationControllers, `"selector":{"app":"app"}`)
	})
}

func TestStatefulSet(t *testing.T) {
	judge(t, []string{"statefulset-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{drawStatefulSet(t)},
			steps: drawSteps(t, scale(api.StatefulSets), newImage(api.StatefulSets), newImage(api.StatefulSets),
				remove(api.StatefulSets), deletePod),
		}
	})
}

func TestDaemonSet(t *testing.T) {
	judge(t, []string{"daemonset-controller"}, func(t *rapid.T) *scenario {
		return &scenario{
			objects: []object{drawDaemonSet(t)},
			steps: drawSteps(t, newImage(api.DaemonSets), newImage(api.DaemonSets), changeNode, changeNode,
				remove(api.DaemonSets), deletePod, releasePod),
		}
	})
}

const selector = `"selector":{"matchLabels":{"app":"app"}}`

func template(image string) string {
	return fmt.Sprintf(`"template":{"metadata":{"labels":{"app":"app"}},"spec":{"containers":[{"name":"main","image":%q}]}}`, image)
}

// drawTemplate draws a pod template whose image may be bad.
func drawTemplate(t *rapid.T) string {
	return template(pick(t, "image", "good:1", "good:1", "slow:1", "missing:1"))
}

func drawSize(t *rapid.T) int { return rapid.IntRange(0, 6).Draw(t, "replicas") }

func drawDeployment(t *rapid.T) object {
	strategy := pick(t, "strategy", `{"type":"Recreate"}`, `{"type":"RollingUpdate"}`,
		`{"type":"RollingUpdate","rollingUpdate":{"maxSurge":1,"maxUnavailable":0}}`,
		`{"type":"RollingUpdate","rollingUpdate":{"maxSurge":0,"maxUnavailable":1}}`,
		`{"type":"RollingUpdate","rollingUpdate":{"maxSurge":"50%","maxUnavailable":"50%"}}`)
	return object{api.Deployments, fmt.Sprintf(`{"spec":{"replicas":%d,"strategy":%s,"minReadySeconds":%d,"progressDeadlineSeconds":%d,"revisionHistoryLimit":%d,%s,%s}}`,
		drawSize(t), strategy, pick(t, "minReadySeconds", 0, 0, 5), pick(t, "progressDeadlineSeconds", 30, 90, 600),
		pick(t, "revisionHistoryLimit", 10, 1, 0), selector, drawTemplate(t))}
}

func drawReplicas(t *rapid.T, r *api.Resource, selector string) *scenario {
	manifest := fmt.Sprintf(`{"spec":{"replicas":%d,"minReadySeconds":%d,%s,%s}}`, drawSize(t), pick(t, "minReadySeconds", 0, 0, 5), selector, drawTemplate(t))
	return &scenario{
		objects: []object{{r, manifest}},
		steps:   drawSteps(t, scale(r), scale(r), remove(r), deletePod, releasePod),
	}
}

const claims = `"volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}],`

func retention(whenDeleted, whenScaled string) string {
	return fmt.Sprintf(`"persistentVolumeClaimRetentionPolicy":{"whenDeleted":%q,"whenScaled":%q},`, whenDeleted, whenScaled)
}

func drawStatefulSet(t *rapid.T) object {
	strategy := pick(t, "updateStrategy", `{}`, `{}`, `{"type":"OnDelete"}`, `{"rollingUpdate":{"partition":1}}`,
		`{"rollingUpdate":{"maxUnavailable":2}}`, `{"rollingUpdate":{"partition":1,"maxUnavailable":"50%"}}`)
	more := pick(t, "more", "", "", `"ordinals":{"start":3},`, `"revisionHistoryLimit":0,`,
		claims, claims+retention("Delete", "Retain"), claims+retention("Retain", "Delete"), claims+retention("Delete", "Delete"))
	return object{api.StatefulSets, fmt.Sprintf(`{"spec":{"serviceName":"app","replicas":%d,"podManagementPolicy":%q,"updateStrategy":%s,"minReadySeconds":%d,%s%s,%s}}`,
		drawSize(t), pick(t, "podManagementPolicy", "OrderedReady", "Parallel"), strategy, pick(t, "minReadySeconds", 0, 0, 5), more, selector, drawTemplate(t))}
}

func drawDaemonSet(t *rapid.T) object {
	strategy := pick(t, "updateStrategy", `{}`, `{"type":"OnDelete"}`, `{"rollingUpdate":{"maxUnavailable":2}}`,
		`{"rollingUpdate":{"maxUnavailable":0,"maxSurge":1}}`, `{"rollingUpdate":{"maxUnavailable":0,"maxSurge":"60%"}}`)
	more := pick(t, "more", ``, ``, `"nodeSelector":{"disk":"fast"},`, `"tolerations":[{"operator":"Exists"}],`)
	return object{api.DaemonSets, fmt.Sprintf(`{"spec":{"updateStrategy":%s,"minReadySeconds":%d,"revisionHistoryLimit":%d,%s,`+
		`"template":{"metadata":{"labels":{"app":"app"}},"spec":{%s"containers":[{"name":"main","image":%q}]}}}}`,
		strategy, pick(t, "minReadySeconds", 0, 0, 5), pick(t, "revisionHistoryLimit", 10, 0), selector, more, pick(t, "image", "good:1", "good:1", "slow:1", "missing:1"))}
}

func scale(r *api.Resource) func(*rapid.T) step {
	return func(t *rapid.T) step { return patch(r, `{"spec":{"replicas":%d}}`, drawSize(t)) }
}

func newImage(r *api.Resource) func(*rapid.T) step {
	return func(t *rapid.T) step {
		return patch(r, `{"spec":{"template":{"spec":{"containers":[{"name":"main","image":%q}]}}}}`, pick(t, "image", "good:1", "good:2", "good:2", "slow:1", "missing:1"))
	}
}

func pause(t *rapid.T) step {
	return patch(api.Deployments, `{"spec":{"paused":%v}}`, rapid.Bool().Draw(t, "paused"))
}

// releasePod takes a pod away from its owner by its labels.
func releasePod(t *rapid.T) step {
	return onPod(t, "relabel", func(op *operator, pod *corev1.Pod) error {
		return op.patch(api.Pods, pod.Namespace, pod.Name, `{"metadata":{"labels":{"app":"other"}}}`)
	})
}

// changeNode makes a node fit for some pods, or unfit.
func changeNode(t *rapid.T) step {
	node := drawNode(t)
	change := pick(t, "change of a node", `{"metadata":{"labels":{"disk":"fast"}}}`, `{"metadata":{"labels":{"disk":"slow"}}}`, `{"spec":{"unschedulable":true}}`,
		`{"spec":{"taints":[{"key":"only","value":"others","effect":"NoSchedule"}]}}`, `{"spec":{"taints":[{"key":"only","value":"others","effect":"NoExecute"}]}}`)
	return step{what: fmt.Sprintf("patch node %s: %s", node, change), do: func(op *operator) error { return op.patch(api.Nodes, "", node, change) }}
}
