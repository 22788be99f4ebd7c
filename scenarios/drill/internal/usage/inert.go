package usage

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// This file recognizes the changes on which no trial can depend. Its rules list what is harmless, so anything else is tried.
// That an object is not judged is not enough: it may also have new replicas, resources or rules of placement.

// passiveKinds have no effect unless a pod names their objects, or runs in them.
var passiveKinds = []string{
	api.Secrets.Kind, api.ConfigMaps.Kind, api.PersistentVolumeClaims.Kind, api.ServiceAccounts.Kind, api.Namespaces.Kind,
	"ExternalSecret", "SealedSecret",
}

// passiveGroups configure proxies and monitoring. They do not start, stop or place pods during a trial.
var passiveGroups = []string{"gateway.networking.k8s.io", "monitoring.coreos.com", "traefik.containo.us", "traefik.io"}

// ofProgram matches the fields that only say which program a container runs, and with which variables.
var ofProgram = regexp.MustCompile(`ontainers\[[^]]*\]\.(image$|env\[|envFrom\[)`)

// IsInert reports whether nothing of a change is judged, and no trial can depend on it either. Judge must have seen the rows.
// hasPrograms says that real programs or described applications run, which can read any object.
func IsInert(rows *change.Rows, hasPrograms bool) bool {
	mayMatter := func(row *diff.Object) bool {
		switch row.NotJudged {
		case noProgram:
			return false
		case diff.ForApplication:
			return slices.ContainsFunc(row.Fields, func(f diff.Field) bool { return f.New == "" }) // A restarted pod may need the key.
		case noUser:
			return row.Action != diff.Added || !slices.Contains(passiveKinds, row.Ref.Kind)
		case noBackend:
			return hasPrograms
		case untestedKind:
			return hasPrograms || !slices.Contains(passiveGroups, row.Ref.Group)
		case noNewPod: // A trial would start the first one.
			return true
		}
		return hasPrograms || !editsOnly(row, func(f diff.Field) bool { return ofProgram.MatchString(f.Path) })
	}
	return len(rows.Objects) > 0 && rows.JudgesNothing() && !slices.ContainsFunc(rows.Simulated, mayMatter)
}

func editsOnly(row *diff.Object, is func(diff.Field) bool) bool {
	return row.Action == diff.Changed && len(row.Fields) > 0 && !slices.ContainsFunc(row.Fields, func(f diff.Field) bool { return !is(f) })
}

// MayChangeDeployment reports whether a change has an object that its own deployment has not written, but that another one may write
// or read. Hooks are such objects, and so are those that configure Flux and Argo CD.
func MayChangeDeployment(rows *change.Rows) bool {
	return slices.ContainsFunc(rows.Objects, func(row *diff.Object) bool {
		isNeverWritten := row.NotJudged == diff.NotSimulated || strings.HasSuffix(row.NotJudged, diff.IsSkipped)
		return !isNeverWritten && !slices.Contains(rows.Simulated, row)
	})
}

// annotation matches the path of an annotation of an object, or of its template for pods or Jobs. Its group is the key.
var annotation = regexp.MustCompile(`^(?:spec\.jobTemplate\.)?(?:spec\.template\.)?metadata\.annotations[.\[](.+?)\]?$`)

// EditsOnlyUnreadAnnotations reports whether a change only edits annotations that nothing simulated reads.
// stored are the objects of the cluster.
func EditsOnlyUnreadAnnotations(rows *change.Rows, stored []api.Object) bool {
	isUnread := func(f diff.Field) bool {
		match := annotation.FindStringSubmatch(f.Path)
		return match != nil && !freetext.IsEditRead(match[1], f.Old, f.New)
	}
	hasOtherEdit := func(row *diff.Object) bool { return !editsOnly(row, isUnread) }
	return len(rows.Objects) > 0 && !slices.ContainsFunc(rows.Objects, hasOtherEdit) && !slices.ContainsFunc(stored, mayReadAnnotations)
}

// mayReadAnnotations reports whether an object is a policy or a webhook whose expressions mention annotations, or passes annotations to
// a container through the downward API.
func mayReadAnnotations(o api.Object) bool {
	if spec := api.PodSpecOf(o); spec != nil {
		data, _ := json.Marshal(spec) // Every stored object can be encoded.
		return bytes.Contains(data, []byte(`"fieldPath":"metadata.annotations`))
	}
	if api.ResourceOf(o).Group != admissionv1.GroupName {
		return false
	}
	var fields map[string]json.RawMessage
	data, _ := json.Marshal(o)
	_ = json.Unmarshal(data, &fields) // It is an object.
	return bytes.Contains(slices.Concat(fields["spec"], fields["webhooks"]), []byte("annotations"))
}
