package drill

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
)

// gate is a webhook that a workload serves, and without which pods cannot be created. What the loss of all its replicas does is also
// deduced, for twins that do not call the webhook.
type gate struct {
	webhook string
	// own is true if the webhook must also admit the workload's own pods, which then never come back.
	own bool
}

// findGates marks the workloads that alone serve a webhook.
func (inv *inventory) findGates(store *cluster.Store, webhooks []scenarios.PodWebhook) {
	for _, h := range webhooks {
		o, exists := store.Get(api.Services, h.Service)
		if !exists || len(o.(*corev1.Service).Spec.Selector) == 0 {
			continue
		}
		servers := inv.named(func(w *Workload) bool {
			return !w.isPassive() && w.ref.Namespace == o.GetNamespace() && api.MatchesSet(o.(*corev1.Service).Spec.Selector, w.pods[0].Labels)
		})
		if len(servers) != 1 {
			continue
		}
		w, namespace := inv.workloads[inv.index[servers[0]]], map[string]string{}
		if n, ok := store.Get(api.Namespaces, o.GetNamespace()); ok {
			namespace = n.GetLabels()
		}
		if !w.gate.own {
			w.gate = gate{h.Name, !h.Conditional && admits(h.NamespaceSelector, namespace) && admits(h.ObjectSelector, w.pods[0].Labels)}
		}
	}
}

// admits reports whether a webhook's selector matches labels. A webhook without a selector matches all.
func admits(s *metav1.LabelSelector, set map[string]string) bool {
	selector, err := metav1.LabelSelectorAsSelector(s)
	return s == nil || err == nil && selector.Matches(labels.Set(set))
}

// correct changes the outcome of a workload that cannot be recreated without itself. A single pod that is evicted is left alone: its
// replacement may be admitted while it is still shutting down.
func (g gate) correct(o *Outcome, replicas int, kind TrialKind) {
	if g.own && o.Lowest == 0 && o.Recovered && kind != PoolUpgrade && kind != RollOut && kind != WebhookLoss {
		o.Recovered, o.RecoverySeconds, o.Never, o.Missing, o.cause = false, 0, true, replicas, cause{Webhook: g.webhook}
		o.Reason = fmt.Sprintf("its new pods need the webhook %s, which it serves itself", g.webhook)
	}
}

// hostData returns the path of a folder on its node to which a workload writes, if there is one.
func (w *Workload) hostData() string {
	spec := api.PodSpecOf(w.object)
	for _, v := range spec.Volumes {
		if v.HostPath == nil || w.isDaemonSet() || w.isPassive() {
			continue
		}
		kind := api.Deref(v.HostPath.Type, corev1.HostPathUnset)
		writes := slices.ContainsFunc(spec.Containers, func(c corev1.Container) bool {
			return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name && !m.ReadOnly })
		})
		if writes && (kind == corev1.HostPathUnset || kind == corev1.HostPathDirectory || kind == corev1.HostPathDirectoryOrCreate) {
			return v.HostPath.Path
		}
	}
	return ""
}

// adviseOnDependencies is about what the trials do not simulate.
func (w *Workload) adviseOnDependencies() {
	advised := slices.ContainsFunc(w.Advice, func(a Advice) bool { return a.Field == "webhook "+w.gate.webhook })
	if w.gate.webhook != "" && !advised && slices.ContainsFunc(w.Outcomes, func(o Outcome) bool { return o.Lowest == 0 && !o.Unavoidable && o.Trial != webhookLoss }) {
		remedy := "Run several replicas in different zones"
		if w.gate.own {
			remedy += ", and exclude its own namespace with namespaceSelector, or it cannot come back"
		}
		w.Advice = slices.Insert(w.Advice, 0, Advice{"webhook " + w.gate.webhook, remedy + ". Its failurePolicy is Fail, so the pods that it checks cannot be created while no replica serves."})
	}
	if path := w.hostData(); path != "" {
		w.Advice = append(w.Advice, Advice{w.podField("volumes"), fmt.Sprintf("If it needs its data, use a PersistentVolumeClaim. What it writes to the hostPath %s stays on its node, and the trials assume that it starts without that.", path)})
	}
}
