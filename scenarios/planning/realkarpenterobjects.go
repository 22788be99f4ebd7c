package planning

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

// karpenterName is that of the real Karpenter's Deployment, of its namespace, and of its permissions.
const karpenterName = "karpenter"

// karpenterObjects install the real Karpenter. They are in the order in which they are created.
func karpenterObjects(arguments []string) []api.Object {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: karpenterName}}
	return slices.Concat([]api.Object{namespace}, karpenterPermissions(), []api.Object{karpenterDeployment(arguments)})
}

func karpenterPermissions() []api.Object {
	const name, read, write = karpenterName, "get list watch", " create update patch delete"
	rule := func(verbs, groups, resources string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{Verbs: strings.Fields(verbs), APIGroups: strings.Split(groups, " "), Resources: strings.Fields(resources)}
	}
	in := func(namespace string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }
	account := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: name, Name: name}}
	clusterRole := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name}
	role := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name}
	return []api.Object{
		&corev1.ServiceAccount{ObjectMeta: in(name)},
		&rbacv1.ClusterRole{ObjectMeta: in(""), Rules: []rbacv1.PolicyRule{
			rule(read+write, "karpenter.sh", "*"),
			rule(read+" create patch", "karpenter.k8s.aws karpenter.azure.com karpenter.kwok.sh", "*"),
			rule(read, "", "namespaces persistentvolumes persistentvolumeclaims replicationcontrollers"),
			rule(read, "apps", "daemonsets deployments replicasets statefulsets"),
			rule(read, "storage.k8s.io", "csinodes storageclasses volumeattachments"),
			rule(read, "policy", "poddisruptionbudgets"),
			rule(read+" update patch delete", "", "nodes"),
			rule(read+" delete", "", "pods"),
			rule("create", "", "pods/eviction"),
			rule("create patch", "", "events"),
			rule("get update", "apiextensions.k8s.io", "customresourcedefinitions"),
		}},
		&rbacv1.ClusterRoleBinding{ObjectMeta: in(""), Subjects: account, RoleRef: clusterRole},
		&rbacv1.Role{ObjectMeta: in(name), Rules: []rbacv1.PolicyRule{rule(read+write, "coordination.k8s.io", "leases")}},
		&rbacv1.RoleBinding{ObjectMeta: in(name), Subjects: account, RoleRef: role},
		&rbacv1.Role{ObjectMeta: in(provider.Namespace), Rules: []rbacv1.PolicyRule{rule(read+write, "", "configmaps")}},
		&rbacv1.RoleBinding{ObjectMeta: in(provider.Namespace), Subjects: account, RoleRef: role},
	}
}

// karpenterDeployment has one replica without requests. It prefers the control plane, so that it leaves the workers as the model does,
// and never runs on a node that it manages.
func karpenterDeployment(arguments []string) *appsv1.Deployment {
	const controlPlane = "node-role.kubernetes.io/control-plane"
	const healthPort = 8081 // Karpenter's default for --health-probe-port
	label := func(key string, operator corev1.NodeSelectorOperator) corev1.NodeSelectorTerm {
		return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: operator}}}
	}
	labels := map[string]string{"app.kubernetes.io/name": karpenterName}
	pod := corev1.PodSpec{
		ServiceAccountName: karpenterName, PriorityClassName: "system-cluster-critical",
		Tolerations: []corev1.Toleration{
			{Key: controlPlane, Operator: corev1.TolerationOpExists}, {Key: "CriticalAddonsOnly", Operator: corev1.TolerationOpExists},
		},
		Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{label("karpenter.sh/nodepool", corev1.NodeSelectorOpDoesNotExist)},
			},
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
				{Weight: 100, Preference: label(controlPlane, corev1.NodeSelectorOpExists)},
			},
		}},
		Containers: []corev1.Container{{
			Name: "controller", Image: KarpenterImage, ImagePullPolicy: corev1.PullIfNotPresent,
			Args: append([]string{
				"--leader-election-namespace=" + karpenterName,
				"--disable-cluster-state-observability=true", // Nothing would read its metrics.
				"--feature-gates=StaticCapacity=true",        // The model assumes it too.
			}, arguments...),
			// The boot waits for this probe, so the first step finds the schemas of Karpenter's kinds.
			StartupProbe: &corev1.Probe{
				ProbeHandler:  corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/healthz", Port: intstr.FromInt32(healthPort)}},
				PeriodSeconds: 1, FailureThreshold: 3600,
			},
		}},
	}
	return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: karpenterName, Name: karpenterName}, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: pod},
	}}
}
