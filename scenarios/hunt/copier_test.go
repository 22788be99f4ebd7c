package hunt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// The copier keeps a Secret for each ConfigMap with the label copy, and the ConfigMap's value in an annotation of it. Each of these
// images but the first has one mistake, or a habit.
var copiers = []string{
	"correct",
	"two-steps",    // creates a Secret with a generated name, and then notes that in the ConfigMap
	"trusts-cache", // creates a Secret with a generated name if its cache has none
	"edges",        // updates a Secret only when a watch reports a change
	"purges",       // deletes the Secret precious when it sees the value purge
	"counts",       // counts its rounds in the ConfigMap, which causes the next one
	"polls",        // counts every 30 s
	"heartbeat",    // writes the time every 30 s
	"replaces",     // deletes a Secret by name if its cache shows another value, and creates it again
	"tidies",       // is trusts-cache, but deletes its duplicates
	"resets",       // deletes the ConfigMap scratch once in each process, and creates it again
	"locks",        // renews a leader's lock in a ConfigMap every 30 s
	"periodic",     // creates a ConfigMap with a generated name every minute, and again after an error
	"invalid",      // keeps creating a Secret with an invalid name
	"moody",        // is two-steps, but a third of its processes look into the cache too
	"cleans",       // empties and deletes a Secret whose ConfigMap is gone, and has no periodic round
	"shrugs",       // is cleans, but ignores the errors of that, as trust-manager does when it cleans up a target
	"upserts",      // creates the ConfigMap scratch in each round, and patches it because it exists
}

func TestMain(m *testing.M) {
	var all []foreign.Controller
	for _, name := range copiers {
		all = append(all, foreign.Controller{Image: "copier/" + name, Run: func(ctx context.Context, c *foreign.Container) error { return runCopier(ctx, c, name) }})
	}
	foreign.Register(all...)
	os.Exit(m.Run())
}

type anyObject = unstructured.Unstructured

// view is the cache of one resource.
type view struct {
	dynamic.ResourceInterface
	objects map[string]*anyObject
}

type copier struct {
	mistake          string
	sources, secrets *view
	changed          map[string]bool
	rounds           int
}

func runCopier(ctx context.Context, container *foreign.Container, mistake string) error {
	config := rest.CopyConfig(container.Config)
	config.QPS = -1
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return err
	}
	c, updates := &copier{mistake: mistake, changed: map[string]bool{}}, make(chan func())
	newView := func(resource string) *view {
		v := &view{ResourceInterface: client.Resource(schema.GroupVersionResource{Version: "v1", Resource: resource}).Namespace(container.Namespace)}
		go c.follow(ctx, v, updates)
		return v
	}
	c.sources, c.secrets = newView("configmaps"), newView("secrets")
	var retry <-chan time.Time
	for tick := time.Tick(30 * time.Second); ; {
		select {
		case <-ctx.Done():
			return nil
		case update := <-updates:
			update()
		case <-retry:
		case <-tick:
			if c.cleansUp() {
				continue
			}
			c.rounds++
		}
		if c.sources.objects != nil && c.secrets.objects != nil && c.reconcile(ctx) != nil {
			retry = time.After(time.Second)
		}
	}
}

// follow lists and watches, and lists again whenever the watch ends.
func (c *copier) follow(ctx context.Context, v *view, updates chan<- func()) {
	send := func(update func()) {
		select {
		case updates <- update:
		case <-ctx.Done():
		}
	}
	for version := "0"; ctx.Err() == nil; version = "" {
		if version == "" {
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		}
		list, err := v.List(ctx, metav1.ListOptions{LabelSelector: "copy", ResourceVersion: version})
		if err != nil {
			continue
		}
		send(func() {
			v.objects = map[string]*anyObject{}
			for i := range list.Items {
				v.objects[list.Items[i].GetName()] = &list.Items[i]
			}
		})
		w, err := v.Watch(ctx, metav1.ListOptions{LabelSelector: "copy", ResourceVersion: list.GetResourceVersion()})
		if err != nil {
			continue
		}
		for e := range w.ResultChan() {
			if o, ok := e.Object.(*anyObject); ok && e.Type != apiwatch.Error {
				send(func() {
					if v.objects[o.GetName()], c.changed[o.GetName()] = o, true; e.Type == apiwatch.Deleted {
						delete(v.objects, o.GetName())
					}
				})
			}
		}
	}
}

func (c *copier) reset(ctx context.Context) error {
	if err := c.sources.Delete(ctx, "scratch", metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	scratch := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	scratch.SetName("scratch")
	_, err := c.sources.Create(ctx, scratch, metav1.CreateOptions{})
	c.changed["scratch"] = err == nil
	return err
}

func (c *copier) reconcile(ctx context.Context) (err error) {
	if c.mistake == "resets" && !c.changed["scratch"] {
		err = c.reset(ctx)
	}
	for _, name := range slices.Sorted(maps.Keys(c.sources.objects)) {
		err = errors.Join(err, c.copy(ctx, c.sources.objects[name]), c.indulge(ctx, c.sources.objects[name]))
	}
	if c.cleansUp() {
		failed := c.cleanUp(ctx)
		if c.mistake != "shrugs" {
			err = errors.Join(err, failed)
		}
	}
	return err
}

func (c *copier) cleansUp() bool { return c.mistake == "cleans" || c.mistake == "shrugs" }

func (c *copier) cleanUp(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(c.secrets.objects)) {
		secret := c.secrets.objects[name]
		if c.sources.objects[secret.GetLabels()["copy"]] != nil {
			continue
		}
		if err := c.secrets.annotate(ctx, secret, "value", ""); err != nil {
			return err
		}
		if err := c.secrets.Delete(ctx, name, metav1.DeleteOptions{}); err != nil {
			return err
		}
	}
	return nil
}

func (c *copier) upsert(ctx context.Context, value string) error {
	scratch := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	scratch.SetName("scratch")
	if _, err := c.sources.Create(ctx, scratch, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		return err
	}
	return c.sources.annotate(ctx, scratch, "value", value)
}

func (c *copier) copy(ctx context.Context, source *anyObject) error {
	name := source.GetName()
	value, _, _ := unstructured.NestedString(source.Object, "data", "value")
	exists := false
	for _, key := range slices.Sorted(maps.Keys(c.secrets.objects)) {
		if secret := c.secrets.objects[key]; secret.GetLabels()["copy"] == name {
			if c.mistake == "tidies" && exists || c.mistake == "replaces" && secret.GetAnnotations()["value"] != value {
				return c.secrets.Delete(ctx, key, metav1.DeleteOptions{})
			}
			exists = true
			if secret.GetAnnotations()["value"] != value && (c.mistake != "edges" || c.changed[name]) {
				if err := c.secrets.annotate(ctx, secret, "value", value); err != nil {
					return err
				}
			}
			delete(c.changed, name)
		}
	}
	inTwoSteps := c.mistake == "two-steps" || c.mistake == "moody"
	if c.mistake == "moody" {
		time.Sleep(time.Duration(os.Getpid()%1000) * time.Microsecond) // No two runs are equal.
	}
	if inTwoSteps {
		current, err := c.sources.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		source, exists = current, current.GetAnnotations()["copied"] != "" || exists && c.mistake == "moody" && os.Getpid()%3 == 0
	}
	if exists {
		return nil
	}
	secret := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "Secret"}}
	secret.SetLabels(map[string]string{"copy": name})
	secret.SetAnnotations(map[string]string{"value": value})
	if inTwoSteps || c.mistake == "trusts-cache" || c.mistake == "tidies" {
		secret.SetGenerateName(name + "-")
	} else {
		secret.SetName(name + "-copy")
	}
	if _, err := c.secrets.Create(ctx, secret, metav1.CreateOptions{}); err != nil || !inTwoSteps {
		return err
	}
	return c.sources.annotate(ctx, source, "copied", "yes")
}

// indulge does what has nothing to do with copying.
func (c *copier) indulge(ctx context.Context, source *anyObject) error {
	value, _, _ := unstructured.NestedString(source.Object, "data", "value")
	round, period := strconv.Itoa(c.rounds), time.Now().UTC().Format("1504")
	switch {
	case c.mistake == "purges" && value == "purge":
		if err := c.secrets.Delete(ctx, "precious", metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			return err
		}
	case c.mistake == "locks" && !c.changed["round "+round]:
		c.changed["round "+round] = true
		lock := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
		lock.SetName("lock")
		lock.SetAnnotations(map[string]string{"control-plane.alpha.kubernetes.io/leader": round})
		_, err := c.sources.Apply(ctx, "lock", lock, metav1.ApplyOptions{FieldManager: "copier"})
		return err
	case c.mistake == "periodic" && !c.changed[period]:
		backup := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
		backup.SetGenerateName("backup-" + period + "-")
		_, err := c.sources.Create(ctx, backup, metav1.CreateOptions{})
		c.changed[period] = err == nil
		return err
	case c.mistake == "invalid":
		secret := &anyObject{Object: map[string]any{"apiVersion": "v1", "kind": "Secret"}}
		secret.SetName("Hello_X")
		_, err := c.secrets.Create(ctx, secret, metav1.CreateOptions{})
		return err
	case c.mistake == "upserts":
		return c.upsert(ctx, value)
	case c.mistake == "counts":
		return c.sources.annotate(ctx, source, "rounds", source.GetResourceVersion())
	case c.mistake == "polls" && source.GetAnnotations()["rounds"] != round:
		return c.sources.annotate(ctx, source, "rounds", round)
	case c.mistake == "heartbeat" && !c.changed["round "+round]:
		c.changed["round "+round] = true
		return c.sources.annotate(ctx, source, "seen", time.Now().Format(time.RFC3339))
	}
	return nil
}

func (v *view) annotate(ctx context.Context, o *anyObject, key, value string) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, key, value)
	_, err := v.Patch(ctx, o.GetName(), "application/merge-patch+json", patch, metav1.PatchOptions{})
	return err
}
