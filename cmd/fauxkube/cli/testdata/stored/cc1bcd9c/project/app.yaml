apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      containers:
      - name: web
        image: web:1
        env:
        - {name: USER, valueFrom: {secretKeyRef: {name: database, key: user}}}
        - {name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: mode}}}
