package kubejob

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	// The rate is kube-controller-manager's default for each of its controllers (--kube-api-qps and --kube-api-burst).
	requestsPerSecond, burst = 20, 30
	// requestTimeout is a little more than kube-apiserver's --request-timeout.
	requestTimeout = 70 * time.Second
	// outage is how long a request is repeated once there is work to lose. The upgrade of a single control plane takes minutes.
	outage = 15 * time.Minute
	// Pauses between attempts and between polls grow from the first to the last.
	firstPause, lastPause = 100 * time.Millisecond, 5 * time.Second
)

// Client works in one namespace of a cluster.
type Client struct {
	Namespace string
	// Notify, if it is not nil, is told what the user should know at once.
	Notify func(message string)
	rest   *rest.RESTClient
	// patience is how long a request is repeated while the server fails or does not answer.
	patience time.Duration
}

// NewClient sends no request.
func NewClient(config *rest.Config, namespace string) (*Client, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst, config.Timeout, config.UserAgent = requestsPerSecond, burst, requestTimeout, "fauxkube"
	config.NegotiatedSerializer, config.WarningHandler = api.Codecs.WithoutConversion(), rest.NoWarnings{}
	client, err := rest.UnversionedRESTClientFor(config)
	return &Client{Namespace: namespace, rest: client, patience: time.Second}, err
}

func (c *Client) notify(format string, args ...any) {
	if c.Notify != nil {
		c.Notify(fmt.Sprintf(format, args...))
	}
}

type resource = schema.GroupResource

var (
	jobs            = resource{Group: "batch", Resource: "jobs"}
	pods            = resource{Resource: "pods"}
	events          = resource{Resource: "events"}
	secrets         = resource{Resource: "secrets"}
	serviceAccounts = resource{Resource: "serviceaccounts"}
	roles           = resource{Group: "rbac.authorization.k8s.io", Resource: "roles"}
	roleBindings    = resource{Group: "rbac.authorization.k8s.io", Resource: "rolebindings"}
	accessReviews   = resource{Group: "authorization.k8s.io", Resource: "selfsubjectaccessreviews"}
)

// request is a request for version v1 of a resource.
type request struct {
	method   string
	resource resource
	name     string
	query    map[string]string
	// contentType is JSON if it is empty. body is sent as JSON.
	contentType string
	body        any
}

// do sends a request, and decodes the answer unless out is nil. It repeats the request after errors that may pass.
func (c *Client) do(ctx context.Context, r request, out runtime.Object) error {
	began, told := time.Now(), false
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		answer, err := c.send(ctx, r)
		switch {
		case err == nil && out != nil && json.Unmarshal(answer, out) != nil:
			return fmt.Errorf("the answer about %s is not what a Kubernetes API server sends", r.resource)
		case err == nil || !isTransient(err) || time.Since(began) >= c.patience || ctx.Err() != nil:
			return err
		case !told && pause == lastPause:
			told = true
			c.notify("trying again for up to %v: %v", c.patience, err)
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func (c *Client) send(ctx context.Context, r request) ([]byte, error) {
	prefix := "/api/v1"
	if r.resource.Group != "" {
		prefix = "/apis/" + r.resource.Group + "/v1"
	}
	call := c.rest.Verb(r.method).AbsPath(prefix).NamespaceIfScoped(c.Namespace, r.resource != accessReviews).Resource(r.resource.Resource)
	if r.name != "" {
		call = call.Name(r.name)
	}
	for name, value := range r.query {
		call = call.Param(name, value)
	}
	if r.body != nil {
		body, err := json.Marshal(r.body)
		if err != nil {
			return nil, err
		}
		if r.contentType == "" {
			r.contentType = runtime.ContentTypeJSON
		}
		call = call.SetHeader("Content-Type", r.contentType).Body(body)
	}
	result := call.Do(ctx)
	answer, _ := result.Raw()
	return answer, result.Error()
}

// isTransient reports whether a request could succeed later as it is. Conflicts come from the counters of a ResourceQuota.
func isTransient(err error) bool {
	if status := new(apierrors.StatusError); errors.As(err, &status) {
		return status.Status().Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err) || apierrors.IsConflict(err)
	}
	return !errors.As(err, new(*tls.CertificateVerificationError))
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

type permission struct {
	resource resource
	verbs    []string
}

var (
	// A user can grant pods only what the user may do, so patch of Secrets is here too.
	permissions = []permission{
		{jobs, []string{"get", "create", "patch", "delete"}}, {secrets, []string{"get", "create", "patch"}}, {pods, []string{"list"}}, {events, []string{"list"}},
	}
	accountPermissions = []permission{{serviceAccounts, []string{"create"}}, {roles, []string{"create"}}, {roleBindings, []string{"create"}}}
)

// checkPermissions names all that are missing. Some are needed only after hours.
func (c *Client) checkPermissions(ctx context.Context, wanted []permission) error {
	var missing []string
	for _, p := range wanted {
		var verbs []string
		for _, verb := range p.verbs {
			review := &authorizationv1.SelfSubjectAccessReview{}
			review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{Namespace: c.Namespace, Verb: verb, Group: p.resource.Group, Resource: p.resource.Resource}
			if err := c.do(ctx, request{method: http.MethodPost, resource: accessReviews, body: review}, review); err != nil {
				return fmt.Errorf("the cluster cannot be used: %w", err)
			}
			if !review.Status.Allowed {
				verbs = append(verbs, verb)
			}
		}
		if len(verbs) > 0 {
			missing = append(missing, strings.Join(verbs, ", ")+" "+p.resource.Resource)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("in the namespace %s you lack the permissions to %s. `fauxkube help kubernetes` has the Role", c.Namespace, strings.Join(missing, "; "))
	}
	return nil
}
