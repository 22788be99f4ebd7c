package audit

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Write is a request that has changed the cluster. Those to Leases, Events and the like are left out.
type Write struct {
	// At is when the API server completed it.
	At time.Time
	// Verb is create, update, patch, delete or deletecollection.
	Verb, User string
	// Resource is nil for a kind that Fauxkube does not know.
	Resource                     *api.Resource
	Subresource, Namespace, Name string
	// Request and Response are JSON. Each is nil if the log does not have it, or if the kind is not one of history.Kinds.
	// The Request of an update is also nil if there is a Response.
	Request, Response []byte

	// file and line are the place of its entry. line is 0 unless the file has one entry on each line.
	file string
	line int
	// creates says that the status was 201, which an applied patch may have too. tooLarge says that a body was dropped for its size.
	creates, tooLarge bool
	// query has the parameters in the address of a deletion, unless the log lacks the address.
	query        url.Values
	lacksAddress bool
	// received is when a deletion arrived. It is zero if the log does not say.
	received time.Time
}

// Version is a whole version of an object of one of history.Kinds. Nobody may change it.
type Version struct {
	At     time.Time
	Object api.Object
	// Removed says that the object is gone, and Created that this write has created it.
	Removed, Created bool

	// old is the version before it, or nil. isLogged says that Object is a body from the log, and not derived from old.
	old      api.Object
	isLogged bool
}

// The verbs of writes, and the subresources whose requests say what has changed.
const (
	verbCreate    = "create"
	verbUpdate    = "update"
	verbPatch     = "patch"
	verbDelete    = "delete"
	verbDeleteAll = "deletecollection"

	binding  = "binding"
	eviction = "eviction"
	scale    = "scale"
	status   = "status"
)

var replayed = history.Kinds()

func isReplayed(r *api.Resource) bool { return slices.Contains(replayed, r) }

// essential are the kinds without whose bodies a replay means nothing. A history uses the status of no other kind.
var essential = []*api.Resource{api.Pods, api.Nodes, api.Deployments, api.StatefulSets, api.DaemonSets, api.CronJobs, api.Jobs}

// lacksBody reports whether the log does not say what a write to a replayed kind has changed. The request alone is not enough for most:
// it lacks the defaults, and the log does not have the type of a patch.
func (w *Write) lacksBody() bool {
	switch {
	case w.Verb == verbDelete, w.Subresource == eviction:
		return false
	case w.Verb == verbDeleteAll:
		return w.Response == nil && w.Selector() == nil
	case w.Subresource == binding:
		return w.Request == nil
	case w.Subresource == status, w.Subresource == scale:
		return w.Response == nil && (len(w.Request) == 0 || w.Request[0] != '{')
	}
	return w.Response == nil
}

// gracePeriod returns the seconds that a deletion or an eviction asks for, or nil.
func (w *Write) gracePeriod() *int64 {
	if seconds, err := strconv.ParseInt(w.query.Get("gracePeriodSeconds"), 10, 64); err == nil && w.Request == nil {
		return &seconds
	}
	return deleteOptions(w.Request).GracePeriodSeconds
}

func (w *Write) isOfKubelet() bool { return strings.HasPrefix(w.User, "system:node:") }

// isOfComponent reports whether the user is a part of Kubernetes or of a cloud's control plane.
func (w *Write) isOfComponent() bool {
	prefixes := []string{"system:node:", "system:kube-", "system:apiserver", "system:serviceaccount:kube-system:", "system:addon-manager",
		"system:cloud-controller-manager", "system:cluster-autoscaler", "system:gke-", "eks:", "aksService"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(w.User, prefix) })
}
