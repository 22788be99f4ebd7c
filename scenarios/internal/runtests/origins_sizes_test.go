package runtests

import (
	"strings"
	"testing"
)

func TestOriginsOfSizes(t *testing.T) {
	scaled := object("keda.sh/v1alpha1", "ScaledObject", "web", "spec: {scaleTargetRef: {name: web}, cooldownPeriod: 1800, "+
		"triggers: [{type: rabbitmq, name: jobs, metadata: {queueName: jobs, mode: QueueLength, value: '10'}}]}")
	queue := steps("{name: full, load: {metrics: {jobs: 5}}}", apply("y", scaled))
	const noPods = "list('Pod', 'default', 'app=web').size() == 0"
	const pinned = ", nodeSelector: {kubernetes.io/os: linux}, volumes: [{name: v, emptyDir: {}}]"
	checkAll(t, map[string]*failure{
		"KEDA's cooldown": {
			shop: shop{
				steps: append(queue[:2:2], "{name: empty, after: y+1m, load: {metrics: {jobs: 0}}}"),
				rest:  eventually(noPods, "empty", "9m"),
			},
			want: "limit limit y", says: `cooldownPeriod.*cooldown period`,
		},
		"KEDA's trigger stays active": {
			shop: shop{steps: queue, rest: eventually(noPods, "y", "9m")},
			want: "limit limit y", says: `a trigger of KEDA is active`,
		},
		"KEDA is paused": {
			shop: shop{
				steps: append(queue[:2:2], with(kubectl("x", "annotate scaledobject web autoscaling.keda.sh/paused-replicas=1"),
					"after: y+1m")),
				rest: eventually(web+".spec.replicas == 2", "x", "2m"),
			},
			want: "step step x", says: `paused-replicas`,
		},
		"a pool at its maximum": {
			shop: shop{
				pool: ", autoscaling: {min: 3, max: 4}", cluster: ", autoscaler: cluster-autoscaler",
				steps: steps(kubectl("x", "scale deploy/web --replicas=40"), strings.Replace(rolledOut, "2m", "5m", 1)),
			},
			want: "scheduling limit x", says: `replicas .* 40.* => raise autoscaling.max of the pool n`,
		},
		"a pod that no node of a full pool could hold": {
			shop: shop{
				pool: ", autoscaling: {min: 3, max: 3}", cluster: ", autoscaler: cluster-autoscaler",
				steps: steps(kubectl("x", "set resources deploy/web --requests=cpu=64"), rolledOut),
			},
			want: "scheduling step x", says: `^step x set resources.requests.cpu .* => $`,
		},
		"pods keep their nodes": {
			shop: shop{
				pool: ", autoscaling: {min: 1, max: 3}", cluster: ", autoscaler: cluster-autoscaler", pod: pinned + spread,
				rest: eventually("size(list('Node', '')) < 3", "ready", "25m"),
			},
			want: "limit field up", says: `volumes.*is kept by the autoscaler`,
		},
	})
}
