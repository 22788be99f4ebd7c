package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// widgetOperator is the controller of the command widgets in scripts. It keeps a Deployment for each Widget. Its container's arguments
// and a Widget's spec.fault make it misbehave.
var widgetOperator = foreign.Controller{Image: "example.com/widgets", Run: runWidgets}

// actAsWidgetOperator does not return in the operator's process.
func actAsWidgetOperator() {
	if os.Getenv("FAUXKUBE_CONTROLLER") == widgetOperator.Image {
		foreign.Register(widgetOperator)
	}
}

var (
	widgetResource     = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "widgets"}
	deploymentResource = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}
	leaseResource      = schema.GroupVersionResource{Group: "coordination.k8s.io", Version: "v1", Resource: "leases"}
)

func runWidgets(ctx context.Context, c *foreign.Container) error {
	if slices.Contains(os.Args, "--impersonate") {
		c.Config.Impersonate.UserName, c.Config.Impersonate.Groups = "painter", []string{"system:masters"}
	}
	client, err := dynamic.NewForConfig(c.Config)
	if err != nil {
		return err
	}
	c.Webhooks.HandleFunc("/validate", validateWidget)
	if slices.Contains(os.Args, "--quit") {
		return errors.New("no licence")
	}
	if slices.Contains(os.Args, "--tire") {
		time.AfterFunc(50*time.Second, func() { os.Exit(0) })
	}
	if slices.Contains(os.Args, "--resign") { // It stops watching, and stays.
		early, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		_ = followWidgets(early, client, c.Namespace) // It ends with its context.
		<-ctx.Done()
	}
	if slices.Contains(os.Args, "--linger") {
		time.Sleep(time.Hour)
	}
	if slices.Contains(os.Args, "--elect") { // It waits as for the Lease of a predecessor.
		leases := client.Resource(leaseResource).Namespace(c.Namespace)
		for began := time.Now(); time.Since(began) < 3*time.Minute && ctx.Err() == nil; time.Sleep(10 * time.Second) {
			_, _ = leases.Get(ctx, "widgets", metav1.GetOptions{}) // It does not exist.
		}
		if err := applyJSON(ctx, leases, "widgets", `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"widgets"}}`); err != nil {
			return err
		}
	}
	for ; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		if err := followWidgets(ctx, client, c.Namespace); err != nil {
			fmt.Println(err)
		}
	}
	return nil
}

// validateWidget allows all Widgets but the one with the name refused.
func validateWidget(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: review.Request.Name != "refused", Result: &metav1.Status{Message: "no such widget"}}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(review) // The caller sees an answer that is cut off.
}

func followWidgets(ctx context.Context, client dynamic.Interface, namespace string) error {
	var options metav1.ListOptions
	if slices.Contains(os.Args, "--picky") {
		options.FieldSelector = "metadata.name!=web"
	}
	w, err := client.Resource(widgetResource).Namespace(namespace).Watch(ctx, options)
	if err != nil {
		return err
	}
	defer w.Stop()
	for e := range w.ResultChan() {
		if widget, ok := e.Object.(*unstructured.Unstructured); ok && e.Type != watch.Deleted {
			if err := reconcileWidget(ctx, client, widget); err != nil {
				return err
			}
		}
	}
	return nil
}

func reconcileWidget(ctx context.Context, client dynamic.Interface, widget *unstructured.Unstructured) error {
	name, ready := widget.GetName(), "True"
	switch fault, _, _ := unstructured.NestedString(widget.Object, "spec", "fault"); fault {
	case "panic":
		panic("no such colour")
	case "loop":
		for ctx.Err() == nil {
			continue
		}
	case "leak":
		go func() { select {} }()
	case "killed":
		self, _ := os.FindProcess(os.Getpid()) // It exists.
		return self.Kill()
	case "unready":
		ready = "False"
	case "silent":
		return nil
	case "own status": // It reports what the Widget asks for.
		status, _, _ := unstructured.NestedString(widget.Object, "spec", "status")
		object := fmt.Sprintf(`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":%q},"status":%s}`, name, status)
		return applyJSON(ctx, client.Resource(widgetResource).Namespace(widget.GetNamespace()), name, object, "status")
	case "restless":
		return applyJSON(ctx, client.Resource(widgetResource).Namespace(widget.GetNamespace()), name, fmt.Sprintf(
			`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":%q},"status":{"seen":%q}}`, name, widget.GetResourceVersion()), "status")
	case "invalid":
		name = "Not_A_Name"
	case "late":
		time.Sleep(20 * time.Second)
	}
	err := applyJSON(ctx, client.Resource(deploymentResource).Namespace(widget.GetNamespace()), name, fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"Deployment",
		"metadata":{"name":%[1]q,"ownerReferences":[{"apiVersion":"example.com/v1","kind":"Widget","name":%[1]q,"uid":%[2]q,"controller":true}]},
		"spec":{"selector":{"matchLabels":{"widget":%[1]q}},"template":{"metadata":{"labels":{"widget":%[1]q}},
		"spec":{"containers":[{"name":"web","image":"nginx"}]}}}}`, name, widget.GetUID()))
	if err != nil {
		return err
	}
	return applyJSON(ctx, client.Resource(widgetResource).Namespace(widget.GetNamespace()), name, fmt.Sprintf(`{"apiVersion":"example.com/v1","kind":"Widget",
		"metadata":{"name":%q},"status":{"observedGeneration":%d,"conditions":[{"type":"Ready","status":%q,"reason":"Painted"}]}}`, name, widget.GetGeneration(), ready), "status")
}

func applyJSON(ctx context.Context, client dynamic.ResourceInterface, name, object string, subresources ...string) error {
	_, err := client.Patch(ctx, name, types.ApplyPatchType, []byte(object), metav1.PatchOptions{FieldManager: "widgets", Force: new(true)}, subresources...)
	return err
}
