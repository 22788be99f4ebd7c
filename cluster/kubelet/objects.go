package kubelet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// Intervals of the kubelet's cache of ConfigMaps and Secrets (pkg/kubelet/util/manager): how often and how long it waits
// for the initial state of a watch, and after how long it ends a watch that nobody needs, in multiples of the sync
// frequency.
const (
	watchPoll    = 10 * time.Millisecond
	watchTimeout = time.Second
	idleSyncs    = 5
)

// objectCache provides the objects that the node's pods refer to. As upstream, it watches each ConfigMap and Secret until it
// turns out to be immutable. Claims and volumes are read for each request.
type objectCache struct {
	kubelet *Kubelet
	watched map[string]*watchedObject
	asking  map[string][]func(api.Object, error)
	changes uint64 // counts the changes of watched objects
}

// watchedObject is a ConfigMap or Secret.
type watchedObject struct {
	reference
	namespace string
	informers *client.Informers
	informer  *client.Informer
	immutable api.Object // it is no longer watched
	used      sim.Monotonic
	resting   int // counts the resting syncs that would read it
}

func newObjectCache(k *Kubelet) objectCache {
	return objectCache{kubelet: k, watched: map[string]*watchedObject{}, asking: map[string][]func(api.Object, error){}}
}

// check looks up references in order. It calls done with the first whose object or key is missing and its message, or with nil and "".
func (c *objectCache) check(namespace string, refs []reference, done func(missing *reference, message string)) {
	i := slices.IndexFunc(refs, func(r reference) bool { return r.name != rootCertificates })
	if i < 0 {
		done(nil, "")
		return
	}
	ref, rest := refs[i], refs[i+1:]
	c.get(namespace, ref, func(o api.Object, err error) {
		switch message := ref.complaint(namespace, o, err); {
		case message == "", ref.optional && (err == nil || apierrors.IsNotFound(err)):
			c.check(namespace, rest, done)
		default:
			done(&refs[i], message)
		}
	})
}

// checkPullSecrets reads the pull secrets of a pod, and reports those that don't exist: from v1.37 only after a pull has failed. The pod's
// images are pulled all the same.
func (c *objectCache) checkPullSecrets(w *worker, pullFailed bool) {
	var missing []string
	pod, named := w.pod, w.pullSecrets()
	left := len(named)
	for _, secret := range named {
		c.get(pod.Namespace, secret, func(_ api.Object, err error) {
			if err != nil {
				missing = append(missing, secret.name)
			}
			if left--; left == 0 && len(missing) > 0 && (pullFailed || c.kubelet.minor() < 37) {
				c.kubelet.event(pod, corev1.EventTypeWarning, "FailedToRetrieveImagePullSecret",
					fmt.Sprintf("Unable to retrieve some image pull secrets (%s); attempting to pull the image may not succeed.", strings.Join(missing, ", ")))
			}
		})
	}
}

func (w *worker) pullSecrets() (named []reference) {
	for _, secret := range w.pod.Spec.ImagePullSecrets {
		if secret.Name != "" && !w.keepsFiles {
			named = append(named, reference{resource: api.Secrets, name: secret.Name})
		}
	}
	return named
}

func (r *reference) cacheKey(namespace string) string {
	return r.resource.Name + "/" + api.Key(namespace, r.name)
}

func (r *reference) complaint(namespace string, o api.Object, err error) string {
	claim, isClaim := o.(*corev1.PersistentVolumeClaim)
	switch {
	case err != nil && r.resource == api.PersistentVolumeClaims:
		return fmt.Sprintf("error processing PVC %s/%s: failed to fetch PVC from API server: %v", namespace, r.name, err)
	case err != nil:
		return err.Error() // configmap "x" not found
	case isClaim && claim.DeletionTimestamp != nil:
		return fmt.Sprintf("error processing PVC %s/%s: PVC is being deleted", namespace, r.name)
	case isClaim && claim.Status.Phase != corev1.ClaimBound:
		return fmt.Sprintf("error processing PVC %s/%s: PVC is not bound", namespace, r.name)
	}
	if r.key == "" {
		return ""
	}
	kind := r.resource.Kind
	switch o := o.(type) {
	case *corev1.ConfigMap:
		_, text := o.Data[r.key]
		if _, binary := o.BinaryData[r.key]; text || binary {
			return ""
		}
	case *corev1.Secret:
		if _, has := o.Data[r.key]; has {
			return ""
		}
	}
	return fmt.Sprintf("couldn't find key %v in %s %v/%v", r.key, kind, namespace, r.name)
}

// get returns an object.
func (c *objectCache) get(namespace string, ref reference, done func(api.Object, error)) {
	if ref.resource != api.ConfigMaps && ref.resource != api.Secrets {
		c.read(namespace, ref, done)
		return
	}
	key := ref.cacheKey(namespace)
	w := c.watched[key]
	if w == nil {
		w = &watchedObject{reference: ref, namespace: namespace, informers: client.NewInformers(c.kubelet.client)}
		w.informer = w.informers.For(ref.resource, client.Options{Namespace: namespace, FieldSelector: api.ByField("metadata.name", ref.name)})
		changed := func(api.Object) { c.objectChanged(w) }
		w.informer.OnEvent(client.Handler{Add: changed, Update: func(_, o api.Object) { changed(o) }, Delete: changed})
		w.informers.Start()
		c.watched[key] = w
		c.kubelet.process.After(idleSyncs*c.kubelet.settings.SyncFrequency, func() { c.stopIfIdle(key) })
	}
	w.used = c.kubelet.now()
	c.await(w, w.used.Add(watchTimeout), done)
}

// await polls until the initial state of a watch has arrived.
func (c *objectCache) await(w *watchedObject, limit sim.Monotonic, done func(api.Object, error)) {
	switch {
	case w.immutable != nil || w.informer.Synced():
		done(w.now())
	case c.kubelet.now() >= limit:
		done(nil, fmt.Errorf("failed to sync %s cache: timed out waiting for the condition", w.resource.Singular))
	default:
		c.kubelet.process.For(objectWait).After(watchPoll, func() { c.await(w, limit, done) })
	}
}

// now returns the object as the cache knows it.
func (w *watchedObject) now() (api.Object, error) {
	if w.immutable != nil {
		return w.immutable, nil
	}
	o, exists := w.informer.Get(w.namespace, w.name)
	if !exists {
		return nil, notFound(w.reference, apierrors.NewNotFound(w.resource.GroupResource(), w.name))
	}
	if isImmutable(o) {
		w.immutable = o
		w.informers.Stop()
	}
	return o, nil
}

func isImmutable(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		return api.Deref(o.Immutable, false)
	case *corev1.Secret:
		return api.Deref(o.Immutable, false)
	}
	return false
}

func (c *objectCache) stopIfIdle(key string) {
	w, limit := c.watched[key], idleSyncs*c.kubelet.settings.SyncFrequency
	idle := c.kubelet.now().Sub(w.used)
	if w.resting > 0 {
		idle = 2 * c.kubelet.settings.SyncFrequency // The last sync was less long ago.
	}
	if idle < limit {
		c.kubelet.process.After(limit-idle, func() { c.stopIfIdle(key) })
		return
	}
	w.informers.Stop()
	delete(c.watched, key)
}

// read reads an object from the API. Concurrent calls for the same object share a request.
func (c *objectCache) read(namespace string, ref reference, done func(api.Object, error)) {
	key := ref.cacheKey(namespace)
	c.asking[key] = append(c.asking[key], done)
	if len(c.asking[key]) > 1 {
		return
	}
	r := &api.Request{Verb: api.VerbGet, Resource: ref.resource, Namespace: namespace, Name: ref.name}
	c.kubelet.client.Start(r, func(r *api.Response, err error) {
		waiting := c.asking[key]
		delete(c.asking, key)
		var o api.Object
		if err == nil {
			o = r.Object
		}
		if apierrors.IsNotFound(err) {
			err = notFound(ref, err)
		}
		for _, fn := range waiting {
			fn(o, err)
		}
	})
}

// missing is the kubelet's error for an object that does not exist.
type missing struct {
	message string
	cause   error
}

func notFound(ref reference, cause error) error {
	return &missing{fmt.Sprintf("%s %q not found", ref.resource.Singular, ref.name), cause}
}

func (e *missing) Error() string { return e.message }

func (e *missing) Unwrap() error { return e.cause }
