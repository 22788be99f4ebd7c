# Written by fauxkube drill; checksum 665970cb8f63
# roll out with maxUnavailable: 0 and maxSurge: 1.
# Check first: the old and the new version must be able to run side by side.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: default
spec:
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
