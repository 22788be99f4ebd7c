// Package networkpolicy simulates the part of a network plugin that enforces NetworkPolicies.
//
//	agent.go   the agent of a node: watches policies, pods and namespaces, and applies each change after a delay
//	policy.go  what a policy allows (no side effects)
//
// The client's node checks egress and the server's node checks ingress, after kube-proxy has replaced a Service's address. Each
// uses what its own agent has applied. A pod is isolated from its start, but selectors match it as a peer only when its address has
// reached the agent through the pod's status. If the API is down, the rules stay as they are.
//
// Where Kubernetes leaves the choice to the plugin: denied packets are dropped, established connections stay open, an ipBlock also
// matches addresses of pods, and pods with hostNetwork count as their node. A node always reaches its own pods.
package networkpolicy
