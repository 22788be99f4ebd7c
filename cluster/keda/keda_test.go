package keda

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func object(t *testing.T, text string) *api.Custom {
	t.Helper()
	o := &api.Custom{}
	if err := yaml.Unmarshal([]byte(text), o); err != nil {
		t.Fatal(err)
	}
	return o
}

func withSpec(t *testing.T, spec string) *api.Custom {
	t.Helper()
	return object(t, "{metadata: {name: w, namespace: shop}, spec: {scaleTargetRef: {name: w}, "+spec+"}}")
}

const queue = "triggers: [{type: redis, metadata: {listName: jobs}}]"

func TestAutoscaler(t *testing.T) {
	s, triggers, err := parse(object(t, `
metadata:
  name: w
  namespace: shop
  labels: {team: a, secret: b}
  annotations: {scaledobject.keda.sh/hpa-excluded-labels: secret, autoscaling.keda.sh/paused-scale-in: "true"}
spec:
  scaleTargetRef: {name: worker, kind: StatefulSet}
  triggers:
  - {type: cpu, metricType: Utilization, metadata: {value: "60"}}
  - {type: prometheus, metricType: Value, metadata: {threshold: "0.5"}}`))
	if err != nil {
		t.Fatal(err)
	}
	var want autoscalingv2.HorizontalPodAutoscalerSpec
	if err := yaml.UnmarshalStrict([]byte(`
scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: worker}
minReplicas: 1
maxReplicas: 100
behavior: {scaleDown: {selectPolicy: Disabled}}
metrics:
- {type: External, external: {metric: {name: s1-prometheus, selector: {matchLabels: {scaledobject.keda.sh/name: w}}}, target: {type: Value, value: 500m}}}
- {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}`), &want); err != nil {
		t.Fatal(err)
	}
	h := s.autoscaler(triggers)
	if diff := cmp.Diff(want, h.Spec); diff != "" {
		t.Error(diff)
	}
	if h.Name != "keda-hpa-w" || !Owns(h) || h.Labels["team"] != "a" || h.Labels["secret"] != "" || h.Labels["app.kubernetes.io/managed-by"] != "keda-operator" {
		t.Errorf("metadata: %+v", h.ObjectMeta)
	}
}

func TestTriggers(t *testing.T) {
	for _, c := range []struct {
		trigger, name      string
		target, activation int64
	}{
		{"kafka, metadata: {topic: a.b}", "s0-kafka-a-b", 10_000, 0},
		{"kafka, metadata: {consumerGroup: g, lagThreshold: '50', activationLagThreshold: '3'}", "s0-kafka-g-topics", 50_000, 3000},
		{"aws-sqs-queue, metadata: {queueURL: 'https://sqs.example/1/orders'}", "s0-aws-sqs-orders", 5000, 0},
		{"rabbitmq, metadata: {queueName: q}", "s0-rabbitmq-q", 20_000, 0},
		{"rabbitmq, metadata: {queueName: q, mode: MessageRate, value: '2.5', activationValue: '1'}", "s0-rabbitmq-q", 2500, 1000},
		{"redis-streams, metadata: {stream: s, consumerGroup: g, lagCount: '7', activationLagCount: '2'}", "s0-redis-streams-s", 7000, 2000},
		{"postgresql, metadata: {targetQueryValue: '4', activationTargetQueryValue: '1.5'}", "s0-postgresql", 4000, 1500},
		{"cron, metadata: {timezone: Asia/Tokyo, start: '0 8 * * 1,2', end: '*/5 9 * * *', desiredReplicas: '3'}", "s0-cron-Asia-Tokyo-08xx1Cm2-xSl59xxx", 1000, 0},
	} {
		_, all, err := parse(withSpec(t, "triggers: [{type: "+c.trigger+"}]"))
		if err != nil {
			t.Fatalf("%s: %v", c.trigger, err)
		}
		if m := all[0].metric.External; m.Metric.Name != c.name || m.Target.AverageValue.MilliValue() != c.target || all[0].activation != c.activation {
			t.Errorf("%s: got %s with the target %v, active above %d", c.trigger, m.Metric.Name, m.Target.AverageValue, all[0].activation)
		}
	}
}

func TestProblems(t *testing.T) {
	for _, c := range []struct{ spec, invalid, unsupported string }{
		{spec: queue},
		{spec: "minReplicaCount: 2, idleReplicaCount: 0, " + queue},
		{spec: "minReplicas: 1, " + queue, invalid: "spec.minReplicas: "},
		{spec: "triggers: []", invalid: "spec.triggers: "},
		{spec: "minReplicaCount: 5, maxReplicaCount: 4, " + queue, invalid: "spec.maxReplicaCount: "},
		{spec: "idleReplicaCount: 0, " + queue, invalid: "spec.idleReplicaCount: "},
		{spec: "triggers: [{type: redis, metadata: {listLength: 5}}]", invalid: "spec.triggers"},
		{spec: "triggers: [{type: redis, metadata: {listLength: '1.5'}}]", invalid: "spec.triggers[0].metadata.listLength: "},
		{spec: "triggers: [{type: prometheus, metadata: {}}]", invalid: "spec.triggers[0].metadata.threshold: "},
		{spec: "triggers: [{type: redis, metricType: Utilization}]", invalid: "spec.triggers[0].metricType: "},
		{spec: "triggers: [{type: cpu, metricType: Utilization, metadata: {value: '50'}}]", invalid: "spec.minReplicaCount: "},
		{spec: "triggers: [{type: gcp-pubsub, metadata: {subscriptionSize: '5'}}]", invalid: "spec.triggers[0].metadata.subscriptionSize: "},
		{spec: "triggers: [{type: rabbitmq, metadata: {value: '5'}}]", invalid: "spec.triggers[0].metadata.mode: "},
		{spec: "triggers: [{type: rabbitmq, metadata: {mode: QueueLength, queueLength: '5'}}]", invalid: "spec.triggers[0].metadata.queueLength: "},
		{spec: "advanced: {horizontalPodAutoscalerConfig: {name: " + strings.Repeat("a", 64) + "}}, " + queue, invalid: "metadata.name: "},
		{spec: "triggers: [{type: selenium-grid}]", unsupported: "spec.triggers[0].type: "},
		{spec: "advanced: {scalingModifiers: {formula: a, target: '1'}}, " + queue, unsupported: "spec.advanced.scalingModifiers"},
	} {
		o := withSpec(t, c.spec)
		expect := func(err error, prefix string) {
			if (err == nil) != (prefix == "") || err != nil && !strings.HasPrefix(err.Error(), prefix) {
				t.Errorf("%s: got %v, want %q", c.spec, err, prefix)
			}
		}
		expect(Validate(o), c.invalid)
		expect(Unsupported(o), c.unsupported)
	}
}

func TestDecide(t *testing.T) {
	for _, c := range []struct {
		spec, annotation string
		active           bool
		current          int32
		since            time.Duration // the last activity
		want             action
	}{
		{active: true, want: activate},
		{active: true, annotation: annotationPausedOut, want: leave},
		{active: true, current: 1, want: renew},
		{spec: "minReplicaCount: 3, idleReplicaCount: 0,", active: true, current: 1, want: activate},
		{current: 2, since: 300 * time.Second, want: coolDown},
		{current: 2, since: 301 * time.Second, want: deactivate},
		{current: 2, since: time.Hour, annotation: annotationPausedIn, want: leave},
		{spec: "cooldownPeriod: 10,", current: 2, since: 11 * time.Second, want: deactivate},
		{spec: "minReplicaCount: 1,", current: 2, since: time.Hour, want: leave},
		{spec: "minReplicaCount: 3,", current: 2, want: raise},
		{spec: "minReplicaCount: 3, idleReplicaCount: 0,", current: 3, since: time.Hour, want: deactivate},
		{want: leave},
	} {
		o := withSpec(t, c.spec+queue)
		o.Annotations, o.Fields["status"] = map[string]string{c.annotation: "true"}, map[string]any{"lastActiveTime": "2026-01-01T00:00:00Z"}
		s, err := decode(o)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.decide(c.active, c.current, s.status.LastActiveTime.Add(c.since)); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestWindow(t *testing.T) {
	w, err := parseWindow(metadata{"timezone": "Asia/Tokyo", "start": "0 22 * * *", "end": "0 6 * * *", "desiredReplicas": "4"})
	if err != nil {
		t.Fatal(err)
	}
	for hour, want := range []int64{12: 0, 13: 4, 14: 4, 15: 4, 16: 4, 17: 4, 18: 4, 19: 4, 20: 4, 21: 0} {
		if got, _ := w.at(time.Date(2026, 1, 1, hour, 30, 0, 0, time.UTC)); got != want {
			t.Errorf("%d:30 UTC: got %d replicas, want %d", hour, got, want)
		}
	}
}
