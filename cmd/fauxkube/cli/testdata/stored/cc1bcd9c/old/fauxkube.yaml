apiVersion: fauxkube.dev/v1alpha1
kind: Project
targets:
- {name: web, files: app.yaml, stubs: stubs.yaml, nodes: 2, externalControlPlane: true}
- {name: same, files: same.yaml}
- {name: refused, files: stubs.yaml}
