//go:build long && linux

package realplane

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/retry"
)

// processKubelet runs the only container of each bound pod in jobNamespace as a local process. Volumes are temporary folders, and paths in
// arguments and variables are changed to those. It enforces no limits and no security context.
type processKubelet struct {
	t     *testing.T
	plane *plane
	// images has the program of each image that can be pulled.
	images map[string]string
	// loseNext makes it ignore the next pod, as a lost node would. sidecar adds a container that runs until its pod is deleted.
	loseNext, sidecar atomic.Bool

	sync.Mutex
	// started, if it is not nil, is called on a goroutine of its own with each process that has begun its runs.
	started   func(*process)
	processes map[types.UID]*process
	running   sync.WaitGroup
}

type process struct {
	pod     *corev1.Pod
	command *exec.Cmd
	log     output
	// ctx ends when the pod is deleted, and done is closed when the process has ended.
	ctx    context.Context
	cancel context.CancelFunc
	done   chan struct{}
	// reason is reported if the process is killed.
	reason string
}

// output can be read while a process writes it.
type output struct {
	sync.Mutex
	data bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.Lock()
	defer o.Unlock()
	return o.data.Write(p)
}

func (o *output) String() string {
	o.Lock()
	defer o.Unlock()
	return o.data.String()
}

func (k *processKubelet) start() {
	ctx, stop := context.WithCancel(context.Background())
	k.processes = map[types.UID]*process{}
	sync := func(o any, gone bool) {
		pod, ok := o.(*corev1.Pod)
		if !ok {
			return
		}
		k.Lock()
		defer k.Unlock()
		p := k.processes[pod.UID]
		if p == nil {
			p = &process{pod: pod, done: make(chan struct{}), reason: "Error"}
			p.ctx, p.cancel = context.WithCancel(ctx)
			k.processes[pod.UID] = p
			k.running.Go(func() { k.run(p) })
		}
		if gone || pod.DeletionTimestamp != nil {
			p.cancel()
		}
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(k.plane.client.CoreV1().RESTClient(), "pods", jobNamespace, fields.OneTermNotEqualSelector("spec.nodeName", "")),
		ObjectType:    &corev1.Pod{},
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc: func(o any) { sync(o, false) }, UpdateFunc: func(_, o any) { sync(o, false) }, DeleteFunc: func(o any) { sync(o, true) },
		},
	})
	k.running.Go(func() { informer.RunWithContext(ctx) })
	k.t.Cleanup(func() {
		stop()
		k.running.Wait()
	})
}

func (k *processKubelet) onStart(f func(*process)) {
	k.Lock()
	defer k.Unlock()
	k.started = f
}

// count returns the number of pods that there have been.
func (k *processKubelet) count() int {
	k.Lock()
	defer k.Unlock()
	return len(k.processes)
}

// run is the life of a pod.
func (k *processKubelet) run(p *process) {
	if k.loseNext.Swap(false) {
		return
	}
	if program, ok := k.images[p.pod.Spec.Containers[0].Image]; !ok {
		k.report(p, corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: "Back-off pulling image"}})
		<-p.ctx.Done()
		k.report(p, corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}})
	} else if err := k.execute(p, program); err != nil && p.ctx.Err() == nil {
		k.t.Errorf("pod %s: %v", p.pod.Name, err)
	}
	<-p.ctx.Done()
	_ = k.plane.client.CoreV1().Pods(jobNamespace).Delete(context.Background(), p.pod.Name, metav1.DeleteOptions{GracePeriodSeconds: new(int64)}) // It may be gone.
}

func (k *processKubelet) execute(p *process, program string) (err error) {
	if p.command, err = k.command(p, program); err != nil {
		return err
	}
	if err := p.command.Start(); err != nil {
		return err
	}
	k.report(p, corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}})
	k.Lock()
	if started := k.started; started != nil {
		k.running.Go(func() {
			if k.plane.poll("the pod writes its log", func() error { return expect(p.log.String() != "") }) == nil {
				started(p)
			}
		})
	}
	k.Unlock()
	_ = p.command.Wait() // The status follows.
	close(p.done)
	end, phase := &corev1.ContainerStateTerminated{Reason: "Completed", FinishedAt: metav1.Now()}, corev1.PodSucceeded
	if status := p.command.ProcessState.Sys().(syscall.WaitStatus); status != 0 {
		log := p.log.String()
		k.Lock()
		phase, end.Reason, end.ExitCode = corev1.PodFailed, p.reason, int32(status.ExitStatus())
		k.Unlock()
		if status.Signaled() {
			end.ExitCode = 128 + int32(status.Signal())
		}
		if p.pod.Spec.Containers[0].TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError {
			end.Message = log[max(0, len(log)-2048):] // MaxContainerTerminationMessageLogLength of the kubelet.
		}
	}
	k.report(p, phase, corev1.ContainerState{Terminated: end})
	return nil
}

// kill kills all processes of a pod.
func (k *processKubelet) kill(p *process, reason string) {
	k.Lock()
	defer k.Unlock()
	p.reason = reason
	if err := syscall.Kill(-p.command.Process.Pid, syscall.SIGKILL); err != nil {
		k.t.Errorf("pod %s cannot be killed: %v", p.pod.Name, err)
	}
}

func expect(condition bool) error {
	if !condition {
		return errors.New("not yet")
	}
	return nil
}

// command gets nothing from the environment of the test. It refuses a path that is in no volume, so that the process reads none of this machine.
func (k *processKubelet) command(p *process, program string) (*exec.Cmd, error) {
	c := p.pod.Spec.Containers[0]
	mounts, err := k.mount(p)
	if err != nil {
		return nil, err
	}
	local := func(text string) string {
		if strings.HasPrefix(text, "/") && mounts[text] == "" {
			err = errors.Join(err, fmt.Errorf("%s is not a volume", text))
		} else if mounts[text] != "" {
			return mounts[text]
		}
		return text
	}
	server, problem := url.Parse(k.plane.client.RESTClient().Get().URL().String())
	if problem != nil {
		return nil, problem
	}
	variables := map[string]string{asFauxkube: "1", "KUBERNETES_SERVICE_HOST": server.Hostname(), "KUBERNETES_SERVICE_PORT": server.Port()}
	for _, v := range c.Env {
		if variables[v.Name] = local(v.Value); v.ValueFrom != nil {
			variables[v.Name] = p.pod.Labels[strings.TrimSuffix(strings.TrimPrefix(v.ValueFrom.FieldRef.FieldPath, "metadata.labels['"), "']")]
		}
	}
	command := exec.CommandContext(p.ctx, program)
	var references []string
	for name, value := range variables {
		command.Env, references = append(command.Env, name+"="+value), append(references, "$("+name+")", value)
	}
	for _, argument := range c.Args {
		if flag, value, ok := strings.Cut(strings.NewReplacer(references...).Replace(argument), "="); ok {
			argument = flag + "=" + local(value)
		}
		command.Args = append(command.Args, argument)
	}
	command.Dir, command.Stdout, command.Stderr = local(c.WorkingDir), &p.log, &p.log
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	return command, err
}

// mount returns a folder for each mount path. A projected volume gets what the ServiceAccount admission plugin asks for.
func (k *processKubelet) mount(p *process) (map[string]string, error) {
	mounts := map[string]string{}
	for _, m := range p.pod.Spec.Containers[0].VolumeMounts {
		folder, err := os.MkdirTemp(k.plane.folder, "volume")
		if err != nil {
			return nil, err
		}
		if mounts[m.MountPath] = folder; !strings.HasPrefix(m.Name, "kube-api-access-") {
			continue
		}
		bound := &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: p.pod.Name, UID: p.pod.UID}
		token, err := k.plane.client.CoreV1().ServiceAccounts(jobNamespace).CreateToken(p.ctx, p.pod.Spec.ServiceAccountName,
			&authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{BoundObjectRef: bound}}, metav1.CreateOptions{})
		if err != nil {
			return nil, err
		}
		authority, err := k.plane.client.CoreV1().ConfigMaps(jobNamespace).Get(p.ctx, "kube-root-ca.crt", metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		for name, text := range map[string]string{"token": token.Status.Token, "ca.crt": authority.Data["ca.crt"], "namespace": jobNamespace} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				return nil, err
			}
		}
	}
	return mounts, nil
}

func (k *processKubelet) report(p *process, phase corev1.PodPhase, state corev1.ContainerState) {
	pods, c := k.plane.client.CoreV1().Pods(jobNamespace), p.pod.Spec.Containers[0]
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		pod, err := pods.Get(context.Background(), p.pod.Name, metav1.GetOptions{})
		if err == nil {
			pod.Status.Phase, pod.Status.ContainerStatuses = phase, []corev1.ContainerStatus{{Name: c.Name, Image: c.Image, State: state}}
			if k.sidecar.Load() && pod.DeletionTimestamp == nil {
				proxy := corev1.ContainerStatus{Name: "proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
				pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, append(pod.Status.ContainerStatuses, proxy)
			}
			_, err = pods.UpdateStatus(context.Background(), pod, metav1.UpdateOptions{})
		}
		return err
	})
	if err != nil && !apierrors.IsNotFound(err) {
		k.t.Errorf("the status of pod %s: %v", p.pod.Name, err)
	}
}
