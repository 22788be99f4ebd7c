//go:build long && linux

package realplane

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/realplane/accuracy"
)

// timedPlane implements accuracy.Plane with the real programs.
type timedPlane struct {
	*plane
	ctx     context.Context
	cluster accuracy.Cluster
	began   time.Time
	due     chan func()
	// ports are those of scheduler and controller manager.
	ports   map[string]string
	scraped int
	probe   probe
}

func newTimedPlane(ctx context.Context, p *plane, c accuracy.Cluster) *timedPlane {
	return &timedPlane{plane: p, ctx: ctx, cluster: c, began: time.Now(), due: make(chan func(), 1<<14), ports: map[string]string{}}
}

func (*timedPlane) Prepare(accuracy.Load) {}

func (p *timedPlane) Now() time.Duration { return time.Since(p.began) }

func (p *timedPlane) After(d time.Duration, then func()) { time.AfterFunc(d, func() { p.due <- then }) }

func (p *timedPlane) Wait(over func() bool) error {
	for deadline := time.After(patience / 3); !over(); {
		select {
		case then := <-p.due:
			then()
		case <-deadline:
			return errors.New("a load does not end")
		}
	}
	return nil
}

func (p *timedPlane) Do(r *api.Request, done func(error)) {
	go func() {
		err := p.do(r)
		p.due <- func() { done(err) }
	}()
}

func (p *timedPlane) do(r *api.Request) error {
	if r.Verb == api.VerbList {
		options := metav1.ListOptions{ResourceVersion: r.ResourceVersion}
		if r.LabelSelector != nil {
			options.LabelSelector = r.LabelSelector.String()
		}
		_, err := p.client.CoreV1().Pods(r.Namespace).List(p.ctx, options)
		return err
	}
	groups := map[string]rest.Interface{
		"": p.client.CoreV1().RESTClient(), "apps": p.client.AppsV1().RESTClient(), "scheduling.k8s.io": p.client.SchedulingV1().RESTClient(),
	}
	return groups[r.Resource.Group].Post().NamespaceIfScoped(r.Namespace, r.Namespace != "").Resource(r.Resource.Name).Body(r.Object).Do(p.ctx).Into(r.Resource.New())
}

// Begin starts scheduler and controller manager, with the users that kubeadm gives them.
func (p *timedPlane) Begin(bound func(name string)) error {
	ports, err := freePorts(2)
	if err != nil {
		return err
	}
	start := func(program, port string, args ...string) error {
		p.ports[program] = port
		if qps := p.cluster.QPS; qps > 0 {
			args = append(args, fmt.Sprint("--kube-api-qps=", qps), fmt.Sprint("--kube-api-burst=", 2*qps))
		}
		// The API server's certificate is valid for the loopback address.
		return p.launch(program, append(args, "--kubeconfig", p.path(program), "--bind-address=127.0.0.1", "--secure-port", port,
			"--tls-cert-file", p.path("certs/apiserver.crt"), "--tls-private-key-file", p.path("certs/apiserver.key"),
			"--authorization-always-allow-paths=/metrics")...)
	}
	err = errors.Join(start("kube-scheduler", ports[0]), start("kube-controller-manager", ports[1], "--use-service-account-credentials",
		"--controllers="+strings.Join(accuracy.Controllers, ","), "--flex-volume-plugin-dir", p.path("flex")))
	if err != nil {
		return err
	}
	if err := p.poll("scheduler and controllers run", p.running); err != nil {
		return err
	}
	go p.watchBindings(bound)
	go p.probe.run(p.ctx)
	return p.poll("the programs are quiet", p.quiet)
}

// watchBindings watches until the test ends. It resumes a watch that the API server has closed because it fell behind.
func (p *timedPlane) watchBindings(bound func(name string)) {
	options := metav1.ListOptions{ResourceVersion: "0", LabelSelector: accuracy.Measured.String(), FieldSelector: "spec.nodeName!="}
	for p.ctx.Err() == nil {
		w, err := p.client.CoreV1().Pods("").Watch(p.ctx, options)
		if err != nil {
			return // The load does not end, and Wait says so.
		}
		for event := range w.ResultChan() {
			pod, ok := event.Object.(*corev1.Pod)
			if !ok {
				w.Stop()
				return
			}
			if options.ResourceVersion = pod.ResourceVersion; event.Type == watch.Added {
				p.due <- func() { bound(pod.Name) }
			}
		}
	}
}

// running fails until the scheduler leads and the controllers have their service accounts.
func (p *timedPlane) running() error {
	_, err := p.client.CoordinationV1().Leases("kube-system").Get(p.ctx, "kube-scheduler", metav1.GetOptions{})
	for _, name := range accuracy.Controllers {
		_, missing := p.client.CoreV1().ServiceAccounts("kube-system").Get(p.ctx, name, metav1.GetOptions{})
		err = errors.Join(err, missing)
	}
	return err
}

// quiet fails if the programs use more than a fifth of a core.
func (p *plane) quiet() error {
	const window = 400 * time.Millisecond
	before := p.cpu()
	time.Sleep(window)
	var used float64
	for program, seconds := range p.cpu() {
		used += seconds - before[program]
	}
	if used > window.Seconds()/5 {
		return fmt.Errorf("they used %.2f s in %v", used, window)
	}
	return nil
}

// cpu returns the CPU seconds of each program.
func (p *plane) cpu() map[string]float64 {
	of := func(pid int) (seconds float64) {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // The pattern is valid.
		for _, thread := range threads {
			text, _ := os.ReadFile(thread) // The thread may have ended.
			first, _, _ := strings.Cut(string(text), " ")
			nanos, _ := strconv.ParseFloat(first, 64)
			seconds += nanos / 1e9
		}
		return seconds
	}
	used := map[string]float64{"client": of(os.Getpid())}
	for _, c := range p.processes {
		used[filepath.Base(c.Path)] = of(c.Process.Pid)
	}
	return used
}

func (p *timedPlane) scrape(program string) ([]byte, error) {
	server := p.client.RESTClient().(*rest.RESTClient)
	url, client := "https://127.0.0.1:"+p.ports[program]+"/metrics", server.Client
	switch program {
	case "kube-apiserver":
		return server.Get().AbsPath("/metrics").SetHeader("Accept", "text/plain").DoRaw(p.ctx)
	case "etcd":
		url, client = p.store+"/metrics", &http.Client{Transport: &http.Transport{}}
	}
	response, err := client.Get(url)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", url, response.Status)
	}
	return text, errors.Join(err, response.Body.Close())
}

func (p *timedPlane) keepScrapes() error {
	folder := filepath.Join(*scrapes, p.cluster.Name)
	err := os.MkdirAll(folder, 0o755)
	for _, c := range p.processes {
		program := filepath.Base(c.Path)
		text, failed := p.scrape(program)
		err = errors.Join(err, failed, os.WriteFile(filepath.Join(folder, fmt.Sprintf("%s-%03d.txt", program, p.scraped)), text, 0o644))
	}
	return err
}

// Counters is called before and after each load. It reads the CPU times so that scraping is not part of the load.
func (p *timedPlane) Counters() (accuracy.Counters, error) {
	c := accuracy.Counters{CPU: p.cpu(), Seconds: map[string]float64{}, Calls: map[string]float64{}}
	if p.scraped++; *scrapes != "" {
		if err := p.keepScrapes(); err != nil {
			return c, err
		}
	}
	text, err := p.scrape("kube-scheduler")
	if err != nil {
		return c, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return c, err
	}
	for _, m := range slices.Concat(families["scheduler_scheduling_algorithm_duration_seconds"].GetMetric(),
		families["scheduler_framework_extension_point_duration_seconds"].GetMetric()) {
		key := accuracy.Algorithm
		for _, label := range m.GetLabel() {
			if label.GetName() == "extension_point" {
				key = label.GetValue()
			}
		}
		if key == accuracy.Algorithm || slices.Contains(accuracy.Points, key) {
			c.Seconds[key] += m.GetHistogram().GetSampleSum()
			c.Calls[key] += float64(m.GetHistogram().GetSampleCount())
		}
	}
	if p.scraped%2 == 1 {
		c.CPU = p.cpu()
	}
	c.Seconds[accuracy.Probe], c.Calls[accuracy.Probe] = time.Duration(p.probe.nanos.Load()).Seconds(), float64(p.probe.calls.Load())
	c.Seconds[accuracy.Stolen], err = stolenSeconds()
	return c, err
}
