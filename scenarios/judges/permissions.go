package judges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// PermissionsJudge says which permissions were lacking in a run, and which it did not check.
// It notes permissions that were taken away or never tried.
type PermissionsJudge struct {
	Passive
	Run
	// Asked reports whether an expression asks about permissions.
	Asked func() bool
	// OnlyImported reports whether an object is one of a dump that no manifest has.
	OnlyImported func(reports.Ref) bool
}

// Report implements Judge.
func (j *PermissionsJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.noteReducedDefaults, j.noteUnusedControllers, j.noteUncheckedPermissions)
}

// codeComponentForbidden is the code of the note that a component of Kubernetes has lacked a permission.
const codeComponentForbidden reports.Code = "component-forbidden"

// NoteRefusals adds a note for each component that API servers have refused something.
func (j *PermissionsJudge) NoteRefusals(found *Found) {
	for _, refusal := range j.Cluster.Refusals() {
		found.AddNote(reports.Note{
			Kind: reports.Remark, Code: codeComponentForbidden, Subject: refusal.User,
			Message: fmt.Sprintf("a component lacked a permission for %s; the first: %v",
				units.Count(refusal.Count, "request"), refusal.First),
		})
	}
}

// Refusal describes the first permission that a component has lacked, or returns "".
func (j *PermissionsJudge) Refusal() string {
	if all := j.Cluster.Refusals(); len(all) > 0 {
		return "a component lacked a permission: " + all[0].First.Error()
	}
	return ""
}

// noteReducedDefaults names the default roles and bindings that a run has deleted or taken something from. Their users may need it only
// in a situation that the run does not reach, or when they open their watches again.
func (j *PermissionsJudge) noteReducedDefaults(found *Found) {
	_, stored := j.Cluster.Permissions()
	if !stored.HasDefaults() {
		return
	}
	var reduced []reports.Ref
	var names []string
	for _, wanted := range authorization.Defaults(j.Cluster.Topology().Minor, j.Cluster.Topology().Gates) {
		ref, found := refs.Of(wanted), stored.Get(api.ResourceOf(wanted), wanted.GetNamespace(), wanted.GetName())
		if found != nil {
			found = api.ShallowCopy(found) // Only rules and subjects count.
			found.SetLabels(wanted.GetLabels())
			found.SetAnnotations(nil)
		}
		if found == nil || authorization.Reconcile(found, wanted) != nil && !j.OnlyImported(ref) {
			reduced, names = append(reduced, ref), append(names, ref.String())
		}
	}
	if len(reduced) > 0 {
		found.AddNote(reports.Note{
			Kind: reports.Remark, Code: "default-roles-reduced", Objects: reduced,
			Message: "default permissions were taken away, which components may need later: " + format.Abridge(names),
		})
	}
}

// noteUncheckedPermissions says that roles for programs were not tried, unless an expression asks about permissions.
func (j *PermissionsJudge) noteUncheckedPermissions(found *Found) {
	if j.Asked() {
		return
	}
	if bindings := j.untriedBindings(); len(bindings) > 0 {
		found.AddNote(reports.Note{
			Kind: reports.Skipped, Code: "permissions-not-checked", Objects: bindings,
			Message: "programs in pods do not run, so permissions that they lack are not found: " +
				units.Count(len(bindings), "role binding"),
		})
	}
}

// noteUnusedControllers says that no real controller has started, although the scenario has given permissions to a program. That
// program is probably one of them, under another image.
func (j *PermissionsJudge) noteUnusedControllers(found *Found) {
	images := j.Cluster.Containers().RegisteredControllers()
	if len(images) == 0 || j.Broken() || len(j.Cluster.Containers().ControllerActivities())+len(j.Scenario.Spec.Controllers) > 0 ||
		len(j.untriedBindings()) == 0 {
		return
	}
	found.AddNote(reports.Note{
		Kind: reports.Skipped, Code: reports.CodeControllersUnused,
		Message: "no real controller ran, because no container has started with the image of one (" + strings.Join(images, ", ") + "); spec.controllers makes that a failure",
	})
}

// runsController reports whether a subject of a binding in a namespace is the account of a pod in which a real controller has started.
// It may have ended before its first request.
func (j *PermissionsJudge) runsController(s rbacv1.Subject, namespace string) bool {
	return slices.ContainsFunc(j.Cluster.Containers().ControllerStarts(), func(start containers.ControllerStart) bool {
		o, _ := j.Cluster.Store().Get(api.Pods, start.Pod)
		pod, exists := o.(*corev1.Pod)
		return exists && pod.Spec.ServiceAccountName == s.Name && pod.Namespace == cmp.Or(s.Namespace, namespace)
	})
}

// isOfController reports whether a real controller has acted as a subject of a binding in a namespace.
func (j *PermissionsJudge) isOfController(s rbacv1.Subject, namespace string) bool {
	user := "system:serviceaccount:" + cmp.Or(s.Namespace, namespace) + ":" + s.Name
	return slices.ContainsFunc(j.Cluster.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return slices.Contains(a.Users, user)
	})
}

// untriedBindings returns the scenario's role bindings for service accounts whose programs have not run.
func (j *PermissionsJudge) untriedBindings() (bindings []reports.Ref) {
	if !api.TableOf(j.Simulation).InUse(api.RoleBindings) {
		return nil
	}
	defaults := authorization.Defaults(j.Cluster.Topology().Minor, j.Cluster.Topology().Gates)
	for _, o := range slices.Concat(j.Cluster.Store().List(api.ClusterRoleBindings, "", nil), j.Cluster.Store().List(api.RoleBindings, "", nil)) {
		var subjects []rbacv1.Subject
		switch b := o.(type) {
		case *rbacv1.ClusterRoleBinding:
			subjects = b.Subjects
		case *rbacv1.RoleBinding:
			subjects = b.Subjects
		}
		ref := refs.Of(o)
		untried := func(s rbacv1.Subject) bool {
			return s.Kind == rbacv1.ServiceAccountKind && !j.isOfController(s, o.GetNamespace()) && !j.runsController(s, o.GetNamespace())
		}
		if slices.ContainsFunc(subjects, untried) && !j.OnlyImported(ref) &&
			!slices.ContainsFunc(defaults, func(d api.Object) bool { return d.GetName() == o.GetName() && refs.Of(d) == ref }) {
			bindings = append(bindings, ref)
		}
	}
	return bindings
}
