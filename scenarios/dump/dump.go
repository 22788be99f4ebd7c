package dump

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Dump is the content of a cluster at one time. Its objects are as the input has them: they are neither defaulted nor validated, and
// they may refer to objects that are missing.
type Dump struct {
	// Source is the path that was read.
	Source string
	// Time is when the dump was taken, in UTC. If the input does not say, it is the newest time in an object, or zero if there is none.
	Time time.Time
	// ServerVersion is that of the API server, such as v1.33.2-eks-1234. It is empty if the input does not say.
	ServerVersion string

	// Objects are those of the kinds in api.Resources, in that version and order, then by namespace and name. Each occurs once. They
	// have no TypeMeta and no managedFields, and their times are in UTC. Events are left out. The values of Secrets are placeholders.
	Objects []api.Object
	// Custom are the objects of all other kinds, by group, kind, namespace and name. Their definitions may be missing.
	Custom []*unstructured.Unstructured
	// Usage is what containers used, by namespace/pod/container.
	Usage map[string]corev1.ResourceList

	// History, if not nil, is what happened from Time on.
	History *history.History
	// Guesses say what could not be restored, if the dump was rewound from a later one.
	Guesses []Guess

	// Listed are the kinds that the input has an object or a list of, even an empty list. For any other kind it is not known whether
	// the cluster has objects.
	Listed []schema.GroupKind
	// Gaps are the lists that failed when the dump was taken.
	Gaps []Gap
	// Partial says that the tool that took the dump left out namespaces, and that the input does not say which.
	Partial bool
	// Skipped are the files of a folder or an archive that hold no objects of the cluster. Logs are not listed.
	Skipped []string

	// Hashed says that free text, such as the values of ConfigMaps and environment variables, is replaced by keyed hashes.
	Hashed bool
	// Anonymized says that names were replaced too.
	Anonymized bool

	secretValues []*corev1.Secret
	positions    map[metav1.Object]position
	// ambiguous names the objects that the input has with different UIDs, or with different content and nothing that tells which is newer.
	ambiguous []string
	// skippedText describes the parts of files that were not read, and redacted names the files that have masks.
	skippedText, redacted []string
}

// Guess is one way in which a rewound dump may differ from the cluster at its time.
type Guess struct {
	// What has no names or values from the cluster.
	What string `json:"what"`
	// Objects name those that are affected. There are none if they are unknown.
	Objects []string `json:"objects,omitempty"`
}

// Gap is a list of objects that could not be read from the cluster.
type Gap struct {
	Group string `json:"group,omitempty"`
	Kind  string `json:"kind"`
	// Namespace is empty if the gap is not limited to one namespace.
	Namespace string `json:"namespace,omitempty"`
	// Forbidden says that the user lacked the permission. Otherwise the request failed for another reason, or the reason is unknown.
	Forbidden bool `json:"forbidden,omitempty"`
}

// GroupKind returns the kind that is missing.
func (g Gap) GroupKind() schema.GroupKind { return schema.GroupKind{Group: g.Group, Kind: g.Kind} }

// Covers reports whether a kind was listed, and without a gap. A dump that covers PodDisruptionBudgets and has none is that of a
// cluster without any.
func (d *Dump) Covers(kind schema.GroupKind) bool {
	return slices.Contains(d.Listed, kind) && !slices.ContainsFunc(d.Gaps, func(g Gap) bool { return g.GroupKind() == kind })
}

type position struct {
	file string
	line int
}

// Where returns the file and the line on which one of Objects or Custom begins. For any other object it returns Source and 0.
func (d *Dump) Where(o metav1.Object) (file string, line int) {
	if at, ok := d.positions[o]; ok {
		return at.file, at.line
	}
	return d.Source, 0
}

// ScenarioError is the error of Read for a file that is a scenario.
type ScenarioError struct {
	File string
	// Data is the content of the file, which may be a pipe that cannot be read again.
	Data []byte
}

func (e *ScenarioError) Error() string {
	return e.File + ": this is a scenario, not a dump of a cluster"
}
