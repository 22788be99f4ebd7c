package reports

// Decision explains a scheduling attempt for a pod.
type Decision struct {
	Pod       string   `json:"pod"` // namespace/name
	At        *float64 `json:"atSeconds"`
	Scheduler string   `json:"scheduler"`
	Attempt   int      `json:"attempt"`
	// Node is the chosen node, or "" if the pod could not be scheduled. Message then contains the reason.
	Node    string         `json:"node,omitempty"`
	Message string         `json:"message,omitempty"`
	Nodes   []DecisionNode `json:"nodes,omitempty"`
	// NominatedNode is the node on which the attempt makes room by preempting the Victims. Each is a namespace/name.
	NominatedNode string   `json:"nominatedNode,omitempty"`
	Victims       []string `json:"victims,omitempty"`
}

// DecisionNode contains the results of the plugins for a node.
type DecisionNode struct {
	Node     string    `json:"node"`
	Refusals []Refusal `json:"refusals,omitempty"`
	Scores   []Score   `json:"scores,omitempty"`
	Total    int64     `json:"total,omitempty"`
}

// Refusal is the rejection of a node by a Filter plugin.
type Refusal struct {
	Plugin  string   `json:"plugin"`
	Code    string   `json:"code"`
	Reasons []string `json:"reasons"`
}

// Score is the result of a Score plugin. Score is Raw after normalisation, and is multiplied by Weight.
type Score struct {
	Plugin string `json:"plugin"`
	Raw    int64  `json:"raw"`
	Score  int64  `json:"score"`
	Weight int64  `json:"weight"`
}
