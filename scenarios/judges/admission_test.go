package judges_test

import (
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestBindingWithoutPolicyIsNoted(t *testing.T) {
	j := &judges.AdmissionJudge{Run: judges.EndedRun(t, &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "b"},
		Spec:       admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{PolicyName: "absent", ValidationActions: []admissionregistrationv1.ValidationAction{"Deny"}},
	})}
	judgetest.Want(t, j, "", "policy-missing")
}

func TestConditionWithUnorderedMapIsNoted(t *testing.T) {
	a := &judges.AdmissionJudge{Run: judges.EndedRun(t)}
	j := judges.AtEnd(a.NoteUnorderedMaps)
	a.Scenario.Spec.Cluster.Webhooks = []format.Webhook{{Name: "w", When: "has(object.spec)"}}
	judgetest.Want(t, j, "", "")
	a.Scenario.Spec.Cluster.Webhooks[0].When = "url(object.spec.url).getQuery().size() > 0"
	judgetest.Want(t, j, "", "may-not-repeat")
}
