package kubeburner

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// From pkg/measurements/service_latency.go and util/svc_checker.go.
const (
	checkerNamespace = "kube-burner-service-latency"
	serviceInterval  = 100 * time.Millisecond // of looks at the informers
	connectTimeout   = 100 * time.Millisecond
	connectPause     = 50 * time.Millisecond
)

// serviceDocument is a svcLatencyMeasurement, in nanoseconds. Ready is the time from the first endpoint, ready or not, until a pod could connect.
type serviceDocument struct {
	header
	Namespace  string             `json:"namespace"`
	Name       string             `json:"service"`
	Type       corev1.ServiceType `json:"type"`
	IPAssigned time.Duration      `json:"ipAssigned,omitempty"`
	Ready      time.Duration      `json:"ready"`
}

// serviceMeter connects to each new Service from a pod, through the kube-proxy of its node.
type serviceMeter struct {
	*measurement
	checker          *corev1.Pod
	host             *podnetwork.Host
	services, slices *client.Informer
	// changed is set when a Service that is being waited for, or one of its slices, changes.
	changed map[string]*sim.Signal
	stopped sim.Signal
	begun   int
	done    []serviceDocument
}

func startServiceMeter(t *sim.Task, m *measurement) meter {
	d := m.job.d
	s := &serviceMeter{measurement: m, changed: map[string]*sim.Signal{}}
	if s.startChecker(t); s.host == nil {
		d.omit(serviceLatency, "it needs a running pod on a node with a kubelet and kube-proxy", m.checks()...)
		s.deleteChecker(t)
		return nil
	}
	d.run.Note(reports.Note{Kind: reports.Assumed, Code: codeServiceCheck, Message: "serviceLatency leaves out the time that kube-burner needs to start a command in its pod"})
	s.services, s.slices = m.informers.For(api.Services, m.options), m.informers.For(api.EndpointSlices, client.Options{})
	serviceOf := func(o api.Object) string {
		return api.Key(o.GetNamespace(), o.GetLabels()[discoveryv1.LabelServiceName])
	}
	wake := func(key string) {
		if signal := s.changed[key]; signal != nil {
			signal.Set()
		}
	}
	s.slices.AddIndex("service", func(o api.Object) []string { return []string{serviceOf(o)} })
	s.slices.OnEvent(client.Handler{Add: func(o api.Object) { wake(serviceOf(o)) }, Update: func(_, o api.Object) { wake(serviceOf(o)) }})
	s.services.OnEvent(client.Handler{Update: func(_, o api.Object) { wake(api.KeyOf(o)) }, Add: func(o api.Object) {
		if o.GetAnnotations()["kube-burner.io/service-latency"] != "false" {
			s.begun++
			d.run.Cluster.Operator().Go("service latency", func(t *sim.Task) { s.measure(t, o.(*corev1.Service)) })
		}
	}})
	return s
}

// startChecker starts the pod that connects, and sets host if it runs on a simulated network.
func (s *serviceMeter) startChecker(t *sim.Task) {
	d, c := s.job.d, s.job.typed
	d.createNamespace(t, c, metav1.ObjectMeta{Name: checkerNamespace})
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: checkerNamespace, Name: "svc-checker"},
		Spec: corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(0)), Containers: []corev1.Container{{
			Name: "svc-checker", Image: "quay.io/kube-burner/fedora-nc:latest",
			SecurityContext: &corev1.SecurityContext{ // It passes the restricted Pod Security Standard.
				RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), AllowPrivilegeEscalation: new(false),
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
		}}},
	}
	created := false
	d.poll(t, serviceInterval, 5*time.Minute, func() bool {
		if !created { // It is refused until the namespace has its service account.
			_, err := client.Create(t, c, api.Pods, pod.DeepCopy())
			created = err == nil
			return false
		}
		running, err := client.Get[*corev1.Pod](t, c, api.Pods, pod.Namespace, pod.Name)
		if err != nil || running.Status.Phase != corev1.PodRunning {
			return false
		}
		s.checker, s.host = running, d.run.Cluster.PodHost(running.Spec.NodeName)
		return true
	})
}

func (s *serviceMeter) deleteChecker(t *sim.Task) {
	if d := s.job.d; !d.halted(t) {
		d.deleteNamespaces(t, s.job.typed, labels.Set{corev1.LabelMetadataName: checkerNamespace}.AsSelector())
	}
}

func (s *serviceMeter) measure(t *sim.Task, service *corev1.Service) {
	now, key := s.job.d.run.Now, api.KeyOf(service)
	doc := serviceDocument{header: header{Timestamp: service.CreationTimestamp.Time}, Namespace: service.Namespace, Name: service.Name, Type: service.Spec.Type}
	began, address := now(), service.Spec.ClusterIP
	switch doc.Type {
	case corev1.ServiceTypeExternalName:
		return
	case corev1.ServiceTypeNodePort:
		address = s.checker.Status.HostIP
	case corev1.ServiceTypeLoadBalancer:
		if !s.until(t, key, func() bool {
			latest, _ := s.services.Get(service.Namespace, service.Name)
			address = cluster.BalancerAddress(latest)
			return address != ""
		}) {
			return
		}
		doc.IPAssigned = now().Sub(began)
	}
	if address == corev1.ClusterIPNone || !s.until(t, key, func() bool {
		return slices.ContainsFunc(s.slices.ByIndex("service", key), func(o api.Object) bool { return len(o.(*discoveryv1.EndpointSlice).Endpoints) > 0 })
	}) {
		return
	}
	began = now()
	for _, p := range service.Spec.Ports {
		if doc.Type == corev1.ServiceTypeNodePort {
			p.Port = p.NodePort
		}
		if p.Protocol == corev1.ProtocolTCP && !s.connect(t, address, p.Port) {
			return
		}
	}
	doc.Ready = now().Sub(began)
	s.done = append(s.done, doc)
}

// until returns when polling would find holds true, or false if the measurement stops first. It only wakes after changes.
func (s *serviceMeter) until(t *sim.Task, key string, holds func() bool) bool {
	now, changed := s.job.d.run.Now, &sim.Signal{}
	s.changed[key] = changed
	for began := now(); !holds(); changed.Clear() {
		if t.Wait(sim.Forever, &s.stopped, changed); s.stopped.IsSet() {
			return false
		}
		t.Sleep(serviceInterval - now().Sub(began)%serviceInterval)
	}
	return true
}

// connect tries to open a connection until it succeeds, or svcTimeout has passed.
func (s *serviceMeter) connect(t *sim.Task, address string, port int32) (connected bool) {
	t.Within(s.ServiceTimeout, func() {
		for t.Err() == nil && !s.stopped.IsSet() {
			var answer sim.Future[any]
			if s.host.Machine.Up() {
				s.host.Do(podnetwork.Request{Client: s.checker.Status.PodIP, Address: address, Port: port, Timeout: connectTimeout, ConnectOnly: true}, answer.Set)
			}
			if _, err := answer.Await(t, connectTimeout); err == nil {
				connected = true
				return
			}
			t.Sleep(connectPause)
		}
	})
	return connected
}

func (s *serviceMeter) stop(t *sim.Task) (unfinished int) {
	s.deleteChecker(t) // Checks that are under way can still end.
	s.stopped.Set()
	for _, doc := range s.done {
		if doc.header = s.header("LatencyMeasurement", doc.Timestamp); doc.IPAssigned > 0 {
			s.add(doc, int64(doc.Ready), int64(doc.IPAssigned))
		} else {
			s.add(doc, int64(doc.Ready))
		}
	}
	return s.begun - len(s.documents)
}
