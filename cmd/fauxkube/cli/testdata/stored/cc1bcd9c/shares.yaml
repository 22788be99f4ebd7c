apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {enabled: [{name: JobQueue}]}}
  pluginConfig:
  - name: JobQueue
    args:
      discipline: fair-share
      halfLife: 14d
      queues: {research: {weight: 2}}
