package standin

import (
	"crypto/sha256"
	_ "embed" // for the built-in table
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Table says what operators do with their pods. It is immutable. A nil *Table is the built-in one.
type Table struct {
	entries []entry
	// Products has the rows that the same file adds to the table of other products.
	Products products.Table
}

// Behaviour is what is assumed of a pod.
type Behaviour struct {
	// Known is true if an entry matches.
	Known bool
	// PerNode is true if the pod belongs to its node. It is deleted when the node is cordoned, so its budget blocks no drain.
	PerNode bool
	// Finite is true if the pod runs to completion, and is not created again.
	Finite bool
	// Majority, if not nil, says whether the workload needs a majority, whatever its budget demands.
	Majority *bool
	// SwitchesOver is true if a primary on a cordoned node hands over once a replica is ready. It then helps to wait for its budget.
	SwitchesOver bool
	// Says is a clause about what else is assumed. It may be empty.
	Says string
}

// entry describes the pods that match all of Owner (Kind.group), Namespace (a pattern of path.Match) and Labels.
type entry struct {
	Owner     string            `json:"owner,omitempty"`
	Namespace string            `json:"namespace,omitempty"`
	Labels    map[string]string `json:"labels,omitempty"`

	Replace  replaceWhen `json:"replace,omitempty"`
	PerNode  bool        `json:"perNode,omitempty"`
	Finite   *bool       `json:"finite,omitempty"`
	Majority *bool       `json:"majority,omitempty"`
	Primary  *roles      `json:"primary,omitempty"`
	Says     string      `json:"says,omitempty"`

	Line int `json:"-"`
}

type replaceWhen string

const (
	whenGone        replaceWhen = "gone"
	whenTerminating replaceWhen = "terminating"
	// whenNodeNotReady also deletes the pod by force as soon as its node is not ready.
	whenNodeNotReady replaceWhen = "nodeNotReady"
)

// roles says how an operator marks its primary: Labels have one of Values on it, and Replica on the other pods.
type roles struct {
	Labels  []string `json:"labels"`
	Values  []string `json:"values"`
	Replica string   `json:"replica"`
	// ClusterLabel has one value on the pods that share a primary. Without it, they are the pods of one owner.
	ClusterLabel string   `json:"clusterLabel,omitempty"`
	OnCordon     onCordon `json:"onCordon,omitempty"`
}

// onCordon is what happens to a primary on a cordoned node. By default it stays.
type onCordon string

const (
	switchOver onCordon = "switch"
	// switchOrDelete also deletes a primary that is the only instance.
	switchOrDelete onCordon = "switchOrDelete"
)

//go:embed operators.yaml
var builtInText []byte

var builtIn = sync.OnceValue(func() []entry {
	table, err := parseOwn("operators.yaml", builtInText)
	if err != nil {
		panic(err)
	}
	return table.entries
})

func (t *Table) all() []entry {
	if t == nil {
		return builtIn()
	}
	return t.entries
}

// Fingerprint is a hash of the entries. The name, layout and comments of their file do not change it.
func (t *Table) Fingerprint() string {
	data, err := json.Marshal(t.all())
	if err != nil {
		panic(err)
	}
	if t != nil {
		for _, r := range t.Products {
			data = fmt.Appendln(data, r.Kind, r.Names, r.Creates, r.Field, r.Name)
		}
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// Of returns what is assumed of a pod.
func (t *Table) Of(pod *corev1.Pod) Behaviour {
	e := t.find(pod)
	return Behaviour{
		Known: e != usual, PerNode: e.PerNode, Finite: e.isFinite(pod), Majority: e.Majority, Says: e.Says,
		SwitchesOver: e.Primary != nil && e.Primary.OnCordon != "",
	}
}

// usual applies to the pods that no entry matches.
var usual = &entry{}

func (t *Table) find(pod *corev1.Pod) *entry {
	var owner schema.GroupKind
	if ref := health.ManagerOf(pod); ref != nil {
		owner = kindOf(ref)
	}
	entries := t.all()
	for i := range entries {
		e := &entries[i]
		if e.Owner != "" && schema.ParseGroupKind(e.Owner) != owner || !api.MatchesSet(e.Labels, pod.Labels) {
			continue
		}
		if matches, _ := path.Match(e.Namespace, pod.Namespace); matches || e.Namespace == "" { // Parse has checked the pattern.
			return e
		}
	}
	return usual
}

func kindOf(ref *metav1.OwnerReference) schema.GroupKind {
	return schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind()
}

func (e *entry) isFinite(pod *corev1.Pod) bool {
	ends := pod.Spec.RestartPolicy == corev1.RestartPolicyNever || pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure
	return api.Deref(e.Finite, ends && e.isOperated(pod))
}

// isOperated reports whether an operator has created a pod. For a pod without an owner, only an entry can say so.
func (e *entry) isOperated(pod *corev1.Pod) bool {
	ref := health.ManagerOf(pod)
	if ref == nil {
		return e != usual && pod.Annotations[corev1.MirrorPodAnnotationKey] == ""
	}
	r := api.ForKind(ref.APIVersion, ref.Kind)
	return r == nil || r != api.Nodes && !r.HasPodTemplate()
}
