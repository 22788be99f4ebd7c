# Fields whose feature gates are on from v1.38.
spec:
  os: {name: linux}
  serviceAccountName: default
  containers:
  - name: app
    image: app
    livenessProbe: {httpGet: {port: 80, protocol: HTTP2}}
    readinessProbe: {grpc: {port: 81, mode: TLS}}
    startupProbe: {httpGet: {port: 80}}
    lifecycle: {preStop: {httpGet: {port: 80, protocol: HTTP1}}, stopSignal: SIGQUIT}
  volumes:
  - {name: empty, emptyDir: {mode: 1023}}
  - {name: secret, secret: {secretName: a, defaultUser: 1, items: [{key: a, path: a, user: 2}]}}
  - {name: settings, configMap: {name: a, defaultUser: 1}}
  - {name: facts, downwardAPI: {defaultUser: 1, items: [{path: a, user: 2, fieldRef: {fieldPath: metadata.name}}]}}
  - name: projected
    projected:
      defaultUser: 1
      sources:
      - serviceAccountToken: {path: a, user: 2}
      - clusterTrustBundle: {name: roots, path: b, user: 2}
      - podCertificate: {signerName: example.com/a, keyType: ED25519, keyPath: c, user: 2}
