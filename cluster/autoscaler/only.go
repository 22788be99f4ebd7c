package autoscaler

// Only returns a node with the same Node and Group, and those of n's pods that keep accepts. It is neither upcoming nor leaving, and
// Snapshot.Place does not use it.
func (n *Node) Only(keep func(*Pod) bool) *Node {
	var pods []*Pod
	for _, p := range n.Pods {
		if keep(p) {
			pods = append(pods, p)
		}
	}
	return newNode(n.Node, n.Group).With(pods...)
}
