// Widgets is the operator in the scripts of the command line. It keeps a Deployment for each Widget. Its container's arguments and a
// Widget's spec.fault make it misbehave.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"syscall"
	"time"

	"example.com/operators/kube"
)

const (
	widgets     = "/apis/example.com/v1/namespaces/default/widgets"
	deployments = "/apis/apps/v1/namespaces/default/deployments"
	leases      = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
)

func has(flag string) bool { return slices.Contains(os.Args, flag) }

func main() {
	ctx := kube.Context()
	log.SetFlags(0)
	kube.Webhook("/validate", func(_ context.Context, r *kube.Review) string {
		return fmt.Sprintf(`"allowed": %t, "status": {"message": "no such widget"}`, r.Request.Name != "refused")
	})
	kube.ServeWebhooks(":443")
	switch {
	case has("--impersonate"):
		kube.Header.Set("Impersonate-User", "painter")
		kube.Header.Set("Impersonate-Group", "system:masters")
	case has("--quit"):
		log.Fatal("no licence")
	case has("--tire"):
		time.AfterFunc(50*time.Second, func() { os.Exit(0) })
	case has("--resign"): // It stops watching, and stays.
		early, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		_ = follow(early) // It ends with its context.
		<-ctx.Done()
	case has("--linger"): // It has watched, so it counts as a controller.
		go follow(ctx)
		time.Sleep(time.Hour)
	case has("--elect"): // It waits as for the Lease of a predecessor.
		for began := time.Now(); time.Since(began) < 3*time.Minute && ctx.Err() == nil; time.Sleep(10 * time.Second) {
			_, _ = kube.Do(ctx, "GET "+leases+"/widgets", "") // It does not exist.
		}
		const lease = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"widgets"}}`
		if err := apply(ctx, leases+"/widgets", lease); err != nil {
			log.Fatal(err)
		}
	}
	for ; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		if err := follow(ctx); err != nil {
			fmt.Println(err)
		}
	}
}

func follow(ctx context.Context) error {
	query := ""
	if has("--picky") {
		query = "fieldSelector=metadata.name!%3Dweb"
	}
	return kube.Watch(ctx, widgets, query, func(widget *kube.Object, deleted bool) error {
		if deleted {
			return nil
		}
		return reconcile(ctx, widget)
	})
}

func reconcile(ctx context.Context, widget *kube.Object) error {
	name, ready := widget.Metadata.Name, "True"
	report := func(status string) error {
		const object = `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":%q},"status":%s}`
		return apply(ctx, widgets+"/"+name+"/status", fmt.Sprintf(object, name, status))
	}
	switch widget.Spec.Fault {
	case "panic":
		panic("no such colour")
	case "killed": // The kernel sends SIGKILL after a second of processor time.
		if err := syscall.Setrlimit(syscall.RLIMIT_CPU, &syscall.Rlimit{Cur: 1, Max: 1}); err != nil {
			return err
		}
		fallthrough
	case "loop":
		for ctx.Err() == nil {
		}
	case "leak":
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				go func() { select {} }()
			}
		}()
	case "unready":
		ready = "False"
	case "silent":
		return nil
	case "own status": // It reports what the Widget asks for.
		return report(widget.Spec.Status)
	case "restless":
		time.Sleep(200 * time.Millisecond) // client-go sends 5 requests a second by default.
		return report(fmt.Sprintf(`{"seen":%q}`, widget.Metadata.ResourceVersion))
	case "late":
		time.Sleep(20 * time.Second)
	}
	err := apply(ctx, deployments+"/"+name, fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":%[1]q,
		"ownerReferences":[{"apiVersion":"example.com/v1","kind":"Widget","name":%[1]q,"uid":%[2]q,"controller":true}]},
		"spec":{"selector":{"matchLabels":{"widget":%[1]q}},"template":{"metadata":{"labels":{"widget":%[1]q}},
		"spec":{"containers":[{"name":"web","image":"nginx"}]}}}}`, name, widget.Metadata.UID))
	if err != nil {
		return err
	}
	const status = `{"observedGeneration":%d,"conditions":[{"type":"Ready","status":%q,"reason":"Painted"}]}`
	return report(fmt.Sprintf(status, widget.Metadata.Generation, ready))
}

func apply(ctx context.Context, path, object string) error {
	_, err := kube.Do(ctx, "PATCH "+path+"?fieldManager=widgets&force=true", object)
	return err
}
