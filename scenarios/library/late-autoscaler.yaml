# Two applications do the same work, and it doubles within a minute. Each pod can use half a core. One autoscaler aims at 80 % of that.
# Its pods are soon too few, and are enough only about two minutes after the load began to grow. CPU use is an average of 10 to 30 s,
# and is collected every 15 s; the autoscaler looks at it every 15 s; new pods take 20 s to start. Besides, pods at their limit seem to
# use 100 %, however much work there is, so that the autoscaler adds no more than a quarter at a time. The other autoscaler aims at 40 %,
# and so its pods can do the double work from the beginning.
#
# Lesson: an autoscaler is minutes late. Let its target, or its minReplicas, leave room for what the load may grow by then.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: late-autoscaler
  annotations:
    description: the load doubles within a minute, and only an autoscaler with a low target has enough pods in time
spec:
  cluster:
    nodePools: [{name: node, count: 4, capacity: {cpu: "8", memory: 16Gi}}]
    images:
      "shop/web:1": {startup: 20s, usage: {cpu: 1m}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: tight}
      spec:
        replicas: 4
        selector: {matchLabels: {app: tight}}
        template:
          metadata: {labels: {app: tight}}
          spec: {containers: [{name: web, image: "shop/web:1", resources: {requests: {cpu: 500m}, limits: {cpu: 500m}}}]}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: roomy}
      spec:
        replicas: 8
        selector: {matchLabels: {app: roomy}}
        template:
          metadata: {labels: {app: roomy}}
          spec: {containers: [{name: web, image: "shop/web:1", resources: {requests: {cpu: 500m}, limits: {cpu: 500m}}}]}
  - {name: ready, wait: "ready(get('Deployment', 'default/tight')) && ready(get('Deployment', 'default/roomy'))", within: 2m}
  - {load: {pods: app=tight, cpu: 1600m}}
  - {load: {pods: app=roomy, cpu: 1600m}}
  - {kubectl: autoscale deployment tight --cpu=80% --min=2 --max=20}
  - {name: scaled, kubectl: autoscale deployment roomy --cpu=40% --min=2 --max=20}
  - {name: sale, after: scaled+10m, load: {pods: app=tight, cpu: {0s: 2000m, 20s: 2400m, 40s: 2800m, 1m: 3200m}}}
  - {load: {pods: app=roomy, cpu: {0s: 2000m, 20s: 2400m, 40s: 2800m, 1m: 3200m}}}
  - {name: full, after: sale+1m, wait: "true"}
  - {name: late, after: sale+75s, wait: "true"}
  expect:
  - name: with little room, the pods are too few for the load at its height
    never: get('Deployment', 'default/tight').status.availableReplicas * 500 >= 3200
    from: full
    until: late
    outsideFaults: {recovery: 6m, stopAtFirst: true} # An autoscaler keeps additional replicas for five minutes.
  - name: they are enough later
    eventually: get('Deployment', 'default/tight').status.availableReplicas * 500 >= 3200
    after: late
    within: 2m
    stable: 10m
    outsideFaults: {}
  - name: with more room, there are always enough
    always: get('Deployment', 'default/roomy').status.availableReplicas * 500 >= 3200
    from: ready
    outsideFaults: {}
