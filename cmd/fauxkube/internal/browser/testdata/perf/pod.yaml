apiVersion: v1
kind: Pod
metadata: {labels: {app: web}}
spec: {containers: [{name: web, image: "shop/web:1"}]}
