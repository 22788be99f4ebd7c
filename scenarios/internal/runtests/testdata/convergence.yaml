# Everyday scenarios with several steps. The bounds of each measure are the range of its right value with seed 1. They are predictions
# from the definition of convergence, and are model-labelled. Some expectations are meant to fail, and end their run early.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: autoscaler}
spec:
  cluster: {autoscaler: cluster-autoscaler, nodePools: [{name: node, count: 2, autoscaling: {min: 2, max: 6}}]}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 1500m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: scale, kubectl: scale deployment/web --replicas=8}
  - {name: done, kubectl: rollout status deployment/web}
  measure:
  - {metric: convergence_seconds, fault: scale, min: 48, max: 170}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: configmap-missing}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{envFrom: [{configMapRef: {name: cfg}}], image: 'web:1', name: web, ports: [
                    {containerPort: 80}], readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: cfg, kubectl: create configmap cfg, after: up+1m}
  measure:
  - {metric: convergence_seconds, fault: up, min: 61, max: 80}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: cordon}
spec:
  steps:
  - {name: cordon, kubectl: cordon node-1}
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  measure:
  - {metric: convergence_seconds, fault: cordon, min: 0, max: 0}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: crash-in-pause}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: pause, chaos: {kind: NodeChaos, spec: {action: pause, duration: 3m, selector: {nodes: [node-0]}}}}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, duration: 30s, selector: {nodes: [node-0]}}}, after: pause+1m}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 2', from: ready}
  measure:
  - {metric: convergence_seconds, fault: pause, min: 180, max: 240}
  - {metric: repair_convergence_seconds, fault: pause, min: 1, max: 60}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: crash-then-partition}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=6', rollout status deployment/web]}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, selector: {nodes: [node-0]}}}}
  - {name: cut, after: crash+10m, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {
          nodes: [node-1]}}}}
  measure:
  - {metric: convergence_seconds, fault: crash, min: 340, max: 380}
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: daemonset}
spec:
  cluster: {nodePools: [{name: node, count: 6}], images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {
                app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /,
                      port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''DaemonSet'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: ['set image daemonset/web web=web:2', rollout status daemonset/web]}
  - {name: grow, nodes: {add: {name: extra, count: 2}}}
  expect:
  - {name: e0, eventually: 'get(''DaemonSet'', ''default/web'').status.numberReady == 8', after: grow, within: 2m}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 72, max: 110}
  - {metric: convergence_seconds, fault: grow, min: 11, max: 60}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: delete-namespace}
spec:
  cluster: {images: {web: {termination: 25s}}}
  steps:
  - {name: up, kubectl: [create namespace shop, 'create deployment web -n shop --image=web:1 --replicas=3', rollout status -n shop deployment/web]}
  - {name: gone, after: up+1m, kubectl: delete namespace shop --wait=false}
  - {name: note, after: gone, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: gone, min: 25, max: 60}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: delete-node}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: gone, kubectl: delete node node-0, after: ready+30s}
  - {name: note, kubectl: create configmap n}
  measure:
  - {metric: convergence_seconds, fault: gone, min: 40, max: 100}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: drain-uncordon-one-step}
spec:
  cluster: {images: {web: {termination: 25s, readyAfter: 15s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: maint, kubectl: [drain node-0 --ignore-daemonsets, uncordon node-0]}
  measure:
  - {metric: convergence_seconds, fault: maint, min: 25, max: 30}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: apiserver-down}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: down, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: apiserver, mode: all, duration: 3m}}}
  - {name: scale, after: down+10m, kubectl: scale deployment web --replicas=6}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: scale, min: 1, max: 10}
  - {metric: convergence_seconds, fault: down, min: 0, max: 300}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: burst-of-pods}
spec:
  steps:
  - {name: burst, workload: {count: 200, arrival: {regular: {every: 10ms}}, manifest: '{apiVersion: v1, kind: Pod, metadata: {name: w}, spec:
        {containers: [{name: main, image: ''w:1''}]}}'}}
  measure:
  - {metric: convergence_seconds, fault: burst, min: 3, max: 60}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: crash-and-other-workload}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {nodeSelector: {kubernetes.io/hostname: node-0}, containers: [{name: web, image: 'web:1',
                  resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 10m}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, duration: 4m, selector: {nodes: [node-0]}}}}
  - {name: api, after: crash+1m, kubectl: 'create deployment api --image=api:1'}
  measure:
  - {metric: convergence_seconds, fault: crash, min: 240, max: 270}
  - {metric: convergence_seconds, fault: api, labels: {workload: api}, min: 1, max: 10}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: job-waves}
spec:
  cluster: {images: {task: {runFor: 1m}}}
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - name: job
    kubectl: apply -f -
    manifest: |
      {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {completions: 4, parallelism: 1, template: {spec: {restartPolicy: Never,
              containers: [{name: c, image: 'task:1'}]}}}}
  - {name: note, after: job+10s, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: job, min: 180, max: 220}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: noise-and-crash}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: noise, workload: {count: 60, arrival: {regular: {every: 5s}}, lifetime: 30s, manifest: '{apiVersion: v1, kind: Pod, metadata: {name:
        w}, spec: {containers: [{name: main, image: ''w:1''}]}}'}}
  - {name: roll, after: up+1m, kubectl: ['set image deployment/web web=web:2', rollout status deployment/web]}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: roll, min: 5, max: 30}
  - {metric: convergence_seconds, fault: noise, min: 1, max: 30}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: partition-and-delay}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: cut, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {nodes: [node-0]}}}}
  - {name: slow, after: cut+5s, chaos: {kind: NetworkChaos, spec: {action: delay, delay: {latency: 10ms}, mode: all, duration: 3m, selector: {
          nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: partition-and-slow-etcd}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: cut, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {nodes: [node-0]}}}}
  - {name: slow, after: cut+5s, chaos: {kind: EtcdChaos, spec: {action: slow-fsync, mode: all, delay: 10ms, duration: 3m}}}
  measure:
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peak-and-patch}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: 200m}}}]}}}}
      ---
      {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment,
            name: web}, minReplicas: 2, maxReplicas: 6, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}
  - {name: warm, after: up+90s, wait: 'true'}
  - {name: peak, load: {pods: app=web, cpu: 2}}
  - {name: more, kubectl: 'patch hpa web -p ''{spec: {maxReplicas: 8}}'''}
  measure:
  - {metric: convergence_seconds, fault: peak, min: 15, max: 150}
  - {metric: convergence_seconds, fault: more, min: 15, max: 150}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peak-then-release}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: 200m}}}]}}}}
      ---
      {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment,
            name: web}, minReplicas: 2, maxReplicas: 6, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}
  - {name: warm, after: up+90s, wait: 'true'}
  - {name: peak, load: {pods: app=web, cpu: 2}}
  - {name: roll, after: peak+5m, kubectl: ['set image deployment/web web=web:2', rollout status deployment/web]}
  measure:
  - {metric: convergence_seconds, fault: peak, min: 15, max: 150}
  # The roll-out takes 8 s, the new pods have metrics up to 30 s later, and the autoscaler looks every 15 s.
  - {metric: convergence_seconds, fault: roll, min: 3, max: 53}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: reboot-then-scale}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: boot, nodes: {reboot: [node-0]}}
  - {name: scale, after: boot+3m, kubectl: scale deployment web --replicas=4}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: boot, min: 30, max: 60}
  - {metric: convergence_seconds, fault: scale, min: 1, max: 10}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: remove-node}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=6', rollout status deployment/web]}
  - {name: less, nodes: {delete: [node-0]}}
  - {name: note, after: less, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: less, min: 1, max: 120}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: restart-then-kill}
spec:
  cluster: {images: {web: {startup: 20s}}}
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: roll, kubectl: [rollout restart deployment/web, rollout status deployment/web]}
  - {name: kill, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 60, max: 80}
  - {metric: convergence_seconds, fault: kill, min: 0, max: 30}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: scheduler-down}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: down, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: scheduler, mode: all, duration: 2m}}}
  - {name: scale, after: down+30s, kubectl: scale deployment web --replicas=6}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: scale, min: 90, max: 125}
  - {metric: repair_convergence_seconds, fault: down, min: 1, max: 40}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: stress-then-node-delay}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', readinessProbe: {httpGet: {path: /, port: 80},
                    periodSeconds: 2}, livenessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 5}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 10m}
  - {name: live, chaos: {kind: RuntimeChaos, spec: {action: liveness-failure, duration: 3m, selector: {nodes: [node-0, node-1, node-2]}}}}
  - {name: slow, after: live+62s, chaos: {kind: NetworkChaos, spec: {action: delay, delay: {latency: 10ms}, mode: all, duration: 6m, selector: {
          nodes: [node-0, node-1, node-2]}}}}
  measure:
  - {metric: convergence_seconds, fault: live, min: 150, max: 400}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: two-crashes}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=6', rollout status deployment/web]}
  - {name: a, chaos: {kind: NodeChaos, spec: {action: crash, selector: {nodes: [node-0]}}}}
  - {name: b, after: a+2m, chaos: {kind: NodeChaos, spec: {action: crash, selector: {nodes: [node-1]}}}}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: a, min: 340, max: 500}
  - {metric: convergence_seconds, fault: b, min: 340, max: 380}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: uncordon-then-kubelet-stop}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=6', rollout status deployment/web]}
  - {name: maint, kubectl: [cordon node-0, uncordon node-0]}
  - {name: stop, chaos: {kind: NodeChaos, spec: {action: kubelet-stop, duration: 2m, selector: {nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: maint, min: 0, max: 1}
  - {metric: convergence_seconds, fault: stop, min: 120, max: 150}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: failure-and-kill}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, serviceName: web,
          template: {metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''StatefulSet'', ''default/web''))', within: 5m}
  - {name: fail, chaos: {kind: PodChaos, spec: {action: pod-failure, mode: all, duration: 1m, selector: {pods: {default: [web-0]}}}}}
  - {name: kill, chaos: {kind: PodChaos, spec: {action: container-kill, containerNames: [web], mode: all, selector: {pods: {default: [web-1]}}}},
    after: fail+10s}
  expect:
  - {name: e0, always: 'serving(get(''StatefulSet'', ''default/web'')) >= 1', from: ready}
  measure:
  - {metric: convergence_seconds, fault: fail, min: 70, max: 100}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: fix-by-configmap}
spec:
  cluster: {images: {web: {startup: 20s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', envFrom: [{configMapRef: {name: cfg}}], resources: {
                    requests: {cpu: 100m}}}]}}}}
  - {name: cfg, after: up+1m, kubectl: create configmap cfg}
  measure:
  - {metric: convergence_seconds, fault: up, min: 80, max: 110}
  - {metric: convergence_seconds, fault: cfg, min: 20, max: 50}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: fix-by-scale-down}
spec:
  cluster: {images: {web: {startup: 20s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: fill}, spec: {replicas: 3, selector: {matchLabels: {app: fill}}, template: {
            metadata: {labels: {app: fill}}, spec: {containers: [{name: fill, image: 'fill:1', resources: {requests: {cpu: '3'}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/fill''))', within: 10m}
  - name: web
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: '3'}}}]}}}}
  - {name: room, after: web+1m, kubectl: scale deployment fill --replicas=1}
  measure:
  - {metric: convergence_seconds, fault: up, min: 2, max: 10}
  - {metric: convergence_seconds, fault: web, min: 80, max: 100}
  - {metric: convergence_seconds, fault: room, min: 20, max: 40}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: foreach-group}
spec:
  cluster: {images: {web: {termination: 25s, readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: maint, forEach: node-*, steps: [{name: drain, kubectl: drain $node --ignore-daemonsets}, {name: uncordon, kubectl: uncordon $node}]}
  measure:
  - {metric: convergence_seconds, fault: maint, min: 25, max: 120}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: harmless}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: slow, chaos: {kind: EtcdChaos, spec: {action: slow-fsync, mode: all, delay: 40ms, duration: 20s}}}
  - {name: crash, at: 15s, chaos: {kind: NodeChaos, spec: {action: crash, duration: 10m, mode: one, selector: {labelSelectors: {app: web}}}}}
  measure:
  - {metric: convergence_seconds, fault: slow, min: 0, max: 0}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: hpa-min-then-requests}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 200m}}}]}}}}
      ---
      {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 10, metrics: [{resource: {name: cpu,
                target: {averageUtilization: 50, type: Utilization}}, type: Resource}], minReplicas: 2, scaleTargetRef: {apiVersion: apps/v1,
            kind: Deployment, name: web}}}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: api}, spec: {replicas: 1, selector: {matchLabels: {app: api}}, template: {
            metadata: {labels: {app: api}}, spec: {containers: [{image: 'api:1', name: api, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: api}, spec: {ports: [{port: 80}], selector: {app: api}, type: LoadBalancer}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web'')) && ready(get(''Deployment'', ''default/api''))', within: 5m}
  - {name: raise, kubectl: 'patch hpa web -p ''{"spec":{"minReplicas":6}}''', after: ready+30s}
  - {name: users, requests: {url: 'http://api.default/', rate: 5, for: 1m}}
  measure:
  - {metric: convergence_seconds, fault: raise, min: 11, max: 40}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kcm-down-scale}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: down, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: controller-manager, mode: all, duration: 2m}}}
  - {name: scale, kubectl: scale deployment/web --replicas=6}
  - {name: note, kubectl: create configmap n}
  measure:
  - {metric: convergence_seconds, fault: scale, min: 120, max: 145}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kill-without-scheduler}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: down, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: scheduler, mode: all, duration: 90s}}}
  - {name: kill, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}, after: down+10s}
  measure:
  - {metric: convergence_seconds, fault: kill, min: 81, max: 108}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: killed}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: crash, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}}
  - {name: note, after: crash, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: crash, min: 0.5, max: 10}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: label-node}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {
                app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /,
                      port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}], nodeSelector: {agent: 'yes'}}}}}
  - {name: label, kubectl: label node node-0 agent=yes, after: up+10s}
  - {name: note, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: label, min: 11, max: 18}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: label-then-partition}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: label, kubectl: label node node-0 a=b}
  - {name: cut, after: label+10m, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {
          nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: label, min: 0, max: 1}
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: lifetime}
spec:
  cluster: {images: {w: {termination: 20s}}}
  steps:
  - {name: churn, workload: {count: 30, arrival: {regular: {every: 1s}}, lifetime: 20s, manifest: '{apiVersion: v1, kind: Pod, metadata: {name:
        w}, spec: {containers: [{name: main, image: ''w:1''}]}}'}}
  measure:
  - {metric: convergence_seconds, fault: churn, min: 0.1, max: 8}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: load-then-note-on-same}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: 200m}}}]}}}}
      ---
      {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment,
            name: web}, minReplicas: 2, maxReplicas: 6, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 10m}
  - {name: peak, after: ready+1m, load: {pods: app=web, cpu: 2}}
  - {name: note, kubectl: annotate deployment web a=b}
  measure:
  - {metric: convergence_seconds, fault: peak, min: 15, max: 150}
  - {metric: convergence_seconds, fault: note, min: 0, max: 1}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: long-goodbye-then-crash}
spec:
  cluster: {images: {web: {termination: 25s}}}
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: roll, kubectl: ['set image deployment/web web=web:2', rollout status deployment/web]}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, selector: {nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 8, max: 50}
  - {metric: convergence_seconds, fault: crash, min: 340, max: 380}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: mild-fault-then-partition}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: slow, chaos: {kind: NetworkChaos, spec: {action: delay, delay: {latency: 10ms}, mode: all, duration: 30m, selector: {labelSelectors: {
            app: web}}}}}
  - {name: cut, after: slow+10m, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {
          nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: slow, min: 0, max: 1}
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: outlive}
spec:
  cluster: {images: {web: {termination: 25s}}}
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: delete, kubectl: delete deployment web --wait=false}
  measure:
  - {metric: convergence_seconds, fault: delete, labels: {workload: web}, min: 25, max: 30}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: preemption}
spec:
  cluster: {images: {fill: {termination: 20s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: fill}, spec: {replicas: 3, selector: {matchLabels: {app: fill}}, template: {
            metadata: {labels: {app: fill}}, spec: {containers: [{name: fill, image: 'fill:1', resources: {requests: {cpu: '3'}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/fill''))', within: 10m}
  - name: urgent
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {priorityClassName: high, containers: [{name: web, image: 'web:1', resources: {requests: {
                      cpu: '3'}}}]}}}}
    after: ready+1m
  - {name: away, after: urgent+2m, kubectl: delete deployment web}
  measure:
  - {metric: convergence_seconds, fault: up, min: 2, max: 10}
  - {metric: convergence_seconds, fault: urgent, min: 120, max: 135}
  - {metric: convergence_seconds, fault: away, min: 1, max: 15}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: recreate}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, strategy: {
            type: Recreate}, template: {metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}],
                  readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: 'set image deployment/web web=web:2'}
  - {name: done, kubectl: rollout status deployment/web}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 1', from: ready}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 12, max: 19}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: repair-after}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, duration: 10m, mode: one, selector: {labelSelectors: {app: web}}}}}
  measure:
  - {metric: convergence_seconds, fault: crash, min: 340, max: 360}
  - {metric: repair_convergence_seconds, fault: crash, min: 0.1, max: 30}
  - {metric: convergence_seconds, fault: up, min: 1, max: 15}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: repair-before}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, duration: 2m, mode: one, selector: {labelSelectors: {app: web}}}}}
  - {name: note, after: crash+1m, kubectl: create configmap note}
  measure:
  - {metric: convergence_seconds, fault: crash, min: 120, max: 150}
  - {metric: repair_convergence_seconds, fault: crash, min: 0.1, max: 30}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: rollout-then-annotate}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, strategy: {
            rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1',
                  name: web, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {
                    requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: ['set image deployment/web web=web:2', rollout status deployment/web, annotate deployment web kubernetes.io/change-cause=v2]}
  measure:
  - {metric: convergence_seconds, min: 44, max: 70}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: rollout-then-crash}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, strategy: {
            rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1',
                  name: web, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {
                    requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: ['set image deployment/web web=web:2', rollout status deployment/web]}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 44, max: 70}
  - {metric: convergence_seconds, fault: crash, min: 340, max: 380}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: rollout}
spec:
  cluster: {images: {web: {readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, strategy: {
            rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1',
                  name: web, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {
                    requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: 'set image deployment/web web=web:2'}
  - {name: done, kubectl: rollout status deployment/web}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 4', from: ready}
  measure:
  - {metric: convergence_seconds, fault: roll, min: 44, max: 70}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: scale-down-of-nodes}
spec:
  cluster: {autoscaler: cluster-autoscaler, nodePools: [{name: node, count: 3, autoscaling: {min: 1, max: 4}}]}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 6, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: 1500m}}}]}}}}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: api}, spec: {replicas: 2, selector: {matchLabels: {app: api}}, template: {
            metadata: {labels: {app: api}}, spec: {containers: [{name: api, image: 'api:1', resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 10m}
  - {name: shrink, after: ready+1m, kubectl: scale deployment web --replicas=1}
  - {name: note, after: shrink+1m, kubectl: create configmap note}
  - {name: end, after: shrink+25m, wait: 'true'}
  measure:
  - {metric: convergence_seconds, fault: shrink, min: 1, max: 1400}
  - {metric: convergence_seconds, fault: note, min: 0, max: 1}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: scale-in-steps}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: s1, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s2, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s3, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s4, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s5, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s6, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s7, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s8, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s9, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s10, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s11, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s12, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s13, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s14, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s15, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s16, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s17, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s18, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  - {name: s19, kubectl: [scale deployment web --replicas=5, rollout status deployment/web]}
  - {name: s20, kubectl: [scale deployment web --replicas=3, rollout status deployment/web]}
  measure:
  - {metric: convergence_seconds, min: 1, max: 15}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: scheduler-failover}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: kill, chaos: {kind: ControlPlaneChaos, spec: {action: leader-kill, component: scheduler, duration: 2m}}}
  - {name: scale, kubectl: scale deployment/web --replicas=6}
  measure:
  - {metric: convergence_seconds, fault: scale, min: 14, max: 28}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: taint}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {tolerations: [{key: k, effect: NoExecute, value: v, tolerationSeconds: 90}], containers: [
                {name: web, image: 'web:1', resources: {requests: {cpu: '3'}}}]}}}}
  - {name: taint, after: up+30s, kubectl: 'taint nodes node-0 node-1 k=v:NoExecute'}
  - {name: note, after: taint+10s, kubectl: create configmap note}
  - {name: untaint, after: taint+100s, kubectl: taint nodes node-0 node-1 k-}
  measure:
  - {metric: convergence_seconds, fault: taint, min: 90, max: 120}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: two-ups-then-partition}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - {name: svc, kubectl: expose deployment web --port=80}
  - {name: api, kubectl: ['create deployment api --image=api:1 --replicas=2', rollout status deployment/api]}
  - {name: cut, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 3m, selector: {nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: svc, min: 0, max: 1}
  - {metric: convergence_seconds, fault: api, min: 1, max: 10}
  - {metric: convergence_seconds, fault: cut, min: 180, max: 215}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: undo}
spec:
  cluster: {images: {'web:2': {pullError: not found}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: roll, kubectl: 'set image deployment/web web=web:2'}
  - {name: undo, kubectl: rollout undo deployment/web, after: roll+2m}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 3', from: ready}
  measure:
  - {metric: convergence_seconds, fault: undo, min: 1, max: 10}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: up-and-down}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: 200m}}}]}}}}
      ---
      {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment,
            name: web}, minReplicas: 2, maxReplicas: 6, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 10m}
  - {name: peak, after: ready+1m, load: {pods: app=web, cpu: 2}}
  - {name: calm, after: peak+5m, load: {pods: app=web, cpu: 100m}}
  - {name: api, after: calm+2m, kubectl: 'create deployment api --image=api:1'}
  measure:
  - {metric: convergence_seconds, fault: peak, min: 15, max: 150}
  - {metric: convergence_seconds, fault: calm, min: 300, max: 420}
  - {metric: convergence_seconds, fault: api, min: 1, max: 10}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: upgrade}
spec:
  cluster: {images: {web: {termination: 25s, readyAfter: 10s}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: upg, nodes: {upgrade: {pool: node}}}
  measure:
  - {metric: convergence_seconds, fault: upg, min: 25, max: 400}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: volume-slow}
spec:
  cluster: {nodePools: [{name: node, count: 2}]}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 1, selector: {matchLabels: {app: db}}, serviceName: db,
          template: {metadata: {labels: {app: db}}, spec: {affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{preference: {
                        matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-0]}]}, weight: 100}]}}, containers: [
                {image: 'db:1', name: db, ports: [{containerPort: 80}], readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2},
                  resources: {requests: {cpu: 100m}}, volumeMounts: [{mountPath: /data, name: data}]}]}}, volumeClaimTemplates: [{metadata: {
                name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
  - {name: ready, wait: 'ready(get(''StatefulSet'', ''default/db''))', within: 5m}
  - {name: det, chaos: {kind: VolumeChaos, spec: {action: detach-slow, mode: all, delay: 2m, duration: 10m}}}
  - {name: att, chaos: {kind: VolumeChaos, spec: {action: attach-slow, mode: all, delay: 1m, duration: 10m}}}
  - {name: drain, kubectl: drain node-0 --ignore-daemonsets}
  measure:
  - {metric: convergence_seconds, fault: drain, min: 180, max: 260}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: volumes-later}
spec:
  steps:
  - {name: up, kubectl: ['create deployment web --image=web:1 --replicas=3', rollout status deployment/web]}
  - name: db
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kv}, spec: {replicas: 3, selector: {matchLabels: {app: kv}}, template: {metadata: {
              labels: {app: kv}}, spec: {containers: [{name: kv, image: 'kv:1', volumeMounts: [{name: data, mountPath: /data}]}]}}, volumeClaimTemplates: [
            {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
  - {name: ready, wait: 'ready(get(''StatefulSet'', ''default/kv''))', within: 10m}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, duration: 2m, selector: {nodes: [node-0]}}}}
  measure:
  - {metric: convergence_seconds, fault: up, min: 3, max: 10}
  - {metric: convergence_seconds, fault: db, min: 10, max: 120}
  - {metric: convergence_seconds, fault: crash, min: 120, max: 200}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: wait-partition}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: cut, chaos: {kind: NetworkChaos, spec: {action: partition, direction: both, mode: all, duration: 10m, selector: {nodes: [node-0]}}}}
  - {name: back, wait: 'ready(get(''Deployment'', ''default/web''))', within: 7m}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 3', from: back}
  measure:
  - {metric: convergence_seconds, fault: cut, labels: {workload: web}, min: 340, max: 630}
---
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: zone}
spec:
  # The control plane is in zone a. If its leader were lost too, the next one would begin the grace period again.
  cluster: {controlPlane: {external: true, apiservers: 1, etcd: 1}, nodePools: [{name: node, count: 6, zones: [a, b, c]}]}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 6, selector: {matchLabels: {app: web}}, template: {
            metadata: {labels: {app: web}}, spec: {containers: [{image: 'web:1', name: web, ports: [{containerPort: 80}], readinessProbe: {
                    httpGet: {path: /, port: 80}, periodSeconds: 2}, resources: {requests: {cpu: 100m}}}], topologySpreadConstraints: [{labelSelector: {
                    matchLabels: {app: web}}, maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}]}}}}
  - {name: ready, wait: 'ready(get(''Deployment'', ''default/web''))', within: 5m}
  - {name: zone, chaos: {kind: NodeChaos, spec: {action: zone-outage, zone: c, duration: 10m}}}
  expect:
  - {name: e0, always: 'serving(get(''Deployment'', ''default/web'')) >= 4', from: ready}
  measure:
  - {metric: convergence_seconds, fault: zone, min: 340, max: 375}
