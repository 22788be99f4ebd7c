package clients

import (
	"cmp"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// DependencyKind says what a dependency provides.
type DependencyKind string

// The kinds of dependencies.
const (
	DNS               DependencyKind = "cluster DNS"
	IngressController DependencyKind = "ingress controller"
	Webhook           DependencyKind = "webhook"
	VolumeServer      DependencyKind = "volume server"
)

// Dependency is something that some workloads serve and others need.
type Dependency struct {
	Kind DependencyKind
	// Name is that of the webhook, the class, the Gateway or the volumes' Service. It is empty for DNS.
	Name string
	// Servers and Dependents are not empty, and have no workload in common.
	Servers, Dependents []reports.Ref
}

// String names the dependency within a sentence.
func (d Dependency) String() string {
	if d.Kind == DNS {
		return "the cluster's DNS"
	}
	return "the " + string(d.Kind) + " " + d.Name
}

// depend adds a dependency, or further dependents of a known one. It returns its index, or -1 if it lacks servers or dependents.
func (s *surveyor) depend(d Dependency) int {
	d.Dependents = slices.DeleteFunc(d.Dependents, func(r reports.Ref) bool { return slices.Contains(d.Servers, r) })
	if len(d.Servers) == 0 || len(d.Dependents) == 0 {
		return -1
	}
	for i := range s.Dependencies {
		if known := &s.Dependencies[i]; known.Kind == d.Kind && known.Name == d.Name && slices.Equal(known.Servers, d.Servers) {
			known.Dependents = refs.Distinct(slices.Concat(known.Dependents, d.Dependents))
			return i
		}
	}
	s.Dependencies = append(s.Dependencies, d)
	return len(s.Dependencies) - 1
}

func (s *surveyor) findDNS() {
	servers := s.behind("kube-system/kube-dns")
	if len(servers) == 0 {
		servers = s.where(func(w *workload) bool { return w.ready && servesDNS(w.pod) })
	}
	s.depend(Dependency{Kind: DNS, Servers: servers, Dependents: s.where(func(w *workload) bool {
		spec := &w.pod.Spec
		return spec.DNSPolicy == corev1.DNSClusterFirstWithHostNet || spec.DNSPolicy == corev1.DNSClusterFirst && !spec.HostNetwork
	})})
}

// servesDNS recognizes the pods of the cluster's DNS without their Service.
func servesDNS(pod *corev1.Pod) bool {
	return pod.Labels["k8s-app"] == "kube-dns" || pod.Labels["dns.operator.openshift.io/daemonset-dns"] != "" ||
		pod.Namespace == metav1.NamespaceSystem && !pod.Spec.HostNetwork && runs(pod, "coredns")
}

// runs reports whether the repository of one of a pod's images has one of the endings.
func runs(pod *corev1.Pod, endings ...string) bool {
	for i := range pod.Spec.Containers {
		repository := runtime.Repository(pod.Spec.Containers[i].Image)
		if slices.ContainsFunc(endings, func(e string) bool { return strings.HasSuffix(repository, e) }) {
			return true
		}
	}
	return false
}

// findWebhooks finds those that fail closed. Their matchConditions are assumed to hold.
func (s *surveyor) findWebhooks(dumped []twin.PodWebhook) {
	for _, o := range slices.Concat(s.store.List(api.MutatingWebhookConfigurations, "", nil), s.store.List(api.ValidatingWebhookConfigurations, "", nil)) {
		for _, h := range webhook.In(o) {
			to := h.ClientConfig.Service
			if to == nil || h.FailsOpen() {
				continue
			}
			isCalled := CalledFor(s.store, &h)
			s.depend(Dependency{Webhook, h.Name, s.behind(api.Key(to.Namespace, to.Name)), s.where(func(w *workload) bool {
				return isCalled(w.pod, w.Object)
			})})
		}
	}
	for _, h := range dumped {
		selects := selectorOf(s.store, h.NamespaceSelector, h.ObjectSelector)
		s.depend(Dependency{Webhook, h.Name, s.behind(h.Service), s.where(func(w *workload) bool { return selects(w.pod) })})
	}
}

// CalledFor returns a function that reports whether a webhook sees the creation of a pod, or changes of its owner, which may be nil.
func CalledFor(store *cluster.Store, h *webhook.Configured) func(pod *corev1.Pod, owner api.Object) bool {
	selects := selectorOf(store, h.NamespaceSelector, h.ObjectSelector)
	return func(pod *corev1.Pod, owner api.Object) bool {
		return covers(h.Rules, api.Pods, admissionv1.Create) && selects(pod) ||
			owner != nil && covers(h.Rules, api.ResourceOf(owner), admissionv1.Create, admissionv1.Update) && selects(owner)
	}
}

// selectorOf combines those of a webhook. One that is missing matches everything.
func selectorOf(store *cluster.Store, namespaces, objects *metav1.LabelSelector) func(api.Object) bool {
	all := &metav1.LabelSelector{}
	byNamespace, byObject := api.Selector(cmp.Or(namespaces, all)), api.Selector(cmp.Or(objects, all))
	return func(o api.Object) bool {
		namespace, exists := store.Get(api.Namespaces, o.GetNamespace())
		return exists && byNamespace.Matches(labels.Set(namespace.GetLabels())) && byObject.Matches(labels.Set(o.GetLabels()))
	}
}

func covers(rules []admissionv1.RuleWithOperations, r *api.Resource, operations ...admissionv1.OperationType) bool {
	return slices.ContainsFunc(rules, func(rule admissionv1.RuleWithOperations) bool {
		return includes(rule.Operations, operations...) && includes(rule.APIGroups, r.Group) && includes(rule.APIVersions, r.Version) &&
			includes(rule.Resources, r.Name, r.Name+"/*", "*/*") && api.Deref(rule.Scope, admissionv1.AllScopes) != admissionv1.ClusterScope
	})
}

// includes reports whether a list of a rule has the wildcard or one of the values.
func includes[T ~string](list []T, values ...T) bool {
	return slices.ContainsFunc(list, func(v T) bool { return v == "*" || slices.Contains(values, v) })
}

func (s *surveyor) findVolumeServers() {
	services := map[string]string{} // by address and name
	for _, service := range api.Items[*corev1.Service](s.store.List(api.Services, "", nil)) {
		services[service.Spec.ClusterIP], services[service.Name+"."+service.Namespace] = api.KeyOf(service), api.KeyOf(service)
	}
	for _, w := range s.workloads {
		for i := range w.pod.Spec.Volumes {
			host, _, _ := strings.Cut(s.serverOf(w.pod.Namespace, &w.pod.Spec.Volumes[i])+".", ".svc.")
			host = strings.TrimSuffix(host, ".")
			if key := cmp.Or(services[host], services[host+"."+w.pod.Namespace]); host != "" && key != "" {
				s.depend(Dependency{VolumeServer, key, s.behind(key), []reports.Ref{w.Ref}})
			}
		}
	}
}

// serverOf returns the host from which a volume is mounted, or "".
func (s *surveyor) serverOf(namespace string, v *corev1.Volume) string {
	switch {
	case v.NFS != nil:
		return v.NFS.Server
	case v.CSI != nil:
		return serverIn(v.CSI.VolumeAttributes)
	case v.PersistentVolumeClaim == nil:
		return ""
	}
	claim, exists := s.store.Get(api.PersistentVolumeClaims, api.Key(namespace, v.PersistentVolumeClaim.ClaimName))
	if !exists {
		return ""
	}
	volume, exists := s.store.Get(api.PersistentVolumes, claim.(*corev1.PersistentVolumeClaim).Spec.VolumeName)
	if !exists {
		return ""
	}
	spec := &volume.(*corev1.PersistentVolume).Spec
	switch class, hasClass := s.store.Get(api.StorageClasses, spec.StorageClassName); {
	case spec.NFS != nil:
		return spec.NFS.Server
	case spec.CSI == nil:
		return ""
	case hasClass: // The simulated provisioner does not copy parameters into attributes.
		return cmp.Or(serverIn(spec.CSI.VolumeAttributes), serverIn(class.(*storagev1.StorageClass).Parameters))
	}
	return serverIn(spec.CSI.VolumeAttributes)
}

// serverIn reads the attributes of the CSI drivers for NFS (server) and SMB (source, as //host/share).
func serverIn(attributes map[string]string) string {
	host, _, _ := strings.Cut(strings.TrimPrefix(attributes["source"], "//"), "/")
	return cmp.Or(attributes["server"], host)
}
