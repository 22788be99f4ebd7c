package reports

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

// KubernetesSetting is the name of the version of Kubernetes in --set and --vary.
const KubernetesSetting = "kubernetes-version"

// Codes of the notes of a run with another version of Kubernetes than the default.
const (
	// CodeKubernetesVersion has the simulated version as its subject.
	CodeKubernetesVersion Code = "kubernetes-version"
	// CodeGateDiffers is about a simulated feature gate that the input uses, and whose default differs in that version.
	CodeGateDiffers Code = "gate-differs"
)

// nameVersion adds the version of Kubernetes to a sheet's extent, if the notes have one.
func nameVersion(s *sheet.Sheet, notes []Note) {
	i := slices.IndexFunc(notes, func(n Note) bool { return n.Code == CodeKubernetesVersion && n.Subject != "" })
	if i < 0 {
		return
	}
	if text := "Kubernetes " + notes[i].Subject; !strings.Contains(s.Extent, text) { //wording:allow It only avoids a repetition.
		s.Extent = strings.TrimPrefix(s.Extent+", "+text, ", ")
	}
}
