apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {enabled: [{name: JobQueue}]}}
  pluginConfig:
  - name: JobQueue
    args:
      discipline: priority
      preempt: false
