package gate

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// answerEmpty answers a list or a watch of one of Config.EmptyKinds, and reports whether the request is one. A watch stays open.
func (g *Program) answerEmpty(o *turns.Output, r *request) bool {
	if len(g.EmptyKinds) == 0 || o.Method != "" && o.Method != http.MethodGet {
		return false
	}
	address, err := url.Parse(o.URL)
	if err != nil {
		return false
	}
	at := slices.IndexFunc(g.EmptyKinds, func(kind schema.GroupVersionKind) bool {
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		return address.Path == "/apis/"+kind.GroupVersion().String()+"/"+resource.Resource
	})
	if at < 0 {
		return false
	}
	kind, query := g.EmptyKinds[at], address.Query()
	r.direct, r.watches = true, query.Get("watch") == "true"
	timer := g.process.After(documentDelay, func() {
		r.Begin(http.StatusOK, http.Header{"Content-Type": {"application/json"}})
		switch {
		case !r.watches:
			r.Write(fmt.Appendf(nil, emptyList, kind.GroupVersion(), kind.Kind))
			r.End(nil)
		case query.Get("sendInitialEvents") == "true":
			r.Write(fmt.Appendf(nil, initialEventsEnd, kind.GroupVersion(), kind.Kind, metav1.InitialEventsAnnotationKey))
		}
	})
	r.stop = func() { g.process.Cancel(timer) }
	return true
}

const (
	emptyList        = `{"apiVersion":"%s","kind":"%sList","metadata":{"resourceVersion":"1"},"items":[]}`
	initialEventsEnd = `{"type":"BOOKMARK","object":{"apiVersion":"%s","kind":"%s",` +
		`"metadata":{"resourceVersion":"1","annotations":{"%s":"true"}}}}` + "\n"
)
