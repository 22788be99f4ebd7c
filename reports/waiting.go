package reports

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WaitingCause is why a job waited at a moment. Each moment has one.
type WaitingCause string

// Values of WaitingCause.
const (
	WaitedForGPUs         WaitingCause = "gpus"
	WaitedForCPUs         WaitingCause = "cpus"
	WaitedForMemory       WaitingCause = "memory"
	WaitedFragmented      WaitingCause = "fragmented"
	WaitedForPodLimit     WaitingCause = "pod-limit"
	WaitedForOrder        WaitingCause = "order"
	WaitedForQuota        WaitingCause = "quota"
	WaitedAfterPreemption WaitingCause = "preempted"
	WaitedAfterFailure    WaitingCause = "lost-node"
	WaitedOtherwise       WaitingCause = "other"
)

// WaitingPart is the part of the mean waiting time that has one cause.
type WaitingPart struct {
	Cause   WaitingCause `json:"cause"`
	Seconds float64      `json:"seconds"`
}

// causeText describes a cause. remedy says what a user can change.
type causeText struct {
	cause         WaitingCause
	title, remedy string
}

var causeTexts = []causeText{
	{cause: WaitedForGPUs, title: "too few free GPUs"},
	{cause: WaitedForCPUs, title: "too few free CPUs"},
	{cause: WaitedForMemory, title: "too little free memory"},
	{cause: WaitedFragmented, title: "enough free, but fragmented", remedy: "try a placement that packs nodes, such as bestfit"},
	{cause: WaitedForPodLimit, title: "too many pods on the nodes", remedy: "set pods in the pool's capacity; the default is 110"},
	{cause: WaitedForOrder, title: "held by the queue's order"},
	{cause: WaitedForQuota, title: "held by a quota"},
	{cause: WaitedAfterPreemption, title: "preempted"},
	{cause: WaitedAfterFailure, title: "lost a node"},
	{cause: WaitedOtherwise, title: "something other than CPUs, memory or GPUs"},
}

func (c WaitingCause) text() causeText {
	if i := slices.IndexFunc(causeTexts, func(t causeText) bool { return t.cause == c }); i >= 0 {
		return causeTexts[i]
	}
	return causeText{cause: c, title: layout.OneLine(string(c))}
}

// WaitingCauses returns all causes, in the order of tables.
func WaitingCauses() (all []WaitingCause) {
	for _, t := range causeTexts {
		all = append(all, t.cause)
	}
	return all
}

// Remedy says what a user can change. It is empty for most causes.
func (c WaitingCause) Remedy() string { return c.text().remedy }

// Title returns a few words that describe the cause.
func (c WaitingCause) Title() string { return c.text().title }
