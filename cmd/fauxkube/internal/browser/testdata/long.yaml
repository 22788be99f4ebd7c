# Every name is long, and some are markup.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: a-scenario-whose-name-goes-on-and-on-and-on-and-on-and-on
  annotations: {description: "</script><script>missing()</script> Does_a_question_without_any_place_for_a_line_break_fit_on_a_telephone?"}
spec:
  timeout: 3h
  cluster: {nodePools: [{name: apoolwhosenamegoesonandonandonandonandonandon, count: 20, zones: [a, b]}]}
  steps:
  - kubectl: create deployment adeploymentwhosenamegoesonandonandonandonandon --image=shop/web:1 --replicas=20
  - {name: a-step-whose-name-goes-on-and-on-and-on-and-on-and-on-and-on, at: 20m, kubectl: scale deployment/adeploymentwhosenamegoesonandonandonandonandon --replicas=25}
  - {at: 2h, wait: "get('Deployment', 'default/adeploymentwhosenamegoesonandonandonandonandon').status.availableReplicas >= 1000000", within: 1m}
  expect:
  - always: "list('Pod', 'default').all(p, p.metadata.name != '<b>a-name-that-no-pod-has-and-that-goes-on-and-on-and-on</b>')"
