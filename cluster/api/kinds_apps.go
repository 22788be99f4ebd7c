package api

import (
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var (
	apps = group(appsv1.SchemeGroupVersion, appsv1.AddToScheme)

	Deployments = define(kind[*appsv1.Deployment]{
		version: apps, name: "deployments", short: []string{"deploy"}, inAll: true,
		actor:     "deployment-controller",
		readyWhen: "all replicas are updated and available, and there are no others",
		// A paused Deployment may keep the pods of its former template.
		ready: func(d *appsv1.Deployment) bool {
			want, s := Deref(d.Spec.Replicas, 1), &d.Status
			return s.ObservedGeneration >= d.Generation && (d.Spec.Paused || s.UpdatedReplicas == want) && s.Replicas == want && s.AvailableReplicas == want
		},
		template: deploymentTemplate,
		selector: deploymentSelector,
		replicas: func(d *appsv1.Deployment) Replicas {
			return Replicas{Deref(d.Spec.Replicas, 1), d.Status.AvailableReplicas}
		},
		scale: func(d *appsv1.Deployment) Scale { return Scale{&d.Spec.Replicas, d.Status.Replicas} },
		columns: workloadTable(deploymentTemplate, deploymentSelector,
			text("Ready", func(d *appsv1.Deployment) string {
				return fmt.Sprintf("%d/%d", d.Status.ReadyReplicas, Deref(d.Spec.Replicas, 1))
			}),
			number("Up-to-date", func(d *appsv1.Deployment) int32 { return d.Status.UpdatedReplicas }).asString(),
			number("Available", func(d *appsv1.Deployment) int32 { return d.Status.AvailableReplicas }).asString()),
	})

	ReplicaSets = define(kind[*appsv1.ReplicaSet]{
		version: apps, name: "replicasets", short: []string{"rs"}, inAll: true,
		actor:     "replicaset-controller",
		readyWhen: "all replicas are available",
		ready: func(rs *appsv1.ReplicaSet) bool {
			want, s := Deref(rs.Spec.Replicas, 1), &rs.Status
			return s.ObservedGeneration >= rs.Generation && s.Replicas == want && s.AvailableReplicas == want
		},
		template: replicaSetTemplate,
		selector: replicaSetSelector,
		replicas: func(rs *appsv1.ReplicaSet) Replicas {
			return Replicas{Deref(rs.Spec.Replicas, 1), rs.Status.AvailableReplicas}
		},
		scale: func(rs *appsv1.ReplicaSet) Scale { return Scale{&rs.Spec.Replicas, rs.Status.Replicas} },
		columns: workloadTable(replicaSetTemplate, replicaSetSelector,
			number("Desired", func(rs *appsv1.ReplicaSet) int32 { return Deref(rs.Spec.Replicas, 1) }),
			number("Current", func(rs *appsv1.ReplicaSet) int32 { return rs.Status.Replicas }),
			number("Ready", func(rs *appsv1.ReplicaSet) int32 { return rs.Status.ReadyReplicas })),
	})

	DaemonSets = define(kind[*appsv1.DaemonSet]{
		version: apps, name: "daemonsets", short: []string{"ds"}, inAll: true,
		actor:     "daemonset-controller",
		readyWhen: "it is available on every node that it is for, and updated there unless its strategy is OnDelete",
		ready: func(ds *appsv1.DaemonSet) bool {
			s := &ds.Status
			updated := s.UpdatedNumberScheduled == s.DesiredNumberScheduled || ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
			return s.ObservedGeneration >= ds.Generation && updated && s.NumberAvailable == s.DesiredNumberScheduled
		},
		template: daemonSetTemplate,
		selector: daemonSetSelector,
		replicas: func(ds *appsv1.DaemonSet) Replicas {
			return Replicas{ds.Status.DesiredNumberScheduled, ds.Status.NumberAvailable}
		},
		columns: workloadTable(daemonSetTemplate, daemonSetSelector,
			number("Desired", func(ds *appsv1.DaemonSet) int32 { return ds.Status.DesiredNumberScheduled }),
			number("Current", func(ds *appsv1.DaemonSet) int32 { return ds.Status.CurrentNumberScheduled }),
			number("Ready", func(ds *appsv1.DaemonSet) int32 { return ds.Status.NumberReady }),
			number("Up-to-date", func(ds *appsv1.DaemonSet) int32 { return ds.Status.UpdatedNumberScheduled }),
			number("Available", func(ds *appsv1.DaemonSet) int32 { return ds.Status.NumberAvailable }),
			text("Node Selector", func(ds *appsv1.DaemonSet) string { return joinLabels(ds.Spec.Template.Spec.NodeSelector) })),
	})

	StatefulSets = define(kind[*appsv1.StatefulSet]{
		version: apps, name: "statefulsets", short: []string{"sts"}, inAll: true,
		actor:     "statefulset-controller",
		readyWhen: "all replicas are ready, and updated unless its strategy is OnDelete or its partition excludes them",
		ready: func(set *appsv1.StatefulSet) bool {
			want, s := Deref(set.Spec.Replicas, 1), &set.Status
			updated := s.UpdatedReplicas >= rolledOut(set) && s.UpdatedReplicas <= want
			return s.ObservedGeneration >= set.Generation && updated && s.ReadyReplicas == want
		},
		template: statefulSetTemplate,
		selector: func(set *appsv1.StatefulSet) *metav1.LabelSelector { return set.Spec.Selector },
		replicas: func(set *appsv1.StatefulSet) Replicas {
			return Replicas{Deref(set.Spec.Replicas, 1), set.Status.AvailableReplicas}
		},
		scale: func(set *appsv1.StatefulSet) Scale { return Scale{&set.Spec.Replicas, set.Status.Replicas} },
		columns: workloadTable(statefulSetTemplate, nil,
			text("Ready", func(set *appsv1.StatefulSet) string {
				return fmt.Sprintf("%d/%d", set.Status.ReadyReplicas, Deref(set.Spec.Replicas, 1))
			})),
	})

	ControllerRevisions = define(kind[*appsv1.ControllerRevision]{
		version: apps, name: "controllerrevisions",
		columns: table(
			text("Controller", func(r *appsv1.ControllerRevision) string {
				ref := ControllerOf(&r.ObjectMeta)
				if ref == nil {
					return "<none>"
				}
				kind := ref.Kind
				if group, _, named := strings.Cut(ref.APIVersion, "/"); named && group != "" {
					kind += "." + group
				}
				return strings.TrimPrefix(strings.ToLower(kind)+"/"+ref.Name, "/")
			}),
			number("Revision", func(r *appsv1.ControllerRevision) int64 { return r.Revision }).asString()),
	})
)

func deploymentTemplate(d *appsv1.Deployment) *corev1.PodTemplateSpec { return &d.Spec.Template }
func deploymentSelector(d *appsv1.Deployment) *metav1.LabelSelector   { return d.Spec.Selector }

func replicaSetTemplate(rs *appsv1.ReplicaSet) *corev1.PodTemplateSpec { return &rs.Spec.Template }
func replicaSetSelector(rs *appsv1.ReplicaSet) *metav1.LabelSelector   { return rs.Spec.Selector }

func daemonSetTemplate(ds *appsv1.DaemonSet) *corev1.PodTemplateSpec { return &ds.Spec.Template }
func daemonSetSelector(ds *appsv1.DaemonSet) *metav1.LabelSelector   { return ds.Spec.Selector }

func statefulSetTemplate(set *appsv1.StatefulSet) *corev1.PodTemplateSpec { return &set.Spec.Template }

// rolledOut is the number of replicas to which a StatefulSet's controller brings a new template by itself.
func rolledOut(set *appsv1.StatefulSet) int32 {
	strategy := &set.Spec.UpdateStrategy
	want := Deref(set.Spec.Replicas, 1)
	switch {
	case strategy.Type == appsv1.OnDeleteStatefulSetStrategyType:
		return 0
	case strategy.RollingUpdate != nil:
		return max(want-Deref(strategy.RollingUpdate.Partition, 0), 0)
	}
	return want
}
