package kubejob

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
)

// Job is a Job in the cluster.
type Job struct {
	// Attached is true if the Job existed before.
	Attached bool
	client   *Client
	object   *batchv1.Job
}

// Name returns the name of the Job.
func (j *Job) Name() string { return j.object.Name }

// Shards returns the number of shards.
func (j *Job) Shards() int { return int(*j.object.Spec.Completions) }

func (j *Job) prefix() string { return j.object.Annotations[prefixAnnotation] }

// Start creates the Job of a Spec, or finds it. If it cannot ship the inputs, it leaves nothing behind.
func (c *Client) Start(ctx context.Context, s *Spec) (*Job, error) {
	wanted, err := s.job(rand.String(5))
	if err != nil {
		return nil, err
	}
	needed := permissions
	if hasOwnAccount(wanted) {
		needed = slices.Concat(needed, accountPermissions)
	}
	if err := c.checkPermissions(ctx, needed); err != nil {
		return nil, err
	}
	j, err := c.find(ctx, wanted.Name, s.Build)
	if apierrors.IsNotFound(err) {
		j, err = c.create(ctx, wanted)
	}
	if err != nil {
		return nil, err
	}
	if j.object.Annotations[shippedAnnotation] == "" { // It is new, or its client was killed at this point.
		c.patience = time.Minute
		if err := j.ship(ctx, s); err != nil {
			return nil, errors.Join(err, j.Delete(ctx))
		}
	}
	c.patience = outage
	return j, nil
}

func (c *Client) create(ctx context.Context, wanted *batchv1.Job) (*Job, error) {
	j := &Job{client: c, object: &batchv1.Job{}}
	// After an interrupt it must be known whether the Job exists.
	err := c.do(context.WithoutCancel(ctx), request{method: http.MethodPost, resource: jobs, body: wanted}, j.object)
	switch {
	case apierrors.IsAlreadyExists(err):
		return c.find(ctx, wanted.Name, wanted.Annotations[buildAnnotation])
	case err != nil:
		return nil, fmt.Errorf("the Job cannot be created: %w", err)
	case j.object.Spec.BackoffLimitPerIndex == nil:
		return nil, errors.Join(errors.New("the cluster has no backoffLimitPerIndex for Jobs: it needs Kubernetes v1.29 or later"), j.Delete(ctx))
	}
	return j, nil
}

// Attach finds a Job by its name. build is that of this program.
func (c *Client) Attach(ctx context.Context, name, build string) (*Job, error) {
	j, err := c.find(ctx, name, build)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("the namespace %s has no Job %s; a Job is deleted after its merge, or %.0f hours after its end", c.Namespace, name, TTL.Hours())
	case err != nil:
		return nil, err
	case j.object.Annotations[shippedAnnotation] == "":
		return nil, fmt.Errorf("the Job %s has not got all its inputs: give its command again, without --attach", name)
	}
	c.patience = outage
	return j, nil
}

func (c *Client) find(ctx context.Context, name, build string) (*Job, error) {
	j := &Job{Attached: true, client: c, object: &batchv1.Job{}}
	switch err := c.do(ctx, request{method: http.MethodGet, resource: jobs, name: name}, j.object); {
	case err != nil:
		return nil, err
	case j.prefix() == "" || j.object.Spec.Completions == nil:
		return nil, fmt.Errorf("the Job %s was not made by fauxkube", name)
	case j.object.Annotations[buildAnnotation] != build:
		return nil, fmt.Errorf("the Job %s is of another build: it is %s, and this program is %s", name, j.object.Annotations[buildAnnotation], build)
	case j.object.DeletionTimestamp != nil:
		return nil, fmt.Errorf("the Job %s is being deleted: try again when it is gone", name)
	}
	return j, nil
}

// ship creates what the Job owns, and resumes it.
func (j *Job) ship(ctx context.Context, s *Spec) error {
	for _, d := range s.dependents(j.object) {
		if err := j.client.do(ctx, request{method: http.MethodPost, resource: d.resource, body: d.object}, nil); err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("the inputs cannot be shipped: %w", err)
		}
	}
	var patch struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     struct {
			Suspend bool `json:"suspend"`
		} `json:"spec"`
	}
	patch.Metadata.Annotations = map[string]string{shippedAnnotation: "true"}
	err := j.client.do(ctx, request{method: http.MethodPatch, resource: jobs, name: j.Name(), contentType: string(types.MergePatchType), body: patch}, nil)
	if err != nil {
		return fmt.Errorf("the Job cannot be started: %w", err)
	}
	return nil
}

// Inputs returns what Spec.Inputs was.
func (j *Job) Inputs(ctx context.Context) ([]byte, error) {
	return j.client.fetch(ctx, inputName(j.prefix()))
}

// ErrLost is in the error for a result that is not in the cluster as it was delivered. After any other error it may still be there.
var ErrLost = errors.New("its result is lost")

// Result returns what a shard has delivered. Shards count from 1.
func (j *Job) Result(ctx context.Context, shard int) ([]byte, error) {
	data, err := j.client.fetch(ctx, resultName(j.prefix(), shard))
	if apierrors.IsNotFound(err) || errors.As(err, new(*damagedError)) {
		return nil, fmt.Errorf("shard %d: %w: %w", shard, ErrLost, err)
	}
	return data, err
}

// Delete deletes the Job and all that it owns, also if ctx has ended.
func (j *Job) Delete(ctx context.Context) error {
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer stop()
	options := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground), Preconditions: metav1.NewUIDPreconditions(string(j.object.UID))}
	if err := j.client.do(ctx, request{method: http.MethodDelete, resource: jobs, name: j.Name(), body: options}, nil); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("the Job %s could not be deleted: %w", j.Name(), err)
	}
	return nil
}
