package serve

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// A client that sends garbage, half a request, too much, too many requests, or reads nothing, harms only itself.
func TestBadClients(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{Rate: 1, Answers: true})
	address := strings.TrimPrefix(server.URL(), "https://")
	const maps = "/api/v1/namespaces/default/configmaps"
	head := fmt.Sprintf("POST %s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\n", maps, server.Token)
	for what, text := range map[string]string{
		"half a header": head, "half a body": head + "Content-Length: 1000\r\n\r\n{\"metadata\":", "nothing": "",
		"a watch that nobody reads": fmt.Sprintf("GET %s?watch=1 HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n\r\n", maps, server.Token),
	} {
		conn, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		defer conn.Close() // It hangs on until the end.
		if _, err := conn.Write([]byte(text)); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	garbage, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer garbage.Close()
	if _, err := garbage.Write([]byte(strings.Repeat("\x16\x03\x01\xff garbage ", 1000))); err != nil {
		t.Log(err) // The server may have closed the connection.
	}
	flood(t, server, 200)
	for i := range 20 {
		if status, body := ask(t, server, "POST "+maps, fmt.Sprintf(`{"metadata":{"name":"m%d"}}`, i)); status != http.StatusCreated {
			t.Fatalf("%d %s", status, body)
		}
	}
}

// flood sends requests that nobody waits for.
func flood(t *testing.T, server *Server, n int) {
	client := clientFor(server)
	var sent sync.WaitGroup
	for range n {
		sent.Go(func() {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL()+"/api/v1/pods", nil)
			if err != nil {
				t.Error(err)
				return
			}
			r.Header.Set("Authorization", "Bearer "+server.Token)
			if response, err := client.Do(r); err == nil {
				response.Body.Close()
			}
		})
	}
	defer sent.Wait()
}

// endless is a body of any length.
type endless struct{ left int }

func (e *endless) Read(p []byte) (int, error) {
	if e.left == 0 {
		return 0, io.EOF
	}
	n := min(len(p), e.left)
	clear(p[:n])
	e.left -= n
	return n, nil
}

func TestLimits(t *testing.T) {
	server, _ := start(t, openSession(t), Speed{Rate: 1, Answers: true})
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL()+"/api/v1/namespaces", &endless{100 << 20})
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+server.Token)
	response, err := clientFor(server).Do(r)
	if err == nil {
		defer response.Body.Close()
		if response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("100 MB: %s", response.Status)
		}
	}
	other := *server
	other.Token = "wrong"
	if status, body := ask(t, &other, "GET /api/v1/pods", ""); status != http.StatusUnauthorized || !strings.Contains(body, `"reason":"Unauthorized"`) {
		t.Errorf("a wrong token: %d %s", status, body)
	}
	if host, _, err := net.SplitHostPort(server.listener.Addr().String()); err != nil || !net.ParseIP(host).IsLoopback() {
		t.Errorf("it listens at %s", server.listener.Addr())
	}
}

func TestOnlyLoopback(t *testing.T) {
	for address, allowed := range map[string]bool{"": true, "localhost": true, "::1": true, "0.0.0.0": false, "::": false, "192.0.2.1": false, "example.com": false} {
		if _, err := (&Options{Address: address}).address(); (err == nil) != allowed {
			t.Errorf("%q: %v", address, err)
		}
	}
}

// deadlines notes whether a handler has limited the time for reading.
type deadlines struct {
	http.ResponseWriter
	set bool
}

func (d *deadlines) SetReadDeadline(at time.Time) error {
	d.set = !at.IsZero()
	return nil
}

func TestStrangersHaveLimitedTime(t *testing.T) {
	w := &deadlines{ResponseWriter: httptest.NewRecorder()}
	(&Server{Token: "secret"}).serveHTTP(w, httptest.NewRequest(http.MethodPost, "/api", nil))
	if !w.set {
		t.Error("a client without the token may take for ever to send its body")
	}
}

func TestUnreadAnswersShareALimit(t *testing.T) {
	var large largeAnswers
	var aborted []int
	third := slices.Repeat([][]byte{make([]byte, 1<<20)}, maxLargeBytes/3>>20)
	var done []func()
	for i := range 5 {
		done = append(done, large.add(third, func() { aborted = append(aborted, i) }))
	}
	for _, f := range done {
		f()
	}
	if !slices.Equal(aborted, []int{0, 1}) || large.bytes != 0 {
		t.Errorf("%v were cut off, and %d bytes are still counted", aborted, large.bytes)
	}
}
