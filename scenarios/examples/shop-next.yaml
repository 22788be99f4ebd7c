# The next version of shop.yaml, which listens at another port.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
      - name: shop
        image: registry.example.com/shop:1.5
        resources: {requests: {cpu: 500m, memory: 256Mi}}
        readinessProbe: {httpGet: {path: /, port: 9090}}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  selector: {app: shop}
  ports: [{port: 80, targetPort: 9090}]
