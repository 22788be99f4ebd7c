package kubejob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/reports/units"
)

// PodVerb is the command that pods run. Its flags are those of Pod.AddFlags.
const PodVerb = "kubernetes-pod"

// ErrTryAgain is in the errors of a Pod after which another pod could succeed. The pod must end with status 1 then. Pods that end with
// 2 or 3 are not replaced.
var ErrTryAgain = errors.New("the API server is not available")

// Pod is the side of one shard. It has no defaults: all that it knows about its cluster is in its arguments.
type Pod struct {
	// Index counts from 0.
	Index, Shards, Jobs int

	build, job, uid, prefix, checksum string
	host, port, credentials           string
	client                            *Client
}

// AddFlags adds the flags that the Job gives its pods.
func (p *Pod) AddFlags(f *pflag.FlagSet) {
	f.IntVar(&p.Index, "index", 0, "completion `INDEX` of this pod")
	f.IntVar(&p.Shards, "shards", 0, "`NUMBER` of shards")
	f.IntVar(&p.Jobs, "jobs", 1, "`NUMBER` of runs side by side")
	f.StringVar(&p.build, "build", "", "`BUILD` of the client")
	f.StringVar(&p.job, "job", "", "`NAME` of the Job")
	f.StringVar(&p.uid, "uid", "", "`UID` of the Job")
	f.StringVar(&p.prefix, "prefix", "", "`PREFIX` of the names of the Secrets")
	f.StringVar(&p.checksum, "inputs", "", "`CHECKSUM` of the inputs")
	f.StringVar(&p.host, "host", "", "`HOST` of the API server")
	f.StringVar(&p.port, "port", "", "`PORT` of the API server")
	f.StringVar(&p.credentials, "credentials", "", "`FOLDER` with the files token, ca.crt and namespace")
}

// Inputs returns what Spec.Inputs was. build is that of this program.
func (p *Pod) Inputs(ctx context.Context, build string) ([]byte, error) {
	if p.host == "" || p.port == "" || p.credentials == "" || p.Index < 0 || p.Index >= p.Shards {
		return nil, fmt.Errorf("%s is for the pods of --on kubernetes only", PodVerb)
	}
	if build != p.build {
		return nil, fmt.Errorf("the image has another build: it is %s, and the client is %s", build, p.build)
	}
	namespace, err := os.ReadFile(filepath.Join(p.credentials, "namespace"))
	if err != nil {
		return nil, fmt.Errorf("the pod has no token of a service account: %w", err)
	}
	p.client, err = NewClient(&rest.Config{
		Host: "https://" + net.JoinHostPort(p.host, p.port), BearerTokenFile: filepath.Join(p.credentials, "token"), // It is read again as it rotates.
		TLSClientConfig: rest.TLSClientConfig{CAFile: filepath.Join(p.credentials, "ca.crt")},
	}, string(namespace))
	if err != nil {
		return nil, err
	}
	p.client.patience = time.Minute // A NetworkPolicy that blocks the way should show soon.
	data, err := p.client.fetch(ctx, inputName(p.prefix))
	if errors.As(err, new(*damagedError)) || err == nil && checksum(data) != p.checksum {
		return nil, &damagedError{inputName(p.prefix)}
	} else if err != nil {
		return nil, fmt.Errorf("%w: the inputs cannot be fetched: %w", ErrTryAgain, err)
	}
	return data, nil
}

// Report tells the client the number of runs that have ended: at once, and then from time to time until stop is called. All pods
// together write twice a second at most. Errors are ignored, because no result depends on it.
func (p *Pod) Report(ctx context.Context, runs func() int, log io.Writer) (stop func()) {
	last := -1
	report := func(ctx context.Context) {
		if n := runs(); n != last {
			_, _ = fmt.Fprintf(log, "shard %d/%d: %s\n", p.Index+1, p.Shards, units.Count(n, "run"))
			patch := &corev1.Secret{StringData: map[string]string{strconv.Itoa(p.Index + 1): strconv.Itoa(n)}}
			if _, err := p.client.send(ctx, request{
				method: http.MethodPatch, resource: secrets, name: progressName(p.prefix), contentType: string(types.MergePatchType), body: patch,
			}); err == nil {
				last = n
			}
		}
	}
	report(ctx)
	running, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() {
		for sleep(running, max(lastPause, time.Duration(p.Shards)*time.Second/2)) == nil {
			report(running)
		}
	})
	return func() {
		cancel()
		loop.Wait()
		report(ctx)
	}
}

// Deliver stores the result of the shard. It overwrites what an earlier pod of the shard has left.
func (p *Pod) Deliver(ctx context.Context, result []byte) error {
	if most := resultChunks / p.Shards; countChunks(result) > most {
		return fmt.Errorf("the result has %d MB, and each of %d shards may keep %d MB in the cluster: split the command into several",
			countChunks(result), p.Shards, most)
	}
	p.client.patience = outage
	for _, s := range cut(resultName(p.prefix, p.Index+1), result, ownedBy(p.job, types.UID(p.uid))) {
		// Unlike a POST, a server-side apply can be allowed for single names.
		err := p.client.do(ctx, request{
			method: http.MethodPatch, resource: secrets, name: s.Name, contentType: string(types.ApplyYAMLPatchType), body: s,
			query: map[string]string{"fieldManager": "fauxkube", "force": "true"},
		}, nil)
		if apierrors.IsForbidden(err) { // A quota or a policy would refuse the next pod too, after the same hours of work.
			return fmt.Errorf("the result cannot be stored: %w", err)
		} else if err != nil {
			return fmt.Errorf("%w: the result cannot be stored: %w", ErrTryAgain, err)
		}
	}
	return nil
}
