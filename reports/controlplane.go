package reports

import (
	"cmp"
	"fmt"
)

// Program is a real program that has taken the place of a model on the hosts of the control plane.
type Program struct {
	// Component is kube-controller-manager or kube-scheduler.
	Component string `json:"component"`
	// File is the program's file, without its folder. A replay has none.
	File string `json:"file,omitempty"`
	// Version is its release of Kubernetes, if that is known.
	Version string `json:"version,omitempty"`
	// Emulates is the older version of the cluster, if the program was told to behave like that.
	Emulates string `json:"emulates,omitempty"`
	// OlderThan is the version of the cluster, if that is newer than the program.
	OlderThan string `json:"olderThan,omitempty"`
	Starts    int    `json:"starts"`
	Requests  int64  `json:"requests"`
	// Work is zero unless the program is metered.
	Work Work `json:"work,omitzero"`
}

// CodeRealProgram is the code of the note that names a Program.
const CodeRealProgram Code = "real-program"

// String names the program and its version.
func (p *Program) String() string {
	text := fmt.Sprintf("%s is real: %s, %s", p.Component, cmp.Or(p.File, "a recording"), cmp.Or(p.Version, "version unknown"))
	if p.Emulates != "" {
		text += ", which emulates " + p.Emulates
	}
	if p.OlderThan != "" {
		text += ", which is older than the cluster's " + p.OlderThan
	}
	if p.Work.IsMetered() {
		return text + "; " + MeteredComputation
	}
	return text + "; its computation takes no simulated time"
}

// Note returns String as a note.
func (p *Program) Note() Note {
	return Note{Kind: Remark, Code: CodeRealProgram, Subject: p.Component, Message: p.String()}
}

// SetPrograms sets ControlPlane, and adds a note for each program.
func (r *Report) SetPrograms(all []Program) {
	r.ControlPlane = all
	for i := range all {
		r.AddNote(all[i].Note())
	}
}
