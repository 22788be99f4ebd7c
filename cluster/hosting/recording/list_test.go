package recording

import (
	"bufio"
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

func TestAllOfAReplyIsListed(t *testing.T) {
	var body bytes.Buffer
	o := &corev1.ConfigMap{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, Data: map[string]string{"a": "b"}}
	if err := protobuf.NewSerializer(api.Scheme, api.Scheme).Encode(o, &body); err != nil {
		t.Fatal(err)
	}
	reply := &turns.Reply{
		Outputs: []turns.Output{
			{ID: 1, Method: "PUT", URL: "/x", Body: body.Bytes()}, {Kind: turns.Cancel, ID: 1},
			{Kind: turns.Response, ID: 2, Status: 200}, {Kind: turns.Response, ID: 3},
			turns.Payment{ID: 4, Work: turns.Work{Instructions: 900, Allocations: 2, Bytes: 48}}.Output(),
			turns.ProcessEvent{Kind: turns.TriedToStart}.Output(), {Kind: turns.ToDisk, ID: 5, Method: turns.DiskSync, URL: "/data"},
		},
		Outside: []string{"example.com"}, Breakdowns: []turns.Breakdown{{Message: "panicked", Stack: []string{"main.go:1"}}},
		Exit: &turns.Exit{Code: 2, Message: "two\nlines"},
	}
	for _, bodies := range []bool{false, true} {
		var text strings.Builder
		l := listing{bufio.NewWriter(&text), bodies}
		l.reply("p", reply)
		if err := l.out.Flush(); err != nil || strings.Contains(text.String(), `"data":{"a":"b"}`) != bodies {
			t.Errorf("bodies %v: %v\n%s", bodies, err, &text)
		}
		for _, want := range []string{
			"1: PUT /x", "cancels request 1", "call 2 with status 200", "panics in webhook call 3", "example.com",
			"p panicked\n    main.go:1", `two\nlines`,
			"900 instructions, and 2 allocations of 48 bytes\np reports an event of the kind \"exec\"", "a volume: sync /data",
		} {
			if !strings.Contains(text.String(), want) {
				t.Errorf("%q is not in:\n%s", want, &text)
			}
		}
	}
}
