# Written by fauxkube calibrate.
# --cost-table and spec.cluster.costTable.file take this file.
#
# Fitted:
#   kube-apiserver: 15.6 s by process_cpu_seconds_total in 7 intervals, where the built-in table has 11.2 s; the fit is
#       off by 5 % in an interval
#     × 1.39 requests (the rest of apiserver.*): from apiserver_request_total, apiserver_watch_cache_events_received_total
#     × 1.39 bytes (costs per unit of apiserver.decode, apiserver.admission, apiserver.encode, apiserver.cache.decode,
#         apiserver.watch.encode): the first factor; not told apart
#     × 1.39 lists (apiserver.list): the first factor; not told apart
#     × 1.39 watch events (costs per unit of apiserver.watch.send): the first factor; not told apart
#     × 1.41 background work (kube-apiserver.background): from the lengths of the intervals
#
# Left as in the built-in table:
#   scheduler.*: there are no scrapes of kube-scheduler
#   client.*, kcm.*, kube-controller-manager.*: there are no scrapes of kube-controller-manager
#   etcd.* other than etcd.fsync: there are no scrapes of etcd
#   etcd.fsync: it needs two scrapes of etcd
#   coredns.*, host.*, ingress.*, kube-scheduler.*, kubelet.*, kubeproxy.*, kwok.*, program.*, runtime.*: the control
#       plane's metrics do not measure them
#
# note: the scrapes do not have the number of nodes, so background work was fitted as that of a cluster without any;
#     --nodes gives it
apiVersion: fauxkube.dev/v1alpha1
kind: CostTable
name: prod
base: 7cd90c20
rows:
  apiserver.admission: {fixed: 945µs, perUnit: 21ns}
  apiserver.cache.decode: {fixed: 139µs, perUnit: 7ns}
  apiserver.decode: {fixed: 361µs, perUnit: 14ns}
  apiserver.encode: {fixed: 834µs, perUnit: 8ns}
  apiserver.gc: {fixed: 208ms}
  apiserver.list: {perUnit: 278ns}
  apiserver.list.item: {perUnit: 34.7µs}
  apiserver.list.selector: {perUnit: 1.11µs}
  apiserver.watch.encode: {perUnit: 14ns}
  apiserver.watch.send: {perUnit: 41.7µs}
  apiserver.watch.start: {fixed: 278µs}
  kube-apiserver.background: {fixed: 4.24ms, perUnit: 22.6µs}
