package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// codeComponentForbidden is the code of the note that a component of Kubernetes has lacked a permission.
const codeComponentForbidden reports.Code = "component-forbidden"

// noteRefusals adds a note for each component that API servers have refused something.
func (r *run) noteRefusals(report *reports.Report) {
	for _, refusal := range r.cluster.Refusals() {
		report.AddNote(reports.Note{
			Kind: reports.Remark, Code: codeComponentForbidden, Subject: refusal.User,
			Message: fmt.Sprintf("a component lacked a permission for %s; the first: %v", layout.Count(refusal.Count, "request"), refusal.First),
		})
	}
}

// firstRefusal describes the first permission that a component has lacked, or returns "".
func (r *run) firstRefusal() string {
	if all := r.cluster.Refusals(); len(all) > 0 {
		return "a component lacked a permission: " + all[0].First.Error()
	}
	return r.controllerRefusal()
}

// noteReducedDefaults names the default roles and bindings that a run has deleted or taken something from. Their users may need it only
// in a situation that the run does not reach, or when they open their watches again.
func (r *run) noteReducedDefaults(report *reports.Report) {
	_, stored := r.cluster.Permissions()
	if !stored.HasDefaults() {
		return
	}
	var reduced []reports.Ref
	var names []string
	for _, wanted := range authorization.Defaults(r.cluster.Topology().Gates) {
		ref, found := refs.Of(wanted), stored.Get(api.ResourceOf(wanted), wanted.GetNamespace(), wanted.GetName())
		if found != nil {
			found = api.ShallowCopy(found) // Only rules and subjects count.
			found.SetLabels(wanted.GetLabels())
			found.SetAnnotations(nil)
		}
		if found == nil || authorization.Reconcile(found, wanted) != nil && !r.isImportedAndNotApplied(ref) {
			reduced, names = append(reduced, ref), append(names, ref.String())
		}
	}
	if len(reduced) > 0 {
		report.AddNote(reports.Note{
			Kind: reports.Remark, Code: "default-roles-reduced", Objects: reduced,
			Message: "default permissions were taken away, which components may need later: " + format.Abridge(names),
		})
	}
}

// noteUncheckedPermissions says that roles for programs were not tried, unless an expression asks about permissions.
func (r *run) noteUncheckedPermissions(report *reports.Report) {
	if r.plan.asksPermissions {
		return
	}
	if bindings := r.untriedBindings(); len(bindings) > 0 {
		report.AddNote(reports.Note{
			Kind: reports.Skipped, Code: "permissions-not-checked", Objects: bindings,
			Message: "programs in pods do not run, so permissions that they lack are not found: " + layout.Count(len(bindings), "role binding"),
		})
	}
}

// noteUnusedControllers says that no registered controller has started, although the scenario has given permissions to a program. That
// program is probably one of them, under another image.
func (r *run) noteUnusedControllers(report *reports.Report) {
	images := r.cluster.RegisteredControllers()
	if len(images) == 0 || r.ending.Broken || len(report.Controllers)+len(r.plan.scenario.Spec.Controllers) > 0 || len(r.untriedBindings()) == 0 {
		return
	}
	report.AddNote(reports.Note{
		Kind: reports.Skipped, Code: reports.CodeControllersUnused,
		Message: "no real controller ran, because no container has started with a registered image (" + strings.Join(images, ", ") + "); spec.controllers makes that a failure",
	})
}

// runsController reports whether a subject of a binding in a namespace is the account of a pod in which a real controller has started.
// It may have ended before its first request.
func (r *run) runsController(s rbacv1.Subject, namespace string) bool {
	return slices.ContainsFunc(r.cluster.ControllerStarts(), func(start cluster.ControllerStart) bool {
		o, _ := r.cluster.Store().Get(api.Pods, start.Pod)
		pod, exists := o.(*corev1.Pod)
		return exists && pod.Spec.ServiceAccountName == s.Name && pod.Namespace == cmp.Or(s.Namespace, namespace)
	})
}

// untriedBindings returns the scenario's role bindings for service accounts whose programs have not run.
func (r *run) untriedBindings() (bindings []reports.Ref) {
	if !api.TableOf(r.simulation).InUse(api.RoleBindings) {
		return nil
	}
	defaults := authorization.Defaults(r.cluster.Topology().Gates)
	for _, o := range slices.Concat(r.cluster.Store().List(api.ClusterRoleBindings, "", nil), r.cluster.Store().List(api.RoleBindings, "", nil)) {
		var subjects []rbacv1.Subject
		switch b := o.(type) {
		case *rbacv1.ClusterRoleBinding:
			subjects = b.Subjects
		case *rbacv1.RoleBinding:
			subjects = b.Subjects
		}
		ref := refs.Of(o)
		untried := func(s rbacv1.Subject) bool {
			return s.Kind == rbacv1.ServiceAccountKind && !r.isOfController(s, o.GetNamespace()) && !r.runsController(s, o.GetNamespace())
		}
		if slices.ContainsFunc(subjects, untried) && !r.isImportedAndNotApplied(ref) &&
			!slices.ContainsFunc(defaults, func(d api.Object) bool { return d.GetName() == o.GetName() && refs.Of(d) == ref }) {
			bindings = append(bindings, ref)
		}
	}
	return bindings
}
