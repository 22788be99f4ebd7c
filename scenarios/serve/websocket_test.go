package serve

import (
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/websocket"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// dialAsBrowser opens a WebSocket with the token in a subprotocol.
func dialAsBrowser(t *testing.T, server *Server, path, token, accept string) (*websocket.Conn, error) {
	config, err := websocket.NewConfig(strings.Replace(server.URL(), "https", "wss", 1)+path, "https://dashboard.example")
	if err != nil {
		t.Fatal(err)
	}
	config.TlsConfig = &tls.Config{InsecureSkipVerify: true}
	config.Protocol = []string{tokenProtocol + base64.RawURLEncoding.EncodeToString([]byte(token)), "base64.binary.k8s.io"}
	config.Header.Set("Accept", accept)
	return config.DialContext(t.Context())
}

// Each event is one message. The clock is stopped, which must not keep a watch from opening.
func TestWatchOverWebSocket(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{})
	const maps = "/api/v1/namespaces/default/configmaps"
	const watch = maps + "?watch=1&fieldSelector=metadata.name%3Dx"
	for accept, decode := range map[string]func(*metav1.WatchEvent, []byte) error{
		"application/json":                    func(e *metav1.WatchEvent, data []byte) error { return json.Unmarshal(data, e) },
		"application/vnd.kubernetes.protobuf": (*metav1.WatchEvent).Unmarshal,
	} {
		conn, err := dialAsBrowser(t, server, watch, server.Token, accept)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if got := conn.Config().Protocol; !slices.Equal(got, []string{"base64.binary.k8s.io"}) {
			t.Errorf("subprotocol %v", got)
		}
		ask(t, server, "POST "+maps, `{"metadata":{"name":"x"}}`)
		ask(t, server, "DELETE "+maps+"/x", "")
		ask(t, server, "POST "+ClockPath+"?for=1s", "")
		for _, want := range []string{"ADDED", "DELETED"} {
			var message []byte
			if err := websocket.Message.Receive(conn, &message); err != nil {
				t.Fatal(err)
			}
			var e metav1.WatchEvent
			if err := decode(&e, message); err != nil {
				t.Fatal(err)
			}
			o, _, err := api.Codecs.UniversalDeserializer().Decode(e.Object.Raw, nil, nil)
			if err != nil || e.Type != want || o.(api.Object).GetName() != "x" {
				t.Errorf("%s: %q, %v; want %s", accept, message, err, want)
			}
		}
	}
	for path, token := range map[string]string{watch: "wrong", maps + "?watch=1&resourceVersion=x": server.Token} {
		if _, err := dialAsBrowser(t, server, path, token, ""); err == nil {
			t.Errorf("%s with the token %s is not refused", path, token)
		}
	}
}
