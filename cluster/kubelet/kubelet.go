package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
)

const userAgent = "kubelet/" + api.KubernetesVersion + " (linux/amd64) kubernetes"

// Kubelet is a running kubelet. A restart creates a new one.
type Kubelet struct {
	process  *host.Process
	launched *failpoints.Point
	config   Config
	settings *Settings
	machine  *Node
	runtime  *runtime.Runtime

	client    *client.Client // for everything except heartbeats and events
	heartbeat *client.Client
	recorder  *client.Recorder
	lastEvent sim.Monotonic
	informers informers
	key       sim.Key // for draws about this run of the kubelet
	ops       operations
	kinds     kinds
	metrics   instruments

	// base is the time from which periodic loops are counted. It is the start time minus a random offset, so that the
	// loops of different nodes do not run simultaneously.
	base    sim.Monotonic
	started sim.Monotonic
	nodeRef *corev1.ObjectReference

	node     nodeKeeper
	lease    leaseKeeper
	source   podSource
	workers  map[types.UID]*worker
	pleg     pleg
	statuses statusManager
	probes   prober
	puller   puller
	objects  objectCache
	crashes  *backoff
	sweep    sweep
	devices  deviceManager
	resizes  resizer
	disks    disks
	pressure pressure
	images   imageCollector
	claims   claimManager
	// publishers are there once the node is known, one for each driver.
	publishers []*slicePublisher
	// shuttingDown means that the machine is about to shut down, and waits for the pods to terminate.
	shuttingDown bool
	// preemptor is the critical pod for which others are being terminated, or "".
	preemptor types.UID
	bugs      bugs
	resting   *restingAllowed
	rests     rests
	// inherited are the existing pods that have no worker yet, as the store began with them.
	inherited map[types.UID]*corev1.Pod
}

type operations struct{ sync, status, probe, relist host.Op }

type kinds struct{ requeue, relist, probe, lease, node, status, pressure, images sim.Kind }

type instruments struct {
	podStart    *metrics.Histogram
	started     *metrics.Counter
	startErrors *metrics.Counter
	statusSync  *metrics.Histogram
}

// start starts a kubelet in the current incarnation of p.
func start(p *host.Process, c Config, n *Node) *Kubelet {
	c.fillDefaults()
	k := &Kubelet{
		process: p, config: c, settings: c.Settings, machine: n, runtime: n.Runtime,
		key:      sim.NewKey("kubelet").Text(c.NodeName).Number(uint64(p.Incarnation())),
		launched: afterContainerStart.In(p),
		bugs:     plantedIn(p), started: p.Monotonic(), workers: map[types.UID]*worker{}, crashes: newCrashBackoff(c.Settings.MaxContainerRestartPeriod),
		nodeRef: &corev1.ObjectReference{Kind: "Node", Name: c.NodeName, UID: types.UID(c.NodeName)},
	}
	k.base = k.started.Add(-p.Draw(k.key.Text("phase")).Within(c.Settings.NodeStatusUpdateFrequency))
	k.resting = p.Attach(restingKey, newRestingAllowed).(*restingAllowed)
	k.resting.running[k] = true
	k.register()
	k.connect()
	k.pleg = pleg{kubelet: k}
	k.statuses = newStatusManager(k)
	k.probes = newProber(k)
	k.puller = newPuller(k)
	k.objects = newObjectCache(k)
	k.sweep = sweep{kubelet: k}
	k.devices = newDeviceManager(k)
	k.disks = newDisks(k)
	k.resizes = newResizer(k)
	k.pressure = newPressure(k)
	k.images = imageCollector{kubelet: k}
	k.claims = claimManager{kubelet: k}
	k.node.kubelet = k
	if c.PodCIDR != "" {
		k.setPodCIDR(c.PodCIDR)
	}
	k.listen()
	k.limitMemory()
	k.limitDisk()
	k.record(k.nodeRef, corev1.EventTypeNormal, "Starting", "Starting kubelet.")
	k.node.prepare(k)
	k.source.start(k)
	k.node.start(k)
	k.lease.start(k)
	return k
}

// register looks up operations, event kinds and metrics.
func (k *Kubelet) register() {
	p := k.process
	k.ops = operations{sync: p.Op("kubelet.sync"), status: p.Op("kubelet.status"), probe: p.Op("kubelet.probe"), relist: p.Op("kubelet.relist")}
	k.kinds = kinds{
		requeue: p.Kind("kubelet.requeue", requeueDue), relist: p.Kind("kubelet.relist", relistDue),
		probe: p.Kind("kubelet.probe", probeDue), lease: p.Kind("kubelet.lease", leaseDue), node: p.Kind("kubelet.node", nodeDue), status: p.Kind("kubelet.status", statusDue),
		pressure: p.Kind("kubelet.pressure", pressureDue), images: p.Kind("kubelet.images", collectionDue),
	}
	r := k.config.Metrics
	if r == nil {
		r = metrics.NewRegistry()
	}
	k.metrics = instruments{
		podStart: r.Histogram("kubelet_pod_start_duration_seconds"), started: r.Counter("kubelet_started_containers_total"),
		startErrors: r.Counter("kubelet_started_containers_errors_total"), statusSync: r.Histogram("kubelet_pod_status_sync_duration_seconds"),
	}
}

// connect creates the kubelet's three clients: for general use, for heartbeats (no rate limit, but a timeout), and for
// events (cmd/kubelet/app/server.go).
func (k *Kubelet) connect() {
	base := client.Config{
		Network: k.config.Network, Server: k.config.Server, UserAgent: userAgent, User: nodeUser(k.config.NodeName), Metrics: k.config.Metrics,
	}
	base.User.Restricted = !k.bugs.takesAllPods // The Node authorizer would hide the bug.
	work, heartbeat, events := base, base, base
	s := k.settings
	work.Limiter = client.NewTokenBucket(k.process, int64(s.KubeAPIQPS)*1000, s.KubeAPIBurst).Named(rateLimitWait)
	heartbeat.Timeout = min(s.NodeStatusUpdateFrequency, s.NodeLease)
	events.Limiter = client.NewTokenBucket(k.process, int64(s.EventRecordQPS)*1000, s.EventBurst)
	k.client = client.New(k.process, work)
	k.heartbeat = client.New(k.process, heartbeat)
	k.recorder = client.NewRecorder(client.New(k.process, events), k.process, "kubelet", k.config.NodeName)
}

// now returns the time of the node's monotonic clock.
func (k *Kubelet) now() sim.Monotonic { return k.process.Monotonic() }

// wall returns the node's wall-clock time in the precision of the API.
func (k *Kubelet) wall() metav1.Time { return client.Now(k.process) }

// untilTick returns the time until the next run of a periodic loop.
func (k *Kubelet) untilTick(period time.Duration) time.Duration {
	return period - k.now().Sub(k.base)%period
}

// lastTick returns the time of a periodic loop's last run.
func (k *Kubelet) lastTick(period time.Duration) sim.Monotonic {
	now := k.now()
	return now.Add(-(now.Sub(k.base) % period))
}

// jittered returns d plus a random duration of up to d/part.
func (k *Kubelet) jittered(key sim.Key, d, part time.Duration) time.Duration {
	if d < part {
		return d
	}
	return d + k.process.Draw(key).Within(d/part)
}

// listen registers for changes in the runtime. An empty UID means that the network has changed.
func (k *Kubelet) listen() {
	p, incarnation := k.process, k.process.Incarnation()
	k.runtime.OnChange(func(uid types.UID) {
		switch {
		case !p.IsUp() || p.Incarnation() != incarnation:
		case uid == "":
			k.runtimeChanged()
		default:
			k.pleg.mark(uid)
		}
	})
}

// eventSpacing separates the timestamps of events. An event's name consists of the object's name and the time, and a
// real program never creates two events in the same nanosecond.
const eventSpacing = time.Microsecond

// record records an event about an object, or about a part of it.
func (k *Kubelet) record(obj apiruntime.Object, eventType, reason, message string) {
	k.recordAnnotated(obj, nil, eventType, reason, message)
}

func (k *Kubelet) recordAnnotated(obj apiruntime.Object, annotations map[string]string, eventType, reason, message string) {
	now := k.now()
	at := max(now, k.lastEvent.Add(eventSpacing))
	k.lastEvent = at
	if at == now {
		k.recorder.AnnotatedEvent(obj, annotations, eventType, reason, message)
		return
	}
	k.process.After(at.Sub(now), func() { k.recorder.AnnotatedEvent(obj, annotations, eventType, reason, message) })
}

// event records an event about a pod.
func (k *Kubelet) event(pod *corev1.Pod, eventType, reason, message string) {
	k.record(pod, eventType, reason, message)
}

// containerEvent records an event about a container of a pod.
func (k *Kubelet) containerEvent(pod *corev1.Pod, c *corev1.Container, eventType, reason, message string) {
	path := "spec.containers{" + c.Name + "}"
	for i := range pod.Spec.InitContainers {
		if pod.Spec.InitContainers[i].Name == c.Name {
			path = "spec.initContainers{" + c.Name + "}"
		}
	}
	for i := range pod.Spec.EphemeralContainers {
		if pod.Spec.EphemeralContainers[i].Name == c.Name {
			path = "spec.ephemeralContainers{" + c.Name + "}"
		}
	}
	k.record(client.PartReference(pod, path), eventType, reason, message)
}

// minor returns the simulated minor version of Kubernetes.
func (k *Kubelet) minor() int { return api.TableOf(k.process).Minor() }
