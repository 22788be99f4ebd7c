spec:
  schedule: "*/5 * * * *"
  timeZone: Europe/Berlin
  startingDeadlineSeconds: 30
  concurrencyPolicy: Forbid
  suspend: true
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 2
  jobTemplate: {metadata: {labels: {a: b}}, spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}}
status:
  lastScheduleTime: "2001-01-01T00:00:00Z"
  lastSuccessfulTime: "2001-01-01T00:00:00Z"
  active: [{kind: Job, namespace: demo, name: one, uid: "1", apiVersion: batch/v1, resourceVersion: "1", fieldPath: spec}]
---
# stored
spec:
  schedule: TZ=UTC 0 * * * *
  jobTemplate:
    spec:
      {parallelism: 9, completions: 9, completionMode: Indexed, backoffLimitPerIndex: 1, maxFailedIndexes: 3, activeDeadlineSeconds: 60, backoffLimit: 3,
       ttlSecondsAfterFinished: 5, podReplacementPolicy: Failed, managedBy: example.com/queue, suspend: true, manualSelector: false, selector: null,
       podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}, {type: Other, status: "False"}]}]}, template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}
---
spec:
  schedule: "@hourly"
  jobTemplate: {spec: {scheduling: {schedulingPolicy: {basic: {}}}, template: {spec: {restartPolicy: Never, containers: [{name: c, image: "app:1"}]}}}}
