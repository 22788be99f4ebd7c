package requests

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// waited records where a request has waited, if the run has a log.
func (s *sender) waited(reason decision.WaitReason, took time.Duration, err error) {
	if s.traffic.simulation.Log() == nil || took <= 0 {
		return
	}
	at := decision.Place{For: reason}
	if s.pod != nil {
		at.Pod = api.KeyOf(s.pod)
	}
	decision.Waited(s.traffic.simulation, at, took, err)
}

// countWait adds a request's wait to the server's work, and records it.
func (s *server) countWait(reason decision.WaitReason, sum *float64, took time.Duration) {
	*sum += float64(max(took, 0))
	s.waited(reason, took, nil)
}

// noteWork records the time of a request that has had its CPU time. files is the delay of its file operations.
func (j *job) noteWork(files, service time.Duration) {
	s := j.server
	stretched, sum := decision.ForCPU, &s.work.ForNodeCPUNanos
	if _, throttled := s.container.CPU(); j.cpu > 0 && throttled > j.throttled {
		stretched, sum = decision.ForCPULimit, &s.work.ForCPULimitNanos
	}
	s.countWait(stretched, sum, s.traffic.simulation.Now().Sub(j.began)-j.cpu)
	s.waited(decision.ForWork, j.cpu+service, nil)
	s.waited(decision.ForFiles, files, nil)
}

// noteLoss records a request that has failed, if the run has a log.
func (c *Client) noteLoss(r *request, err error) {
	s := c.traffic.simulation
	if s.Log() == nil {
		return
	}
	at := decision.Place{For: decision.ForNothing, Step: c.config.Name, Cause: causeOf(err), Moment: string(momentOf(err))}
	decision.Waited(s, at, s.Now().Sub(r.began), err)
}
