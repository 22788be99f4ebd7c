# yaml-language-server: $schema=fauxkube.schema.json
# To set levels and to accept findings, see: fauxkube help project
apiVersion: fauxkube.dev/v1alpha1
kind: Project
targets:
- name: project
  files: [.]
