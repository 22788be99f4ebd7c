package recording

import (
	"errors"
	"hash/crc32"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// The first line of a file is magic and version.
const (
	magic   = "fauxkube recording of controllers, version "
	version = "2"
)

// Header describes the recorded run.
type Header struct {
	// Scenario is the name. Inputs is a hash of the scenario, its files and the flags that change it.
	Scenario string `json:"scenario"`
	Inputs   string `json:"inputs"`
	Seed     uint64 `json:"seed"`
	Mode     string `json:"mode"`
	// Command runs the scenario, and Build names the program that did.
	Command string `json:"command"`
	Build   string `json:"build"`
	// Images are those of all real controllers.
	Images []string `json:"images"`
	// Programs lists the Images that ran as built programs. Only older recordings have others.
	Programs []string `json:"programs,omitempty"`
	// ControlPlane has the real programs that took the place of models.
	ControlPlane []Program `json:"controlPlane,omitempty"`
	// Protocol is the version of package turns. It is empty for versions before 4.
	Protocol string `json:"protocol,omitempty"`
	// Digest and Outcome are those of the report.
	Digest  string `json:"digest"`
	Outcome string `json:"outcome"`
	// Bytes is the length of the entries.
	Bytes int64 `json:"bytes"`
}

// Program is a real program of the control plane. Version is that of its module of Kubernetes, if it has one.
type Program struct {
	Component string `json:"component"`
	Version   string `json:"version,omitempty"`
}

// An entry is the start of a guest, or one of its turns. It begins with three numbers of four bytes: the guest, counted from 0 in the
// order of the starts; the hash of the turns.Start or the turns.Turn; and the length of the turns.Reply that follows, or 0 for a start.
const entryHeadBytes = 12

var (
	// ErrUnusable is in every error of a Reader.
	ErrUnusable = errors.New("the recording cannot be replayed")
	// ErrOtherFile says that a file is no recording of controllers at all.
	ErrOtherFile = errors.New("this is not a recording of controllers")
)

// hasher hashes the messages of package turns.
type hasher struct{ buffer []byte }

func hashOf[M turns.Start | turns.Turn](h *hasher, m *M) uint32 {
	h.buffer = turns.Append(h.buffer[:0], m)
	return crc32.ChecksumIEEE(h.buffer)
}
