apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- plugins: {multiPoint: {enabled: [{name: JobQueue}]}}
  pluginConfig:
  - name: JobQueue
    args:
      discipline: quota-reclaim
      queues:
        research: {quota: {nvidia.com/gpu: 2}, borrowingLimit: {nvidia.com/gpu: 2}}
        product: {quota: {nvidia.com/gpu: 2}}
