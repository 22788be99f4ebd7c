accept:
- {workload: "*", trial: ZoneLoss, harm: down, reason: a test cluster}
