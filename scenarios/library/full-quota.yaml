# A namespace may use three cores, and its application uses all of them. Then it gets a new version. A roll-out starts new pods before
# it stops old ones, and the quota refuses the first new pod: the old version runs on, and the roll-out stands still. It does not go on
# as soon as the quota is raised either, since the controller waits longer after each refusal, up to 17 minutes.
#
# Lesson: a quota needs room for the pods that a roll-out adds (maxSurge), or the Deployment must stop a pod first (maxSurge: 0).
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: full-quota
  annotations:
    description: a roll-out in a namespace whose quota is exhausted stands still until the quota is raised
spec:
  timeout: 40m
  cluster:
    nodePools: [{name: node, count: 3}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: ResourceQuota
      metadata: {name: team}
      spec: {hard: {requests.cpu: "3"}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers:
            - name: web
              image: registry.example/web:1
              resources: {requests: {cpu: "1"}}
              readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
  - {name: ready, kubectl: rollout status deployment/web}
  - {name: rollout, kubectl: set image deployment/web web=registry.example/web:2}
  - {name: raise, after: rollout+11m, kubectl: "patch resourcequota team -p '{\"spec\":{\"hard\":{\"requests.cpu\":\"4\"}}}'"}
  expect:
  - name: the old version serves all the time
    always: get('Deployment', 'default/web').status.availableReplicas >= 3
    from: ready
    outsideFaults: {stopAtFirst: true} # The quota can refuse the replacement of a lost pod for many minutes.
  - name: the quota refuses the new pod
    eventually: "events().exists(e, e.reason == 'FailedCreate' && e.message.contains('exceeded quota: team, requested: requests.cpu=1, used: requests.cpu=3, limited: requests.cpu=3'))"
    after: rollout
    within: 5s
  - name: the Deployment reports that it makes no progress
    eventually: get('Deployment', 'default/web').status.conditions.exists(c, c.type == 'Progressing' && c.reason == 'ProgressDeadlineExceeded')
    after: rollout
    within: 11m
  - name: with a larger quota the roll-out ends
    eventually: get('Deployment', 'default/web').status.updatedReplicas == 3 && get('Deployment', 'default/web').status.replicas == 3
    after: raise
    within: 20m # the longest delay of the controller's queue is 1000 s
    stable: 1m
  hunt: # There is no room for a roll-out.
    without: [roll-out]
