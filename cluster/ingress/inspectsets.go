package ingress

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// A ListenerSet adds listeners to a Gateway (the Gateway API's apis/v1/listenerset_types.go). It is inspected, but not simulated.

// parentOfSet returns the Gateway of a ListenerSet.
func parentOfSet(set api.Object) (namespace, name string) {
	spec, _ := decodeSpec[struct{ ParentRef reference }](set, false) // Without a name, the inspection of the set fails.
	return cmp.Or(spec.ParentRef.Namespace, set.GetNamespace()), spec.ParentRef.Name
}

// homeOfGateway returns the namespace of the Gateway behind a parent in the namespace home.
func (n *Inspector) homeOfGateway(home string, parent reference) string {
	if set := n.get(kindListenerSet, home, parent.Name); set != nil && parent.Kind == kindListenerSet {
		home, _ = parentOfSet(set)
	}
	return home
}

func (n *Inspector) inspectListenerSet(set api.Object, found *Inspection) {
	n.inspectGateway(set, found)
	home, name := parentOfSet(set)
	key, gateway := api.Key(home, name), n.get(kindGateway, home, name)
	if name == "" {
		found.fail("it has no parentRef, so no Gateway uses it")
		return
	}
	if gateway == nil {
		found.leaveOut("no manifest has its Gateway %s, which is assumed to exist and to accept it", key)
		return
	}
	parent, _ := decodeSpec[gatewaySpec](gateway, false) // Its own inspection reports the error.
	allowed := parent.AllowedListeners.Namespaces
	if cmp.Or(allowed.From, "None") == "None" || !n.allows(allowed, home, set.GetNamespace()) {
		found.fail("Gateway %s does not accept it: its allowedListeners do not include the namespace %s", key, set.GetNamespace())
	}
	own, _ := decodeSpec[gatewaySpec](set, false) // inspectGateway has reported the error.
	merged := gatewaySpec{Listeners: slices.Concat(parent.Listeners, own.Listeners)}
	for i, l := range own.Listeners {
		if other := merged.conflictOf(&merged.Listeners[len(parent.Listeners)+i]); other != nil {
			found.fail("its listener %s cannot be told apart from the listener %s of Gateway %s", l.Name, other.Name, key)
		}
	}
}

// attachToSet checks a route's parent, which is a ListenerSet that exists.
func (n *Inspector) attachToSet(route api.Object, spec *routeSpec, parent reference, found *Inspection) {
	set := n.get(kindListenerSet, cmp.Or(parent.Namespace, route.GetNamespace()), parent.Name)
	listeners, _ := decodeSpec[gatewaySpec](set, false) // Its own inspection reports the error.
	if a := n.attach(route, spec, parent, &listeners); a.refusal != "" {
		found.fail("ListenerSet %s does not accept it: %s (%s)", api.KeyOf(set), refusals[a.refusal], a.refusal)
	}
	home, name := parentOfSet(set)
	if gateway := n.get(kindGateway, home, name); gateway != nil {
		class, _ := decodeSpec[gatewaySpec](gateway, false) // Its own inspection reports the error.
		found.Classes = append(found.Classes, class.GatewayClassName)
	}
}
