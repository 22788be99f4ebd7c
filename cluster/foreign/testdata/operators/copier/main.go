// Copier is the controller in the tests of hunts. It keeps a Secret for each ConfigMap with the label copy, and the ConfigMap's value in
// an annotation of it. The name of its image ends with "correct", or gives it one of these mistakes and habits:
//
//	two-steps     creates a Secret with a generated name, and then notes that in the ConfigMap
//	trusts-cache  creates a Secret with a generated name if its cache has none
//	edges         updates a Secret only when a watch reports a change
//	purges        deletes the Secret precious when it sees the value purge
//	counts        counts its rounds in the ConfigMap, which causes the next one
//	polls         counts every 30 s
//	heartbeat     writes the time every 30 s
//	replaces      deletes a Secret by name if its cache shows another value, and creates it again
//	tidies        is trusts-cache, but deletes its duplicates
//	resets        deletes the ConfigMap scratch once in each process, and creates it again
//	locks         renews a leader's lock in a ConfigMap every 30 s
//	periodic      creates a ConfigMap with a generated name every minute, and again after an error
//	invalid       keeps creating a Secret with an invalid name
//	moody         is two-steps, but a third of its processes look into the cache too
//	cleans        empties and deletes a Secret whose ConfigMap is gone, and has no periodic round
//	shrugs        is cleans, but ignores the errors of that, as trust-manager does when it cleans up a target
//	upserts       creates the ConfigMap scratch in each round, and patches it because it exists
package main

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"example.com/operators/kube"
)

// view is the cache of one resource.
type view struct {
	path    string
	objects map[string]*kube.Object
}

type copier struct {
	mistake          string
	sources, secrets *view
	changed          map[string]bool
	rounds           int
}

var (
	ctx = kube.Context()
	// mood differs between two processes, because the host numbers threads.
	mood = syscall.Gettid()
)

func main() {
	c, updates := &copier{mistake: os.Args[0], changed: map[string]bool{}}, make(chan func())
	newView := func(resource string) *view {
		v := &view{path: "/api/v1/namespaces/default/" + resource}
		go c.follow(v, updates)
		return v
	}
	c.sources, c.secrets = newView("configmaps"), newView("secrets")
	var retry <-chan time.Time
	for tick := time.Tick(30 * time.Second); ; {
		select {
		case <-ctx.Done():
			return
		case update := <-updates:
			update()
		case <-retry:
		case <-tick:
			if c.cleansUp() {
				continue
			}
			c.rounds++
		}
		if c.sources.objects != nil && c.secrets.objects != nil && c.reconcile() != nil {
			retry = time.After(time.Second)
		}
	}
}

// follow lists and watches, and lists again whenever the watch ends.
func (c *copier) follow(v *view, updates chan<- func()) {
	for version := "&resourceVersion=0"; ; version = "" {
		if version == "" {
			time.Sleep(time.Second)
		}
		list, err := kube.Do(ctx, "GET "+v.path+"?labelSelector=copy"+version, "")
		if err != nil {
			continue
		}
		updates <- func() {
			v.objects = map[string]*kube.Object{}
			for _, o := range list.Items {
				v.objects[o.Metadata.Name] = o
			}
		}
		kube.Watch(ctx, v.path, "labelSelector=copy&resourceVersion="+list.Metadata.ResourceVersion, func(o *kube.Object, gone bool) error {
			updates <- func() {
				if v.objects[o.Metadata.Name], c.changed[o.Metadata.Name] = o, true; gone {
					delete(v.objects, o.Metadata.Name)
				}
			}
			return nil
		})
	}
}

func (c *copier) reset() error {
	if err := c.sources.delete("scratch"); err != nil && !kube.HasCode(err, http.StatusNotFound) {
		return err
	}
	err := c.sources.create(`"name":"scratch"`)
	c.changed["scratch"] = err == nil
	return err
}

func (c *copier) reconcile() (err error) {
	if c.mistake == "resets" && !c.changed["scratch"] {
		err = c.reset()
	}
	for _, name := range slices.Sorted(maps.Keys(c.sources.objects)) {
		err = errors.Join(err, c.copy(c.sources.objects[name]), c.indulge(c.sources.objects[name]))
	}
	if c.cleansUp() {
		failed := c.cleanUp()
		if c.mistake != "shrugs" {
			err = errors.Join(err, failed)
		}
	}
	return err
}

func (c *copier) cleansUp() bool { return c.mistake == "cleans" || c.mistake == "shrugs" }

func (c *copier) cleanUp() error {
	for _, name := range slices.Sorted(maps.Keys(c.secrets.objects)) {
		if c.sources.objects[c.secrets.objects[name].Metadata.Labels["copy"]] != nil {
			continue
		}
		if err := c.secrets.annotate(name, "value", ""); err != nil {
			return err
		}
		if err := c.secrets.delete(name); err != nil {
			return err
		}
	}
	return nil
}

func (c *copier) copy(source *kube.Object) error {
	name, value := source.Metadata.Name, source.Data["value"]
	exists := false
	for _, key := range slices.Sorted(maps.Keys(c.secrets.objects)) {
		if secret := c.secrets.objects[key].Metadata; secret.Labels["copy"] == name {
			if c.mistake == "tidies" && exists || c.mistake == "replaces" && secret.Annotations["value"] != value {
				return c.secrets.delete(key)
			}
			exists = true
			if secret.Annotations["value"] != value && (c.mistake != "edges" || c.changed[name]) {
				if err := c.secrets.annotate(key, "value", value); err != nil {
					return err
				}
			}
			delete(c.changed, name)
		}
	}
	inTwoSteps := c.mistake == "two-steps" || c.mistake == "moody"
	if c.mistake == "moody" {
		time.Sleep(time.Duration(mood%1000) * time.Microsecond) // No two runs are equal.
	}
	if inTwoSteps {
		current, err := kube.Do(ctx, "GET "+c.sources.path+"/"+name, "")
		if err != nil {
			return err
		}
		exists = current.Metadata.Annotations["copied"] != "" || exists && c.mistake == "moody" && mood%3 == 0
	}
	if exists {
		return nil
	}
	naming := `"name":"` + name + `-copy"`
	if inTwoSteps || c.mistake == "trusts-cache" || c.mistake == "tidies" {
		naming = `"generateName":"` + name + `-"`
	}
	err := c.secrets.create(fmt.Sprintf(`%s,"labels":{"copy":%q},"annotations":{"value":%q}`, naming, name, value))
	if err != nil || !inTwoSteps {
		return err
	}
	return c.sources.annotate(name, "copied", "yes")
}

// indulge does what has nothing to do with copying.
func (c *copier) indulge(source *kube.Object) error {
	name, value := source.Metadata.Name, source.Data["value"]
	round, period := strconv.Itoa(c.rounds), time.Now().UTC().Format("1504")
	switch {
	case c.mistake == "purges" && value == "purge":
		if err := c.secrets.delete("precious"); !kube.HasCode(err, http.StatusNotFound) {
			return err
		}
	case c.mistake == "locks" && !c.changed["round "+round]:
		c.changed["round "+round] = true
		_, err := kube.Do(ctx, "PATCH "+c.sources.path+"/lock?fieldManager=copier", `{"apiVersion":"v1","kind":"ConfigMap",
			"metadata":{"name":"lock","annotations":{"control-plane.alpha.kubernetes.io/leader":"`+round+`"}}}`)
		return err
	case c.mistake == "periodic" && !c.changed[period]:
		err := c.sources.create(`"generateName":"backup-` + period + `-"`)
		c.changed[period] = err == nil
		return err
	case c.mistake == "invalid":
		return c.secrets.create(`"name":"Hello_X"`)
	case c.mistake == "upserts":
		if err := c.sources.create(`"name":"scratch"`); !kube.HasCode(err, http.StatusConflict) {
			return err
		}
		return c.sources.annotate("scratch", "value", value)
	case c.mistake == "counts":
		return c.sources.annotate(name, "rounds", source.Metadata.ResourceVersion)
	case c.mistake == "polls" && source.Metadata.Annotations["rounds"] != round:
		return c.sources.annotate(name, "rounds", round)
	case c.mistake == "heartbeat" && !c.changed["round "+round]:
		c.changed["round "+round] = true
		return c.sources.annotate(name, "seen", time.Now().Format(time.RFC3339))
	}
	return nil
}

func (v *view) create(metadata string) error {
	_, err := kube.Do(ctx, "POST "+v.path, `{"metadata":{`+metadata+`}}`)
	return err
}

func (v *view) delete(name string) error {
	_, err := kube.Do(ctx, "DELETE "+v.path+"/"+name, "")
	return err
}

func (v *view) annotate(name, key, value string) error {
	_, err := kube.Do(ctx, "PATCH "+v.path+"/"+name, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, key, value))
	return err
}
