// Package eviction has the loop with which kubectl drain and upgrades empty a node: evict each pod, try refused evictions again, and wait
// until the pods have left.
package eviction

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// Waits of kubectl drain: between looks at what is left, and between tries of an eviction that is refused.
const (
	Poll  = time.Second
	retry = 5 * time.Second
)

// Leaving is a pod on its way off a node.
type Leaving struct {
	Pod           *corev1.Pod
	Evicted, Gone bool
	// RetryIn is the time until the next try of the eviction.
	RetryIn time.Duration
	// Refused is the last answer that kept the pod. Failed is set if the eviction is not tried again.
	Refused, Failed error
}

func (l *Leaving) isDone() bool { return l.Gone || l.Failed != nil }

// Loop has what differs between those who drain. An error of its functions ends the drain.
type Loop struct {
	// HasLeft is asked about each remaining pod in each round.
	HasLeft func(*Leaving) (bool, error)
	// Send tries to evict a pod, and records the result in it.
	Send func(*Leaving) error
	// GoesOn is asked after each round that leaves pods. waited is the sum of the pauses between the rounds so far.
	GoesOn func(waited time.Duration) bool
}

// Run drains, and reports whether each pod has left or failed.
func (loop Loop) Run(t *sim.Task, pods []*Leaving) (done bool, err error) {
	for waited := time.Duration(0); ; waited += Poll {
		done = true
		for _, l := range pods {
			if err := loop.advance(l); err != nil {
				return false, err
			}
			done = done && l.isDone()
		}
		if done || !loop.GoesOn(waited) {
			return done, nil
		}
		if t.Sleep(Poll); t.Err() != nil {
			return false, t.Err()
		}
	}
}

func (loop Loop) advance(l *Leaving) (err error) {
	if l.isDone() {
		return nil
	}
	if l.Gone, err = loop.HasLeft(l); err != nil || l.Gone || l.Evicted {
		return err
	}
	if l.RetryIn -= Poll; l.RetryIn > 0 {
		return nil
	}
	l.RetryIn = retry
	return loop.Send(l)
}
