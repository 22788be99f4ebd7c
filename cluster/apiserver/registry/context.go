package registry

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
)

// Lookup reads other objects from the API server's cache, which may be slightly out of date, like upstream's informers.
// The returned objects are shared and must not be modified.
type Lookup interface {
	// Get returns the object, or nil if there is none.
	Get(r *api.Resource, namespace, name string) api.Object
	// Each calls fn for every object of a namespace ("" means all) in key order, until fn returns false.
	Each(r *api.Resource, namespace string, fn func(api.Object) bool)
}

// Context contains everything that a decision depends on, apart from the objects involved.
type Context struct {
	Now    time.Time        // the server's wall clock
	UID    func() types.UID // returns a new UID on each call
	Random func() uint64    // for name suffixes, cluster IPs and node ports
	// Identify returns the UID of a new object, from which the suffix of its name follows. If it is nil, UID and Random are used.
	Identify func(*api.Resource, api.Object) types.UID
	User     *api.User
	Lookup   Lookup
	DryRun   bool
	// Refusal has the obstacle and the inputs if admission has refused the request because of another object.
	Refusal *decision.Decision
	// Patches is true if the verb of the request is patch.
	Patches bool
	// Authorizer answers what the user may do; nil allows everything.
	Authorizer *authorization.Authorizer
	// FieldValidation says what happens to unknown fields of custom resources and patches: metav1.FieldValidationStrict and so on.
	FieldValidation string
	// FieldManager and UserAgent are those of the request. They name the writer in managedFields.
	FieldManager, UserAgent string
	// Bounded is that of the request: see bounded.go.
	Bounded bool
	// Dynamic holds the admission policies and webhooks. It is nil if there are none.
	Dynamic *dynamic.Chain
	// Conversions must be set if the entry has a Converter.
	Conversions Conversions
	// Without lists the disabled admission plugins.
	Without Admission
	// NodeTolerations are the default tolerations for failed nodes, as returned by the function NodeTolerations.
	NodeTolerations []corev1.Toleration
	// PodSecurity configures the PodSecurity admission plugin; nil means upstream's default.
	PodSecurity *PodSecurity
	// Gates overrides the defaults of feature gates.
	Gates map[string]bool
	// Minor is the minor version of Kubernetes, or 0. Gates must include its defaults: see api.GatesOf.
	Minor int
	// Labels lets bound pods share their labels. It may be nil.
	Labels *BoundLabels
	// RecentPatches may be nil.
	RecentPatches *RecentPatches
	// Warnings are returned to the client with the response.
	Warnings []string
	// WantsWarnings is true if the client reads warnings. Components do not.
	WantsWarnings bool
	// Audit holds annotations for the audit log.
	Audit map[string]string
	// Bugs selects planted bugs.
	Bugs Bugs

	// draws is nil unless the decision may be repeated.
	draws *Draws
}

// Admission is a set of those admission plugins that can be disabled.
type Admission uint8

// The admission plugins, by kube-apiserver's names.
const (
	AdmitServiceAccount Admission = 1 << iota
	AdmitPriority
	AdmitTaintNodesByCondition
)

var admissionNames = []struct {
	name   string
	plugin Admission
}{{"ServiceAccount", AdmitServiceAccount}, {"Priority", AdmitPriority}, {"TaintNodesByCondition", AdmitTaintNodesByCondition}}

// ParseAdmission returns the set of the named plugins.
func ParseAdmission(names []string) (set Admission, err error) {
	for _, name := range names {
		known := false
		for _, n := range admissionNames {
			if n.name == name {
				set, known = set|n.plugin, true
			}
		}
		if !known {
			return 0, fmt.Errorf("admission plugin %q: want ServiceAccount, Priority or TaintNodesByCondition", name)
		}
	}
	return set, nil
}

// has reports whether a plugin is in the set.
func (a Admission) has(plugin Admission) bool { return a&plugin != 0 }

// time returns Now in the precision of API objects.
func (c *Context) time() metav1.Time { return api.Time(c.Now) }

// Action is what the server does with an Outcome.
type Action uint8

const (
	// Nothing: leave the stored object unchanged, because the request changes nothing or the object is already being
	// deleted.
	Nothing Action = iota
	// Write: store Object.
	Write
	// Remove: delete the stored object.
	Remove
	// WriteThenRemove: store Object and then delete it, as for a pod that is deleted without grace period. This takes
	// two revisions.
	WriteThenRemove
)

// Outcome is the result of a decision.
type Outcome struct {
	Action Action
	// Object is the object to store, in the storage resource's type and without its new resource version, or the object
	// to remove.
	Object api.Object
	// Before lists conditional writes of other objects that must succeed first. If one fails, the decision must be
	// repeated.
	Before []Conditional
	// Response, if set, is returned to the client instead of Object. It is used for Scale, and gets the resource
	// version of the write.
	Response api.Object
	// Bare makes the response a Status without object, as for binding, eviction, and the deletion of most resources.
	Bare bool
	// Then, if set, makes the server delete the object with these options after it has been written. It is used for
	// evictions.
	Then *metav1.DeleteOptions
}

// Conditional replaces Old with New, on condition that Old is still the stored object.
type Conditional struct {
	Resource *api.Resource
	Old, New api.Object
}

func conflict(r *api.Resource, name string, err error) error {
	return apierrors.NewConflict(r.GroupResource(), name, err)
}
