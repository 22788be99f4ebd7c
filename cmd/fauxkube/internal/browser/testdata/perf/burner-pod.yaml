apiVersion: v1
kind: Pod
metadata: {name: "web-{{ .Iteration }}"}
spec: {containers: [{name: web, image: "shop/web:1"}]}
