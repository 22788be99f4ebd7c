spec:
  scheduling: {schedulingPolicy: {basic: {}}}
  parallelism: 2
  completions: 4
  activeDeadlineSeconds: 60
  backoffLimit: 3
  ttlSecondsAfterFinished: 5
  podReplacementPolicy: TerminatingOrFailed
  managedBy: example.com/queue
  template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}
status: {startTime: "2001-01-01T00:00:00Z", active: 2, ready: 2, succeeded: 1, failed: 1, terminating: 1, uncountedTerminatedPods: {succeeded: [a], failed: [b]}}
---
spec:
  parallelism: 9
  completions: 9
  completionMode: Indexed
  backoffLimitPerIndex: 1
  maxFailedIndexes: 3
  podFailurePolicy:
    rules:
    - {action: FailIndex, onExitCodes: {containerName: c, operator: In, values: [1, 2]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  successPolicy: {rules: [{succeededIndexes: "0,2-3", succeededCount: 2}]}
  template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}
status:
  startTime: "2001-01-01T00:00:00Z"
  completionTime: "2001-01-02T00:00:00Z"
  succeeded: 3
  completedIndexes: "0,2-3"
  failedIndexes: "5"
  conditions:
  - {type: SuccessCriteriaMet, status: "True", reason: Why, message: text, lastProbeTime: "2001-01-01T00:00:00Z", lastTransitionTime: "2001-01-01T00:00:00Z"}
  - {type: Complete, status: "True"}
---
spec: {suspend: true, manualSelector: true, selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [back]}]}, template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}
status: {startTime: "2001-01-01T00:00:00Z", conditions: [{type: Suspended, status: "True"}]}
---
spec: {completionMode: Indexed, completions: 200000, parallelism: 20000, template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}
status: {startTime: "2001-01-01T00:00:00Z", conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}]}
---
# as is: a suspended job may move its pods and resize them
spec:
  suspend: true
  manualSelector: true
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [back]}]}
  template:
    metadata: {labels: {app: web, more: here}}
    spec:
      restartPolicy: Never
      nodeSelector: {disk: fast}
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}], matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}}}
      containers: [{name: c, image: "app:1", resources: {requests: {cpu: 1}}}]
---
# as is: the labels of the job are those of its template
metadata: {labels: {app: web}}
spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}
