# yaml-language-server: $schema=fauxkube.schema.json
# To set levels and to accept findings, see: fauxkube help project
apiVersion: fauxkube.dev/v1alpha1
kind: Project
# drill --from also checks what is not listed below, except in these paths.
discover: {except: []}
targets:
- name: project
  files: [.]
