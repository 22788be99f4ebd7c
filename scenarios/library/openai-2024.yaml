# OpenAI, December 2024. A new telemetry service made every node send API requests whose cost grew with the size of the cluster. They overwhelmed the
# control planes of the large clusters, on which service discovery through DNS depended. Cached DNS records expired only over
# 20 minutes, so the roll-out went on. Removing the service needed the very API servers that it had overloaded.
#
# Here, a cost of about 3 s for each list of pods stands for a large cluster, and records are cached for 3 minutes. The report does not say how
# DNS depended on the control plane; here CoreDNS shares its machines, as kubeadm installs it, and gets no CPU time. The check after
# the roll-out passes, while a name that is not cached already fails. Then the cache expires. One of OpenAI's remedies is to block
# the agents' access to the API first.
#
# A simulated CPU works in order of arrival, so the overload comes in waves: the lists that arrive during one wave are the next. A lookup
# that gets through between two waves is cached again. The agents ask often enough that one wave outlasts all requests of the outage, and the
# API server admits few enough lists at a time that the wave ends while the agents are blocked.
#
# Lesson: watch the control plane during a roll-out, and wait between its stages for longer than your caches last.
# Source: "API, ChatGPT & Sora Facing Issues", OpenAI's incident report of 11 December 2024.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: openai-2024
  labels: {suite: outages}
  annotations:
    description: an agent on every node overloads the control plane, and a DNS cache hides it until the records expire
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, cpu: 2}
    nodePools: [{name: node, count: 8}]
    apiServer: {extraArgs: {max-requests-inflight: "200", max-mutating-requests-inflight: "50"}}
    dns: {nodeLocalCache: true}
    costs:
      apiserver.list: {perUnit: 115ms}
    images:
      "ai/chat:*": {startup: 1s}
      "ai/model:*": {startup: 1s}
      "ai/telemetry:*": {lists: {resource: pods, every: 1200ms}}
  steps:
  - name: up
    kubectl:
    - >- # CoreDNS is on the control plane only if that is the first node to be ready, and only until its pods are replaced.
      patch deployment coredns -n kube-system
      -p '{"spec": {"template": {"spec": {"nodeSelector": {"node-role.kubernetes.io/control-plane": ""}}}}}'
    - create deployment chat --image=ai/chat:1 --replicas=2
    - create deployment model --image=ai/model:1 --replicas=2 --port=80
    - expose deployment model --port=80
    - expose deployment model --port=80 --name=model-batch
    - apply -f -
    manifest: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: node-local-dns, namespace: kube-system}
      data:
        Corefile: |
          . {
              bind 10.96.0.10
              cache {
                  success 9984 180 180
              }
              forward . 10.96.0.11
              reload
          }
  - {name: before, after: up+70s, requests: {url: "http://model/", from: app=chat, count: 20}, outsideFaults: {}}
  - name: telemetry
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: telemetry}
      spec:
        selector: {matchLabels: {app: telemetry}}
        template:
          metadata: {labels: {app: telemetry}}
          spec: {containers: [{name: agent, image: "ai/telemetry:1"}]}
  - {name: check, after: telemetry+1m, requests: {url: "http://model/", from: app=chat, every: 1s, for: 90s}, outsideFaults: {}}
  - {name: uncached, requests: {url: "http://model-batch/", from: app=chat, every: 1s, for: 90s}, outsideFaults: {}}
  - {name: expired, after: telemetry+3m, requests: {url: "http://model/", from: app=chat, every: 1s, count: 30}, outsideFaults: {}}
  - name: block
    chaos:
      kind: NetworkChaos
      spec: {action: partition, direction: both, mode: all, duration: 7m, selector: {nodes: [node-*]}, target: {mode: all, selector: {nodes: [cp-0]}}}
  - {name: remove, after: expired+5m, kubectl: delete daemonset telemetry}
  # Agents that still ran when the block ends would overload the API again before their kubelets had learnt to stop them.
  - {name: restart, chaos: {kind: NodeChaos, spec: {action: crash, mode: all, duration: 10s, selector: {nodes: [node-*]}}}}
  - {name: after, after: remove+5m, requests: {url: "http://model/", from: app=chat, count: 20}, outsideFaults: {}}
  expect:
  - name: the check after the roll-out passes
    finally: requests('before').failed == 0 && requests('check').failed == 0
    outsideFaults: {}
  - name: names that are not cached already fail
    finally: requests('uncached').successRate < 0.1 && requests('uncached').moments['resolving'] > 0
    outsideFaults: {recovery: 5m} # A fault can delay the agents, or keep them from the API.
  - name: when the records expire, the application fails too
    finally: requests('expired').successRate < 0.1 && requests('expired').moments['resolving'] > 0
    outsideFaults: {recovery: 5m}
  - name: without the agents, it recovers
    finally: requests('after').failed == 0
    outsideFaults: {recovery: 15m} # The outage never ends if the agents are not removed while they are blocked.
  hunt: # The outage never ends if the agents are not removed while they are blocked.
    without: [controller manager with an old view, kubelet with an old view, stale cache]
    # These expect the outage, which a fault that moves pods can lessen for good.
    ignore: [names that are not cached already fail, "when the records expire, the application fails too"]
