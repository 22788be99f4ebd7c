// Package handlers lets an http.Handler answer the call of a webhook in memory, without a socket.
package handlers

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// MaxResponseBytes limits the body of a response. It has room for a patch in base64 that replaces the largest object, of 3 MiB.
const MaxResponseBytes = 5 << 20

// ErrTooLarge is the failure of a call whose response exceeds MaxResponseBytes.
var ErrTooLarge = fmt.Errorf("the response is larger than %d MiB, which is Fauxkube's limit", MaxResponseBytes>>20)

// Request returns the HTTP request of a call, with the headers that kube-apiserver sends.
func Request(ctx context.Context, c *webhook.Call) (*http.Request, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL(), bytes.NewReader(c.Body))
	if err == nil {
		r.Header = http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json, */*"}, "User-Agent": {"kube-apiserver-admission"}}
	}
	return r, err
}

// Serve returns a handler's response. If the handler panics, the call fails, as it does when a server closes the connection.
func Serve(ctx context.Context, h http.Handler, c *webhook.Call) (response webhook.Response) {
	r, err := Request(ctx, c)
	if err != nil {
		return webhook.Response{Err: err}
	}
	defer func() {
		if problem := recover(); problem != nil {
			response = webhook.Response{Err: fmt.Errorf("the handler panicked: %v", problem)}
		}
	}()
	w := &writer{header: http.Header{}}
	h.ServeHTTP(w, r)
	if w.Err == nil && len(w.Body) > 0 {
		w.ContentType = cmp.Or(w.header.Get("Content-Type"), http.DetectContentType(w.Body)) // As package http does.
	}
	return w.Response
}

// writer collects a response.
type writer struct {
	webhook.Response
	header http.Header
}

func (w *writer) Header() http.Header { return w.header }

func (w *writer) WriteHeader(code int) { w.Code = cmp.Or(w.Code, code) }

func (w *writer) Write(data []byte) (int, error) {
	if w.WriteHeader(http.StatusOK); w.Err != nil || len(w.Body)+len(data) > MaxResponseBytes {
		w.Response = webhook.Response{Err: ErrTooLarge}
		return 0, ErrTooLarge
	}
	w.Body = append(w.Body, data...)
	return len(data), nil
}
