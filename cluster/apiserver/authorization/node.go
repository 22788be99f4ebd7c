package authorization

import (
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const nodePrefix = "system:node:"

// nodeOf returns the name of the node whose kubelet a user is.
func nodeOf(u *api.User) (string, bool) {
	name, ok := strings.CutPrefix(u.Name, nodePrefix)
	return name, ok && slices.Contains(u.Groups, user.NodesGroup)
}

func objection(reason string) verdict { return verdict{nodeReason: reason} }

func (q *Question) reads() bool { return q.Verb == "get" || q.Verb == "list" || q.Verb == "watch" }

func (q *Question) edits() bool { return q.Verb == "update" || q.Verb == "patch" }

// decideForNode is the Node authorizer (plugin/pkg/auth/authorizer/node).
func (a *Authorizer) decideForNode(node string, q *Question) verdict {
	if node == "" {
		return objection(fmt.Sprintf("unknown node for user %q", q.User.Name))
	}
	switch group, resource := q.Group, q.Resource; {
	case q.IsPath:
	case group == "" && resource == "pods":
		return a.nodeOnPods(node, q)
	case group == "" && resource == "nodes":
		return nodeOnNodes(node, q)
	case group == coordinationv1.GroupName && resource == "leases":
		return nodeOnLeases(node, q)
	case group == "" && (resource == "secrets" || resource == "configmaps"):
		return a.nodeReads(node, q)
	case group == "" && resource == "serviceaccounts":
		return a.nodeOnAccounts(node, q)
	case group == "" && resource == "persistentvolumeclaims" && q.Subresource == "status":
		if !q.edits() {
			return objection("can only get/update/patch this type")
		}
		return a.ifRelated(node, q)
	case group == "" && (resource == "persistentvolumeclaims" || resource == "persistentvolumes"),
		group == resourcev1.GroupName && resource == "resourceclaims", group == storagev1.GroupName && resource == "volumeattachments":
		return a.nodeGets(node, q)
	case group == storagev1.GroupName && resource == "csinodes":
		return nodeOnCSINodes(node, q)
	case group == resourcev1.GroupName && resource == "resourceslices":
		return a.nodeOnSlices(node, q)
	}
	return verdict{allowed: q.allowedBy(a.defaults.nodeRules) != nil}
}

func (a *Authorizer) ifRelated(node string, q *Question) verdict {
	switch {
	case q.Name == "":
		return objection("No Object name found")
	case a.related(node, q):
		return verdict{allowed: true}
	}
	return verdict{nodeReason: fmt.Sprintf("no relationship found between node '%s' and this object", node), unrelated: true}
}

func (a *Authorizer) nodeGets(node string, q *Question) verdict {
	switch {
	case q.Verb != "get":
		return objection("can only get individual resources of this type")
	case q.Subresource != "":
		return objection("cannot get subresource")
	}
	return a.ifRelated(node, q)
}

func (a *Authorizer) nodeReads(node string, q *Question) verdict {
	switch {
	case !q.reads():
		return objection("can only read resources of this type")
	case q.Subresource != "":
		return objection("cannot read subresource")
	case q.Namespace == "":
		return objection("can only read namespaced object of this type")
	}
	return a.ifRelated(node, q)
}

func (a *Authorizer) nodeOnPods(node string, q *Question) verdict {
	switch {
	case q.Subresource != "":
		return verdict{allowed: q.Subresource == "status" && q.edits() || q.Subresource == "eviction" && q.Verb == "create"}
	case !q.reads():
		return verdict{allowed: q.Verb == "create" || q.Verb == "delete"}
	case q.Verb != "get" && q.Node == node:
		return verdict{allowed: true}
	case q.Verb != "get" && q.Name == "":
		return objection("can only list/watch pods with spec.nodeName field selector")
	}
	return a.ifRelated(node, q)
}

func nodeOnNodes(node string, q *Question) verdict {
	switch {
	case q.Subresource != "":
		return verdict{allowed: q.Subresource == "status" && q.edits()}
	case !q.reads():
		return verdict{allowed: q.Verb == "create" || q.edits()}
	case q.Name == "":
		return objection(fmt.Sprintf("node '%s' cannot read all nodes, only its own Node object", node))
	case q.Name != node:
		return objection(fmt.Sprintf("node '%s' cannot read '%s', only its own Node object", node, q.Name))
	}
	return verdict{allowed: true}
}

func (a *Authorizer) nodeOnAccounts(node string, q *Question) verdict {
	switch {
	case q.Verb == "get" && q.Subresource == "":
		return a.nodeReads(node, q)
	case q.Verb != "create" || q.Name == "":
		return objection("can only create tokens for individual service accounts")
	case q.Subresource != "token":
		return objection("can only create token subresource of serviceaccount")
	}
	return a.ifRelated(node, q)
}

// isForOneObject reports whether the verb is one of those that concern a single object.
func (q *Question) isForOneObject() bool {
	return q.edits() || q.Verb == "get" || q.Verb == "create" || q.Verb == "delete"
}

const (
	onlyNodeLeases = `can only access leases in the "` + corev1.NamespaceNodeLease + `" system namespace`
	onlyOwnLease   = "can only access node lease with the same name as the requesting node"
	onlyOwnCSINode = "can only access CSINode with the same name as the requesting node"
)

func nodeOnLeases(node string, q *Question) verdict {
	switch {
	case !q.isForOneObject():
		return objection("can only get, create, update, patch, or delete a node lease")
	case q.Namespace != corev1.NamespaceNodeLease:
		return objection(onlyNodeLeases)
	case q.Verb != "create" && q.Name != node:
		return objection(onlyOwnLease)
	}
	return verdict{allowed: true}
}

func nodeOnCSINodes(node string, q *Question) verdict {
	switch {
	case q.Subresource == "status":
		return objection("CSINode status access requires CSIVolumeHealth feature")
	case q.Subresource != "":
		return objection("cannot authorize CSINode subresources")
	case !q.isForOneObject():
		return objection("can only get, create, update, patch, or delete a CSINode")
	case q.Verb != "create" && q.Name != node:
		return objection(onlyOwnCSINode)
	}
	return verdict{allowed: true}
}

func (a *Authorizer) nodeOnSlices(node string, q *Question) verdict {
	switch {
	case q.Subresource != "":
		return objection("cannot authorize ResourceSlice subresources")
	case q.Verb == "create":
		return verdict{allowed: true}
	case q.isForOneObject():
		return a.ifRelated(node, q)
	case !q.reads() && q.Verb != "deletecollection":
		return objection("only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, deletecollection")
	case q.Node != node:
		return objection("can only list/watch/deletecollection resourceslices with nodeName field selector")
	}
	return verdict{allowed: true}
}
