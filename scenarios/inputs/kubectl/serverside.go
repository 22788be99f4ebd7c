package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/util/csaupgrade"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

const (
	// serverSideManager is the default field manager of apply --server-side.
	serverSideManager = "kubectl"
	// migrationAttempts is how often kubectl tries to rewrite managedFields while others change the object (maxPatchRetry).
	migrationAttempts = 5
	// conflictAdvice takes the place of the eleven lines that kubectl prints after a conflict.
	conflictAdvice = "(take these fields over with --force-conflicts, remove them from the manifest, or give them their current values)"
)

// UsesManagedFields reports whether the result of the command depends on who has written which field.
func (c *Command) UsesManagedFields() bool {
	return c.options.serverSide || c.options.showManagedFields
}

// FieldManager returns the name under which the command's writes appear in managedFields.
func (c *Command) FieldManager() string {
	if c.options.serverSide {
		return cmp.Or(c.options.fieldManager, serverSideManager)
	}
	return cmp.Or(c.options.fieldManager, c.verb.fieldManager())
}

// fieldManager returns the default of --field-manager, or "" if the verb has no such flag.
func (v *verb) fieldManager() string {
	switch v.name {
	case "apply":
		return "kubectl-client-side-apply"
	case "create", "replace", "run", "expose", "autoscale", "patch", "label", "annotate", "taint",
		"set image", "set env", "set resources", "rollout restart", "rollout pause", "rollout resume":
		first, _, _ := strings.Cut(v.name, " ")
		return "kubectl-" + first
	}
	return ""
}

// checkManagerFlags refuses flags of server-side apply that make no sense.
func (c *Command) checkManagerFlags() error {
	switch o := &c.options; {
	case o.forceConflicts && !o.serverSide:
		return errors.New("--force-conflicts only works with --server-side")
	case o.dryRun != "" && (o.dryRun != "server" || !o.serverSide):
		return errors.New("--dry-run is only simulated as --dry-run=server with --server-side")
	case c.verb.name == "apply" && o.subresource != "" && !o.serverSide:
		return errors.New("--subresource only works with --server-side")
	}
	return validation.ValidateFieldManager(c.options.fieldManager, field.NewPath("--field-manager")).ToAggregate()
}

// applyServerSide sends a manifest as it is, for the API server to merge.
func (e *execution) applyServerSide(m Manifest) error {
	if e.options.dryRun != "" {
		return e.tryServerSide(m)
	}
	send := func() (api.Object, error) {
		body := &api.PatchBody{Type: types.ApplyYAMLPatchType, Data: m.encoded(), Force: e.options.forceConflicts}
		return client.Patch[api.Object](e.task, e.client, m.resource, m.object.GetNamespace(), m.object.GetName(), body, e.options.subresource)
	}
	obj, err := send()
	if apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict) {
		return fmt.Errorf("%w\n%s", err, conflictAdvice)
	}
	if err != nil {
		return err
	}
	migrated, err := e.migrate(m.resource, obj)
	if migrated {
		_, err = send() // This removes what only the last client-side apply had set.
	}
	if err != nil {
		e.printf("Warning: failed to migrate from client-side apply: %v", err)
	}
	e.printf("%s serverside-applied", title(m.resource, obj.GetName()))
	return nil
}

// tryServerSide has the API server check a manifest without storing it.
func (e *execution) tryServerSide(m Manifest) error {
	_, err := e.client.Do(e.task, &api.Request{
		Verb: api.VerbPatch, Resource: m.resource, Namespace: m.object.GetNamespace(), Name: m.object.GetName(), Subresource: e.options.subresource,
		Patch: &api.PatchBody{Type: types.ApplyYAMLPatchType, Data: m.encoded(), Force: e.options.forceConflicts}, DryRun: true,
	})
	if err == nil {
		e.printf("%s serverside-applied (server dry run)", title(m.resource, m.object.GetName()))
	}
	return err
}

// migrate hands the fields of client-side apply over to this command's manager. It reports whether there were any.
func (e *execution) migrate(r *api.Resource, obj api.Object) (bool, error) {
	if e.options.subresource != "" {
		return false, nil
	}
	obj, err := e.keepLastApplied(r, obj)
	if err != nil {
		return false, err
	}
	previous := lastAppliedOwners(obj, metav1.ManagedFieldsOperationUpdate)
	for attempt := 1; ; attempt++ {
		patch, err := csaupgrade.UpgradeManagedFieldsPatch(obj, previous, e.FieldManager())
		if patch == nil || err != nil {
			return false, err
		}
		_, err = e.patch(r, obj.GetNamespace(), obj.GetName(), types.JSONPatchType, patch, "")
		if !apierrors.IsConflict(err) || attempt == migrationAttempts {
			return err == nil, err
		}
		if obj, err = client.Get[api.Object](e.task, e.client, r, obj.GetNamespace(), obj.GetName()); err != nil {
			return false, err
		}
	}
}

// keepLastApplied gives the annotation of client-side apply a manager of its own, so that the migration does not remove it.
func (e *execution) keepLastApplied(r *api.Resource, obj api.Object) (api.Object, error) {
	text, has := obj.GetAnnotations()[lastApplied]
	if !has || e.FieldManager() != serverSideManager || len(lastAppliedOwners(obj, metav1.ManagedFieldsOperationApply)) > 0 {
		return obj, nil
	}
	meta := metav1.ObjectMeta{Namespace: obj.GetNamespace(), Name: obj.GetName(), Annotations: map[string]string{lastApplied: text}}
	body := &api.PatchBody{Type: types.ApplyYAMLPatchType, Data: mustJSON(map[string]any{"apiVersion": r.APIVersion(), "kind": r.Kind, "metadata": meta})}
	return client.Patch[api.Object](e.task, e.client.WithFieldManager("kubectl-last-applied"), r, meta.Namespace, meta.Name, body, "")
}

func lastAppliedOwners(obj api.Object, operation metav1.ManagedFieldsOperationType) sets.Set[string] {
	names := sets.New[string]()
	annotation := fieldpath.NewSet(fieldpath.MakePathOrDie("metadata", "annotations", lastApplied))
	for _, entry := range csaupgrade.FindFieldsOwners(obj.GetManagedFields(), operation, annotation) {
		names.Insert(entry.Manager)
	}
	return names
}
