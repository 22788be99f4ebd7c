package kubeburner

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// podDocument is a podLatencyMeasurement. Latencies are milliseconds from the creation timestamp, which has whole seconds.
type podDocument struct {
	header
	origin
	Name            string `json:"podName"`
	Node            string `json:"nodeName"`
	Scheduled       int64  `json:"schedulingLatency"`
	ReadyToStart    int64  `json:"readyToStartContainersLatency"`
	Initialized     int64  `json:"initializedLatency"`
	Started         int64  `json:"containersStartedLatency"`
	ContainersReady int64  `json:"containersReadyLatency"`
	Ready           int64  `json:"podReadyLatency"`
}

// podTimes has the first time at which each condition of a pod was true, up to its becoming ready.
type podTimes struct {
	origin
	name, node string
	events     *podEvents
	isNew      bool

	created, scheduled, readyToStart, initialized, containersReady, ready time.Time
	paths                                                                 podPaths
}

// podEvents has the exact times that Events give. Later starts don't count once the pod is ready.
type podEvents struct {
	scheduled, started time.Time
	ready              bool
}

type podMeter struct {
	*measurement
	pods   *[]*podTimes
	events map[types.UID]*podEvents
}

func startPodMeter(_ *sim.Task, m *measurement) meter {
	p := &podMeter{measurement: m, events: map[types.UID]*podEvents{}}
	m.informers.For(api.Events, client.Options{FieldSelector: fields.OneTermEqualSelector("involvedObject.kind", "Pod")}).
		OnEvent(client.Handler{Add: p.onEvent})
	p.pods = track(m.informers.For(api.Pods, m.options), func(pod *corev1.Pod) *podTimes {
		return &podTimes{
			origin: originOf(pod), name: pod.Name, created: pod.CreationTimestamp.Time, events: p.eventsOf(pod.UID), isNew: m.started,
			paths: newPodPaths(m.job.d.run.Cluster.Simulation()),
		}
	}, (*podTimes).update)
	return p
}

func (p *podMeter) eventsOf(uid types.UID) *podEvents {
	if p.events[uid] == nil {
		p.events[uid] = &podEvents{}
	}
	return p.events[uid]
}

func (p *podMeter) onEvent(o api.Object) {
	switch e := o.(*corev1.Event); e.Reason {
	case "Scheduled":
		setOnce(&p.eventsOf(e.InvolvedObject.UID).scheduled, e.EventTime.Time)
	case "Started": // The kubelet's Events have whole seconds, but their names end with nanoseconds.
		nanoseconds, err := strconv.ParseInt(e.Name[strings.LastIndex(e.Name, ".")+1:], 16, 64)
		at, events := time.Unix(0, nanoseconds), p.eventsOf(e.InvolvedObject.UID)
		if err == nil && at.After(events.started) && (!events.ready || events.started.IsZero()) {
			events.started = at
		}
	}
}

func (s *podTimes) update(pod *corev1.Pod) {
	if !s.ready.IsZero() {
		return
	}
	s.node = pod.Spec.NodeName
	for _, c := range pod.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		s.paths.reach(c.Type)
		switch at := c.LastTransitionTime.Time; c.Type {
		case corev1.PodScheduled:
			setOnce(&s.scheduled, at)
		case corev1.PodReadyToStartContainers:
			setOnce(&s.readyToStart, at)
		case corev1.PodInitialized:
			setOnce(&s.initialized, at)
		case corev1.ContainersReady:
			setOnce(&s.containersReady, at)
		case corev1.PodReady:
			s.ready, s.events.ready = at, true
		}
	}
}

func (p *podMeter) stop(*sim.Task) (unfinished int) {
	const tolerated = 10 // percent of pods with impossible times, from StopMeasurement
	impossible, withoutStart := 0, 0
	for _, s := range *p.pods {
		if s.ready.IsZero() {
			unfinished += one(s.isNew)
			continue
		}
		since := func(at time.Time) int64 { return milliseconds(s.created, at) }
		doc := podDocument{
			header: p.header("LatencyMeasurement", s.created), origin: s.origin, Name: s.name, Node: s.node,
			Scheduled: since(cmp.Or(s.events.scheduled, s.scheduled)), ReadyToStart: since(s.readyToStart), Initialized: since(s.initialized),
			Started: since(s.events.started), ContainersReady: since(s.containersReady), Ready: since(s.ready),
		}
		p.add(doc, doc.Scheduled, doc.ReadyToStart, doc.Initialized, doc.Started, doc.ContainersReady, doc.Ready)
		s.paths.addTo(p.measurement)
		if s.readyToStart.Before(s.created) || s.initialized.Before(s.created) || s.containersReady.Before(s.created) || s.ready.Before(s.created) {
			impossible++
		}
		if s.events.started.IsZero() {
			withoutStart++
		}
	}
	d := p.job.d
	if impossible*100 > tolerated*len(p.documents) {
		d.fail("podLatency: %d of %d ready pods lack a condition or have one from before their creation; kube-burner tolerates %d %%", impossible, len(p.documents), tolerated)
	}
	if withoutStart > 0 {
		d.remark(codeLeftOut, p.title+" started", "podLatency of job %s: %d pods have no Event Started, so that their ContainersStarted is 0, as for kube-burner", p.title, withoutStart)
	}
	return unfinished
}
