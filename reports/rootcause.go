package reports

// RootCause is what a finding goes back to, as far as the run has recorded the links.
type RootCause struct {
	Kind CauseKind `json:"kind"`
	// Code is that of the finding if the kind is CauseUntraced.
	Code   Code   `json:"code,omitempty"`
	Reason Reason `json:"reason,omitempty"`
	// Object is at the root, and need not exist. Subject names a root that is no object.
	Object  Ref    `json:"object,omitzero"`
	Subject string `json:"subject,omitempty"`
	// Field is the field of the pods' spec that leads to the problem, if that is known.
	Field string `json:"field,omitempty"`
	// Witness is an object whose state shows the cause, such as one pod of a workload. It differs between seeds.
	Witness Ref `json:"witness,omitzero"`
	// Step is the ID of the step with which it began. Fault says that it injected a fault.
	Step  string `json:"step,omitempty"`
	Fault bool   `json:"fault,omitempty"`
	// Text is one sentence for people.
	Text string `json:"text"`
	// Origin is nil if the links that the run has recorded do not lead to one.
	Origin *Origin `json:"origin,omitempty"`
	// Basis says how the cause is known. Evidence may be nil.
	Basis    CauseBasis `json:"basis,omitempty"`
	Evidence *Evidence  `json:"evidence,omitempty"`
}

// Origin is where a failure began.
type Origin struct {
	Kind OriginKind `json:"kind"`
	// Object and Field are what a step has changed, or what has the field or sets the limit. They are left out if the seed chooses them.
	Object Ref    `json:"object,omitzero"`
	Field  string `json:"field,omitempty"`
	// Links lead from the origin to the finding, in at most four sentences for people.
	Links []string `json:"links"`
	// Advice says what may help. It was not tried.
	Advice string `json:"advice,omitempty"`
}

// OriginKind says what sort of thing an origin is.
type OriginKind string

// Values of OriginKind.
const (
	OriginStep    OriginKind = "step"    // a step has changed something
	OriginFault   OriginKind = "fault"   // a step has injected a fault
	OriginField   OriginKind = "field"   // a field has had its value since the object was created
	OriginSetting OriginKind = "setting" // a field of the scenario that describes the cluster or an application
	OriginLimit   OriginKind = "limit"   // a quota, a budget, an autoscaler or a policy holds something back
)

// CauseKind says what is at the root of a finding.
type CauseKind string

// Values of CauseKind.
const (
	CauseState      CauseKind = "state"      // Object, usually a workload or a claim, is in the state Reason, or its pods are
	CauseMissing    CauseKind = "missing"    // pods need Object, which does not exist
	CauseImage      CauseKind = "image"      // the image Subject cannot be pulled
	CauseScheduling CauseKind = "scheduling" // pods get no node; Subject has the scheduler's reasons, or names a scheduler that does not run
	CauseNode       CauseKind = "node"       // the node Object is down or not ready
	CauseQuota      CauseKind = "quota"      // the ResourceQuota Object has no room
	CauseBudget     CauseKind = "budget"     // the PodDisruptionBudget Object allows no eviction
	CauseWebhook    CauseKind = "webhook"    // the webhook Subject refuses writes, or cannot be called
	CauseStep       CauseKind = "step"       // none of the above is in the way; see Origin
	CauseFault      CauseKind = "fault"      // the same, and the origin is a fault
	CauseField      CauseKind = "field"      // the same, and the origin is a field of Object
	CauseLimit      CauseKind = "limit"      // Object, such as an autoscaler or a policy, holds something back
	CauseSetting    CauseKind = "setting"    // the field Subject of the scenario, such as a setting of a component
	CauseWait       CauseKind = "wait"       // a time was too long; Subject is the setting, or else the name, of its longest part
	CauseUntraced   CauseKind = "untraced"   // no single root is known beyond the finding itself
)

// CauseKey is equal for equal causes, even if they come from different seeds.
type CauseKey struct {
	Kind    CauseKind
	Code    Code
	Reason  Reason
	Object  Ref
	Subject string
}

// Key returns the value by which causes are compared. An origin stands for all that it leads to. Only an obstacle that several workloads
// can share, such as a missing Secret, comes before the fields that lead to it.
func (c *RootCause) Key() CauseKey {
	switch o := c.Origin; {
	case o == nil:
	case c.Basis == ByExperiment && o.Kind == OriginSetting:
		return CauseKey{Kind: CauseSetting, Subject: o.Field}
	case c.Basis == ByExperiment && o.Kind == OriginStep && o.Object.Kind != "Node": // One step can make several mistakes.
		return CauseKey{Kind: CauseStep, Object: o.Object, Subject: c.Step}
	case o.Kind == OriginStep, o.Kind == OriginFault:
		return CauseKey{Kind: CauseKind(o.Kind), Subject: c.Step}
	case o.Object != (Ref{}) && (c.Kind == CauseState || c.Kind == CauseField || c.Kind == CauseLimit):
		return CauseKey{Kind: CauseKind(o.Kind), Object: o.Object, Subject: o.Field}
	}
	key := CauseKey{c.Kind, c.Code, c.Reason, c.Object, c.Subject}
	if c.Kind == CauseNode && c.Fault {
		key.Object, key.Subject = Ref{}, c.Step
	}
	return key
}

// CauseGroup contains the findings that have one cause.
type CauseGroup struct {
	// Cause is that of the first finding, and may be nil.
	Cause    *RootCause
	Findings []Finding
}

// GroupByCause groups findings by the keys of their causes, and keeps their order. A finding without a cause forms a group of its own.
func GroupByCause(findings []Finding) (groups []CauseGroup) {
	index := map[CauseKey]int{}
	for _, f := range findings {
		if f.Cause != nil {
			if i, known := index[f.Cause.Key()]; known {
				groups[i].Findings = append(groups[i].Findings, f)
				continue
			}
			index[f.Cause.Key()] = len(groups)
		}
		groups = append(groups, CauseGroup{f.Cause, []Finding{f}})
	}
	return groups
}

// SetCauses gives each finding the cause that causeOf returns for it.
func (r *Report) SetCauses(causeOf func(*Finding) RootCause) {
	for i := range r.added {
		r.added[i].Cause = new(causeOf(&r.added[i]))
	}
	r.eachRow(func(v Verdict, p **Problem, row Finding) {
		for _, f := range v.judge(nil, *p, row) {
			var problem Problem // A copy, because rows may share theirs.
			if *p != nil {
				problem = **p
			}
			problem.Cause = new(causeOf(&f))
			*p = &problem
		}
	})
}
