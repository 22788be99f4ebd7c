# Zalando, January 2019. Retries multiplied the calls of a Node.js service to hosts outside of the cluster, and it cached no DNS answers. With
# the default of ndots: 5, a name with fewer dots is tried in every search domain first, for IPv4 and IPv6: ten queries for one lookup. All
# CoreDNS pods exceeded their memory limit of 100Mi, again after each restart, and the shop failed for more than an hour.
#
# Here there are three search domains, so a lookup takes eight queries. A CPU limit scales CoreDNS down to 2,500 queries a second. A spike of
# 1,000 requests a second asks for 8,000: queries pile up in memory until the pods are killed, and a bystander loses requests too.
# With ndots: 2, the same spike takes 2,000 queries a second, and nothing fails.
#
# Lesson: lower ndots or end external names with a dot, and cache on each node (cluster.dns.nodeLocalCache).
# Source: "Total DNS outage in Kubernetes cluster", Zalando.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: zalando-dns-2019
  labels: {suite: outages}
  annotations:
    description: "ndots: 5 multiplies the lookups of a spike until CoreDNS runs out of memory"
spec:
  cluster:
    nodePools: [{name: node, count: 3}]
    network:
      externalHosts: [{name: catalog.example.com}]
    images:
      "shop/aggregator:*": {startup: 1s}
      "shop/monitor:*": {startup: 1s}
  steps:
  - name: up
    kubectl:
    - set resources -n kube-system deployment/coredns --requests=cpu=50m --limits=cpu=50m,memory=100Mi
    - create deployment aggregator --image=shop/aggregator:1 --replicas=3
    - create deployment monitor --image=shop/monitor:1
  - {name: ready, wait: "list('Deployment').all(d, ready(d))", within: 2m}
  - {name: usual, after: ready+10s, requests: {url: "http://catalog.example.com/", from: app=aggregator, every: 10ms, count: 100}, outsideFaults: {}}
  - {name: spike, requests: {url: "http://catalog.example.com/", from: app=aggregator, every: 1ms, for: 10s}, outsideFaults: {}}
  - {name: bystander, requests: {url: "http://catalog.example.com/", from: app=monitor, for: 10s}, outsideFaults: {}}
  - name: ndots
    after: spike+1m
    kubectl:
    - >-
      patch deployment aggregator
      -p '{"spec": {"template": {"spec": {"dnsConfig": {"options": [{"name": "ndots", "value": "2"}]}}}}}'
    - rollout status deployment/aggregator
  - {name: same-spike, after: ndots+10s, requests: {url: "http://catalog.example.com/", from: app=aggregator, every: 1ms, for: 10s}, outsideFaults: {}}
  expect:
  - name: the usual load is no problem
    finally: requests('usual').failed == 0
    outsideFaults: {}
  - name: the spike gets CoreDNS killed for its memory
    eventually: >-
      list('Pod', 'kube-system', 'k8s-app=kube-dns').exists(p, p.status.containerStatuses.exists(c,
      has(c.lastState.terminated) && c.lastState.terminated.reason == 'OOMKilled'))
    after: spike
    within: 30s
    outsideFaults: {stopAtFirst: true}
  - name: most requests fail, also those of others
    finally: requests('spike').failed > 5000 && requests('bystander').failed > 50 # of 10,000 and 100
    outsideFaults: {}
  - name: "with ndots: 2, none does"
    finally: requests('same-spike').failed == 0
    outsideFaults: {}
