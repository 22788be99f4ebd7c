apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: wiki-operator
  annotations: {cert-manager.io/inject-ca-from: wiki-system/webhook}
webhooks:
- name: wikis.validation.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  clientConfig:
    service: {namespace: wiki-system, name: wiki-operator, path: /validate-example-com-v1-wiki}
  rules:
  - {apiGroups: [example.com], apiVersions: [v1], resources: [wikis], operations: [CREATE, UPDATE]}
