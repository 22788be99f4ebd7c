package drill

import (
	"slices"
	"strings"
)

// clusterMap is the data that page.js draws. A large cluster has tens of thousands of moves, so texts are indexes in Texts.
type clusterMap struct {
	Nodes    []Node          `json:"nodes"`
	Trials   []mapTrial      `json:"trials"`
	Texts    []string        `json:"texts"`
	Harms    map[Harm]string `json:"harms"`
	Compared bool            `json:"compared"`

	indexes map[string]int
}

type mapTrial struct {
	Kind       TrialKind `json:"kind"`
	Title      string    `json:"title"`
	Target     string    `json:"target"`
	Equivalent []string  `json:"equivalent,omitempty"`
	Lost       []string  `json:"lost,omitempty"`
	Added      []Node    `json:"added,omitempty"`
	// Harm is the worst of the victims, or of those that a change makes worse.
	Harm    Harm        `json:"harm"`
	Remarks []string    `json:"remarks,omitempty"`
	Victims []mapVictim `json:"victims,omitempty"`
}

type mapVictim struct {
	Workload int  `json:"name"`
	Harm     Harm `json:"harm"`
	Text     int  `json:"text"`
	Mark     int  `json:"mark,omitempty"`
	Reason   int  `json:"reason,omitempty"`
	Worse    bool `json:"worse,omitempty"`
	// Moves have the pod, the node that it left, the node that it went to, and its requests in millicores and MiB.
	Moves [][5]int64 `json:"moves,omitempty"`
}

func newClusterMap(c *Cluster) *clusterMap {
	m := &clusterMap{Nodes: c.Nodes, Trials: []mapTrial{}, Harms: map[Harm]string{}, Compared: c.Compared, indexes: map[string]int{}}
	m.text("")
	for _, h := range []Harm{HarmDown, HarmOutage, HarmDegraded, HarmBlocks, HarmUnknown, HarmInterrupted, HarmNone} {
		m.Harms[h] = h.words()
	}
	for _, t := range c.Trials {
		shown := mapTrial{
			Kind: t.Kind, Title: strings.ToUpper(t.Name[:1]) + t.Name[1:], Target: t.Target, Equivalent: t.Equivalent, Lost: t.Lost, Added: t.Added, Harm: HarmNone,
		}
		for _, v := range t.Victims {
			if !c.Compared || v.Outcome.Worse {
				shown.Harm = worseHarm(shown.Harm, v.Harm)
			}
			shown.Victims = append(shown.Victims, m.victim(v))
		}
		if t.ControlPlaneDown {
			shown.Remarks = append(shown.Remarks, "the control plane stops, so nothing replaces lost pods")
		}
		if i := slices.IndexFunc(c.Upgrades, func(u Upgrade) bool { return t.Kind == PoolUpgrade && u.Pool == t.Target }); i >= 0 {
			shown.Remarks = append(shown.Remarks, c.Upgrades[i].String())
		}
		m.Trials = append(m.Trials, shown)
	}
	return m
}

func (m *clusterMap) victim(v Victim) mapVictim {
	shown := mapVictim{
		Workload: m.text(v.Workload), Harm: v.Harm, Text: m.text(outcomeText(v.Outcome, v.Replicas)),
		Mark: m.text(outcomeMark(v.Outcome, v.Harm)), Reason: m.text(v.Outcome.Reason), Worse: v.Outcome.Worse,
	}
	for _, move := range v.Moves {
		shown.Moves = append(shown.Moves, [5]int64{int64(m.text(move.Pod)), int64(m.text(move.From)), int64(m.text(move.To)), move.MilliCPU, move.MemoryBytes >> 20})
	}
	return shown
}

// text returns the index of a text in Texts. That of the empty text is 0.
func (m *clusterMap) text(text string) int {
	i, known := m.indexes[text]
	if !known {
		i, m.Texts = len(m.Texts), append(m.Texts, text)
		m.indexes[text] = i
	}
	return i
}
