package stablejson

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/intstr"
)

type pod struct {
	Name       string      `json:"name"`
	Containers []container `json:"containers"`
}

type container struct {
	Args   []string           `json:"args"`
	Limits map[string]int     `json:"limits"`
	Port   intstr.IntOrString `json:"port"`
	Data   []byte             `json:"data"`
}

func TestErrorsAreEqualWithEachVersionOfGo(t *testing.T) {
	const mismatch = "json: cannot unmarshal bool into Go struct field container.containers."
	for _, c := range []struct{ text, want string }{
		{text: `{"containers": [{"args": [true]}]}`, want: mismatch + "args of type string"},
		{text: `{"containers": [{"limits": {"a.io/b": true}}]}`, want: mismatch + "limits of type int"},
		{text: `{"containers": [{"port": true}]}`, want: mismatch + "port of type int32"},
		{text: `{"containers": [{"data": "!"}]}`, want: "illegal base64 data at input byte 0"},
		{text: `{"name": "\q"}`, want: "invalid character 'q' in string escape code"},
	} {
		for _, err := range []error{Unmarshal([]byte(c.text), new(pod)), UnmarshalKnown([]byte(c.text), new(pod))} {
			if err == nil || err.Error() != c.want {
				t.Errorf("%s: got %v, want %s", c.text, err, c.want)
			}
		}
	}
}

func TestItAcceptsWhatPackageJSONAccepts(t *testing.T) {
	var p pod
	err := Unmarshal([]byte(`{"NAME": "a", "other": 1}`), &p)
	if err != nil || p.Name != "a" {
		t.Errorf("got %+v, %v", p, err)
	}
	if Unmarshal([]byte(`{"NAME": 1}`), &p) == nil {
		t.Error("a number is accepted as a name")
	}
	err = UnmarshalKnown([]byte(`{"other": 1}`), &p)
	if err == nil || err.Error() != `json: unknown field "other"` {
		t.Errorf("got %v for an unknown field", err)
	}
}
