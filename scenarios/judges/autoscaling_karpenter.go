package judges

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// KarpenterJudge reports what was assumed about node pools and node classes, and what is wrong with them.
type KarpenterJudge struct {
	Run
	// Manifests are the scenario's objects of Karpenter.
	Manifests []kubectl.Manifest
	// OnlyImported reports whether an object is one of a dump that no manifest has.
	OnlyImported func(reports.Ref) bool
}

// Report implements Reporter.
func (j *KarpenterJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.reportKarpenter)
}

// Codes of the notes and findings about Karpenter's objects.
const (
	codeInstanceTypes         reports.Code = "instance-types"
	codeKarpenterAssumed      reports.Code = "karpenter-assumed"
	codeKarpenterNotSimulated reports.Code = "karpenter-not-simulated"
	codeUnknownInstanceLabel  reports.Code = "unknown-instance-label"
	codeNoInstanceType        reports.Code = "no-instance-type"
	codeNodeClassMissing      reports.Code = "nodeclass-missing"
	codeNodeClassRejected     reports.Code = "nodeclass-rejected"
	codeNodePoolUnused        reports.Code = "nodepool-unused"
)

// reportKarpenter says what was assumed about NodePools and node classes, what of them was not simulated, and which don't belong together.
func (j *KarpenterJudge) reportKarpenter(found *Found) {
	a := j.Cluster.Topology().Autoscaler
	controller, ok := j.Cluster.Autoscaler().(*karpenter.Controller)
	if !ok && (a == nil || a.Name != cluster.RealKarpenter) {
		return
	}
	if a.InstanceTypes.IsBuiltIn() {
		found.AddNote(reports.Note{
			Kind: reports.Assumed, Code: codeInstanceTypes,
			Message: "Karpenter chooses from a small built-in table of EC2 instance types, with assumed prices; --instance-types FILE replaces it",
		})
	}
	if !ok {
		j.reportRealKarpenter(found)
		return
	}
	for _, n := range controller.Notes() {
		ref := refs.To(n.Resource, n.Name)
		note := reports.Note{
			Kind: reports.Skipped, Subject: strings.TrimSpace(ref.String() + " " + n.Field), Objects: []reports.Ref{ref}, Message: ref.String() + ": " + n.Message,
		}
		if j.OnlyImported(ref) && n.Topic != karpenter.NotSimulated && n.Topic != karpenter.NoInstanceType {
			continue // The real cluster has shown that it works.
		}
		switch n.Topic {
		case karpenter.Assumption:
			note.Kind, note.Code = reports.Assumed, codeKarpenterAssumed
		case karpenter.NotSimulated:
			note.Code = codeKarpenterNotSimulated
		case karpenter.UnknownLabel:
			note.Code = codeUnknownInstanceLabel
		case karpenter.NoInstanceType:
			note.Code = codeNoInstanceType
		case karpenter.Rejected:
			note.Code = codeNodeClassRejected
		case karpenter.MissingClass:
			note.Code = codeNodeClassMissing
		case karpenter.WrongClass:
			found.Add(reports.Finding{Code: codeNodeClassMissing, Object: ref.String(), Objects: note.Objects, Message: n.Message})
			continue
		case karpenter.Unused:
			note.Code = codeNodePoolUnused
		}
		found.AddNote(note)
	}
}

// reportRealKarpenter says what the provider of the real Karpenter assumes, and what it leaves out.
func (j *KarpenterJudge) reportRealKarpenter(found *Found) {
	for _, m := range j.Manifests {
		object, ref := m.Object().(*api.Custom), refs.To(m.Resource(), m.Object().GetName())
		note := func(kind reports.NoteKind, code reports.Code, field, message string) {
			found.AddNote(reports.Note{
				Kind: kind, Code: code, Subject: ref.String() + " " + field, Objects: []reports.Ref{ref},
				Message: ref.String() + ": " + message,
			})
		}
		if spec, _ := object.Fields["spec"].(map[string]any); !karpenter.IsNodePool(m.Resource()) && len(spec) > 0 {
			note(reports.Skipped, codeKarpenterNotSimulated, "spec",
				"with real-karpenter, the spec of a node class is not checked and has no effect, including its settings of the kubelet")
		}
		if taints, _ := object.FieldOf(".spec.template.spec.startupTaints").([]any); len(taints) > 0 {
			note(reports.Assumed, codeKarpenterAssumed, "startupTaints", karpenter.StartupTaintsAssumption)
		}
	}
}
