# The night in which Berlin sets its clocks back from 3:00 to 2:00. Everything between 2:00 and 3:00 happens twice, and so do the
# Jobs of a CronJob that is due at 2:30: customers get two invoices. In March, when 2:30 does not exist, they get none.
#
# Lesson: schedule by UTC what must happen once a day, or outside of the hours in which clocks change.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: clock-change
  annotations:
    description: a nightly CronJob runs twice when the clocks are set back, unless it is scheduled by UTC
spec:
  startTime: "2026-10-24T23:55:00Z" # 1:55 in Berlin
  timeout: 4h
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools:
    - {name: n, count: 2}
    images:
      "shop/invoices:*": {runFor: 40s}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: by-local-time}
      spec:
        schedule: "30 2 * * *"
        timeZone: Europe/Berlin
        concurrencyPolicy: Forbid
        jobTemplate:
          spec:
            template:
              metadata: {labels: {app: invoices}}
              spec:
                restartPolicy: OnFailure
                containers: [{name: main, image: "shop/invoices:v1"}]
      ---
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: by-utc}
      spec:
        schedule: "30 1 * * *"
        timeZone: Etc/UTC
        concurrencyPolicy: Forbid
        jobTemplate:
          spec:
            template:
              metadata: {labels: {app: invoices}}
              spec:
                restartPolicy: OnFailure
                containers: [{name: main, image: "shop/invoices:v1"}]
  - {name: morning, at: 3h, wait: "true"}
  expect:
  - name: the CronJob by local time runs at 2:30 before the clocks are set back
    eventually: >-
      list('Job').exists(j, j.metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp'] == '2026-10-25T02:30:00+02:00' &&
        has(j.status.completionTime))
    after: up
    within: 37m
  - name: and at 2:30 once more
    eventually: >-
      list('Job').exists(j, j.metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp'] == '2026-10-25T02:30:00+01:00' &&
        has(j.status.completionTime))
    after: up
    within: 97m
  - name: the CronJob by UTC runs once
    always: list('Job').filter(j, j.metadata.name.startsWith('by-utc')).size() <= 1
  - name: no Job fails
    never: list('Job').exists(j, has(j.status.failed))
  hunt: # A pod that is evicted or killed counts as failed, and its Job says so for the rest of the run.
    ignore:
    - no Job fails
