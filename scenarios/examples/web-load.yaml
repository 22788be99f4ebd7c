# The guide to performance reports uses this scenario. It holds, but loses requests at higher rates.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: web}
spec:
  seeds: 1-3
  cluster:
    applications:
    - {image: shop/web, cpuTime: 1ms, serviceTime: 40ms, concurrency: 4, queue: 20}
  steps:
  - name: up
    kubectl: [create deployment web --image=shop/web:1 --replicas=3 --port=80, expose deployment web --port=80 --type=LoadBalancer]
  - {name: ready, wait: "ready(get('Deployment', 'default/web')) && ready(get('Service', 'default/web'))"}
  - {name: customers, after: ready+30s, requests: {url: "http://web.default/", rate: 100, for: 20s}}
