package nodefit

// Rule is a kind of reason that keeps a pod off a node.
type Rule uint8

// Values of Rule, in the order in which they are checked.
const (
	None         Rule = iota
	Resources         // the node has too little left of the resource Name
	Claim             // the claim Name does not exist, or cannot be bound on any node
	Taint             // the pod does not tolerate a taint
	NodeAffinity      // the node does not match the pod's node selector or node affinity
	HostPort          // another pod has one of its host ports
	Volume            // the node does not reach the volume of the claim Name
	NewVolume         // the claim Name cannot get a volume that the node reaches
	Spread            // a topology spread constraint
	PodAffinity       // the node is not near the pods that the pod needs
	AntiAffinity      // the pod avoids another pod, or another pod avoids it
	Cordon            // the node is unschedulable
)

// Obstacle is one reason that keeps a pod off a node. The zero value is no obstacle.
type Obstacle struct {
	Rule Rule
	// Name is that of a resource, or the namespace/name of a claim.
	Name string
	// Text has the scheduler's words.
	Text string
}

func obstacleIf(broken bool, rule Rule, text string) Obstacle {
	if !broken {
		return Obstacle{}
	}
	return Obstacle{Rule: rule, Text: text}
}
