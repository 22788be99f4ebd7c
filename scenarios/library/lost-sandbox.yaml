# Kubernetes v1.36 has this bug (issue 118321). A pod with restartPolicy Never gets no second sandbox once it has a container. Normally its
# containers have ended with the first sandbox, so the pod fails and its Job replaces it. But a container that had not started yet counts
# as waiting, whether or not it was created. The pod then stays Pending for ever, and the Job counts it as active.
#
# Here, the node reboots after the init container has completed, while the main container's image is being pulled. It is back before its
# pods are evicted.
#
# Lesson: use restartPolicy OnFailure, or set activeDeadlineSeconds in the pod's template. Otherwise, delete the pod.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: lost-sandbox
  annotations:
    description: a bug of Kubernetes v1.36 leaves a Job's pod Pending for ever if its node reboots while its containers are starting
spec:
  cluster:
    nodePools: [{name: node, count: 1}]
    images: {registry.example/render: {size: 2Gi, runFor: 10s}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: render}
      spec:
        template:
          metadata: {labels: {app: render}}
          spec:
            restartPolicy: Never
            initContainers: [{name: prepare, image: "registry.example/prepare:1"}]
            containers: [{name: render, image: "registry.example/render:1"}]
  - name: initialized
    wait: list('Pod', 'default', 'app=render').exists(p, p.status.conditions.exists(c, c.type == 'Initialized' && c.status == 'True'))
  - {name: reboot, chaos: {kind: NodeChaos, spec: {action: reboot, selector: {nodes: [node-0]}}}}
  - {name: repair, after: reboot+8m, kubectl: delete pods -l app=render}
  expect:
  - name: the node is ready again, but the pod stays Pending without a sandbox
    eventually: >-
      ready(get('Node', 'node-0')) && list('Pod', 'default', 'app=render').exists(p, p.status.phase == 'Pending' &&
      p.status.conditions.exists(c, c.type == 'PodReadyToStartContainers' && c.status == 'False'))
    after: reboot
    within: 2m
    stable: 5m
  - name: after the pod is deleted, the Job completes
    eventually: get('Job', 'default/render').status.conditions.exists(c, c.type == 'Complete' && c.status == 'True')
    after: repair
    within: 2m
