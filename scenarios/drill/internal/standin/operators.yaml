# The first entry that matches a pod applies.
operators:
# CloudNativePG: internal/controller/replicas.go.
- owner: Cluster.postgresql.cnpg.io
  majority: false
  primary: {labels: [cnpg.io/instanceRole, role], values: [primary], replica: replica, onCordon: switch}
  says: a ready replica takes over from a primary that is not ready or whose node is cordoned
# Zalando's postgres-operator: pkg/controller/node.go, and MigrateMasterPod in pkg/cluster/pod.go.
- labels: {application: spilo}
  majority: false
  primary: {labels: [spilo-role], values: [master, primary], replica: replica, clusterLabel: cluster-name, onCordon: switchOrDelete}
  says: the primary leaves a cordoned node, and a ready replica takes over from one that is not ready
# Crunchy's postgres-operator: internal/naming/labels.go. Patroni sets the label.
- labels: {postgres-operator.crunchydata.com/data: postgres}
  majority: false
  primary:
    labels: [postgres-operator.crunchydata.com/role]
    values: [master, primary]
    replica: replica
    clusterLabel: postgres-operator.crunchydata.com/cluster
  says: a ready replica takes over from a primary that is not ready
# Strimzi: maybeCreateOrPatchPod in StrimziPodSetController.java.
- owner: StrimziPodSet.core.strimzi.io
# OLM does not wait for the pod of a lost node: isPodDead in its registry reconciler.
- owner: CatalogSource.operators.coreos.com
  replace: terminating
  says: a pod is replaced as soon as it is terminating
# OpenKruise: a CloneSet counts only active pods (GetActivePods).
- owner: CloneSet.apps.kruise.io
  replace: terminating
  majority: false
  says: a pod is replaced as soon as it is terminating
- owner: DaemonSet.apps.kruise.io
  perNode: true
# Longhorn: syncInstanceManagerPDB in controller/instance_manager_controller.go.
- owner: InstanceManager.longhorn.io
  perNode: true
  finite: false
  says: no node has the last replica of a volume, so Longhorn lets it be drained
# Longhorn: controller/share_manager_controller.go.
- owner: ShareManager.longhorn.io
  finite: false
  replace: nodeNotReady
  says: a pod is replaced as soon as its node is not ready
# OpenShift: pkg/operator/staticpod/controller/guard in library-go.
- namespace: openshift-*
  labels: {app: guard}
  perNode: true
  says: guard pods let their nodes be drained
# Each pod of these kinds does one piece of work.
- {owner: Workflow.argoproj.io, finite: true}
- {owner: TaskRun.tekton.dev, finite: true}
- {owner: SparkApplication.sparkoperator.k8s.io, finite: true}
- {owner: EphemeralRunner.actions.github.com, finite: true}
