package framework

import corev1 "k8s.io/api/core/v1"

// Cycle is the state of an attempt to schedule a pod. Plugins receive it at each extension point.
type Cycle struct {
	Pod      *PodInfo
	Snapshot *Snapshot

	// SkipFilter and SkipScore contain the plugins whose PreFilter or PreScore returned Skip.
	SkipFilter, SkipScore PluginSet

	// Signature is the pod's signature. Number is the number of pods popped so far. Opportunistic batching uses both.
	Signature string
	Number    int64

	// Resize means that the pod already runs on its node, and that the attempt makes room for its deferred resize.
	Resize bool

	// WholeGroup means that all pods of the pod's group are being tried, so that none has to be activated.
	WholeGroup bool

	// Bare contains the nodes to score if an extender returned them as node objects; see NodeInfo.Bare.
	Bare []*NodeInfo

	// Victims are the pods that a PostFilter plugin has chosen to preempt.
	Victims []*PodInfo
	// DryRuns is the number of nodes examined by PostFilter plugins, for which CPU time is charged.
	DryRuns int
	// FurtherFilters is the number of Filter plugins that run for this pod and not for every pod.
	FurtherFilters int64

	efforts     []Effort
	state       []any
	publish     []func()
	holds       int
	released    func()
	activations []*corev1.Pod
}

// AfterCharge delays a side effect until the CPU time of the computation has passed.
func (c *Cycle) AfterCharge(effect func()) { c.publish = append(c.publish, effect) }

// Publish runs the delayed side effects in order.
func (c *Cycle) Publish() {
	effects := c.publish
	c.publish = nil
	for _, effect := range effects {
		effect()
	}
}

// Hold pauses the scheduling loop until the returned function is called. Use it for side effects that the loop must
// wait for.
func (c *Cycle) Hold() (release func()) {
	c.holds++
	return func() {
		if c.holds--; c.holds == 0 && c.released != nil {
			c.released()
		}
	}
}

// Held reports whether the scheduling loop is paused.
func (c *Cycle) Held() bool { return c.holds > 0 }

// OnRelease sets the function to call when the scheduling loop can continue.
func (c *Cycle) OnRelease(f func()) { c.released = f }

// Activate requests that pods are retried: once this pod is assumed, or once it is bound if called later.
func (c *Cycle) Activate(pods ...*corev1.Pod) { c.activations = append(c.activations, pods...) }

// TakeActivations returns the pods passed to Activate since the last call.
func (c *Cycle) TakeActivations() []*corev1.Pod {
	pods := c.activations
	c.activations = nil
	return pods
}

// StateKey identifies a plugin's state in a Cycle. Handle.NewStateKey creates one.
type StateKey int

// Cloner is implemented by state that dry runs modify. Cycle.Clone clones it; all other state is shared.
type Cloner interface{ CloneState() any }

// NewCycle starts an attempt.
func NewCycle(pod *PodInfo, snapshot *Snapshot) *Cycle { return &Cycle{Pod: pod, Snapshot: snapshot} }

// Write stores a plugin's state for its later extension points.
func (c *Cycle) Write(key StateKey, state any) {
	if c.state == nil {
		c.state = make([]any, 0, 16)
	}
	for len(c.state) <= int(key) {
		c.state = append(c.state, nil)
	}
	c.state[key] = state
}

// Read returns the state stored under a key, or nil.
func (c *Cycle) Read(key StateKey) any {
	if int(key) < len(c.state) {
		return c.state[key]
	}
	return nil
}

// Clone returns a copy for a dry run.
func (c *Cycle) Clone() *Cycle {
	copied := *c
	copied.efforts = nil
	copied.state = make([]any, len(c.state))
	for i, state := range c.state {
		if cloner, ok := state.(Cloner); ok {
			state = cloner.CloneState()
		}
		copied.state[i] = state
	}
	return &copied
}

// StateOf returns the state stored under a key as a *T, or nil.
func StateOf[T any](c *Cycle, key StateKey) *T {
	state, _ := c.Read(key).(*T)
	return state
}
