package expressions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// vocabulary lists the values that a text field of the API can have.
type vocabulary struct {
	values []string
	// open says that others may add values: only a value that is nearly one of these is a mistake.
	open bool
}

func closed(values string) vocabulary { return vocabulary{strings.Fields(values), false} }

func open(values string) vocabulary { return vocabulary{strings.Fields(values), true} }

var conditionStatus = closed("True False Unknown")

// vocabularies are those of fields that expressions compare with literals, by type and field.
var vocabularies = map[string]vocabulary{
	"core.v1.PodStatus.phase":                   closed("Pending Running Succeeded Failed Unknown"),
	"core.v1.NamespaceStatus.phase":             closed("Active Terminating"),
	"core.v1.PersistentVolumeStatus.phase":      closed("Pending Available Bound Released Failed"),
	"core.v1.PersistentVolumeClaimStatus.phase": closed("Pending Bound Lost"),
	"core.v1.PodSpec.restartPolicy":             closed("Always OnFailure Never"),
	"core.v1.ServiceSpec.type":                  closed("ClusterIP NodePort LoadBalancer ExternalName"),
	"core.v1.Taint.effect":                      closed("NoSchedule PreferNoSchedule NoExecute"),
	"core.v1.Event.type":                        closed("Normal Warning"),
	"core.v1.PodStatus.qosClass":                closed("Guaranteed Burstable BestEffort"),

	"core.v1.PodCondition.status":                   conditionStatus,
	"core.v1.NodeCondition.status":                  conditionStatus,
	"core.v1.NamespaceCondition.status":             conditionStatus,
	"core.v1.PersistentVolumeClaimCondition.status": conditionStatus,
	"core.v1.ReplicationControllerCondition.status": conditionStatus,
	"apps.v1.DeploymentCondition.status":            conditionStatus,
	"apps.v1.ReplicaSetCondition.status":            conditionStatus,
	"apps.v1.StatefulSetCondition.status":           conditionStatus,
	"apps.v1.DaemonSetCondition.status":             conditionStatus,
	"batch.v1.JobCondition.status":                  conditionStatus,
	"meta.v1.Condition.status":                      conditionStatus,

	"apps.v1.DeploymentCondition.type": closed("Available Progressing ReplicaFailure"),
	"apps.v1.ReplicaSetCondition.type": closed("ReplicaFailure"),
	"batch.v1.JobCondition.type":       closed("Suspended Complete Failed FailureTarget SuccessCriteriaMet"),
	"core.v1.NodeCondition.type":       open("Ready MemoryPressure DiskPressure PIDPressure NetworkUnavailable"),
	"core.v1.PodCondition.type":        open("Ready ContainersReady Initialized PodScheduled DisruptionTarget PodReadyToStartContainers PodResizePending PodResizeInProgress"),

	"apps.v1.DeploymentCondition.reason": open(`MinimumReplicasAvailable MinimumReplicasUnavailable DeploymentPaused DeploymentResumed NewReplicaSetAvailable NewReplicaSetCreated
		ReplicaSetCreateError FoundNewReplicaSet ReplicaSetUpdated ProgressDeadlineExceeded`),
	"core.v1.PodStatus.reason": open("Evicted NodeLost Terminated NodeAffinity OutOfcpu OutOfmemory OutOfpods UnexpectedAdmissionError Preempting DeadlineExceeded"),
	"core.v1.ContainerStateWaiting.reason": open(`CrashLoopBackOff ImagePullBackOff ErrImagePull ErrImageNeverPull InvalidImageName CreateContainerConfigError CreateContainerError
		RunContainerError ContainerCreating PodInitializing`),
	"core.v1.ContainerStateTerminated.reason": open("Completed Error OOMKilled ContainerStatusUnknown StartError ContainerCannotRun DeadlineExceeded Unknown"),
	"core.v1.Event.reason": open(`BackOff Created DeletedLoadBalancer DeletingLoadBalancer EnsuredLoadBalancer EnsuringLoadBalancer ErrImageNeverPull Evicted Failed FailedCreate
		FailedCreatePodSandBox FailedDelete FailedKillPod FailedMount FailedPostStartHook FailedPreStopHook FailedScheduling FailedToCreateEndpoint FailedToRetrieveImagePullSecret
		FailedToUpdateEndpoint FailedToUpdateEndpointSlices InspectFailed Killing MultiplePodDisruptionBudgets NetworkNotReady NoPods NodeNotReady NodeReady NodeNotSchedulable
		NodeSchedulable NodeHasSufficientMemory NodeHasNoDiskPressure NodeHasSufficientPID NodeAllocatableEnforced Preempted Pulled Pulling Rebooted RegisteredNode RemovingNode
		DeletingNode SandboxChanged ScalingReplicaSet Scheduled Started Starting SuccessfulCreate SuccessfulDelete TaintManagerEviction Unhealthy ProbeWarning LeaderElection`),
}

// check says what is wrong with a value, or "". Comparisons with "" ask whether the field is set.
func (v vocabulary) check(value string) string {
	if value == "" || slices.Contains(v.values, value) {
		return ""
	}
	if near := format.Nearest(value, v.values); near != "" {
		return "did you mean " + near + "?"
	}
	if v.open {
		return ""
	}
	return "it is one of " + strings.Join(v.values, ", ")
}

// checkLiterals finds comparisons of a field with a value that it never has.
func checkLiterals(checked *cel.Ast) (problem error) {
	tree := checked.NativeRep()
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if problem != nil || e.Kind() != ast.CallKind {
			return
		}
		switch function, args := e.AsCall().FunctionName(), e.AsCall().Args(); function {
		case operators.Equals, operators.NotEquals, operators.In:
			problem = checkComparison(tree, args[0], args[1])
			if problem == nil && function != operators.In {
				problem = checkComparison(tree, args[1], args[0])
			}
		}
	}))
	return problem
}

// checkComparison checks the values, a literal or a list of literals, with which a field is compared.
func checkComparison(tree *ast.AST, subject, values ast.Expr) error {
	if subject.Kind() != ast.SelectKind {
		return nil
	}
	selected := subject.AsSelect()
	known, ok := vocabularies[tree.GetType(selected.Operand().ID()).TypeName()+"."+selected.FieldName()]
	if !ok {
		return nil
	}
	all := []ast.Expr{values}
	if values.Kind() == ast.ListKind {
		all = values.AsList().Elements()
	}
	for _, e := range all {
		if e.Kind() != ast.LiteralKind {
			continue
		}
		text, isText := e.AsLiteral().Value().(string)
		if advice := known.check(text); isText && advice != "" {
			at := tree.SourceInfo().GetStartLocation(e.ID())
			return fmt.Errorf("column %d: %s is never %q: %s", at.Column()+1, selected.FieldName(), text, advice)
		}
	}
	return nil
}

// labelComparisons returns selectors for the labels that an expression compares with literals: labels['app'] == 'web' gives
// app=web.
func labelComparisons(checked *cel.Ast) (selectors []string) {
	ast.PostOrderVisit(checked.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if e.Kind() != ast.CallKind || e.AsCall().FunctionName() != operators.Equals {
			return
		}
		index, value := e.AsCall().Args()[0], e.AsCall().Args()[1]
		if index.Kind() == ast.LiteralKind {
			index, value = value, index
		}
		if index.Kind() != ast.CallKind || index.AsCall().FunctionName() != operators.Index {
			return
		}
		of, key := index.AsCall().Args()[0], index.AsCall().Args()[1]
		if of.Kind() != ast.SelectKind || of.AsSelect().FieldName() != "labels" || key.Kind() != ast.LiteralKind || value.Kind() != ast.LiteralKind {
			return
		}
		name, isText := key.AsLiteral().Value().(string)
		text, both := value.AsLiteral().Value().(string)
		if isText && both {
			selectors = append(selectors, name+"="+text)
		}
	}))
	return selectors
}
