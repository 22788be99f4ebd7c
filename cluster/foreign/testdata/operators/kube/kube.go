// Package kube is a small API client for the programs that tests build. It needs only the standard library, so they build in seconds.
package kube

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path"
	"strings"
	"syscall"
)

// Header is added to each request.
var Header = http.Header{}

// Context ends at SIGTERM.
func Context() context.Context {
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	return ctx
}

// Object has the fields that the programs read of any kind, or of a list.
type Object struct {
	Metadata struct {
		Name, UID, ResourceVersion string
		Generation                 int
		Labels, Annotations        map[string]string
	}
	Spec  struct{ Fault, Status string }
	Data  map[string]string
	Items []*Object
}

// Status is a refusal of the API server.
type Status struct {
	Code    int
	Message string
}

func (s *Status) Error() string { return s.Message }

// HasCode reports whether an error is a refusal with an HTTP status.
func HasCode(err error, code int) bool {
	s, ok := errors.AsType[*Status](err)
	return ok && s.Code == code
}

// open sends "METHOD PATH" with the pod's token. By default, a PATCH is a merge patch, or an apply if it names a field manager.
func open(ctx context.Context, line, contentType, body string) (*http.Response, error) {
	method, target, _ := strings.Cut(line, " ")
	r, err := http.NewRequestWithContext(ctx, method, "https://kubernetes.default.svc"+target, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	usual := "application/json"
	if strings.Contains(target, "fieldManager=") {
		usual = "application/apply-patch+yaml"
	} else if method == http.MethodPatch {
		usual = "application/merge-patch+json"
	}
	r.Header = Header.Clone()
	r.Header.Set("Content-Type", cmp.Or(contentType, usual))
	r.Header.Set("User-Agent", path.Base(os.Args[0])+"/v0.0.0")
	if token, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/token"); err == nil {
		r.Header.Set("Authorization", "Bearer "+string(token))
	}
	return http.DefaultClient.Do(r)
}

// Send returns the status and the body of the answer to "METHOD PATH".
func Send(ctx context.Context, line, contentType, body string) (int, string, error) {
	r, err := open(ctx, line, contentType, body)
	if err != nil {
		return 0, "", err
	}
	data, err := io.ReadAll(r.Body)
	return r.StatusCode, string(data), errors.Join(err, r.Body.Close())
}

// Do is Send for JSON. A refusal is a *Status.
func Do(ctx context.Context, line, body string) (*Object, error) {
	r, err := open(ctx, line, "", body)
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	if r.StatusCode >= http.StatusMultipleChoices {
		return nil, refusal(r)
	}
	o := &Object{}
	return o, json.NewDecoder(r.Body).Decode(o)
}

func refusal(r *http.Response) error {
	s := &Status{Code: r.StatusCode}
	_ = json.NewDecoder(r.Body).Decode(s) // The code is enough.
	return s
}

// Watch calls f for each change, until the watch ends or f fails.
func Watch(ctx context.Context, path, query string, f func(o *Object, deleted bool) error) error {
	r, err := open(ctx, "GET "+path+"?watch=true&"+query, "", "")
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return refusal(r)
	}
	for events := json.NewDecoder(r.Body); ; {
		var e struct {
			Type   string
			Object *Object
		}
		if events.Decode(&e) != nil || e.Type == "ERROR" {
			return nil
		}
		if err := f(e.Object, e.Type == "DELETED"); err != nil {
			return err
		}
	}
}

// Review is an AdmissionReview or a ConversionReview.
type Review struct {
	APIVersion, Kind string
	Request          struct {
		UID, Name, DesiredAPIVersion string
		Objects                      []json.RawMessage
	}
}

// Webhook answers the reviews at a path. respond returns the fields of the response other than its uid, as JSON.
func Webhook(path string, respond func(context.Context, *Review) string) {
	http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
		var review Review
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			panic(err)
		}
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `{"apiVersion": "`+review.APIVersion+`", "kind": "`+review.Kind+`", `+
			`"response": {"uid": "`+review.Request.UID+`", `+respond(r.Context(), &review)+`}}`)
	})
}

// ServeWebhooks listens at an address. API servers in Fauxkube accept any certificate.
func ServeWebhooks(address string) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
	if err != nil {
		panic(err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	go (&http.Server{Addr: address, TLSConfig: config}).ListenAndServeTLS("", "")
}
