package v1alpha2

import (
	"encoding/hex"
	"encoding/json"
	"strings"
	"testing"
)

// A group with every field, and a list that has only this group, as k8s.io/api v0.36.8 encodes them.
const (
	groupJSON = `{"metadata":{"name":"g","labels":{"a":"b"}},` +
		`"spec":{"podGroupTemplateRef":{"workload":{"workloadName":"w","podGroupTemplateName":"t"}},` +
		`"schedulingPolicy":{"basic":{},"gang":{"minCount":300}},"schedulingConstraints":{"topology":[{"key":"rack"}]},` +
		`"resourceClaims":[{"name":"c","resourceClaimName":"n","resourceClaimTemplateName":"m"}],` +
		`"disruptionMode":"Pod","priorityClassName":"low","priority":-1},` +
		`"status":{"conditions":[{"type":"T","status":"True","lastTransitionTime":null,"reason":"R","message":"M"}],` +
		`"resourceClaimStatuses":[{"name":"c","resourceClaimName":"n"}]}}`
	listProtobuf = "0a060a0012001a0012790a190a016712001a0022002a003200380042005a060a0161120162123d0a080a060a017712017412070a00120308" +
		"ac021a080a060a047261636b22090a016312016e1a016d2a03506f6432036c6f7738ffffffffffffffffff011a1d0a130a0154120454727565180022002a0152" +
		"32014d12060a016312016e"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func decodedList(t *testing.T) *PodGroupList {
	t.Helper()
	list := &PodGroupList{}
	if err := list.Unmarshal(must(hex.DecodeString(listProtobuf))); err != nil || len(list.Items) != 1 {
		t.Fatalf("got %v, %v", list, err)
	}
	return list
}

func TestAPodGroupIsEncodedAsUpstream(t *testing.T) {
	list := decodedList(t)
	if got := string(must(json.Marshal(list.Items[0]))); got != groupJSON {
		t.Errorf("the JSON is\n%s\nwant\n%s", got, groupJSON)
	}
	if got := hex.EncodeToString(must(list.Marshal())); got != listProtobuf || 2*list.Size() != len(got) {
		t.Errorf("the protobuf of %d bytes is\n%s\nwant\n%s", list.Size(), got, listProtobuf)
	}
}

func TestACopySharesNothing(t *testing.T) {
	list := decodedList(t)
	copied := &list.DeepCopyObject().(*PodGroupList).Items[0]
	if got := string(must(json.Marshal(copied))); got != groupJSON {
		t.Errorf("the copy is\n%s\nwant\n%s", got, groupJSON)
	}
	// Unmarshal writes through the pointers, slices and maps that it finds.
	changed := strings.NewReplacer(`":"`, `":"x`, "300", "4", "-1", "5").Replace(groupJSON)
	if err := json.Unmarshal([]byte(changed), copied); err != nil {
		t.Fatal(err)
	}
	if got := string(must(json.Marshal(list.Items[0]))); got != groupJSON {
		t.Errorf("changing the copy has changed the original to\n%s", got)
	}
}
