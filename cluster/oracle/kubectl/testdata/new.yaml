apiVersion: apps/v1
kind: Deployment
metadata: {name: new, labels: {app: new}}
spec:
  selector: {matchLabels: {app: new}}
  template:
    metadata: {labels: {app: new}}
    spec:
      nodeSelector: {kubernetes.io/hostname: node-0}
      containers: [{name: c, image: "nginx:1.25", ports: [{containerPort: 80}]}]
