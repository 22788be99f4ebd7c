package kubectl

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// decodeNewer decodes an object with unknown fields again, without those that the cluster's version has and our types lack.
// strict is the error of the first attempt.
func (e entry) decodeNewer(strict error, namespace string, explicit bool, files *Files) (Manifest, error) {
	minor, u := versions.Minor(files.Minor), unstructured.Unstructured{Object: deepCopyJSON(e.raw)}
	r := api.ForKind(u.GetAPIVersion(), u.GetKind())
	if r == nil {
		return Manifest{}, strict
	}
	dropped := strings.Join(slices.Compact(versions.DropNewerFields(reflect.TypeOf(r.New()), u.Object)), ", ")
	m, err := decode(u.Object, namespace, explicit, files.resources())
	switch {
	case minor <= versions.Default && err == nil:
		return Manifest{}, fmt.Errorf("%w; it requires Kubernetes %s or later: see --kubernetes-version", strict, versions.Default+1)
	case minor <= versions.Default:
		return Manifest{}, strict
	case minor > versions.Newest && runtime.IsStrictDecodingError(err):
		return m, fmt.Errorf("%w; Fauxkube knows the fields of Kubernetes up to %s", err, versions.Newest)
	case err == nil:
		subject := title(r, u.GetName()) + ": " + dropped
		files.note([]reports.Note{{Kind: reports.Skipped, Code: versions.CodeField, Subject: subject, Message: "ignored, because it is not simulated: " + subject}})
	}
	return m, err
}

// hasNewerKind reports whether the cluster's version has a kind that the simulated API does not serve.
func (f *Files) hasNewerKind(kind *api.ErrNotServed) bool {
	added := versions.KindAddedIn(kind.APIVersion, kind.Kind)
	return added != 0 && versions.Minor(f.Minor).Simulated() >= added
}

func (f *Files) noteNewerKind(e entry, kind *api.ErrNotServed) {
	u := unstructured.Unstructured{Object: e.raw}
	subject := api.ObjectName(kind.Kind, "", u.GetName())
	f.note([]reports.Note{{
		Kind: reports.Skipped, Code: versions.CodeKind, Subject: subject,
		Message: "left out, because its kind is not simulated: " + subject,
	}})
}
