package serve

import (
	"context"
	"encoding/base64"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
	"golang.org/x/net/websocket"
)

// tokenProtocol begins the subprotocol in which browsers, which cannot set headers, send their token to kube-apiserver.
const tokenProtocol = "base64url.bearer.authorization.k8s.io."

func isWebSocket(r *http.Request) bool {
	return r.ProtoMajor == 1 && httpguts.HeaderValuesContainsToken(r.Header["Upgrade"], "websocket")
}

// webSocketToken returns the token among a request's subprotocols, or "".
func webSocketToken(r *http.Request) string {
	for protocol := range strings.SplitSeq(strings.Join(r.Header.Values("Sec-WebSocket-Protocol"), ","), ",") {
		if encoded, ok := strings.CutPrefix(strings.TrimSpace(protocol), tokenProtocol); ok {
			if token, err := base64.RawURLEncoding.DecodeString(encoded); err == nil {
				return string(token)
			}
		}
	}
	return ""
}

// chooseProtocol accepts the client's first subprotocol that is not its token. Any origin is allowed, because the client has
// authenticated.
func chooseProtocol(c *websocket.Config, _ *http.Request) error {
	offered := slices.DeleteFunc(c.Protocol, func(p string) bool { return strings.HasPrefix(p, tokenProtocol) })
	c.Protocol = offered[:min(len(offered), 1)]
	return nil
}

// watchOverWebSocket upgrades the connection and sends a watch, beginning with p, until either side ends it.
func watchOverWebSocket(w http.ResponseWriter, r *http.Request, e *exchange, p piece) {
	websocket.Server{Handshake: chooseProtocol, Handler: func(conn *websocket.Conn) {
		defer conn.Close()
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		go func() {
			_, _ = io.Copy(io.Discard, conn) // Reading answers pings, and ends when the client has gone.
			cancel()
		}()
		for sendEvents(conn, p) && !p.ended {
			var err error
			if p, err = e.next(ctx); err != nil {
				_ = conn.SetWriteDeadline(time.Now().Add(writePatience)) // for Close
				return
			}
		}
	}}.ServeHTTP(w, r)
}

// sendEvents sends one message for each event: JSON as text, protobuf as binary data without the four bytes of its length.
func sendEvents(conn *websocket.Conn, p piece) bool {
	_ = conn.SetWriteDeadline(time.Now().Add(writePatience))
	for _, event := range p.data {
		if strings.Contains(p.header.Get("Content-Type"), "protobuf") {
			conn.PayloadType, event = websocket.BinaryFrame, event[4:]
		}
		if _, err := conn.Write(event); err != nil {
			return false
		}
	}
	return p.ended || conn.SetWriteDeadline(time.Time{}) == nil
}
