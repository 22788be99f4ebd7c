# The controller manager of v1.36.8 has this bug. v1.37 and the model do not.
#
# If the CronJob controller has created a Job but has not noted it in the status, its next attempt gets AlreadyExists. It then asks for
# that Job without a namespace, which always fails. The Job is never listed as active, so the next one starts beside it, although the
# policy is Forbid. See syncCronJob in pkg/controller/cronjob.
#
# Lesson: a Job that must not run twice needs a lock of its own.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: forgotten-job}
spec:
  cluster: {images: {"registry.example/backup:1": {runFor: 15m}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: backup}
      spec:
        schedule: "*/5 * * * *"
        concurrencyPolicy: Forbid
        jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "registry.example/backup:1"}]}}}}
  - {name: lose, chaos: {kind: ControllerChaos, spec: {action: lose-answer, image: controller-manager, resources: [jobs]}}}
  - {name: end, at: 19m, wait: "true"}
