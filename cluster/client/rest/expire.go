package rest

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
)

// Expire ends the answer to a watch, which has begun, as an API server does that no longer has the history: with 410 Gone.
func (c *Call) Expire(to Answer) {
	to.Write(c.form.frame(watch.Error, c.form.encode(statusOf(apierrors.NewResourceExpired("too old resource version")))))
	to.End(nil)
}
