package usage

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/transition"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

const (
	noUser       = "no simulated pod depends on it"
	noNewPod     = "no pod has run with its new template"
	noProgram    = "the programs that need permissions do not run"
	noBackend    = "it leads to no simulated pod"
	untestedKind = "the effect of its kind is not tested"
)

// Judge gives a reason to each open row on which the run has not depended, and marks the workloads that were restarted.
func (r *Record) Judge(rows *change.Rows) {
	for _, row := range rows.Objects {
		row.Restarted = r.started[row.Ref] && r.stopped[row.Ref]
	}
	for _, row := range rows.Unready {
		if o := r.object(row.Ref); o != nil && r.isRepaired(o) {
			row.NotJudged = ""
		}
	}
	for _, row := range rows.Open {
		secret, isOfAddOn := rows.Secrets[row.Ref]
		switch o := r.object(row.Ref); {
		case o == nil:
			row.NotJudged = "the run did not create it"
		case isOfAddOn && row.Action == diff.Changed:
			row.NotJudged = "only the name and the keys of its Secret are simulated"
		case isOfAddOn:
			row.NotJudged = unless(r.used[secret], noUser)
		case api.PodSpecOf(o) != nil || api.IsRollout(api.ResourceOf(o)):
			row.NotJudged = r.ofWorkload(row)
		case diff.HasOnlySettings(row) && !r.changesNamedKey(row):
			row.NotJudged = diff.ForApplication
		case row.Action == diff.Deleted && row.Ref.Kind == api.Namespaces.Kind:
			row.NotJudged = unless(r.used[row.Ref], "it may hold objects or data that are not simulated")
		case row.Action == diff.Deleted && row.Ref.Kind == api.PersistentVolumeClaims.Kind: // Its volume decides, also without a pod.
		case len(needs.Backends(o)) > 0 && slices.ContainsFunc(row.Fields, replacesAddress):
			row.NotJudged = "clients may still use its old hosts or paths"
		case shiftsRequests(o, row):
			row.NotJudged = "a drill does not follow the weights of canaries, which a scenario with requests can test"
		case row.Ref.Kind == api.Services.Kind && losesPort(row):
			row.NotJudged = "clients may still use its old ports"
		case row.Ref.Kind == api.VolumeAttributesClasses.Kind || slices.ContainsFunc(row.Fields, modifiesVolume):
			row.NotJudged = "the attributes of volumes have no simulated effect"
		case isNodeLocal(o) && row.Action == diff.Changed:
			row.NotJudged = string(clients.ClientNodes)
		default:
			row.NotJudged = r.ofOther(o)
		}
	}
}

// isRepaired is for an object whose old version does not work.
func (r *Record) isRepaired(o api.Object) bool {
	ref, kind := refs.Of(o), api.ResourceOf(o)
	if kind == api.Services || kind == api.PersistentVolumeClaims || len(needs.Backends(o)) > 0 {
		return r.ofOther(o) == "" && len(transition.DanglingOf(r.cluster.Store(), []reports.Ref{ref})) == 0
	}
	return r.started[ref] && kind.IsReady(o)
}

// JudgeInstalled is for the record of a new installation that has succeeded. That runs the pods which an update does not start, such as
// those of a hook for installations, or of a workload with the strategy OnDelete.
func (r *Record) JudgeInstalled(rows []*diff.Object) {
	for _, row := range rows {
		if r.started[row.Ref] && (row.NotJudged == noNewPod || row.NotJudged == diff.OnlyInstalled) {
			row.NotJudged = r.ofWorkload(row)
		}
	}
}

var address = regexp.MustCompile(`\.(host|hostnames|path|pathType|path\.value|path\.type)$`)

// replacesAddress reports whether an Ingress or a route may stop to match some requests.
func replacesAddress(f diff.Field) bool { return f.Old != "" && address.MatchString(f.Path) }

const canaryAnnotation = "nginx.ingress.kubernetes.io/canary"

var ofCanary = regexp.MustCompile(`^metadata\.annotations\[` + canaryAnnotation + `|^spec\.(alternateBackends|to\.weight)`)

// shiftsRequests reports whether a change decides which requests a canary of ingress-nginx gets, or an alternate backend of OpenShift.
func shiftsRequests(o api.Object, row *diff.Object) bool {
	isCanary, _ := strconv.ParseBool(o.GetAnnotations()[canaryAnnotation]) // An invalid value counts as false.
	return isCanary && row.Action != diff.Changed || slices.ContainsFunc(row.Fields, func(f diff.Field) bool {
		return ofCanary.MatchString(f.Path) || isCanary && strings.HasPrefix(f.Path, "spec.")
	})
}

func modifiesVolume(f diff.Field) bool { return f.Path == "spec.volumeAttributesClassName" }

var portOfService = regexp.MustCompile(`^spec\.ports\[.*\]\.(port|nodePort)$`)

// losesPort reports whether a Service gives up the number of a port. A port that is only renamed has it in another field.
func losesPort(row *diff.Object) bool {
	numbers := slices.DeleteFunc(slices.Clone(row.Fields), func(f diff.Field) bool { return !portOfService.MatchString(f.Path) })
	return slices.ContainsFunc(numbers, func(old diff.Field) bool {
		return old.Old != "" && !slices.ContainsFunc(numbers, func(f diff.Field) bool { return f.New == old.Old })
	})
}

func unless(isUsed bool, reason string) string {
	if isUsed {
		return ""
	}
	return reason
}

func (r *Record) ofWorkload(row *diff.Object) string {
	inTemplate := func(f diff.Field) bool { return strings.Contains(f.Path, "spec.template.") && !isEmpty(f) }
	switch {
	case !r.used[row.Ref]:
		return "none of its pods has run"
	case slices.ContainsFunc(row.Fields, suspends):
		return "it is now suspended, and no longer runs on its schedule"
	case newlyDependsOnImageUser(api.PodSpecOf(r.object(row.Ref)), row.Fields):
		return "it now has runAsNonRoot without runAsUser, so it starts only if its image names a user by number"
	case slices.ContainsFunc(row.Fields, isOfPreStop) && r.started[row.Ref] && r.hasUncounted(row.Ref, clients.HookLength):
		return string(clients.HookLength)
	case slices.ContainsFunc(row.Fields, delaysReadiness) && r.started[row.Ref] && r.hasUncounted(row.Ref, clients.StartHook):
		return string(clients.StartHook)
	case slices.ContainsFunc(row.Fields, placesPods) && r.hasUncounted(row.Ref, clients.ClientNodes):
		return string(clients.ClientNodes)
	case slices.ContainsFunc(row.Fields, inTemplate):
		return unless(r.started[row.Ref], noNewPod)
	case diff.HasOnlySettings(row):
		return diff.ForApplication
	case hasOnlyTiming(row):
		return "it is run once, whatever its schedule"
	}
	return ""
}

func isNodeLocal(o api.Object) bool {
	service, is := o.(*corev1.Service)
	return is && clients.IsNodeLocal(service)
}

var placement = regexp.MustCompile(`^spec\.(replicas|template\.spec\.(nodeSelector|affinity|tolerations|topologySpreadConstraints))`)

// placesPods reports whether a field decides which nodes have a pod of a workload.
func placesPods(f diff.Field) bool { return placement.MatchString(f.Path) }

var readiness = regexp.MustCompile(`\.(lifecycle\.postStart|readinessProbe|startupProbe|readinessGates)`)

func delaysReadiness(f diff.Field) bool { return readiness.MatchString(f.Path) }

func isOfPreStop(f diff.Field) bool { return strings.Contains(f.Path, ".lifecycle.preStop") }

func (r *Record) hasUncounted(workload reports.Ref, why clients.Unknown) bool {
	if r.clients == nil {
		r.clients = clients.Survey(r.cluster)
	}
	return slices.Contains(r.clients.Uncounted, clients.Uncounted{Workload: workload, Why: why})
}

// timingFields decide when a CronJob starts Jobs. A Job that is created by hand depends on none of them.
var timingFields = []string{"spec.schedule", "spec.timeZone", "spec.concurrencyPolicy", "spec.startingDeadlineSeconds"}

func hasOnlyTiming(row *diff.Object) bool {
	isOther := func(f diff.Field) bool { return !slices.Contains(timingFields, f.Path) }
	return len(row.Fields) > 0 && !slices.ContainsFunc(row.Fields, isOther)
}

func suspends(f diff.Field) bool { return f.Path == "spec.suspend" && f.New == "true" }

func tightensUser(f diff.Field) bool {
	return strings.HasSuffix(f.Path, ".runAsNonRoot") && f.New != "false" || strings.HasSuffix(f.Path, ".runAsUser") && f.New == ""
}

// newlyDependsOnImageUser reports whether some changed fields make the kubelet look for the user of a container in its image.
// spec may be nil.
func newlyDependsOnImageUser(spec *corev1.PodSpec, fields []diff.Field) bool {
	if spec == nil {
		return false
	}
	pod := api.Deref(spec.SecurityContext, corev1.PodSecurityContext{})
	return slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
		own := api.Deref(c.SecurityContext, corev1.SecurityContext{})
		needsUser := api.Deref(cmp.Or(own.RunAsNonRoot, pod.RunAsNonRoot), false) && cmp.Or(own.RunAsUser, pod.RunAsUser) == nil
		return needsUser && slices.ContainsFunc(fields, func(f diff.Field) bool {
			isOfOther := strings.Contains(f.Path, "ontainers[") && !strings.Contains(f.Path, "ontainers["+c.Name+"]")
			return tightensUser(f) && !isOfOther
		})
	})
}

// isEmpty reports whether a field has no content in both versions.
func isEmpty(f diff.Field) bool { return strings.Trim(f.Old+f.New, `{}[]"`) == "" }

// changesNamedKey reports whether a Secret or a ConfigMap gains or loses a key that a pod names.
func (r *Record) changesNamedKey(row *diff.Object) bool {
	return slices.ContainsFunc(row.Fields, func(f diff.Field) bool {
		return (f.Old == "" || f.New == "") && slices.Contains(r.keys[row.Ref], f.Setting)
	})
}

func (r *Record) ofOther(o api.Object) string {
	if target, least := needs.ScaleTarget(o); least > 0 {
		return unless(r.used[target], "no pod of its target has run")
	}
	if backends := needs.Backends(o); len(backends) > 0 {
		return unless(slices.ContainsFunc(backends, func(ref reports.Ref) bool { return r.used[ref] }), noBackend)
	}
	switch o := o.(type) {
	case *corev1.ResourceQuota, *corev1.LimitRange:
		if r.mayInjectSidecars(o.GetNamespace()) {
			return noSidecars
		}
		return unless(r.used[refs.To(api.Namespaces, o.GetNamespace())], noUser)
	case *policyv1.PodDisruptionBudget:
		return unless(r.selectsPod(o), "it selects no simulated pod")
	case *apiextensionsv1.CustomResourceDefinition:
		return unless(r.hasObjectsOf(o), "no object of its kind is simulated")
	case *networkingv1.NetworkPolicy:
		return "the connections of the application are not known"
	case *rbacv1.Role, *rbacv1.RoleBinding, *rbacv1.ClusterRole, *rbacv1.ClusterRoleBinding:
		return noProgram
	case *api.Custom:
		return unless(r.used[refs.Of(o)], untestedKind)
	}
	isOwn := func(result apiserver.PolicyResult) bool { return result.Policy.GetUID() == o.GetUID() }
	return unless(r.used[refs.Of(o)] || slices.ContainsFunc(r.cluster.PolicyResults(), isOwn), noUser)
}

func (r *Record) selectsPod(b *policyv1.PodDisruptionBudget) bool {
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	return err == nil && slices.ContainsFunc(r.pods, func(pod *corev1.Pod) bool {
		return pod.Namespace == b.Namespace && selector.Matches(labels.Set(pod.Labels))
	})
}

func (r *Record) hasObjectsOf(d *apiextensionsv1.CustomResourceDefinition) bool {
	store := r.cluster.Store()
	kind, _, _ := refs.Get(store, reports.Ref{Group: d.Spec.Group, Kind: d.Spec.Names.Kind})
	return kind != nil && store.Count(kind) > 0
}
