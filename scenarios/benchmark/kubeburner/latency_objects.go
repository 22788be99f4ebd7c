package kubeburner

import (
	"maps"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// meterFunc is a meter that needs no task to stop.
type meterFunc func() (unfinished int)

func (f meterFunc) stop(*sim.Task) int { return f() }

var nodeConditions = []string{"MemoryPressure", "DiskPressure", "PIDPressure", "Ready"}

// nodeDocument is a nodeLatencyMeasurement, in milliseconds.
type nodeDocument struct {
	header
	Name   string            `json:"nodeName"`
	Labels map[string]string `json:"labels"`
	Memory int64             `json:"nodeMemoryPressureLatency"`
	Disk   int64             `json:"nodeDiskPressureLatency"`
	PID    int64             `json:"nodePIDPressureLatency"`
	Ready  int64             `json:"nodeReadyLatency"`
}

// nodeTimes has the last time at which each of nodeConditions became healthy.
type nodeTimes struct {
	node    *corev1.Node
	healthy [4]time.Time
}

func (s *nodeTimes) update(n *corev1.Node) {
	for _, c := range n.Status.Conditions {
		want := corev1.ConditionFalse
		if c.Type == corev1.NodeReady {
			want = corev1.ConditionTrue
		}
		if i := slices.Index(nodeConditions, string(c.Type)); i >= 0 && c.Status == want {
			s.healthy[i] = c.LastTransitionTime.Time
		}
	}
}

// startNodeMeter measures all nodes, from their creation or an earlier condition.
func startNodeMeter(_ *sim.Task, m *measurement) meter {
	nodes := track(m.informers.For(api.Nodes, client.Options{}), func(n *corev1.Node) *nodeTimes {
		s := &nodeTimes{node: n}
		s.update(n)
		return s
	}, (*nodeTimes).update)
	return meterFunc(func() (unfinished int) {
		for _, s := range *nodes {
			if slices.ContainsFunc(s.healthy[:], time.Time.IsZero) {
				unfinished++
				continue
			}
			created := s.node.CreationTimestamp.Time
			start := slices.MinFunc([]time.Time{created, s.healthy[0], s.healthy[1], s.healthy[2]}, time.Time.Compare)
			since := func(i int) int64 { return milliseconds(start, s.healthy[i]) }
			doc := nodeDocument{m.header("LatencyMeasurement", created), s.node.Name, map[string]string{}, since(0), since(1), since(2), since(3)}
			for _, key := range slices.Sorted(maps.Keys(s.node.Labels)) {
				doc.Labels[strings.ReplaceAll(key, ".", "_")] = s.node.Labels[key]
			}
			m.add(doc, doc.Memory, doc.Disk, doc.PID, doc.Ready)
		}
		return unfinished
	})
}

// jobDocument is a jobLatencyMeasurement, in milliseconds.
type jobDocument struct {
	header
	origin
	Name     string `json:"k8sJobName"`
	Start    int64  `json:"startTimeLatency"`
	Complete int64  `json:"completionLatency"`
}

func startJobMeter(_ *sim.Task, m *measurement) meter {
	type state struct {
		complete *batchv1.Job
		isNew    bool
	}
	jobs := track(m.informers.For(api.Jobs, m.options), func(*batchv1.Job) *state { return &state{isNew: m.started} }, func(s *state, job *batchv1.Job) {
		if s.complete == nil && !completion(job).IsZero() {
			s.complete = job
		}
	})
	return meterFunc(func() (unfinished int) {
		for _, s := range *jobs {
			job := s.complete
			if job == nil {
				unfinished += one(s.isNew)
				continue
			}
			created := job.CreationTimestamp.Time
			started := api.Deref(job.Status.StartTime, job.CreationTimestamp).Time
			doc := jobDocument{m.header("LatencyMeasurement", created), originOf(job), job.Name, milliseconds(created, started), milliseconds(created, completion(job))}
			m.add(doc, doc.Start, doc.Complete)
		}
		return unfinished
	})
}

// claimDocument is a pvcLatencyMeasurement. Claims have no times of their own: latencies are milliseconds between events of the watch.
type claimDocument struct {
	header
	origin
	Name     string `json:"pvcName"`
	Size     string `json:"size"`
	Class    string `json:"storageClass"`
	Pending  int64  `json:"pendingLatency"`
	Bound    int64  `json:"bindingLatency"`
	Lost     int64  `json:"lostLatency"`
	Resize   int64  `json:"resizeLatency"`
	Capacity string `json:"resizedCapacity,omitempty"`
}

type claimTimes struct {
	claimDocument
	seen, pending, bound, lost, resizing time.Time
	isNew                                bool
}

func (s *claimTimes) update(c *corev1.PersistentVolumeClaim, now time.Time) {
	requested := c.Spec.Resources.Requests.Storage().String()
	switch {
	case requested != s.Size:
		setOnce(&s.resizing, now)
	case c.Status.Phase == corev1.ClaimPending:
		setOnce(&s.pending, now)
	case c.Status.Phase == corev1.ClaimBound:
		setOnce(&s.bound, now)
	case c.Status.Phase == corev1.ClaimLost:
		setOnce(&s.lost, now)
	}
	if !s.resizing.IsZero() && s.Capacity == "" && c.Status.Capacity.Storage().String() == requested {
		s.Resize, s.Capacity = milliseconds(s.resizing, now), requested
	}
}

func startClaimMeter(_ *sim.Task, m *measurement) meter {
	now := m.job.d.run.Now
	claims := track(m.informers.For(api.PersistentVolumeClaims, m.options), func(c *corev1.PersistentVolumeClaim) *claimTimes {
		return &claimTimes{seen: now(), isNew: m.started, claimDocument: claimDocument{
			origin: originOf(c), Name: c.Name, Size: c.Spec.Resources.Requests.Storage().String(), Class: api.Deref(c.Spec.StorageClassName, "unknown"),
		}}
	}, func(s *claimTimes, c *corev1.PersistentVolumeClaim) { s.update(c, now()) })
	return meterFunc(func() (unfinished int) {
		for _, s := range *claims {
			// kube-burner gives a resize that has not ended the latency 0.
			if s.bound.IsZero() && s.lost.IsZero() && s.resizing.IsZero() || !s.resizing.IsZero() && s.Capacity == "" {
				unfinished += one(s.isNew || !s.resizing.IsZero())
				continue
			}
			s.header = m.header("LatencyMeasurement", s.seen)
			s.Pending, s.Bound, s.Lost = milliseconds(s.seen, s.pending), milliseconds(s.seen, s.bound), milliseconds(s.seen, s.lost)
			m.add(s.claimDocument, s.Pending, s.Bound, s.Lost, s.Resize)
		}
		return unfinished
	})
}
