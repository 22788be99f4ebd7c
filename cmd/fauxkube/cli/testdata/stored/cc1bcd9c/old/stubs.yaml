# Stubs for what the manifests need from outside. Review them: a name that is misspelled in a manifest gets one too.
# They are for fauxkube's -f only. Do not apply them to a real cluster.
---
# Needed by deployment default/web.
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    fauxkube.dev/stub: "true"
  name: web
  namespace: default
---
# Needed by deployment default/web.
apiVersion: v1
kind: Secret
metadata:
  annotations:
    fauxkube.dev/stub: "true"
  name: database
  namespace: default
stringData:
  user: ""
---
# Needed by deployment default/web.
apiVersion: v1
data:
  mode: ""
kind: ConfigMap
metadata:
  annotations:
    fauxkube.dev/stub: "true"
  name: settings
  namespace: default
